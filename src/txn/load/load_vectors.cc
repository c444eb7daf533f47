// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_vectors.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/util/error_reason.h"
#include "base/value/document.h"
#include "storage/table/change_builder.h"

namespace braid::write {
namespace {

// The fractions of a load's memory for the vectors of one group of rows, and for those that are
// kept for repeated texts.
constexpr std::uint64_t kVectorGroupDivisor = 64;
constexpr std::uint64_t kVectorCacheDivisor = 8;
// The error of one row.
constexpr std::uint64_t kRefusalBytes = 512;

/// The most that the computed vectors of one row can take.
std::uint64_t embedded_bytes_max(const LoadRows& rows, const schema::Schema& schema) {
  std::uint64_t most = 0;
  for (const schema::NodeType& type : schema.node_types()) {
    if (!rows.types().contains(&type)) continue;
    std::uint64_t bytes = 0;
    for (const schema::Embed& embed : type.embeds)
      bytes += embed.dimensions * (type.is_schemaless ? sizeof(Value) : sizeof(float));
    most = std::max(most, bytes);
  }
  return most;
}

/// False for a schemaless row that has neither the label nor the text of a computed vector.
bool may_affect_vectors(const schema::NodeType& type, const table::RowWrite& row) {
  if (!type.is_schemaless) return !type.embeds.empty();
  return std::ranges::any_of(type.embeds, [&](const schema::Embed& embed) {
    const auto is_indexed = [&](const Value& label) {
      return label.is<std::string>() &&
             std::ranges::count(embed.index->labels, *label.as<std::string>()) > 0;
    };
    for (const auto& [column, value] : row.assigned) {
      const auto* const labels = value.as<Value::List>();
      const auto* const fields = value.as<Value::Object>();
      if (labels != nullptr && std::ranges::any_of(*labels, is_indexed)) return true;
      if (fields != nullptr && columnar::find_member(*fields, embed.text_field) != nullptr)
        return true;
    }
    return false;
  });
}

}  // namespace

bool LoadVectors::may_be_needed(const LoadRows& rows, const schema::Schema& schema) {
  return embedded_bytes_max(rows, schema) > 0;
}

Result<bool> LoadVectors::are_needed(LoadRows& rows, const schema::Schema& schema) {
  if (!may_be_needed(rows, schema)) return false;
  if (!schema.is_schemaless()) return true;
  bool is_needed = false;
  BRAID_TRY(rows.for_each(false, [&](table::RowWrite& row, table::UnknownEndpoints) -> Status {
    is_needed = is_needed || may_affect_vectors(schema.node_types().front(), row);
    return Unit{};
  }));
  return is_needed;
}

LoadVectors::LoadVectors(const Writer& writer, const LoadOptions& options, table::Image image,
                         const table::Image* replaced, table::VectorStamps& stamps)
    : options_(options),
      image_(std::move(image)),
      stamps_(stamps),
      stored_(replaced != nullptr ? *replaced : image_, options.memory_bytes / kVectorCacheDivisor,
              [&writer] { return writer.check_open(); }),
      is_replacing_(replaced != nullptr) {
  if (writer.options().embedder == nullptr) return;
  vectors_.emplace(
      writer.options().embedder.get(), [&writer] { return writer.check_open(); },
      options.memory_bytes);
  vectors_->continue_after_refusals();
}

Result<Value::Vector> LoadVectors::vector_of(std::string_view text, std::string_view model,
                                             std::size_t dimensions) {
  Result<Value::Vector> stored = is_replacing_ ? stored_.vector_of(text, model, dimensions)
                                               : Result<Value::Vector>(Value::Vector());
  if (!stored || !stored->empty() || !vectors_) return stored;
  return vectors_->vector_of(text, model, dimensions);
}

Status LoadVectors::assign(table::RowWrite& row, table::VectorGaps& gaps) {
  const schema::NodeType* const type = image_.schema().node_type(row.type->id);
  if (type == nullptr || !may_affect_vectors(*type, row)) return Unit{};
  std::optional<table::StoredRow> stored;
  if (options_.mode != LoadMode::kAppend && (row.id || type->is_keyed())) {
    const auto id = table::id_of(row);
    if (!id) return Unit{};  // validation reports it
    BRAID_ASSIGN(stored, image_.row(type->id, *id));
  }
  using Form = table::NodeWrite::Form;
  const Form form = options_.mode == LoadMode::kMerge ? Form::kPatch : Form::kWhole;
  BRAID_ASSIGN(const bool reads_stored,
               table::assign_embedded_vectors({*type, stored ? &stored->row : nullptr, row.assigned,
                                               form, nullptr, nullptr, &stored_},
                                              this, gaps));
  relies_on_image_ = relies_on_image_ || (reads_stored && form == Form::kPatch);
  return Unit{};
}

Status LoadVectors::add_placeholders(table::RowWrite& row) {
  if (vectors_) vectors_->begin_pass();
  table::VectorGaps unused;
  return assign(row, unused);
}

Status LoadVectors::fetch_group(std::span<const table::RowWrite> group, std::size_t first_row,
                                const BadRows& bad_rows) {
  if (!vectors_) return Unit{};
  vectors_->trim(options_.memory_bytes / kVectorCacheDivisor);
  vectors_->begin_pass();
  table::VectorGaps unused = gaps_;  // its models decide which vectors are requested
  for (std::size_t i = 0; i < group.size() && !options_.dry_run; ++i) {
    if (bad_rows.is_rejected(first_row + i)) continue;
    table::RowWrite copy = group[i];
    Status assigned = assign(copy, unused);
    if (!assigned && assigned.error().reason() != ErrorReason::kTextRefused) return assigned;
  }
  return vectors_->fetch();
}

Status LoadVectors::fill_group(std::span<table::RowWrite> group, const BadRows& bad_rows) {
  const std::size_t first_row = std::exchange(next_row_, next_row_ + group.size());
  if (has_refusals() && !options_.skip_bad_rows) return Unit{};  // the load fails in any case
  BRAID_TRY(fetch_group(group, first_row, bad_rows));
  for (std::size_t i = 0; i < group.size(); ++i) {
    if (bad_rows.is_rejected(first_row + i)) continue;
    Status assigned = assign(group[i], gaps_);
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
  BRAID_TRY(progress.begin(vectors_ ? "computing vectors" : "checking vectors", rows.size()));
  if (vectors_) vectors_->on_answer([this, &progress] { progress.add_one_below(next_row_); });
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

Status warn_of_gaps(const table::VectorGaps& gaps, const BadRows& bad_rows) {
  if (gaps.missing == 0) return Unit{};
  return bad_rows.warn({"missing_vectors", table::missing_vectors_warning(gaps.missing)});
}

}  // namespace braid::write
