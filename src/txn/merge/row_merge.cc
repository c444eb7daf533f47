// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/row_merge.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/value/derived_id.h"
#include "base/value/value_codec.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/marks.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/constraint_resolver.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/merged_edits.h"
#include "txn/merge/row_cells.h"
#include "txn/merge/schemaless_columns.h"
#include "txn/merge/vector_cells.h"

namespace braid::merge {
namespace {

/// The language tags and datatypes of a node's RDF literals, by their properties.
constexpr std::string_view kLiteralsProperty = "__rdf_multivalue_literals";

/// Merges maps by their keys. Returns false for a conflict, and then leaves `merged` as it was.
bool merge_members(const Value& base, const Value& ours, const Value& theirs, Value& merged) {
  std::map<std::string, Sides<Value>> members;
  for (const auto& [side, map] : {std::pair(kBase, &base), {kOurs, &ours}, {kTheirs, &theirs}}) {
    const auto* const object = map->as<Value::Object>();
    if (object == nullptr && !map->is_null()) return false;
    for (std::size_t i = 0; object != nullptr && i < object->names.size(); ++i)
      members[object->names[i]][side] = object->values[i];
  }
  Value::Object both;
  for (auto& [name, values] : members) {
    const Side side = values[kOurs] == values[kBase] ? kTheirs : kOurs;
    if (values[opposite(side)] != values[kBase] && values[kOurs] != values[kTheirs]) return false;
    if (values[side].is_null()) continue;
    both.names.push_back(name);
    both.values.push_back(std::move(values[side]));
  }
  merged = both.names.empty() ? Value() : Value(std::move(both));
  return true;
}

class RowMerger {
 public:
  RowMerger(RowRules rules, const TableCells& table, const std::string& id, Sides<MaybeRow> rows,
            std::vector<MaybeRow> rivals, Conflicts& conflicts)
      : table_(table),
        id_(id),
        rows_(std::move(rows)),
        rivals_(std::move(rivals)),
        conflicts_(conflicts),
        facts_(rules.facts),
        declaring_(rules.declaring) {}

  Result<MaybeRow> run() && {
    if (rivals_.empty() && rows_[kTheirs] == rows_[kBase]) return std::move(rows_[kOurs]);
    const bool are_equal = rows_[kTheirs] == rows_[kOurs];
    if (are_equal && !has_amount(rows_[kOurs]) && (facts_ == nullptr || !rows_[kOurs]))
      return std::move(rows_[kOurs]);
    if (rivals_.empty() && rows_[kOurs] == rows_[kBase]) return std::move(rows_[kTheirs]);
    type_name_ = table_.type_name(rows_);
    if (!rows_[kOurs] || !rows_[kTheirs]) {
      const table::RowImage& updated = *rows_[rows_[kOurs] ? kOurs : kTheirs];
      if (rivals_.empty() && has_only_new_vectors(table_.type(), rows_[kBase], updated, yielding()))
        return MaybeRow();
      const char* const message = rows_[kOurs] ? "theirs deleted the row, and ours updated it"
                                               : "ours deleted the row, and theirs updated it";
      return std::move(
          rows_[winner_of(report(MergeConflict::Kind::kDeleteVsUpdate, nullptr, message))]);
    }
    if (const char* const message = why_different_nodes()) {
      conflicts_.add_clash(table_.type()->id, id_);
      return std::move(rows_[winner_of(report(divergence(), nullptr, message))]);
    }
    const bool is_ruled = facts_ != nullptr && facts_->is_ruled_by_both;
    if ((is_ruled || conflicts_.strategy() == MergeStrategy::kWholeRows) && !are_equal) {
      const char* const message =
          is_ruled ? "both sides put the node under a row rule, so only one side's values and new "
                     "edges can stay"
                   : "the two sides' rows differ";
      return std::move(rows_[winner_of(report(divergence(), nullptr, message))]);
    }
    return facts_ != nullptr && facts_->is_recreated ? merge_recreated() : merge_cells();
  }

 private:
  Yielding yielding() const {
    return conflicts_.is_replay() ? Yielding::kAllVectors : Yielding::kFirstVectors;
  }

  Result<MaybeRow> merge_cells() {
    if (table_.type()->is_schemaless) return merge_schemaless();
    table::RowImage merged = *rows_[kOurs];
    find_newer_side(table_.cells());
    for (const Cell& cell : table_.cells()) BRAID_TRY(merge_cell(cell, merged));
    return MaybeRow(std::move(merged));
  }

