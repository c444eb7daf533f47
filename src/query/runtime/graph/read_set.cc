// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/read_set.h"

#include <algorithm>

#include "base/env/cap.h"
#include "query/datum/compare.h"
#include "query/runtime/graph/stored_row.h"
#include "storage/table/conflict_terms.h"
#include "storage/table/schemaless_row.h"

namespace braid::runtime {
namespace {

/// The sequencer tests each term while other commits wait.
constexpr env::Cap kSearchTermsMax{4096, 2, env::Beyond::kConflicts};

table::Term looked_up_term(TableId table, std::string_view property, const Datum& value) {
  if (value.is(Type::string)) return table::text_term(table, property, value.text());
  if (value.is_number()) return table::number_term(table, property, value.as_real());
  return table::other_term(table, property);
}

bool may_be_found(const StoredRow& row, const schema::RecordType& type,
                  const std::vector<std::string>& properties,
                  std::span<const std::uint64_t> sorted_hashes, datum::F32As f32_as) {
  std::vector<Datum> values;
  for (const std::string& name : properties) {
    auto value = row.property(type, name, f32_as);
    if (!value) return true;
    values.push_back(*std::move(value));
  }
  return std::ranges::binary_search(sorted_hashes, hash_values(values));
}

}  // namespace

std::uint64_t hash_values(std::span<const Datum> values) {
  std::uint64_t hash = 0;
  for (const Datum& value : values) hash = (hash + datum::hash_of(value)) * 0x9E3779B97F4A7C15U;
  return hash;
}

// A batch of lookups keeps its keys, while a scan or a wide traversal soon gives them up.
std::size_t ReadSet::reads_max() const {
  constexpr std::size_t kLeast = 4096;
  constexpr std::size_t kMost = std::size_t{1} << 17U;
  return std::min(kLeast + (2 * lookups_), kMost);
}

void ReadSet::add_table(TableId table) { tables_[table] = {true}; }

bool ReadSet::covers(TableId table, std::string_view label) const {
  const auto found = tables_.find(table);
  return found != tables_.end() && (found->second.is_whole || found->second.labels.contains(label));
}

ReadSet::Reads* ReadSet::partial(TableId table) {
  Reads& reads = tables_[table];
  if (reads.unlabelled + reads.labels.size() > reads_max()) reads = {true};
  return reads.is_whole ? nullptr : &reads;
}

void ReadSet::add_label(TableId table, std::string_view label) {
  if (label.empty()) return add_table(table);
  if (Reads* reads = partial(table); reads && !reads->labels.contains(label))
    reads->labels.emplace(label);
}

void ReadSet::add_row(TableId table, std::string_view id) {
  ++lookups_;
  add_row(table, id, {});
}

void ReadSet::add_row(TableId table, std::string_view id,
                      std::span<const std::string_view> labels) {
  Reads* const reads = partial(table);
  if (reads == nullptr) return;
  const auto is_read = [&](std::string_view label) { return reads->labels.contains(label); };
  if (std::ranges::any_of(labels, is_read)) return;
  const std::size_t hash = std::hash<std::string_view>()(id);
  bool is_known = false;
  reads->rows_by_id.for_each(hash, [&](std::size_t row) { is_known |= reads->rows[row] == id; });
  if (is_known) return;
  if (!labels.empty() && reads->rows.size() > reads_max()) return add_label(table, labels[0]);
  reads->rows_by_id.set(static_cast<HashChains::Item>(reads->rows.size()), hash);
  reads->rows.emplace_back(id);
  if (labels.empty()) ++reads->unlabelled;
}

void ReadSet::add_edges(TableId table, std::string_view node, state::Direction direction,
                        std::span<const std::string> types) {
  Reads* const reads = partial(table);
  if (reads == nullptr) return;
  const auto is_read = [&](const std::string& type) { return reads->labels.contains(type); };
  if (types.empty()) {
    if (reads->edges.emplace(node, direction, std::nullopt).second) ++reads->unlabelled;
  } else if (reads->edges.size() > reads_max()) {
    reads->labels.insert(types.begin(), types.end());
  } else if (!std::ranges::all_of(types, is_read)) {
    for (const std::string& type : types)
      reads->edges.emplace(node, direction, table::label_term(table, type));
  }
}

void ReadSet::add_search(const schema::RecordType& type, std::string_view label,
                         const std::vector<std::string>& properties,
                         std::span<const Datum> values) {
  if (!type.is_schemaless) label = {};
  if (properties.empty()) return add_label(type.id, label);
  Reads* const reads = partial(type.id);
  if (reads == nullptr || reads->labels.contains(label)) return;
  ++lookups_;
  auto search = std::ranges::find_if(reads->searches, [&](const Search& each) {
    return each.label == label && each.properties == properties;
  });
  if (search == reads->searches.end())
    search = reads->searches.insert(search, {std::string(label), properties});
  search->hashes.push_back(hash_values(values));
  if (type.is_schemaless) {
    table::TermQuery query;
    if (!label.empty()) query.label = table::label_term(type.id, label);
    for (std::size_t i = 0; i < properties.size() && reads->terms.size() < kSearchTermsMax(); ++i)
      query.values.push_back(looked_up_term(type.id, properties[i], values[i]));
    reads->terms.insert(std::move(query));
  }
  if (search->hashes.size() <= std::max(reads_max(), search->distinct + (reads_max() / 2))) return;
  search->remove_repeated();
  if (search->distinct > reads_max()) add_label(type.id, label);
}

void ReadSet::Search::remove_repeated() {
  std::ranges::sort(hashes);
  hashes.erase(std::ranges::unique(hashes).begin(), hashes.end());
  distinct = hashes.size();
}

void ReadSet::report(table::MutationBuilder& builder, const schema::Schema& schema,
                     datum::F32As f32_as) const {
  if (has_declarations_) builder.read_declarations();
  for (const auto& [id, reads] : tables_) {
    if (reads.is_whole) builder.read_table(id);
    for (const std::string& row : reads.rows) builder.read_key(id, row);
    for (const auto& [node, direction, type] : reads.edges)
      builder.read_edges(id, node, direction, type);
    if (!reads.labels.empty()) {
      table::Predicate labelled{id, nullptr};
      for (const std::string& label : reads.labels)
        labelled.terms.push_back({table::label_term(id, label)});
      builder.read_rows_like(std::move(labelled));
    }
    if (reads.searches.empty()) continue;
    const auto searches = std::make_shared<std::vector<Search>>(reads.searches);
    for (Search& search : *searches) search.remove_repeated();
    const auto may_mean = [searches, type = table::type_of(schema, id),
                           f32_as](std::span<const table::RowImage> rows) {
      for (const table::RowImage& row : rows) {
        for (const auto& [label, properties, hashes, distinct] : *searches) {
          if (!label.empty() && !table::has_label_or_type(row, {&label, 1})) continue;
          if (may_be_found({&row}, *type, properties, hashes, f32_as)) return true;
        }
      }
      return false;
    };
    builder.read_rows_like({id, may_mean, {reads.terms.begin(), reads.terms.end()}});
  }
}

}  // namespace braid::runtime
