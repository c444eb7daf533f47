// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_cells.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include "base/value/value_codec.h"
#include "storage/schema/load_declaration.h"
#include "storage/table/declared_keys.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/merged_edits.h"
#include "txn/merge/vector_cells.h"

namespace braid::merge::undo {
namespace {

using schema::MergeRule;

/// A missing row counts as one without values.
bool has_equal_cell(const MaybeRow& one, const MaybeRow& other, const Cell& cell) {
  return one ? keeps_cell(*one, other, cell) : !other || keeps_cell(*other, one, cell);
}

/// What a rule that applies changes starts from: 0 in the type of `like`, or an empty list or text.
Value neutral_value(MergeRule rule, const Value& like) {
  if (rule == MergeRule::edits && like.is<std::string>()) return std::string();
  if (rule != MergeRule::sum) return Value::List();
  return std::visit(
      []<class Held>(const Held&) -> Value {
        if constexpr (std::is_arithmetic_v<Held>) {
          return Held{};
        } else {
          return {};
        }
      },
      like.variant());
}

bool is_extreme(MergeRule rule) { return rule == MergeRule::greatest || rule == MergeRule::least; }

std::set<Sides<std::string>> disputed_sentences(const Sides<MaybeRow>& rows, std::size_t column) {
  Sides<Value> values;
  for (const Side side : {kBase, kOurs, kTheirs})
    values[side] = rows[side] ? rows[side]->values[column] : Value();
  std::set<Sides<std::string>> disputes;
  if (const auto texts = edited_texts(values[kBase], values[kOurs], values[kTheirs])) {
    merge_sentences(*texts, [&](const Sides<std::string>& each) {
      return disputes.insert(each).first->front();
    });
  }
  return disputes;
}

bool is_delete_against_update(const Sides<MaybeRow>& rows) {
  return rows[kOurs].has_value() != rows[kTheirs].has_value() && rows[kOurs] != rows[kBase] &&
         rows[kTheirs] != rows[kBase];
}

/// Repeats a change of a list on `shorter`, which lacks items that undone work had appended.
/// Nullopt unless it only lacks items, each of which both other lists have once.
std::optional<Value> without_undone_items(const Value& before, const Value& shorter,
                                          const Value& after) {
  const auto bytes_of = [](const Value& list) {
    std::vector<std::string> items;
    for (const Value& item : *list.as<Value::List>()) items.push_back(table::key_bytes({&item, 1}));
    return items;
  };
  if (!before.is<Value::List>() || !shorter.is<Value::List>() || !after.is<Value::List>())
    return std::nullopt;
  const auto [earlier, kept, later] =
      std::tuple(bytes_of(before), bytes_of(shorter), bytes_of(after));
  std::multiset<std::string> lacked(earlier.begin(), earlier.end());
  auto next = kept.begin();
  for (const std::string& item : earlier) {
    if (next != kept.end() && *next == item) lacked.erase(lacked.find(*next++));
  }
  const auto is_once = [](const auto& items) {
    return [&items](const std::string& item) { return std::ranges::count(items, item) == 1; };
  };
  if (next != kept.end() || !std::ranges::all_of(lacked, is_once(earlier)) ||
      !std::ranges::all_of(lacked, is_once(later)))
    return std::nullopt;
  Value::List result;
  for (std::size_t i = 0; i < later.size(); ++i) {
    if (!lacked.contains(later[i])) result.push_back((*after.as<Value::List>())[i]);
  }
  return Value(std::move(result));
}

}  // namespace

bool RowSteps::later_work_wins() {
  ++contests_;
  return winner_ == kOurs;
}

std::optional<Value> RowSteps::combine_plans(const Value& base, const Value& one,
                                             const Value& other) const {
  const auto both = schema::merge_plans(base.is_null() ? nullptr : &versions_.declaration(base),
                                        versions_.declaration(one), versions_.declaration(other));
  return both ? std::optional(versions_.row_of(*both).values.front()) : std::nullopt;
}

void RowSteps::clear_rule_values(const RowCells& row, table::RowImage& values) const {
  for (const Cell& cell : row.cells()) {
    if (row.rule(cell, type_.record)) values.values[cell.front().property] = row.initial(cell);
  }
}

void RowSteps::fill_required(const RowCells& row, const table::RowImage& from,
                             table::RowImage& to) const {
  if (!type_ || type_->is_schemaless) return;
  for (const Cell& cell : row.cells()) {
    const std::optional<MergeRule> rule = row.rule(cell, type_.record);
    const std::size_t column = cell.front().property;
    if (!rule || !to.values[column].is_null() || type_->properties[column].type.nullable) continue;
    const Value& value = from.values[column];
    to.values[column] = is_extreme(*rule) ? value : neutral_value(*rule, value);
  }
}

table::RowImage RowSteps::kept(table::RowImage row) const {
  MaybeRow whole = row;
  MaybeRow rest = std::move(row);
  const RowCells cells(type_, {&whole, &rest});
  clear_rule_values(cells, *rest);
  fill_required(cells, *whole, *rest);
  cells.restore(rest);
  return *std::move(rest);
}

std::optional<Value> RowSteps::combine_step(const RowCells& row, const Cell& cell,
                                            const MaybeRow& before, const table::RowImage& after,
                                            const table::RowImage& onto) const {
  const std::optional<MergeRule> rule = row.rule(cell, type_.record);
  if (type_ && !rule) return std::nullopt;
  const std::size_t column = cell.front().property;
  const Value was = before ? before->values[column] : row.initial(cell);
  const Value& is = after.values[column];
  const Value& other = onto.values[column];
  if (!rule) return combine_plans(was, other, is);
  if (is.is_null()) return std::nullopt;
  if (!is_extreme(*rule)) {
    auto both = apply_rule(*rule, was, other.is_null() ? neutral_value(*rule, is) : other, is);
    return both || rule != MergeRule::edits ? both : without_undone_items(was, other, is);
  }
  if (other.is_null()) return is;
  // A commit that moved the value against its rule has overwritten it.
  const auto extreme = was.is_null() ? std::optional(is) : apply_rule(*rule, {}, was, is);
  if (!extreme || !columnar::same_value(*extreme, is)) return std::nullopt;
  return apply_rule(*rule, was, other, is);
}

void RowSteps::apply_cell(const RowCells& row, const Cell& cell, const MaybeRow& before,
                          const table::RowImage& after, const table::RowUse& use,
                          table::RowImage& onto) {
  if (!keeps_cell(onto, before, cell)) {
    if (has_vectors(cell) &&
        merge_text_cell(cell, before, after, onto, Yielding::kAllVectors, onto))
      return;
    const table::CellName name = row.name(cell.front());
    const bool is_computed = use.has_computed(name);
    if (std::optional<Value> both = combine_step(row, cell, before, after, onto)) {
      // An assigned sum or list may be meant as a change, or as the whole value.
      const auto rule = row.rule(cell, type_.record);
      const bool may_be_whole = rule && !is_extreme(*rule) && rule != MergeRule::edits && before &&
                                !is_computed && use.cell(name).is_blind() &&
                                !columnar::same_value(*both, after.values[cell.front().property]);
      if (!may_be_whole || !later_work_wins()) {
        onto.values[cell.front().property] = *std::move(both);
      } else {
        copy_cell(after, onto, cell);
      }
      return;
    }
    // An upsert assigns its values, whatever it finds. A loaded value may have been computed from
    // an export, which no footprint shows.
    const bool is_assigned = use.has(table::RowUse::kAsserted) &&
                             !use.has(table::RowUse::kLoaded) && use.cell(name).is_blind() &&
                             !is_computed;
    if (same_cell(onto, after, cell)) {
      if (is_computed) doubts_.insert(name);
    } else if (!is_assigned && !later_work_wins()) {
      return;
    }
  }
  copy_cell(after, onto, cell);
}

MaybeRow RowSteps::apply(MaybeRow before, MaybeRow after, MaybeRow onto, const table::RowUse& use) {
  if (after == before) return onto;
  if (onto == before || !after) return after;
  if (has_whole_rows_ && onto && onto != after) return later_work_wins() ? after : onto;
  if (!onto &&
      (has_only_new_vectors(type_, before, *after, Yielding::kAllVectors) || !later_work_wins()))
    return std::nullopt;
  const RowCells row(type_, {&before, &after, &onto});
  if (!onto) clear_rule_values(row, onto.emplace(*before));
  for (const Cell& cell : row.cells()) {
    if (!keeps_cell(*after, before, cell)) apply_cell(row, cell, before, *after, use, *onto);
  }
  fill_required(row, *after, *onto);
  row.restore(onto);
  return onto;
}

MaybeRow RowSteps::find(MaybeRow found, MaybeRow onto, const table::RowUse& use, bool is_certain) {
  using table::RowUse;
  const bool creates = !onto;
  if (!found || found == onto ||
      (creates && !(use.has(RowUse::kFound) && (is_certain || later_work_wins()))))
    return onto;
  if (creates) onto = without_values(type_, *found);
  const RowCells row(type_, {&found, &onto});
  CellNames skipped;
  for (const RowUse::Cell& cell : use.cells) {
    if (creates && cell.has(RowUse::kSkipped)) skipped.insert(cell.name);
  }
  for (const Cell& cell : row.cells()) {
    const std::size_t column = cell.front().property;
    const auto rule = row.rule(cell, type_.record);
    const RowUse::Cell own = use.cell(row.name(cell.front()));
    const bool is_typed = creates && !type_->is_schemaless && !cell.front().is_endpoint();
    if (is_typed) onto->values[column] = row.initial(cell);
    if (rule || !same_cell(*found, *onto, cell)) skipped.erase(row.name(cell.front()));
    // To write a text back as it was read does not confirm the sentences that others have added.
    if (same_cell(*found, *onto, cell) || (rule == MergeRule::edits && !creates)) continue;
    // The write would have set these, but a footprint cannot say to what.
    const bool is_unknown = (own.has(RowUse::kRelative) && rule != MergeRule::sum) ||
                            (creates && own.has(RowUse::kSkipped) && !rule);
    const bool is_required = is_typed && !rule && onto->values[column].is_null() &&
                             !type_->properties[column].type.nullable;
    const bool is_found = own.has(RowUse::kSame);
    if ((is_found && is_certain) || is_required || ((is_found || is_unknown) && later_work_wins()))
      copy_cell(*found, *onto, cell);
  }
  // ON CREATE would have set a value that the row has never had.
  if (!skipped.empty() && !later_work_wins()) return std::nullopt;
  fill_required(row, *found, *onto);
  row.restore(onto);
  return onto;
}

Sides<MaybeRow> RowSteps::merge_for_both(const Sides<MaybeRow>& inputs, RowRules rules) const {
  const auto& [base, ours, theirs] = inputs;
  if (theirs == base) return {MaybeRow(), ours, ours};
  if (ours == base) return {MaybeRow(), theirs, theirs};
  Sides<MaybeRow> merged{MaybeRow(), ours, theirs};
  if (!type_) {
    const auto both = ours && theirs && ours != theirs
                          ? combine_plans(base ? base->values.front() : Value(),
                                          ours->values.front(), theirs->values.front())
                          : std::nullopt;
    if (both) merged[kOurs]->values = merged[kTheirs]->values = {*both};
    return merged;
  }
  const TableCells table(type_);
  const std::string& id = (base ? base : ours)->id;
  const Resolutions none;
  for (const Side side : {kOurs, kTheirs}) {
    Conflicts conflicts(side == kOurs ? MergeStrategy::kOurs : MergeStrategy::kTheirs, none);
    // Only the value of a resolution can fail.
    merged[side] = *merge_row_by(rules, table, id, inputs, {}, conflicts);
    if (conflicts.empty()) return {MaybeRow(), merged[side], merged[side]};
  }
  return merged;
}

MaybeRow RowSteps::merge(const Sides<MaybeRow>& inputs, const schema::RecordType* declaring,
                         bool& is_disputed) const {
  auto [base, ours, theirs] = merge_for_both(inputs, {nullptr, declaring});
  if (ours == theirs) return std::move(ours);
  is_disputed = true;
  base = inputs[kBase];
  if (!ours || !theirs) return std::move(base);
  const RowCells row(type_, {&base, &ours, &theirs});
  for (const Cell& cell : row.cells()) {
    if (base && !same_cell(*ours, *theirs, cell)) copy_cell(*base, *ours, cell);
  }
  row.restore(ours);
  return std::move(ours);
}

MaybeRow RowSteps::fold(const Sides<MaybeRow>& rows, MaybeRow recorded,
                        const schema::RecordType* declaring) const {
  auto [base, ours, theirs] = merge_for_both(rows, {nullptr, declaring});
  if (ours == theirs || !recorded || !ours || !theirs) return std::move(ours);
  const RowCells row(type_, {&recorded, &ours, &theirs});
  for (const Cell& cell : row.cells()) {
    if (same_cell(*recorded, *theirs, cell)) copy_cell(*theirs, *ours, cell);
  }
  row.restore(ours);
  return std::move(ours);
}

bool RowSteps::are_alike(MaybeRow one, MaybeRow other) const {
  if (!one || !other) return !one && !other;
  const RowCells row(type_, {&one, &other});
  return std::ranges::all_of(row.cells(), [&](const Cell& cell) {
    if (same_cell(*one, *other, cell)) return true;
    const std::optional<MergeRule> rule = row.rule(cell, type_.record);
    if (!rule || is_extreme(*rule) || rule == MergeRule::edits) return false;
    const Value& first = one->values[cell.front().property];
    const Value& second = other->values[cell.front().property];
    if (rule == MergeRule::sum)
      return !second.is_null() && (first.is<double>() || first.is<float>());
    const auto sorted = apply_rule(*rule, {}, first, first);
    return sorted && sorted == apply_rule(*rule, {}, second, second);
  });
}

bool RowSteps::is_overruled(const RecordedMerge& recorded,
                            const schema::RecordType* declaring) const {
  bool is_disputed = false;
  const MaybeRow plain = merge(recorded.inputs, declaring, is_disputed);
  return !is_disputed && plain != recorded.result;
}

/// The versions of a row in a repeated merge.
struct RowSteps::Repetition {
  Sides<MaybeRow> inputs;
  RecordedMerge recorded;
  bool is_released = false;
  /// Each is a merge_for_both(): of the inputs, of them without rules, and of the recorded ones.
  Sides<MaybeRow> now = {};
  Sides<MaybeRow> without_rules = {};
  Sides<MaybeRow> then = {};
  /// The columns under EDITS whose disputes the recorded merge has had too.
  std::set<std::size_t> edited = {};
};

const MaybeRow& RowSteps::repeat_cell(const Cell& cell, const Repetition& merge) {
  const Sides<MaybeRow>& inputs = merge.inputs;
  const RecordedMerge& recorded = merge.recorded;
  const auto was_chosen = [&](const MaybeRow& version) {
    return version && recorded.result && same_cell(*version, *recorded.result, cell);
  };
  const auto is_disputed = [&](const Sides<MaybeRow>& merged) {
    return !has_equal_cell(merged[kOurs], merged[kTheirs], cell);
  };
  // One side has confirmed the value with a time that is now the later one.
  for (const Side side : {kOurs, kTheirs}) {
    if (is_disputed(merge.now) && !is_disputed(merge.then) &&
        keeps_cell(*inputs[side], inputs[kBase], cell))
      return inputs[later_work_wins() ? side : opposite(side)];
  }
  const auto is_as_recorded = [&](Side side) {
    return has_equal_cell(inputs[side], recorded.inputs[side], cell);
  };
  if (!merge.is_released && recorded.result &&
      std::ranges::all_of(std::array{kBase, kOurs, kTheirs}, is_as_recorded))
    return recorded.result;
  // The marks of a side can forbid a rule, as for a counter that both sides created again.
  const bool had_no_rule = recorded.inputs[kOurs] && recorded.inputs[kTheirs] && recorded.result &&
                           !is_disputed(merge.then) && !was_chosen(merge.then[kOurs]);
  const Sides<MaybeRow>& merged = had_no_rule ? merge.without_rules : merge.now;
  if (!is_disputed(merged)) return merged[kOurs];
  if (was_chosen(inputs[kOurs])) return merged[kOurs];
  if (was_chosen(inputs[kTheirs])) return merged[kTheirs];
  const Sides<MaybeRow>& offered = is_disputed(merge.then) ? merge.then : recorded.inputs;
  const bool was_ours = was_chosen(offered[kOurs]) && !was_chosen(offered[kTheirs]);
  // The sentences in dispute are the same as before, so their resolution stands.
  if (merge.edited.contains(cell.front().property) && is_disputed(merge.then) &&
      (was_ours || was_chosen(merge.then[kTheirs])))
    return merged[was_ours ? kOurs : kTheirs];
  return merged[was_ours == later_work_wins() ? kOurs : kTheirs];
}

MaybeRow RowSteps::repeat(Sides<MaybeRow> inputs, RecordedMerge recorded, RowRules rules,
                          bool is_released) {
  if (!is_released && inputs == recorded.inputs) return std::move(recorded.result);
  auto& [base, ours, theirs] = inputs;
  const bool is_held = !is_released && is_overruled(recorded, rules.declaring);
  if ((is_held && !recorded.result) || (!ours && !theirs)) return std::nullopt;
  if (!is_held && theirs == base) return std::move(ours);
  if (!is_held && ours == base) return std::move(theirs);
  if (!ours || !theirs) {
    if (!is_held &&
        has_only_new_vectors(type_, base, ours ? *ours : *theirs, Yielding::kFirstVectors))
      return std::nullopt;
    const bool keeps_choice =
        is_held || is_delete_against_update(recorded.inputs) || later_work_wins();
    if (keeps_choice != recorded.result.has_value()) return std::nullopt;
    return std::move(ours ? ours : theirs);
  }
  Repetition merge{std::move(inputs), std::move(recorded), is_released};
  merge.now = merge_for_both(merge.inputs, rules);
  merge.without_rules = merge_for_both(merge.inputs, {});
  merge.then = merge_for_both(merge.recorded.inputs, rules);
  std::vector<MaybeRow*> versions{&merge.recorded.result};
  for (Sides<MaybeRow>* const sides :
       {&merge.inputs, &merge.recorded.inputs, &merge.now, &merge.without_rules, &merge.then}) {
    for (MaybeRow& version : *sides) versions.push_back(&version);
  }
  const RowCells row(type_, versions);
  MaybeRow merged = merge.inputs[kOurs];
  for (const Cell& cell : row.cells()) {
    if (row.rule(cell, rules.declaring) != MergeRule::edits) continue;
    const std::size_t column = cell.front().property;
    const auto disputes = disputed_sentences(merge.inputs, column);
    if (!disputes.empty() &&
        std::ranges::includes(disputed_sentences(merge.recorded.inputs, column), disputes))
      merge.edited.insert(column);
  }
  for (const Cell& cell : row.cells()) copy_cell(*repeat_cell(cell, merge), *merged, cell);
  row.restore(merged);
  return merged;
}

}  // namespace braid::merge::undo
