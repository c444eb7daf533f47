// SPDX-License-Identifier: Apache-2.0
#include "txn/write/load_vectors.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/util/error_reason.h"
#include "storage/table/change_builder.h"

namespace braid::write {
namespace {

// The fractions of a load's memory for the vectors of one group of rows, and for those that are
// kept for repeated texts.
constexpr std::uint64_t kVectorGroupDivisor = 64;
constexpr std::uint64_t kVectorCacheDivisor = 8;
// The error of one row.
constexpr std::uint64_t kRefusalBytes = 512;

/// The most that the `@embed` vectors of one row can take.
std::uint64_t embedded_bytes_max(const LoadRows& rows, const schema::Schema& schema) {
  std::uint64_t most = 0;
  for (const schema::NodeType& type : schema.node_types()) {
    if (!rows.types().contains(&type)) continue;
    std::uint64_t bytes = 0;
    for (const schema::Embed& embed : type.embeds)
      bytes += type.properties[embed.property].type.vector_size * sizeof(float);
    most = std::max(most, bytes);
  }
  return most;
}

}  // namespace

bool LoadVectors::are_needed(const Writer& writer, const LoadRows& rows,
                             const schema::Schema& schema) {
  return writer.options().embedder != nullptr && embedded_bytes_max(rows, schema) > 0;
}

LoadVectors::LoadVectors(const Writer& writer, const LoadOptions& options, table::Image image)
    : options_(options),
      image_(std::move(image)),
      vectors_(
          *writer.options().embedder, [&writer] { return writer.check_open(); },
          options.memory_bytes) {
  vectors_.continue_after_refusals();
}

Status LoadVectors::assign(table::RowWrite& row) {
  const schema::NodeType* const type = image_.schema().node_type(row.type->id);
  if (type == nullptr || type->embeds.empty()) return Unit{};
  std::optional<table::StoredRow> stored;
  if (options_.mode != LoadMode::kAppend && (row.id || type->is_keyed())) {
    const auto id = table::id_of(row);
    if (!id) return Unit{};  // validation reports it
    BRAID_ASSIGN(stored, image_.row(type->id, *id));
  }
  return table::assign_embedded_vectors(*type, stored ? &stored->row : nullptr, vectors_,
                                        row.assigned);
}

Status LoadVectors::add_placeholders(table::RowWrite& row) {
  vectors_.begin_pass();
  return assign(row);
}

Status LoadVectors::fill_group(std::span<table::RowWrite> group, const BadRows& bad_rows) {
  const std::size_t first_row = std::exchange(next_row_, next_row_ + group.size());
  if (has_refusals() && !options_.skip_bad_rows) return Unit{};  // the load fails in any case
  vectors_.trim(options_.memory_bytes / kVectorCacheDivisor);
  vectors_.begin_pass();
  for (std::size_t i = 0; i < group.size() && !options_.dry_run; ++i) {
    if (bad_rows.is_rejected(first_row + i)) continue;
    table::RowWrite copy = group[i];
    Status assigned = assign(copy);
    if (!assigned && assigned.error().reason() != ErrorReason::kTextRefused) return assigned;
  }
  BRAID_TRY(vectors_.fetch());
  for (std::size_t i = 0; i < group.size(); ++i) {
    if (bad_rows.is_rejected(first_row + i)) continue;
    Status assigned = assign(group[i]);
    if (assigned) continue;
    if (assigned.error().reason() != ErrorReason::kTextRefused) return assigned;
    refusals_.emplace_back(first_row + i, assigned.error());
  }
  const std::uint64_t refusals_max = options_.memory_bytes / kVectorCacheDivisor / kRefusalBytes;
  if (refusals_.size() <= refusals_max || !options_.skip_bad_rows) return Unit{};
  return Error(ErrorCode::resource_limit, "the embedding endpoint has refused too many texts")
      .with("resource", "refused_texts")
      .with("limit", refusals_max)
      .with("cause", to_string(refusals_.front().second))
      .with("remedy", "correct the texts, or raise <memory>"_refs);
}

Status LoadVectors::fill(LoadRows& rows, BadRows& bad_rows, ProgressCounter& progress) {
  BRAID_TRY(progress.begin("computing vectors", rows.size()));
  vectors_.on_answer([this, &progress] { progress.add_one_below(next_row_); });
  const std::uint64_t row_bytes = embedded_bytes_max(rows, image_.schema());
  constexpr std::uint64_t kGroupBytesMax = std::uint64_t{64} << 20;
  const std::uint64_t group_bytes =
      std::min(options_.memory_bytes / kVectorGroupDivisor, kGroupBytesMax);
  BRAID_TRY(rows.rewrite(std::max<std::uint64_t>(group_bytes / row_bytes, 1),
                         [&](std::span<table::RowWrite> group) -> Status {
                           BRAID_TRY(fill_group(group, bad_rows));
                           return progress.reach(next_row_);
                         }));
  for (const auto& [ordinal, error] : refusals_) BRAID_TRY(bad_rows.reject(rows, ordinal, error));
  return Unit{};
}

}  // namespace braid::write
