// SPDX-License-Identifier: Apache-2.0
#include "txn/migration/migration_checks.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "storage/table/edge_tables.h"

namespace braid::merge {
namespace {

// A fact about a @card has this in place of a unique constraint, and a node's id as its tuple. Only
// the fact of the node itself has a payload.
constexpr std::uint32_t kCardinalityFact = UINT32_MAX;

}  // namespace

void MigrationChecks::count_edges(const schema::EdgeType& type) {
  if (is_counted(type.id)) return;
  std::vector<TableId> tables;
  for (const schema::EdgeType* const counted : table::tables_with_same_source(schema_, type))
    tables.push_back(counted->id);
  tables.push_back(schema_.from_type(type).id);
  for (const TableId table : tables) counted_as_.emplace(table, tables.front());
}

Status MigrationChecks::add_to_counts(schema::TypeRef type, const table::RowImage& row) {
  for (auto [at, end] = counted_as_.equal_range(type->id); at != end; ++at) {
    BRAID_TRY(type.is_edge ? add_unique(at->second, kCardinalityFact, row.src, "")
                           : add_unique(at->second, kCardinalityFact, row.id, "n"));
  }
  return Unit{};
}

Status MigrationChecks::add_unique(TableId table, std::uint32_t constraint,
                                   const std::string& tuple, const std::string& id) {
  base::ByteWriter key;
  key.varint(table.value);
  key.u32(constraint);
  key.raw(tuple);
  return facts_.add(key.view(), id);
}

Status MigrationChecks::report(Violation violation, std::uint32_t constraint) {
  using enum Violation::Kind;
  constexpr std::array kOrder{kValue, kUnique, kEndpoint, kCardinality};
  if (count_++ == 0) {
    for (const schema::TypeRef type : schema::types_of(schema_))
      positions_.emplace(type->id, positions_.size());
  }
  if (count_ <= listed_max_)
    BRAID_TRY(
        memory_.grow(2 * (sizeof(violation) + violation.id.size()) + violation.message.size()));
  std::tuple key(positions_.at(violation.type->id),
                 std::ranges::find(kOrder, violation.kind) - kOrder.begin(), constraint,
                 violation.id);
  first_.emplace(std::move(key), std::move(violation));
  if (first_.size() > listed_max_) first_.erase(std::prev(first_.end()));
  return Unit{};
}

Status MigrationChecks::check_group(const Group& group) {
  if (group.size == 0) return Unit{};
  base::ByteReader key(group.key);
  const TableId table{key.varint()};
  const std::uint32_t constraint = key.u32();
  if (constraint != kCardinalityFact && group.size == 1) return Unit{};
  const schema::EdgeType* const edge = schema_.edge_type(table);
  if (constraint != kCardinalityFact) {
    const schema::TypeRef type{table::type_of(schema_, table), edge != nullptr};
    return report(unique_violation(type, constraint, group.ids, group.size), constraint);
  }
  const std::uint64_t edges = group.size - 1;
  const schema::Cardinality& allowed = edge->cardinality;
  if (group.ids.front().empty() || (edges >= allowed.min && edges <= allowed.max.value_or(edges)))
    return Unit{};
  return report(
      cardinality_violation(schema_, *edge, std::string(key.raw(key.remaining())), edges));
}

Result<ViolationList> MigrationChecks::finish() {
  Group group;
  BRAID_TRY(facts_.scan([&](const TemporarySorter::Record& fact) -> Status {
    if (fact.key != group.key) {
      BRAID_TRY(check_group(group));
      group.key = fact.key;
      group.size = 0;
      group.ids.clear();
    }
    if (++group.size <= 2) group.ids.emplace_back(fact.payload);
    return store_.step_row();
  }));
  BRAID_TRY(check_group(group));
  BRAID_TRY(store_.poll());
  ViolationList list{count_};
  for (auto& [key, violation] : first_) list.first.push_back(std::move(violation));
  return list;
}

}  // namespace braid::merge
