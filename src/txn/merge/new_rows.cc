// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/new_rows.h"

#include <algorithm>
#include <utility>

#include "base/value/convert.h"
#include "base/value/value_codec.h"
#include "storage/table/change_builder.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/validators.h"
#include "txn/history/earlier_marks.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/row_sight.h"
#include "txn/merge/row_text.h"

namespace braid::merge {

NewRows::NewRows(const history::Store& store, const history::CommitView& ours,
                 const history::CommitView& theirs)
    : ours_(proposers_view(store, ours)),
      theirs_(proposers_view(store, theirs)),
      inputs_{{}, &ours_, &theirs_},
      changes_(store, *ours.root),
      index_(store, *ours.root),
      joined_(index_, changes_) {}

Status NewRows::find_bases() {
  const history::CommitView& target = *ours_.commits().front();
  const manifest::Branch& source = theirs_.commits().front()->branch;
  BRAID_ASSIGN(const auto found,
               history::merge_bases(store(), *target.root, target.branch, source));
  BRAID_TRY(history::index_unshared_commits(index_, target.branch, source));
  std::vector<history::Revision> commits(found.begin(), found.end());
  if (commits.empty()) commits.emplace_back();
  std::vector<const schema::Schema*> schemas;
  for (const history::Revision& commit : commits) {
    BRAID_ASSIGN(history::CommitView view, history::view_of(store(), *target.root, commit));
    inputs_.bases.push_back(&bases_.emplace_back(proposers_view(store(), std::move(view))));
    const bool is_schemaless = schemas.emplace_back(&bases_.back().schema())->is_schemaless();
    if (is_schemaless != ours_.schema().is_schemaless() ||
        is_schemaless != theirs_.schema().is_schemaless())
      return Error(ErrorCode::unsupported, "a branch was converted since the merge base");
  }
  slots_ = align_schemas({schemas.front(), &ours_.schema(), &theirs_.schema()},
                         std::span(schemas).subspan(1));
  std::erase_if(slots_, [](const TypeSlot& slot) {
    return !slot.types[kOurs] || !slot.types[kTheirs] || slot.types[kOurs]->is_keyed() ||
           slot.types[kTheirs]->is_keyed();
  });
  BRAID_TRY(joined_.find(inputs_, false));
  for (const MergeInput*& base : inputs_.bases) {
    BRAID_ASSIGN(base, joined_.rename(*base, kBase));
  }
  BRAID_ASSIGN(inputs_.ours, joined_.rename(ours_, kOurs));
  BRAID_ASSIGN(inputs_.theirs, joined_.rename(theirs_, kTheirs));
  return Unit{};
}

Result<MaybeRow> NewRows::find(const TypeSlot& slot, Side side, const std::string& id,
                               bool with_moved) const {
  BRAID_ASSIGN(MaybeRow row, inputs_.of(side).row(slot.types[side]->id, id));
  for (std::size_t i = 0; row && i <= bases_.size(); ++i) {
    const bool is_base = i < bases_.size();
    const schema::TypeRef type = is_base ? slot.base_type(i) : slot.types[opposite(side)];
    if (!type) continue;
    const MergeInput& input = is_base ? *inputs_.bases[i] : inputs_.of(opposite(side));
    BRAID_ASSIGN(const MaybeRow other, input.row(type->id, id));
    if (other && (!with_moved || (other->src == row->src && other->dst == row->dst))) row.reset();
  }
  return row;
}

Status NewRows::for_each(const TypeSlot& slot, Side side, const Visitor& visit, bool with_moved) {
  BRAID_ASSIGN(history::IdMerge ids, changes_.candidates(inputs_, side, slot.types[side]));
  for (bool goes_on = true; goes_on;) {
    BRAID_TRY(store().step_row());
    BRAID_ASSIGN(const auto entry, ids.next());
    if (!entry) break;
    BRAID_ASSIGN(MaybeRow row, find(slot, side, entry->first, with_moved));
    if (!row) continue;
    BRAID_ASSIGN(goes_on, visit(*std::move(row)));
  }
  return Unit{};
}

Status NewRows::report(const TypeSlot& slot, const std::string& ours, const std::string& theirs,
                       RowPairs& out) const {
  if (++out.count > RowPairs::kListed) return Unit{};
  const schema::TypeRef type = slot.types[kTheirs];
  BRAID_ASSIGN(const MaybeRow row, theirs_.row(type->id, theirs));
  BRAID_ASSIGN(std::string text, row_text(image(kTheirs), type, theirs));
  BRAID_ASSIGN(const std::string other, row_text(image(kOurs), slot.types[kOurs], ours));
  if (other != text) text += " and " + other;
  out.first.push_back(
      {{row ? table::shown_type_name(*type.record, *row) : type->name, theirs, slot.is_edge},
       ours,
       std::move(text)});
  return Unit{};
}

table::RowImage in_columns(const TypeSlot& slot, Side from, Side to, const table::RowImage& row) {
  const schema::RecordType& type = *slot.types[to].record;
  if (from == to || type.is_schemaless) return row;
  table::RowImage out{row.id, row.src, row.dst, std::vector<Value>(type.properties.size())};
  for (const PropertySlot& property : slot.properties) {
    const auto source = property.index[from];
    const auto column = property.index[to];
    if (!source || !column) continue;
    Value value =
        columnar::convert_exactly(row.values[*source], type.properties[*column].type.kind);
    if (table::check_assigned(type, *column, value)) out.values[*column] = std::move(value);
  }
  return out;
}

std::map<std::string_view, const Value*> plain_values(const schema::RecordType& type,
                                                      const table::RowImage& row) {
  std::map<std::string_view, const Value*> found;
  const Value::Object* const fields =
      type.is_schemaless ? &table::schemaless_properties(row) : nullptr;
  const auto labels = fields != nullptr ? table::labels_or_type(row) : std::vector<std::string>();
  const std::vector<Value>& values = fields != nullptr ? fields->values : row.values;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const std::string& name = fields != nullptr ? fields->names[i] : type.properties[i].name;
    if (!values[i].is_null() && rules_of(type, name, labels).empty()) found[name] = &values[i];
  }
  return found;
}

bool values_agree(const TypeSlot& slot, const table::RowImage& ours,
                  const table::RowImage& theirs) {
  const schema::RecordType& type = *slot.types[kOurs].record;
  const table::RowImage converted = in_columns(slot, kTheirs, kOurs, theirs);
  const auto others = plain_values(type, converted);
  return std::ranges::all_of(plain_values(type, ours), [&](const auto& own) {
    const auto other = others.find(own.first);
    return other == others.end() || columnar::same_value(*own.second, *other->second);
  });
}

EdgePlace place_of(const TypeSlot& slot, const table::RowImage& edge) {
  if (!slot.is_edge) return {};
  return {edge.src, edge.dst, table::shown_type_name(*slot.types[kOurs].record, edge)};
}

}  // namespace braid::merge
