// SPDX-License-Identifier: Apache-2.0
#include "storage/table/rewritten_fragment.h"

#include <algorithm>
#include <utility>

#include "storage/table/large_values.h"
#include "storage/table/piece_writer.h"

namespace braid::table {
namespace {

Status copy_kept_rows(const std::shared_ptr<const Fragment>& rows,
                      const RewrittenFragment::Request& request, FoldSink& sink,
                      PieceWriter& pieces) {
  constexpr std::uint32_t kRowsBetweenChecks = 4'096;
  FragmentCursor cursor(rows);
  BRAID_TRY(cursor.seek(""));
  BRAID_ASSIGN(const std::optional<Position> own_stamp, cursor.stamp());
  FragmentOptions format;
  format.with_stamps = request.stamp || own_stamp;  // only flushed files have stamps
  format.with_previous = !format.with_stamps;
  format.with_removed = !request.stamp && rows->has_removed();
  auto dropped = request.dropped.begin();
  while (cursor.valid()) {
    if (cursor.ordinal() % kRowsBetweenChecks == 0) BRAID_TRY(sink.go_on());
    if (dropped != request.dropped.end() && *dropped == cursor.ordinal()) {
      ++dropped;
    } else {
      BRAID_ASSIGN(FragmentRow row, cursor.row(Reading::kReferences));
      BRAID_TRY(
          for_each_large(*request.type, row.row, [&](const LargeCell&, Value& value) -> Status {
            if (columnar::is_reference(value) &&
                request.replaced_files.contains(place_of(value).file)) {
              BRAID_ASSIGN(value, load_value(value));
            }
            return Unit{};
          }));
      if (request.stamp) row = {std::move(row.row), {}, row.stamp.value_or(*request.stamp), false};
      BRAID_ASSIGN(FragmentTarget* const piece, pieces.next_row(format));
      BRAID_TRY(piece->append(row));
    }
    BRAID_TRY(cursor.next());
  }
  return Unit{};
}

}  // namespace

Result<RewrittenFragment> RewrittenFragment::write(const FragmentSource& source, Request request,
                                                   FoldSink& sink) {
  const Pin& pin = request.pin;
  std::vector<Pin> pins;
  if (const std::uint64_t rows_kept = pin.summary.rows - request.dropped.size(); rows_kept > 0) {
    BRAID_TRY(source.check_whole(pin));
    BRAID_ASSIGN(const auto rows, source.uncached_fragment(pin, request.type, request.is_edge));
    TableSize others{{request.is_edge, request.type->is_schemaless},
                     request.table_bytes - std::min(request.table_bytes, pin.size_bytes)};
    const bool is_split = is_oversized(pin.size_bytes, request.table_bytes, others.kind);
    const auto begin = [&](const FragmentOptions& format) {
      return sink.begin_fragment(request.type, request.is_edge, format);
    };
    PieceWriter pieces(begin, {.table = is_split ? &others : nullptr, .rows_expected = rows_kept});
    BRAID_TRY(copy_kept_rows(rows, request, sink, pieces));
    BRAID_TRY(pieces.finish(pins));
  }
  RewrittenFragment copy;
  copy.dropped_ = std::move(request.dropped);
  for (Pin& piece : pins) copy.pieces_.push_back(std::make_shared<const Pin>(std::move(piece)));
  return copy;
}

Status RewrittenFragment::renumber_deletes(const FragmentSource& source, const PinnedFragment& old,
                                           FoldSink& sink) {
  if (old.deletes == nullptr || renumbered_.contains(old.deletes->object)) return Unit{};
  BRAID_ASSIGN(const auto deletes, source.deletes(old));
  std::vector<std::uint32_t> dead;  // counted through all pieces
  for (const std::uint32_t ordinal : deletes->ordinals()) {
    const auto next = std::ranges::lower_bound(dropped_, ordinal);
    if (next == dropped_.end() || *next != ordinal)
      dead.push_back(ordinal - static_cast<std::uint32_t>(next - dropped_.begin()));
  }
  std::vector<PinnedFragment> kept;
  auto next = dead.begin();
  std::uint64_t first = 0;
  for (const auto& piece : pieces_) {
    std::vector<std::uint32_t> ordinals;
    for (; next != dead.end() && *next < first + piece->summary.rows; ++next)
      ordinals.push_back(static_cast<std::uint32_t>(*next - first));
    first += piece->summary.rows;
    if (ordinals.size() == piece->summary.rows) continue;
    kept.push_back({{}, piece});
    if (ordinals.empty()) continue;
    BRAID_ASSIGN(DeletesPin pin, sink.put_deletes(*DeletionVector::of(ordinals)));
    kept.back().deletes = std::make_shared<const DeletesPin>(std::move(pin));
  }
  renumbered_.emplace(old.deletes->object, std::move(kept));
  return Unit{};
}

void RewrittenFragment::append_pieces(const PinnedFragment& old, Position position,
                                      std::vector<PinnedFragment>& out) const {
  if (old.deletes == nullptr) {
    for (const auto& piece : pieces_) out.push_back({position, piece});
    return;
  }
  for (const PinnedFragment& piece : renumbered_.at(old.deletes->object))
    out.push_back({position, piece.pin, piece.deletes});
}

}  // namespace braid::table
