// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/cross_checks.h"

#include <set>
#include <string>
#include <vector>

#include "storage/table/edge_tables.h"
#include "storage/table/effects.h"
#include "txn/merge/change_checks.h"

namespace braid::merge {
namespace {

class CrossCheck {
 public:
  CrossCheck(const MergedRows& merged, const SideWrites& ours, const SideWrites& theirs,
             Draft& draft)
      : merged_(merged), ours_(ours), theirs_(theirs), draft_(draft), changes_(merged, draft) {}

  Status run() {
    for (const schema::TypeRef type : schema::types_of(merged_.schema())) {
      if (!merged_.is_aligned(type->id)) continue;
      BRAID_TRY(check_uniques(*type.record));
      if (!type.is_edge) continue;
      for (const state::Direction direction : {state::Direction::kOut, state::Direction::kIn}) {
        BRAID_TRY(check_endpoints(*type.edge(), direction, ours_));
        BRAID_TRY(check_endpoints(*type.edge(), direction, theirs_));
      }
      if (type.edge()->cardinality.limits()) BRAID_TRY(check_cardinality(*type.edge()));
    }
    return Unit{};
  }

  Status check_our_changes() {
    for (const schema::TypeRef type : schema::types_of(merged_.schema())) {
      if (!changes_.concerns(type->id, ours_.rows.extent(type->id).removed)) continue;
      const auto check = [&](const std::string&, const OrderedLookup& earlier,
                             const OrderedLookup& later) -> Status {
        BRAID_ASSIGN(const MaybeRow before, earlier.row());
        BRAID_ASSIGN(const MaybeRow after, later.row());
        return changes_.check(type, before ? &*before : nullptr, after ? &*after : nullptr);
      };
      BRAID_TRY(for_each_written(ours_, *type.record, check));
    }
    return Unit{};
  }

 private:
  const SideWrites& other_than(const SideWrites& writes) const {
    return writes.side == kOurs ? theirs_ : ours_;
  }

  std::uint64_t rows_written(const SideWrites& writes, TableId table) const {
    return merged_.type_on(writes.side, table) ? writes.rows.extent(table).rows : 0;
  }

  const SideWrites& smaller_side(const std::vector<TableId>& tables) const {
    std::uint64_t our_rows = 0;
    std::uint64_t their_rows = 0;
    for (const TableId table : tables) {
      our_rows += rows_written(ours_, table);
      their_rows += rows_written(theirs_, table);
    }
    return our_rows <= their_rows ? ours_ : theirs_;
  }

  /// Calls `visit(id, before, after)` for each row that the side wrote, in ascending order.
  template <class Visit>
  Status for_each_written(const SideWrites& writes, const schema::RecordType& type,
                          const Visit& visit) const {
    history::IdMerge ids;
    BRAID_TRY(writes.add_ids(merged_, type.id, 0, ids));
    OrderedLookup before(writes.earlier, type);
    OrderedLookup after(merged_.image(writes.side), type);
    for (;;) {
      BRAID_TRY(draft_.store().step_row());
      BRAID_ASSIGN(const auto entry, ids.next());
      if (!entry) return Unit{};
      BRAID_TRY(before.seek(entry->first));
      BRAID_TRY(after.seek(entry->first));
      if (before.stamp() != after.stamp()) BRAID_TRY(visit(entry->first, before, after));
    }
  }

  Status check_uniques(const schema::RecordType& type) {
    if (type.uniques.empty()) return Unit{};
    // A later write of ours may take a combined tuple, which no row of theirs shows.
    const bool has_combined = merged_.alignment(type.id).has_combined_tuples;
    const SideWrites& writes = has_combined ? ours_ : smaller_side({type.id});
    const table::Image& other = merged_.image(other_than(writes).side);
    const auto check = [&](const std::string& id, const OrderedLookup&,
                           const OrderedLookup& after) -> Status {
      BRAID_ASSIGN(const MaybeRow row, after.row());
      for (std::uint32_t i = 0; row && i < type.uniques.size(); ++i) {
        const auto tuple = table::unique_tuple(type, type.uniques[i], *row);
        if (!tuple) continue;
        BRAID_ASSIGN(const auto rival, other.unique_holder(type.id, i, *tuple));
        if (!has_combined && (!rival || *rival == id)) continue;
        BRAID_ASSIGN(const auto holders, merged_.holders(type.id, i, *tuple));
        if (holders.size() < 2) continue;
        for (const std::string& holder : holders) BRAID_TRY(draft_.row(type.id, holder));
      }
      return Unit{};
    };
    return for_each_written(writes, type, check);
  }