  /// Whichever side deletes the row last decides all of it, so no mixture of the two is right.
  Result<MaybeRow> merge_recreated() {
    BRAID_ASSIGN(MaybeRow merged, merge_if_clean(*facts_));
    bool is_settled = merged == rows_[kOurs] || merged == rows_[kTheirs];
    if (is_settled && facts_->may_be_updated) {
      RowFacts of_updates = *facts_;
      of_updates.is_recreated = false;
      BRAID_ASSIGN(const MaybeRow updated, merge_if_clean(of_updates));
      is_settled = updated == merged;
    }
    if (is_settled) return merged;
    return std::move(rows_[winner_of(
        report(MergeConflict::Kind::kDivergentUpdate, nullptr,
               facts_->may_be_updated
                   ? "both sides changed the row, and may have deleted it and created it again"
                   : "both sides deleted the row and created it with different values"))]);
  }

  /// Gives no row if a cell conflicts.
  Result<MaybeRow> merge_if_clean(const RowFacts& facts) {
    const Resolutions none;
    Conflicts trial(MergeStrategy::kFail, none);
    RowMerger by_cells({&facts, declaring_}, table_, id_, rows_, rivals_, trial);
    by_cells.type_name_ = type_name_;
    BRAID_ASSIGN(MaybeRow merged, by_cells.merge_cells());
    if (!trial.empty()) merged.reset();
    return merged;
  }

  /// Empty for a cell that cannot have a rule.
  std::set<schema::MergeRule> rules_for(const Cell& cell) const {
    const schema::RecordType& type = *table_.type().record;
    const std::size_t column = cell.front().property;
    if (declaring_ == nullptr || cell.size() > 1) return {};
    std::set<schema::MergeRule> rules =
        rules_of_column(type, columns_ ? &*columns_ : nullptr, column, *declaring_, labels_);
    if (facts_ != nullptr && facts_->is_recreated) {
      rules.erase(schema::MergeRule::sum);
      rules.erase(schema::MergeRule::edits);
    }
    return rules;
  }

  /// Notes which side has the later time, if both have changed one.
  void find_newer_side(const std::vector<Cell>& cells) {
    if (facts_ == nullptr || !rows_[kBase]) return;
    for (const Cell& cell : cells) {
      if (is_unchanged(*rows_[kOurs], cell) || is_unchanged(*rows_[kTheirs], cell) ||
          same_cell(*rows_[kOurs], *rows_[kTheirs], cell) ||
          rules_for(cell) != std::set{schema::MergeRule::greatest})
        continue;
      const Value& ours = rows_[kOurs]->values[cell.front().property];
      const auto later = apply_rule(schema::MergeRule::greatest, {}, ours,
                                    rows_[kTheirs]->values[cell.front().property]);
      if (later)
        later_time_[columnar::same_value(*later, ours) ? kOurs : kTheirs] = cell_name(cell);
    }
  }

  /// Whether the side has the later time, and wrote the cell's value together with a time.
  bool is_confirmed(Side side, const Cell& cell) const {
    if (later_time_[side].empty() || cell.front().is_endpoint() || !rules_for(cell).empty())
      return false;
    if (facts_->may_confirm_all[side]) return true;
    return std::ranges::any_of(table_.names_of(cell_name({cell.front()})), [&](const auto& name) {
      return table::has_item(facts_->confirmed[side], table::confirmed_item(name));
    });
  }

  /// Two sales from a stock of 5 both leave 4.
  bool is_computed_by_both(const Cell& cell) const {
    if (facts_ == nullptr || facts_->computed.empty() || facts_->is_recreated ||
        cell.front().is_endpoint() || !same_cell(*rows_[kOurs], *rows_[kTheirs], {cell.front()}) ||
        !rules_for(cell).empty())
      return false;
    return std::ranges::any_of(table_.names_of(cell_name({cell.front()})), [&](const auto& name) {
      return std::ranges::binary_search(facts_->computed, table::property_cell(name));
    });
  }

