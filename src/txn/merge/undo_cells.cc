// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/undo_cells.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "base/value/value_codec.h"
#include "storage/schema/load_declaration.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/vector_cells.h"

namespace braid::merge::undo {
namespace {

using schema::MergeRule;

/// A missing row counts as one without values.
bool has_equal_cell(const MaybeRow& one, const MaybeRow& other, const Cell& cell) {
  return one ? keeps_cell(*one, other, cell) : !other || keeps_cell(*other, one, cell);
}

/// What a sum or union starts from: 0 in the type of `like`, or an empty list.
Value neutral_value(MergeRule rule, const Value& like) {
  if (rule == MergeRule::set_union) return Value::List();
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

bool is_delete_against_update(const Sides<MaybeRow>& rows) {
  return rows[kOurs].has_value() != rows[kTheirs].has_value() && rows[kOurs] != rows[kBase] &&
         rows[kTheirs] != rows[kBase];
}

}  // namespace

RowCells::RowCells(schema::TypeRef type, const std::vector<MaybeRow*>& versions) : type_(type) {
  if (!type) {
    cells_ = {{{schema::Member::Kind::property, 0}}};
  } else if (!type->is_schemaless) {
    cells_ = typed_cells(type);
  } else {
    for (const MaybeRow* const version : versions) {
      if (*version)
        std::ranges::move(table::labels_or_type(**version), std::back_inserter(labels_));
    }
    cells_ = columns_.emplace(type.is_edge, versions).cells(type);
  }
}

std::optional<MergeRule> RowCells::rule(const Cell& cell,
                                        const schema::RecordType* declaring) const {
  if (!type_ || declaring == nullptr || cell.size() > 1) return std::nullopt;
  const std::size_t column = cell.front().property;
  std::string name;
  if (columns_) {
    if (column < columns_->first_property()) return std::nullopt;
    name = columns_->name(column);
  } else {
    const schema::Property* const property = declaring->property(type_->properties[column].id);
    if (property == nullptr || type_->is_key_member(column)) return std::nullopt;
    name = property->name;
  }
  const std::set<MergeRule> rules = rules_of(*declaring, name, labels_);
  return rules.size() == 1 ? std::optional(*rules.begin()) : std::nullopt;
}

Value RowCells::initial(const Cell& cell) const {
  return type_ && !columns_ ? type_->properties[cell.front().property].default_value : Value();
}

void RowCells::restore(MaybeRow& row) const {
  if (row && columns_) columns_->restore(*row);
}

bool RowSteps::later_work_wins() {
  is_contested_ = true;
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
  if (!is_extreme(*rule))
    return apply_rule(*rule, was, other.is_null() ? neutral_value(*rule, is) : other, is);
  if (other.is_null()) return is;
  // A commit that moved the value against its rule has overwritten it.
  const auto extreme = was.is_null() ? std::optional(is) : apply_rule(*rule, {}, was, is);
  if (!extreme || !columnar::same_value(*extreme, is)) return std::nullopt;
  return apply_rule(*rule, was, other, is);
}

MaybeRow RowSteps::apply(MaybeRow before, MaybeRow after, MaybeRow onto) {
  if (after == before) return onto;
  if (onto == before || !after) return after;
  if (has_whole_rows_ && onto && onto != after) return later_work_wins() ? after : onto;
  if (!onto &&
      (has_only_new_vectors(type_, before, *after, Yielding::kAllVectors) || !later_work_wins()))
    return std::nullopt;
  const RowCells row(type_, {&before, &after, &onto});
  if (!onto) clear_rule_values(row, onto.emplace(*before));
  for (const Cell& cell : row.cells()) {
    if (keeps_cell(*after, before, cell)) continue;
    if (!keeps_cell(*onto, before, cell)) {
      if (has_vectors(cell) &&
          merge_text_cell(cell, before, *after, *onto, Yielding::kAllVectors, *onto))
        continue;
      if (std::optional<Value> both = combine_step(row, cell, before, *after, *onto)) {
        onto->values[cell.front().property] = *std::move(both);
        continue;
      }
      if (!same_cell(*onto, *after, cell) && !later_work_wins()) continue;
    }
    copy_cell(*after, *onto, cell);
  }
  fill_required(row, *after, *onto);
  row.restore(onto);
  return onto;
}

bool RowSteps::merge_cell(const RowCells& row, const Cell& cell, const Sides<MaybeRow>& inputs,
                          const schema::RecordType* declaring, table::RowImage& merged) const {
  const table::RowImage& ours = *inputs[kOurs];
  const table::RowImage& theirs = *inputs[kTheirs];
  if (keeps_cell(theirs, inputs[kBase], cell)) return true;
  if (keeps_cell(ours, inputs[kBase], cell)) {
    copy_cell(theirs, merged, cell);
    return true;
  }
  if (has_vectors(cell))
    return merge_text_cell(cell, inputs[kBase], ours, theirs, Yielding::kFirstVectors, merged);
  const std::optional<MergeRule> rule = row.rule(cell, declaring);
  const bool is_same = same_cell(ours, theirs, cell);
  if ((is_same && rule != MergeRule::sum) || (type_ && !rule)) return is_same;
  const std::size_t column = cell.front().property;
  const Value base = inputs[kBase] ? inputs[kBase]->values[column] : row.initial(cell);
  std::optional<Value> both =
      rule ? apply_rule(*rule, base, ours.values[column], theirs.values[column])
           : combine_plans(base, ours.values[column], theirs.values[column]);
  if (!both) return is_same;
  merged.values[column] = *std::move(both);
  return true;
}

MaybeRow RowSteps::merge(Sides<MaybeRow> inputs, const schema::RecordType* declaring,
                         bool& is_disputed) const {
  auto& [base, ours, theirs] = inputs;
  if (theirs == base || (!ours && !theirs)) return std::move(ours);
  if (ours == base) return std::move(theirs);
  if (!ours || !theirs) {
    if (has_only_new_vectors(type_, base, ours ? *ours : *theirs, Yielding::kFirstVectors))
      return std::nullopt;
    is_disputed = true;
    return std::move(base);
  }
  const RowCells row(type_, {&base, &ours, &theirs});
  MaybeRow merged = ours;
  for (const Cell& cell : row.cells()) {
    if (merge_cell(row, cell, inputs, declaring, *merged)) continue;
    is_disputed = true;
    if (base) copy_cell(*base, *merged, cell);
  }
  row.restore(merged);
  return merged;
}

bool RowSteps::are_alike(MaybeRow one, MaybeRow other) const {
  if (!one || !other) return !one && !other;
  const RowCells row(type_, {&one, &other});
  return std::ranges::all_of(row.cells(), [&](const Cell& cell) {
    if (same_cell(*one, *other, cell)) return true;
    const std::optional<MergeRule> rule = row.rule(cell, type_.record);
    if (!rule || is_extreme(*rule)) return false;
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

void RowSteps::repeat_cell(const RowCells& row, const Cell& cell, const Sides<MaybeRow>& inputs,
                           const RecordedMerge& recorded, const schema::RecordType* declaring,
                           table::RowImage& merged) {
  const auto was_chosen = [&](const MaybeRow& version) {
    return version && recorded.result && same_cell(*version, *recorded.result, cell);
  };
  // The marks of a side can forbid a rule, as for a counter that both sides created again.
  if (recorded.inputs[kOurs] && recorded.inputs[kTheirs] && recorded.result) {
    MaybeRow plain = recorded.inputs[kOurs];
    if (merge_cell(row, cell, recorded.inputs, declaring, *plain) && !was_chosen(plain))
      declaring = nullptr;
  }
  if (merge_cell(row, cell, inputs, declaring, merged) || was_chosen(inputs[kOurs])) return;
  Side side = kTheirs;
  if (!was_chosen(inputs[kTheirs])) {
    if (was_chosen(recorded.inputs[kOurs]) && !was_chosen(recorded.inputs[kTheirs])) side = kOurs;
    if (!later_work_wins()) side = opposite(side);
  }
  copy_cell(*inputs[side], merged, cell);
}

MaybeRow RowSteps::repeat(Sides<MaybeRow> inputs, RecordedMerge recorded,
                          const schema::RecordType* declaring, bool is_released) {
  if (!is_released && inputs == recorded.inputs) return std::move(recorded.result);
  auto& [base, ours, theirs] = inputs;
  const bool is_held = !is_released && is_overruled(recorded, declaring);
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
  const RowCells row(type_, {&base, &ours, &theirs, &recorded.inputs[kBase],
                             &recorded.inputs[kOurs], &recorded.inputs[kTheirs], &recorded.result});
  MaybeRow merged = ours;
  for (const Cell& cell : row.cells()) {
    const auto is_as_recorded = [&](Side side) {
      return has_equal_cell(inputs[side], recorded.inputs[side], cell);
    };
    if (!is_released && recorded.result &&
        std::ranges::all_of(std::array{kBase, kOurs, kTheirs}, is_as_recorded)) {
      copy_cell(*recorded.result, *merged, cell);
    } else {
      repeat_cell(row, cell, inputs, recorded, declaring, *merged);
    }
  }
  row.restore(merged);
  return merged;
}

}  // namespace braid::merge::undo
