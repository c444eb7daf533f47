// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_cursor.h"

#include <algorithm>
#include <utility>

namespace braid::table {
namespace {

std::string_view first_id_in(const PinnedFragment& pinned) { return pinned.pin->summary.first_id; }

Status step_or_seek(FragmentCursor& cursor, std::string_view target) {
  constexpr int kStepsPerSeek = 32;
  for (int steps = 0; cursor.valid() && cursor.id() < target; ++steps) {
    if (steps == kStepsPerSeek) {
      BRAID_TRY(cursor.seek(target));
    } else {
      BRAID_TRY(cursor.next());
    }
  }
  return Unit{};
}

}  // namespace

Result<TableParts> TableParts::of(const Image& image, TableId table) {
  TableParts parts;
  BRAID_TRY(image.whole().delta_rows(
      table, [&](std::string_view id, Position stamp, const RowPlace* place) -> Status {
        parts.unflushed.push_back({std::string(id), stamp, std::nullopt});
        if (place != nullptr) parts.unflushed.back().place = *place;
        return Unit{};
      }));
  BRAID_ASSIGN(parts.fragments, image.whole().fragments(table));
  std::ranges::sort(parts.fragments, {}, first_id_in);
  parts.versions = parts.unflushed.size();
  for (const PinnedFragment& pinned : parts.fragments) parts.versions += pinned.pin->summary.rows;
  return parts;
}

Status RowCursor::open_next_fragment(std::string_view target) {
  const PinnedFragment& pinned = parts_.fragments[next_fragment_++];
  if (pinned.pin->summary.last_id < target) return Unit{};
  BRAID_ASSIGN(const auto fragment, image_.open(pinned));
  BRAID_ASSIGN(auto deletes, image_.deletes_of(pinned));
  Source source{pinned.position, fragment, std::move(deletes), FragmentCursor(fragment)};
  BRAID_TRY(source.cursor.seek(target));
  if (source.cursor.valid()) heap_.push(std::make_unique<Source>(std::move(source)));
  return Unit{};
}

Status RowCursor::seek(std::string_view target) {
  if (valid() && id_ >= target) return Unit{};
  const auto rest = std::span(parts_.unflushed).subspan(next_unflushed_);
  const auto is_before = [&](const TableParts::Unflushed& row) { return row.id < target; };
  next_unflushed_ +=
      static_cast<std::size_t>(std::ranges::partition_point(rest, is_before) - rest.begin());
  while (!heap_.empty() && heap_.front()->cursor.id() < target) {
    BRAID_TRY(step_or_seek(heap_.front()->cursor, target));
    heap_.update_front(heap_.front()->cursor.valid());
  }
  while (next_fragment_ < parts_.fragments.size() &&
         first_id_in(parts_.fragments[next_fragment_]) < target)
    BRAID_TRY(open_next_fragment(target));
  return next();
}

Status RowCursor::take_version(const Source& source, Position& newest) {
  if (source.deletes != nullptr && source.deletes->contains(source.cursor.ordinal())) return Unit{};
  BRAID_ASSIGN(const auto stamp, source.cursor.stamp());
  if (stamp.value_or(source.position) <= newest) return Unit{};  // T11
  newest = stamp.value_or(source.position);
  BRAID_ASSIGN(const bool is_removed, source.cursor.is_removed());
  pointer_.reset();
  if (!is_removed) pointer_ = {newest, FragmentPointer{source.fragment, source.cursor.place()}};
  return Unit{};
}

Status RowCursor::next() {
  for (pointer_.reset(); !pointer_;) {
    while (next_fragment_ < parts_.fragments.size() &&
           (heap_.empty() ||
            first_id_in(parts_.fragments[next_fragment_]) <= heap_.front()->cursor.id()))
      BRAID_TRY(open_next_fragment({}));
    Position newest;
    if (next_unflushed_ < parts_.unflushed.size() &&
        (heap_.empty() || parts_.unflushed[next_unflushed_].id <= heap_.front()->cursor.id())) {
      const TableParts::Unflushed& row = parts_.unflushed[next_unflushed_++];
      id_ = row.id;
      newest = row.stamp;
      if (row.place) pointer_ = {row.stamp, *row.place};
    } else if (heap_.empty()) {
      break;
    } else {
      id_ = heap_.front()->cursor.id();
    }
    while (!heap_.empty() && heap_.front()->cursor.id() == id_) {
      BRAID_TRY(take_version(*heap_.front(), newest));
      BRAID_TRY(heap_.front()->cursor.next());
      heap_.update_front(heap_.front()->cursor.valid());
    }
  }
  return Unit{};
}

}  // namespace braid::table