  /// Nullopt unless the cell conflicts.
  std::optional<std::string> conflict_in(const Cell& cell, table::RowImage& merged) {
    for (const Side side : {kTheirs, kOurs}) {
      if (!is_unchanged(*rows_[side], cell)) continue;
      if (!is_unchanged(*rows_[opposite(side)], cell) && is_confirmed(side, cell)) {
        return fmt::format("{} changed the value, and {} {}confirmed it with a later {}",
                           side == kOurs ? "theirs" : "ours", side == kOurs ? "ours" : "theirs",
                           facts_->may_confirm_all[side] ? "may have " : "", later_time_[side]);
      }
      if (side == kOurs) copy_cell(*rows_[kTheirs], merged, cell);
      return std::nullopt;
    }
    if (facts_ != nullptr && facts_->repeats_a_commit && adds_changes(cell)) {
      return fmt::format("the {} would count one commit twice, because it was picked or reverted",
                         rules_for(cell).contains(schema::MergeRule::sum) ? "sum" : "list");
    }
    if (facts_ != nullptr && facts_->has_absorbed_twice && adds_changes(cell))
      return "each side has merged a row into this one, so the rule could count one row twice";
    if (is_computed_by_both(cell))
      return "both sides computed the value from its earlier one, so it has the work of only one";
    if (combine(cell, merged)) return std::nullopt;
    // Both sides have run an undirected MERGE, from opposite ends.
    if (cell.front().is_endpoint() && !rows_[kBase] && rows_[kOurs]->src == rows_[kTheirs]->dst &&
        rows_[kOurs]->dst == rows_[kTheirs]->src && columnar::DerivedId::parse(id_))
      return std::nullopt;
    return rows_[kBase] ? "both sides changed the value differently"
                        : "both sides inserted the row with different values";
  }

  bool has_amount(const MaybeRow& row) const {
    return row && std::ranges::any_of(table_.type()->is_schemaless
                                          ? table::schemaless_properties(*row).values
                                          : row->values,
                                      [this](const Value& value) { return may_add(value); });
  }

  bool may_add(const Value& value) const {
    return declaring_ != nullptr && may_be_additive(*declaring_, value);
  }

  bool adds_changes(const Cell& cell) const {
    return std::ranges::any_of(rules_for(cell), [&](schema::MergeRule rule) {
      return is_additive(rule, rows_[kOurs]->values[cell.front().property]);
    });
  }

  /// The message for two new nodes that only happen to have the same id. Null for other rows.
  const char* why_different_nodes() const {
    if (rows_[kBase] || table_.type().is_edge) return nullptr;
    if (table_.differ_in_key(*rows_[kOurs], *rows_[kTheirs])) {
      return "the sides created nodes with different keys under this id, and only one can stay "
             "with its edges; to keep both, delete the node whose key was changed and create it "
             "again";
    }
    if (!table_.type()->is_schemaless || !have_different_labels()) return nullptr;
    return "the sides loaded nodes of different labels with this id; to keep both, load the files "
           "of one side into the other";
  }

  /// Rows of two tables that only happen to have the same key.
  bool have_different_labels() const {
    const std::vector<std::string> ours = table::labels_or_type(*rows_[kOurs]);
    const std::vector<std::string> theirs = table::labels_or_type(*rows_[kTheirs]);
    return !ours.empty() && !theirs.empty() && !table::has_label_or_type(*rows_[kTheirs], ours) &&
           table_.has_planned_key(kOurs, ours.front()) &&
           table_.has_planned_key(kTheirs, theirs.front());
  }

  Result<MaybeRow> merge_schemaless() {
    for (const Side side : {kOurs, kTheirs})
      std::ranges::move(table::labels_or_type(*rows_[side]), std::back_inserter(labels_));
    // A side that lacks the label of an index has not kept the vector current.
    Sides<MaybeRow> labelled;
    const schema::NodeType* const node = table_.type().node();
    if (node != nullptr &&
        table::embeds_of(*node, *rows_[kOurs]) != table::embeds_of(*node, *rows_[kTheirs]))
      labelled = rows_;
    std::vector<MaybeRow*> versions{&rows_[kBase], &rows_[kOurs], &rows_[kTheirs]};
    for (MaybeRow& rival : rivals_) versions.push_back(&rival);
    const SchemalessColumns& columns = columns_.emplace(table_.type().is_edge, versions);
    table::RowImage merged = *rows_[kOurs];
    const std::vector<Cell> cells = columns.cells(table_.type());
    find_newer_side(cells);
    for (const Cell& cell : cells) BRAID_TRY(merge_cell(cell, merged));
    columns.restore(merged);
    if (labelled[kOurs]) {
      const table::RowImage* const sides[] = {&*labelled[kOurs], &*labelled[kTheirs]};
      table::follow_texts(*node, sides, merged);
    }
    return MaybeRow(std::move(merged));
  }

