// SPDX-License-Identifier: Apache-2.0
#include "storage/table/stored_vectors.h"

#include "base/util/hash.h"
#include "storage/table/named_constraints.h"

namespace braid::table {
namespace {

std::uint64_t hash_of_input(std::string_view text, std::string_view model, std::size_t dimensions) {
  return base::xxh3_128(text, base::xxh3_128(model, dimensions).low).low;
}

}  // namespace

Status StoredVectors::add_row(const schema::NodeType& type, const RowImage& row) {
  constexpr std::uint64_t kVectorPlaceBytes = 96;
  for (const schema::Embed* const embed : embeds_of(type, row)) {
    const std::string* const text = embeddable_text(value_of_member(row.values, embed->text()));
    const std::uint64_t bytes = kVectorPlaceBytes + row.id.size();
    if (text == nullptr || value_of_member(row.values, embed->vector()).is_null() ||
        bytes > bytes_left_)
      continue;
    const std::uint64_t hash = hash_of_input(*text, embed->model, embed->dimensions);
    if (places_.try_emplace(hash, Place{type.id, embed, row.id}).second) bytes_left_ -= bytes;
  }
  return poll_();
}

Result<Value::Vector> StoredVectors::vector_of(std::string_view text, std::string_view model,
                                               std::size_t dimensions) {
  if (!std::exchange(is_scanned_, true)) {
    for (const schema::NodeType& type : image_.schema().node_types()) {
      if (type.embeds.empty()) continue;
      BRAID_TRY(
          image_.scan(type.id, [&](const StoredRow& stored) { return add_row(type, stored.row); }));
    }
  }
  const auto found = places_.find(hash_of_input(text, model, dimensions));
  if (found == places_.end()) return Value::Vector();
  const auto& [table_id, embed, id] = found->second;
  BRAID_ASSIGN(const auto stored, image_.row(table_id, id));
  if (!stored || embed->model != model) return Value::Vector();
  const std::vector<Value>& values = stored->row.values;
  const auto* const own = value_of_member(values, embed->text()).as<std::string>();
  Value::Vector vector = floats_in(value_of_member(values, embed->vector()));
  if (own == nullptr || *own != text || vector.size() != dimensions) vector.clear();
  return vector;
}

}  // namespace braid::table