  /// Finds the edges of the other side at nodes that `deleter` has deleted.
  Status check_endpoints(const schema::EdgeType& type, state::Direction direction,
                         const SideWrites& deleter) {
    constexpr std::uint64_t kScannedRowsPerLookup = 16;
    const bool is_source = direction == state::Direction::kOut;
    const schema::NodeType& nodes =
        is_source ? merged_.schema().from_type(type) : merged_.schema().to_type(type);
    const history::WrittenRows::Extent deletions = deleter.rows.extent(nodes.id);
    if (deletions.removed == 0) return Unit{};
    const auto check_node = [&](const std::string& id, const OrderedLookup&,
                                const OrderedLookup& after) -> Status {
      if (after.exists()) return Unit{};
      BRAID_ASSIGN(const auto edges, merged_.edges(type.id, id, direction));
      if (edges.empty()) return Unit{};
      BRAID_ASSIGN(const bool exists, merged_.exists(nodes.id, id));
      if (exists) return Unit{};
      for (const std::string& edge : edges) BRAID_TRY(draft_.row(type.id, edge));
      return Unit{};
    };
    const auto check_edge = [&](const std::string& id, const OrderedLookup&,
                                const OrderedLookup& after) -> Status {
      if (!after.exists()) return Unit{};
      BRAID_ASSIGN(const MaybeRow edge, merged_.row(type.id, id));
      if (!edge) return Unit{};
      BRAID_ASSIGN(const bool exists, merged_.exists(nodes.id, is_source ? edge->src : edge->dst));
      if (!exists) BRAID_TRY(draft_.row(type.id, id));
      return Unit{};
    };
    const SideWrites& other = other_than(deleter);
    if (deletions.removed + deletions.rows / kScannedRowsPerLookup < rows_written(other, type.id))
      return for_each_written(deleter, nodes, check_node);
    return for_each_written(other, type, check_edge);
  }

  Status check_cardinality(const schema::EdgeType& first) {
    const auto counted = table::tables_with_same_source(merged_.schema(), first);
    if (counted.front() != &first) return Unit{};
    const schema::NodeType& nodes = merged_.schema().from_type(first);
    std::vector<TableId> tables;
    for (const schema::EdgeType* const type : counted) tables.push_back(type->id);
    if (first.cardinality.min > 0) tables.push_back(nodes.id);
    const SideWrites& writes = smaller_side(tables);
    for (const schema::EdgeType* const type : counted) {
      OrderedLookup other(merged_.image(other_than(writes).side), *type);
      const auto check = [&](const std::string& id, const OrderedLookup& before,
                             const OrderedLookup& after) -> Status {
        BRAID_TRY(other.seek(id));
        std::set<std::string> sources;
        for (const OrderedLookup* const version : {&before, &after, &std::as_const(other)}) {
          BRAID_ASSIGN(const MaybeRow edge, version->row());
          if (edge && sources.insert(edge->src).second)
            BRAID_TRY(changes_.check_source(first, edge->src));
        }
        return Unit{};
      };
      BRAID_TRY(for_each_written(writes, *type, check));
    }
    if (first.cardinality.min == 0) return Unit{};
    return for_each_written(writes, nodes, [&](const std::string& id, const auto&, const auto&) {
      return changes_.check_source(first, id);
    });
  }

  const MergedRows& merged_;
  const SideWrites& ours_;
  const SideWrites& theirs_;
  Draft& draft_;
  ChangeCheck changes_;
};

}  // namespace

Status SideWrites::add_ids(const MergedRows& merged, TableId table, std::size_t tag,
                           history::IdMerge& ids) const {
  const schema::TypeRef type = merged.type_on(side, table);
  if (!type || rows.extent(table).rows == 0) return Unit{};
  return rows.add_candidates({table::type_of(earlier.schema(), table), type.is_edge}, type, tag,
                             ids);
}

Status cross_check(const MergedRows& merged, const SideWrites& ours, const SideWrites& theirs,
                   Draft& draft) {
  return CrossCheck(merged, ours, theirs, draft).run();
}

Status check_later_writes(const MergedRows& merged, const SideWrites& ours,
                          const SideWrites& theirs, Draft& draft) {
  CrossCheck check(merged, ours, theirs, draft);
  BRAID_TRY(check.run());
  return check.check_our_changes();
}

Status check_combined_row(const MergedRows& merged, const schema::RecordType& type,
                          const Sides<MaybeRow>& sides, const table::RowImage& row, Draft& draft,
                          const NewTuple& remember) {
  if (row == sides[kOurs] || row == sides[kTheirs]) return Unit{};
  BRAID_ASSIGN(const bool has_tuples, check_own_values(type, row, draft));
  for (std::uint32_t i = 0; has_tuples && i < type.uniques.size(); ++i) {
    const auto tuple = table::unique_tuple(type, type.uniques[i], row);
    const auto is_indexed_on = [&](Side side) {
      return sides[side] && table::unique_tuple(type, type.uniques[i], *sides[side]) == tuple;
    };
    if (!tuple || is_indexed_on(kOurs) || is_indexed_on(kTheirs)) continue;
    BRAID_ASSIGN(const auto holders, merged.holders(type.id, i, *tuple));
    if (!holders.empty()) BRAID_TRY(draft.row(type.id, row.id));
    for (const std::string& holder : holders) BRAID_TRY(draft.row(type.id, holder));
    if (remember) BRAID_TRY(remember({type.id, *tuple, i}, row.id));
  }
  return Unit{};
}

}  // namespace braid::merge