  std::string cell_name(const Cell& cell) const {
    return columns_ && !cell.front().is_endpoint() ? columns_->cell_name(cell)
                                                   : table_.cell_name(cell);
  }

  Value cell_value(const MaybeRow& row, const Cell& cell) const {
    return columns_ && has_vectors(cell) ? columns_->cell_value(row, cell)
                                         : table_.cell_value(row, cell);
  }

  MergeConflict::Kind divergence() const {
    return rows_[kBase] ? MergeConflict::Kind::kDivergentUpdate
                        : MergeConflict::Kind::kDivergentInsert;
  }

  /// Each inserted row of a typed table has started from the default.
  Value base_value(std::size_t column) const {
    if (rows_[kBase]) return rows_[kBase]->values[column];
    return columns_ ? Value() : table_.type()->properties[column].default_value;
  }

  /// Each dispute is a conflict of its own, whose resolution replaces only its sentences.
  Status settle_sentences(const Cell& cell, table::RowImage& merged) {
    const std::size_t column = cell.front().property;
    const Value base = base_value(column);
    Status status = Unit{};
    const auto settle = [&](const Sides<std::string>& versions) {
      const auto resolution = conflicts_.report(
          {{},
           divergence(),
           type_name_,
           table_.type().is_edge,
           id_,
           cell_name(cell),
           versions[kBase],
           versions[kOurs],
           versions[kTheirs],
           "both sides changed these sentences differently; the rest of the text merges" +
               table_.pair_note()},
          table_.type()->id);
      if (!resolution || resolution->choice != ConflictResolution::Choice::kValue)
        return versions[winner_of(resolution)];
      if (const auto* const text = resolution->value.as<std::string>()) return *text;
      status = Error(ErrorCode::type_error, "only a text can replace the sentences in dispute")
                   .with("conflict", resolution->conflict)
                   .with("remedy", "give a text; an empty one removes them");
      return std::string();
    };
    if (const auto texts =
            edited_texts(base, rows_[kOurs]->values[column], rows_[kTheirs]->values[column]))
      merged.values[column] = merge_sentences(*texts, settle);
    return status;
  }

  Status merge_cell(const Cell& cell, table::RowImage& merged) {
    has_disputed_sentences_ = false;
    const std::optional<std::string> message = conflict_in(cell, merged);
    if (!message) return Unit{};
    if (has_disputed_sentences_) return settle_sentences(cell, merged);
    const std::optional<ConflictResolution> resolution =
        report(divergence(), &cell, message->c_str());
    if (resolution && resolution->choice == ConflictResolution::Choice::kValue &&
        cell.size() == 1) {
      const std::size_t property = cell.front().property;
      BRAID_ASSIGN(merged.values[property],
                   columns_ ? columns_->resolved_value(property, resolution->value)
                            : resolution_value(*table_.type().record, property, resolution->value));
    }
    if (winner_of(resolution) == kTheirs) copy_cell(*rows_[kTheirs], merged, cell);
    return Unit{};
  }

  /// For a cell that both sides changed. Returns false if that is a conflict.
  bool combine(const Cell& cell, table::RowImage& merged) {
    const bool is_same = same_cell(*rows_[kOurs], *rows_[kTheirs], cell);
    const auto disputes_base = [&](const MaybeRow& rival) {
      return !rival || !same_cell(*rows_[kBase], *rival, cell);
    };
    if (!is_same && has_vectors(cell)) {
      return std::ranges::none_of(rivals_, disputes_base) &&
             merge_text_cell(cell, rows_[kBase], *rows_[kOurs], *rows_[kTheirs], yielding(),
                             merged);
    }
    const schema::RecordType& type = *table_.type().record;
    const std::size_t column = cell.front().property;
    if (cell.size() > 1 ||
        (columns_ ? column < columns_->first_property() : type.is_key_member(column)))
      return is_same;
    const Value& ours = rows_[kOurs]->values[column];
    const Value& theirs = rows_[kTheirs]->values[column];
    if (is_same && !(may_add(ours) && adds_changes(cell))) return true;
    const Value base = base_value(column);
    CombinedProperty subject{type_name_, table_.type().is_edge, cell_name(cell)};
    const std::set<schema::MergeRule> rules = rules_for(cell);
    const bool applies_changes =
        rules.contains(schema::MergeRule::sum) || rules.contains(schema::MergeRule::edits);
    if (columns_ && subject.property == kLiteralsProperty && rivals_.empty())
      return merge_members(base, ours, theirs, merged.values[column]);
    if (rules.size() != 1 || (conflicts_.is_replay() && !(applies_changes && rows_[kBase])) ||
        std::ranges::any_of(rivals_, disputes_base))
      return false;
    const std::optional<Value> result = apply_rule(*rules.begin(), base, ours, theirs);
    has_disputed_sentences_ =
        !result && rules.contains(schema::MergeRule::edits) && edited_texts(base, ours, theirs);
    if (!result) return false;
    merged.values[column] = *result;
    subject.rule = schema::word_of(*rules.begin());
    conflicts_.add_combined(std::move(subject), {id_, base, ours, theirs, *result});
    return true;
  }

