// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/read_set.h"

#include <algorithm>

#include "query/datum/compare.h"
#include "query/runtime/graph/stored_row.h"

namespace braid::runtime {
namespace {

/// Beyond so many reads of one kind, the whole table counts as read.
constexpr std::size_t kSingleReadsMax = 4096;

bool may_be_found(const StoredRow& row, const schema::RecordType& type,
                  const std::vector<std::string>& properties, const std::set<std::uint64_t>& hashes,
                  datum::F32As f32_as) {
  if (properties.empty()) {
    std::vector<std::string_view> labels;
    if (!row.labels(false, labels)) return true;
    return std::any_of(labels.begin(), labels.end(), [&](std::string_view label) {
      const Datum value = Datum::view(label);
      return hashes.contains(hash_values({&value, 1}));
    });
  }
  std::vector<Datum> values;
  for (const std::string& name : properties) {
    auto value = row.property(type, name, f32_as);
    if (!value) return true;
    values.push_back(*std::move(value));
  }
  return hashes.contains(hash_values(values));
}

}  // namespace

std::uint64_t hash_values(std::span<const Datum> values) {
  std::uint64_t hash = 0;
  for (const Datum& value : values) hash = (hash + datum::hash_of(value)) * 0x9E3779B97F4A7C15U;
  return hash;
}

void ReadSet::add_table(TableId table) { tables_[table] = {true}; }

bool ReadSet::covers(TableId table) const {
  const auto found = tables_.find(table);
  return found != tables_.end() && found->second.is_whole;
}

ReadSet::Reads* ReadSet::partial(TableId table) {
  Reads& reads = tables_[table];
  if (reads.rows.size() + reads.edges.size() > kSingleReadsMax) reads = {true};
  return reads.is_whole ? nullptr : &reads;
}

void ReadSet::add_row(TableId table, std::string_view id) {
  if (Reads* reads = partial(table); reads && !reads->rows.contains(id)) reads->rows.emplace(id);
}

void ReadSet::add_edges(TableId table, std::string_view node, state::Direction direction) {
  if (Reads* reads = partial(table)) reads->edges.emplace(node, direction);
}

void ReadSet::add_search(TableId table, const std::vector<std::string>& properties,
                         std::span<const Datum> values) {
  Reads* const reads = partial(table);
  if (reads == nullptr) return;
  std::set<std::uint64_t>& hashes = reads->searches[properties];
  hashes.insert(hash_values(values));
  if (hashes.size() > kSingleReadsMax) add_table(table);
}

void ReadSet::report(table::MutationBuilder& builder, const schema::Schema& schema,
                     datum::F32As f32_as) const {
  for (const auto& [id, reads] : tables_) {
    if (reads.is_whole) builder.read_table(id);
    for (const std::string& row : reads.rows) builder.read_key(id, row);
    for (const auto& [node, direction] : reads.edges) builder.read_edges(id, node, direction);
    if (reads.searches.empty()) continue;
    const auto may_mean = [searches = reads.searches, type = table::type_of(schema, id),
                           f32_as](std::span<const table::RowImage> rows) {
      for (const table::RowImage& row : rows) {
        for (const auto& [properties, hashes] : searches) {
          if (may_be_found({&row}, *type, properties, hashes, f32_as)) return true;
        }
      }
      return false;
    };
    builder.read_rows_like({id, may_mean});
  }
}

}  // namespace braid::runtime
