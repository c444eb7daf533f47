// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/additions.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/util/coding.h"
#include "base/value/value_codec.h"
#include "storage/table/declared_keys.h"
#include "txn/history/reach.h"
#include "txn/merge/bulk_writer.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/merged_edits.h"
#include "txn/merge/row_cells.h"

namespace braid::merge {
namespace {

bool keeps_items(const Value& before, const Value& after) {
  if (!before.is<Value::List>() || !after.is<Value::List>()) return false;
  std::set<std::string> kept;
  for (const Value& item : *after.as<Value::List>()) kept.insert(table::key_bytes({&item, 1}));
  return std::ranges::all_of(*before.as<Value::List>(), [&](const Value& item) {
    return kept.contains(table::key_bytes({&item, 1}));
  });
}

bool grows_under(schema::MergeRule rule, const Value& before, const Value& after) {
  using enum schema::MergeRule;
  if (before.is_null() || after.is_null()) return !after.is_null();
  if (const auto texts = rule == edits ? edited_texts(before, after, after) : std::nullopt)
    return keeps_sentences((*texts)[kBase], (*texts)[kOurs]);
  if (rule == edits || rule == set_union) return keeps_items(before, after);
  const auto extreme = apply_rule(rule == least ? least : greatest, {}, before, after);
  return extreme && columnar::same_value(*extreme, after);
}

/// To turn "Ann" into "Anne" is a correction.
bool appends_sentences(const Value& before, const Value& after) {
  const auto texts = edited_texts(before, after, after);
  return texts && (*texts)[kOurs].starts_with((*texts)[kBase]) &&
         keeps_sentences((*texts)[kBase], (*texts)[kOurs]);
}

/// Frameworks end a fact by giving its edge a property, so that is no addition.
bool is_addition(schema::TypeRef type, MaybeRow before, MaybeRow after) {
  const RowCells row(type, {&before, &after});
  if (!before || !after) return false;
  return std::ranges::all_of(row.cells(), [&](const Cell& cell) {
    if (cell.front().is_endpoint()) return same_cell(*before, *after, cell);
    const Value& was = before->values[cell.front().property];
    const Value& is = after->values[cell.front().property];
    if (columnar::same_value(was, is)) {  // a computed vector may be filled in
      return std::ranges::all_of(cell, [&](const schema::Member& each) {
        return before->values[each.property].is_null() || same_cell(*before, *after, {each});
      });
    }
    const auto rule = row.rule(cell, type.record);
    const bool is_time = rule == schema::MergeRule::greatest || rule == schema::MergeRule::least;
    if (rule && !(type.is_edge && is_time && was.is_null())) return grows_under(*rule, was, is);
    return !type.is_edge && (was.is_null() || appends_sentences(was, is));
  });
}

/// Whether the mark only records how the merged rows came about. Any other kind decides something
/// for the target, even if no row changes. The engine judges the sources that a kRefreshed sets.
bool only_records(const table::Mark& mark) {
  using enum table::MarkKind;
  constexpr table::MarkKind kRecording[] = {
      kDeleted, kAbsorbed, kMoved,     kConfirmed, kReplayed, kJoined,    kMerged,
      kBrought, kCovered,  kRefreshed, kSupplied,  kRuled,    kFootprint, kCaughtUp};
  return std::ranges::count(kRecording, mark.kind) > 0;
}

/// The source may have reverted its own writes, but none that the target has.
Result<bool> has_only_allowed_marks(const history::Store& store, const history::CommitView& target,
                                    const PlannedCommit& planned) {
  const history::AncestryIndex index(store, *target.root);
  const history::Reach ours(index, target.branch);
  for (const table::Mark& mark : planned.marks) {
    if (only_records(mark)) continue;
    if (mark.kind != table::MarkKind::kBroughtUndo || mark.detail.empty()) return false;
    const Position after{base::ByteReader(mark.detail).varint()};
    BRAID_ASSIGN(const Position newest, ours.of(mark.origin.branch));
    if (newest > after) return false;
  }
  return true;
}

}  // namespace

bool has_only_appended(const MergeResult& plan) {
  const auto is_append = [](const CombinedProperty::Example& each) {
    const auto* const earlier = each.base.as<Value::List>();
    const auto* const later = each.theirs.as<Value::List>();
    if (earlier == nullptr || later == nullptr)
      return each.base.is_null() || appends_sentences(each.base, each.theirs);
    return std::ranges::mismatch(*earlier, *later, columnar::same_value).in1 == earlier->end();
  };
  return std::ranges::all_of(plan.combined, [&](const CombinedProperty& each) {
    return each.rule != "edits" ||
           (each.rows == each.examples.size() && std::ranges::all_of(each.examples, is_append));
  });
}

Result<bool> only_adds(const history::Store& store, const history::CommitView& target,
                       const PlannedCommit& planned) {
  if (planned.catalog != nullptr || planned.migration != nullptr || !planned.operations.empty())
    return false;
  BRAID_ASSIGN(const bool are_marks_allowed, has_only_allowed_marks(store, target, planned));
  if (!are_marks_allowed) return false;
  if (planned.bulk != nullptr) {
    BRAID_ASSIGN(const std::vector<TypeChange> totals, count_merge(*planned.bulk));
    return std::ranges::all_of(
        totals, [](const TypeChange& each) { return each.updated + each.deleted == 0; });
  }
  const schema::Schema& types = target.image.schema();
  for (const table::TableChanges& changes : planned.rows.built.changes.tables) {
    const schema::TypeRef type{table::type_of(types, changes.table),
                               types.edge_type(changes.table) != nullptr};
    for (const table::RowChange& change : changes.rows) {
      BRAID_TRY(store.step_row());
      if (change.kind == table::ChangeKind::insert) continue;
      if (change.kind == table::ChangeKind::remove || !type) return false;
      BRAID_ASSIGN(auto before, target.image.row(changes.table, change.row.id));
      table::RowImage after = change.row;
      BRAID_TRY(target.image.resolve(changes.table, after));
      if (!before || !is_addition(type, std::move(before->row), std::move(after))) return false;
    }
  }
  return true;
}

}  // namespace braid::merge