  bool is_unchanged(const table::RowImage& row, const Cell& cell) const {
    return keeps_cell(row, rows_[kBase], cell) &&
           std::ranges::all_of(rivals_, [&](const MaybeRow& rival) {
             return !rival || same_cell(row, *rival, cell);
           });
  }

  /// `cell` is null for a conflict about the whole row.
  std::optional<ConflictResolution> report(MergeConflict::Kind kind, const Cell* cell,
                                           const char* message) {
    const auto value = [&](Side side) {
      return cell == nullptr ? table_.row_value(rows_[side]) : cell_value(rows_[side], *cell);
    };
    return conflicts_.report({{},
                              kind,
                              type_name_,
                              table_.type().is_edge,
                              id_,
                              cell == nullptr ? "" : cell_name(*cell),
                              value(kBase),
                              value(kOurs),
                              value(kTheirs),
                              message + table_.pair_note()},
                             table_.type()->id);
  }

  const TableCells& table_;
  const std::string& id_;
  Sides<MaybeRow> rows_;
  std::vector<MaybeRow> rivals_;
  Conflicts& conflicts_;
  /// Both may be null.
  const RowFacts* facts_;
  const schema::RecordType* declaring_;
  /// For each side, a property with the rule GREATEST in which it wins.
  Sides<std::string> later_time_;
  std::string type_name_;
  /// The rule EDITS has merged the present cell but for some sentences.
  bool has_disputed_sentences_ = false;
  /// Of a schemaless row, on either side.
  std::vector<std::string> labels_;
  /// Set while the rows of a schemaless table have one column for each label and property.
  std::optional<SchemalessColumns> columns_;
};

}  // namespace

Result<MaybeRow> merge_row(const MergedTable& table, const std::string& id, Sides<MaybeRow> rows,
                           std::vector<MaybeRow> rivals, Conflicts& conflicts) {
  return merge_row_by({table.facts(id), table.type().record}, table, id, std::move(rows),
                      std::move(rivals), conflicts);
}

Result<MaybeRow> merge_row_by(RowRules rules, const TableCells& table, const std::string& id,
                              Sides<MaybeRow> rows, std::vector<MaybeRow> rivals,
                              Conflicts& conflicts) {
  return RowMerger(rules, table, id, std::move(rows), std::move(rivals), conflicts).run();
}

Result<MergedChange> merge_stored_row(const MergedTable& table, const table::Image& ours,
                                      const std::string& id, Conflicts& conflicts) {
  const Sides<schema::TypeRef>& types = table.slot().types;
  MergedChange change;
  if (!types[kOurs] && !types[kTheirs]) return change;
  BRAID_ASSIGN(BaseRow base, table.base_row(id));
  Sides<MaybeRow> rows;
  rows[kBase] = std::move(base.row);
  BRAID_ASSIGN(rows[kTheirs], table.row(kTheirs, id, rows[kBase]));
  if (types[kOurs]) {
    BRAID_ASSIGN(change.before, table.stored_row(ours, id));
  }
  change.is_merged = !base.rivals.empty() || rows[kTheirs] != rows[kBase] || table.needs_rewrite();
  if (change.is_merged) {
    rows[kOurs] = table.project(kOurs, change.before ? &change.before->row : nullptr, rows[kBase]);
    BRAID_ASSIGN(change.after,
                 merge_row(table, id, std::move(rows), std::move(base.rivals), conflicts));
  }
  if (!table.continues_ours()) change.before.reset();
  if (!change.before) return change;
  change.before->row =
      table::convert_row(std::move(change.before->row), *types[kOurs].record, *table.type().record);
  if (!change.is_merged) change.after = change.before->row;
  return change;
}

}  // namespace braid::merge
