// SPDX-License-Identifier: Apache-2.0
// Finds the row that made a transaction lose a conflict, for its error.
#include <algorithm>
#include <string>

#include "engine/core/graph_core.h"
#include "engine/statements/cross_modal/open_transaction.h"
#include "storage/state/keys.h"
#include "storage/table/conflict_terms.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/committed_rows.h"
#include "txn/merge/row_text.h"

namespace braid::engine {
namespace {

/// Whether a scan or a search of the footprint finds the row.
bool finds_row(const table::Footprint& read, TableId table, const table::RowImage& row) {
  const auto finds = [&](const table::Predicate& each) {
    if (each.table != table) return false;
    if (each.may_mean) return each.may_mean({&row, 1});
    return each.terms.empty() ||
           std::ranges::any_of(table::labels_or_type(row), [&](const std::string& label) {
             return std::ranges::count(each.terms,
                                       table::TermQuery{table::label_term(table, label)}) > 0;
           });
  };
  return std::ranges::count(read.tables, table) > 0 || std::ranges::any_of(read.predicates, finds);
}

/// Empty if it is not found quickly.
Result<std::string> conflicting_id(const write::ConflictPlace& place, const SnapshotCore& before,
                                   const SnapshotCore& now, const StagingArea& area) {
  const std::string versioned = place.key + std::string(state::kVersionSuffixBytes, '\0');
  if (const auto row = state::decode_row_key(versioned)) return row->id;
  if (const auto unique = state::decode_unique_key(versioned)) {
    if (now.catalog() != before.catalog()) return std::string();
    BRAID_ASSIGN(const auto holder,
                 now.image().whole().unique_holder(place.table, unique->constraint, unique->tuple));
    return holder.value_or("");
  }
  BRAID_ASSIGN(const table::BuiltChanges net, area.net_changes());
  const BranchIncarnation branch = before.branch().incarnation;
  const auto is_cause = [&](const table::RowImage& row, bool is_removed) {
    const auto is_at = [&](state::Direction direction, const std::string& node) {
      return place.key == state::adjacency_endpoint_prefix(direction, place.table, branch, node);
    };
    if (!place.key.empty())
      return is_at(state::Direction::kOut, row.src) || is_at(state::Direction::kIn, row.dst);
    if (!is_removed && finds_row(net.footprint, place.table, row)) return true;
    const auto earlier = before.image().row(place.table, row.id);
    return earlier && *earlier && finds_row(net.footprint, place.table, (*earlier)->row);
  };
  std::string id;
  int rows_left = 10'000;
  const auto look = [&](TableId /*table*/, const table::RowImage& row, bool is_removed) {
    if (is_cause(row, is_removed)) id = row.id;
    return id.empty() && --rows_left > 0;
  };
  const history::Store& store = now.core()->store();
  BRAID_TRY(commit::visit_rows_since(before.root().position, branch, {place.table}, now.root(),
                                     store.log, store.fragments, look));
  return id;
}

}  // namespace

Error with_conflicting_row(const Error& conflict, const write::ConflictPlace& place,
                           const SnapshotCore& snapshot, const StagingArea& area) {
  const schema::Schema& types = snapshot.image().schema();
  const schema::TypeRef type{table::type_of(types, place.table),
                             types.edge_type(place.table) != nullptr};
  const std::string& branch = snapshot.branch().name;
  const Need read = need::action({.action = Action::kRead, .branch = branch, .is_probe = true});
  if (!type || !snapshot.permit().check(read) || !snapshot.check_not_erased()) return conflict;
  const auto now = snapshot.core()->snapshot(branch, snapshot.caller());
  if (!now || !(*now)->image().schema().shares_types_with(types)) return conflict;
  const Result<std::string> id = conflicting_id(place, snapshot, **now, area);
  if (!id || id->empty()) return conflict;
  for (const SnapshotCore* const state : {&snapshot, now->get()}) {  // both apply the row rules
    const Result<std::string> text = merge::row_text(state->image(), type, *id);
    if (text && !text->empty()) return write::with_conflicting(conflict, *text).with("id", *id);
  }
  return conflict;
}

}  // namespace braid::engine
