// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merged_table.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/value/convert.h"
#include "base/value/value_codec.h"
#include "storage/schema/default_value.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/schemaless.h"
#include "storage/schema/vector_models.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/large_values.h"
#include "storage/table/named_constraints.h"
#include "storage/table/row_fields.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/history.h"
#include "txn/merge/vector_cells.h"

namespace braid::merge {
namespace {

using MemberKind = schema::Member::Kind;

std::string member_name(const schema::RecordType& type, const schema::Member& member) {
  if (member.kind == MemberKind::field) return member.name;
  if (member.kind == MemberKind::property) return type.properties[member.property].name;
  return member.kind == MemberKind::source ? "from" : "to";
}

Value member_value(const table::RowImage& row, const schema::Member& member) {
  if (!member.is_endpoint()) return table::value_of_member(row.values, member);
  return member.kind == MemberKind::source ? row.src : row.dst;
}

}  // namespace

TableCells::TableCells(schema::TypeRef type) : type_(type), cells_(typed_cells(type)) {}

MergedTable::MergedTable(const TypeSlot& slot, schema::TypeRef type, const MergeInputs& inputs)
    : TableCells(type), slot_(slot), inputs_(inputs) {
  const auto columns_of = [&](const auto& index_of) {
    Columns columns(type->properties.size());
    for (const PropertySlot& property : slot.properties) {
      if (property.merged)
        columns[*type->property_index(property.merged->name)] = index_of(property);
    }
    return columns;
  };
  for (const Side side : {kOurs, kTheirs})
    columns_[side] = columns_of([&](const PropertySlot& one) { return one.index[side]; });
  for (const PropertySlot& property : slot.properties) {
    if (property.merged && property.is_disputed)
      disputed_.push_back(*type->property_index(property.merged->name));
  }
  for (std::size_t i = 0; i < inputs.bases.size(); ++i) {
    if (!slot.base_type(i)) continue;
    Columns columns = columns_of([&](const PropertySlot& one) {
      return i == 0 ? one.index[kBase] : one.rivals[i - 1].index;
    });
    bases_.push_back(
        {inputs.bases[i], slot.base_type(i)->id, std::move(columns), slot.base_type(i).record});
  }
  // With one side alone, nothing can be in dispute.
  if (bases_.size() > 1 && (!slot.types[kOurs] || !slot.types[kTheirs])) bases_.resize(1);
  const auto is_ours = [&](const MergeInput* input) {
    return input->catalog() == inputs.ours->catalog();
  };
  has_one_schema_ = table::type_of(inputs.ours->schema(), type->id) == type.record &&
                    is_ours(inputs.theirs) && std::ranges::all_of(inputs.bases, is_ours);
}

Result<std::optional<table::StoredRow>> MergedTable::stored_row(const table::Image& ours,
                                                                const std::string& id) const {
  const TableId table = slot_.types[kOurs]->id;
  return has_one_schema_ ? table::brief_row(ours, table, id) : ours.row(table, id);
}

bool MergedTable::is_widened_base(const Value& value, const columnar::PropertyType& from,
                                  std::size_t column, const table::RowImage& base) const {
  const columnar::PropertyType& to = type_->properties[column].type;
  if (from.kind == to.kind || to.kind != columnar::ScalarKind::string || bases_.empty())
    return false;
  const BaseTable& table = bases_.front();
  const std::optional<std::size_t> index = table.columns[column];
  if (!index) return false;
  const columnar::PropertyType& first = table.type->properties[*index].type;
  const Value original = columnar::convert_between(base.values[column], to, first);
  return columnar::same_value(columnar::convert_between(original, first, from), value);
}

table::RowImage MergedTable::convert(const table::RowImage& stored, const schema::RecordType& from,
                                     const Columns& columns, const MaybeRow& fallback) const {
  table::RowImage out{stored.id, stored.src, stored.dst, std::vector<Value>(columns.size())};
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (const std::optional<std::size_t>& index = columns[i]) {
      const Value& value = stored.values[*index];
      const columnar::PropertyType& type = from.properties[*index].type;
      out.values[i] = fallback && is_widened_base(value, type, i, *fallback)
                          ? fallback->values[i]
                          : columnar::convert_between(value, type, type_->properties[i].type);
    } else if (fallback) {
      out.values[i] = fallback->values[i];
    }
  }
  for (const std::size_t i : disputed_) {
    if (!columnar::check_value(type_->properties[i].type, out.values[i])) out.values[i] = Value();
  }
  // On all sides alike, so that a default which a schema change has stored is no update.
  schema::fill_defaults(*type_.record, out.values);
  if (!type_.is_edge) {
    table::clear_foreign_vectors(*schema::TypeRef{&from}.node(), columns, *type_.node(),
                                 fallback ? &*fallback : nullptr, out);
  }
  return out;
}

void MergedTable::share_undisputed(std::vector<MaybeRow>& versions) const {
  for (std::size_t column = 0; column < type_->properties.size(); ++column) {
    std::size_t source = 0;
    while (source < versions.size() && !(versions[source] && bases_[source].columns[column]))
      ++source;
    if (source == versions.size()) continue;
    const bool is_on_both_sides = columns_[kOurs][column] && columns_[kTheirs][column];
    for (std::size_t i = 0; i < versions.size(); ++i) {
      if (i != source && versions[i] && !(is_on_both_sides && bases_[i].columns[column]))
        versions[i]->values[column] = versions[source]->values[column];
    }
  }
}

Result<BaseRow> MergedTable::base_row(const std::string& id) const {
  std::vector<MaybeRow> versions;
  for (const BaseTable& base : bases_) {
    BRAID_ASSIGN(MaybeRow stored, has_one_schema_ ? base.input->brief_row(base.table, id)
                                                  : base.input->row(base.table, id));
    if (stored) stored = convert(*stored, *base.type, base.columns, std::nullopt);
    if (bases_.size() == 1) return BaseRow{std::move(stored)};
    versions.push_back(std::move(stored));
  }
  BaseRow base;
  if (versions.empty()) return base;
  share_undisputed(versions);
  const auto present =
      std::ranges::find_if(versions, [](const MaybeRow& one) { return one.has_value(); });
  if (present != versions.end()) base.row = *present;
  std::erase(versions, base.row);
  base.rivals = std::move(versions);
  return base;
}

bool MergedTable::continues_ours() const {
  return slot_.types[kOurs] && slot_.types[kOurs]->id == type_->id;
}

bool MergedTable::needs_rewrite() const {
  if (!continues_ours()) return slot_.types[kOurs] || !bases_.empty();
  if (has_foreign_vectors(kOurs)) return true;
  for (std::size_t i = 0; i < type_->properties.size(); ++i) {
    const std::optional<std::size_t>& ours = columns_[kOurs][i];
    if (!type_->properties[i].default_value.is_null() &&
        (!ours || slot_.types[kOurs]->properties[*ours].type.nullable))
      return true;
    const auto has_it = [i](const BaseTable& base) { return base.columns[i].has_value(); };
    if (ours ? slot_.types[kOurs]->properties[*ours].id != type_->properties[i].id
             : std::ranges::any_of(bases_, has_it))
      return true;
  }
  return false;
}

bool MergedTable::has_foreign_vectors(Side side) const {
  if (type_.is_edge || !slot_.types[side]) return false;
  const Columns& columns = columns_[side];
  return std::ranges::any_of(type_.node()->embeds, [&](const schema::Embed& embed) {
    const schema::Embed* const own =
        schema::embed_of_same_vector(schema::all_embeds(*slot_.types[side].node()), columns, embed);
    return own != nullptr ? !schema::computes_alike(*own, columns, embed)
                          : columns[embed.property].has_value();
  });
}

bool MergedTable::takes_from_base() const {
  return std::ranges::any_of(std::array{kOurs, kTheirs}, [&](Side side) {
    return !slot_.types[side] ||
           std::ranges::any_of(columns_[side], [](const auto& index) { return !index; });
  });
}

MaybeRow MergedTable::project(Side side, const table::RowImage* stored,
                              const MaybeRow& base) const {
  if (!slot_.types[side]) return base;
  if (stored == nullptr) return std::nullopt;
  return convert(*stored, *slot_.types[side].record, columns_[side], base);
}

Result<MaybeRow> MergedTable::row(Side side, const std::string& id, const MaybeRow& base) const {
  if (!slot_.types[side]) return base;
  const MergeInput& input = inputs_.of(side);
  const TableId table = slot_.types[side]->id;
  BRAID_ASSIGN(const MaybeRow stored,
               has_one_schema_ ? input.brief_row(table, id) : input.row(table, id));
  return project(side, stored ? &*stored : nullptr, base);
}

Result<Sides<MaybeRow>> MergedTable::rows(const std::string& id) const {
  Sides<MaybeRow> out;
  BRAID_ASSIGN(BaseRow base, base_row(id));
  out[kBase] = std::move(base.row);
  for (const Side side : {kOurs, kTheirs}) {
    BRAID_ASSIGN(out[side], row(side, id, out[kBase]));
  }
  return out;
}

Result<std::vector<std::string>> MergedTable::edges_at(Side side, const std::string& node,
                                                       state::Direction end) const {
  const bool is_own = side != kBase && slot_.types[side];
  if (!is_own && bases_.empty()) return std::vector<std::string>();
  const MergeInput& input = is_own ? inputs_.of(side) : *bases_.front().input;
  const TableId table = is_own ? slot_.types[side]->id : bases_.front().table;
  return end == state::Direction::kOut ? input.edges_from(table, node)
                                       : input.edges_to(table, node);
}

Result<bool> MergedTable::may_be_changed(Side side, const std::string& id) const {
  const table::Image* const own = inputs_.of(side).image();
  const table::Image* const base = bases_.size() == 1 ? bases_.front().input->image() : nullptr;
  if (own == nullptr || base == nullptr || !slot_.types[side]) return true;
  BRAID_ASSIGN(const auto is, own->find(slot_.types[side]->id, id));
  BRAID_ASSIGN(const auto was, base->find(bases_.front().table, id));
  return is && was ? is->stamp != was->stamp : is || was;
}

const RowFacts* MergedTable::facts(const std::string& id) const {
  if (inputs_.facts == nullptr) return nullptr;
  const auto found = inputs_.facts->find({type_->id, id});
  return found == inputs_.facts->end() ? nullptr : &found->second;
}

std::set<std::string> MergedTable::names_of(const std::string& property) const {
  std::set<std::string> names{property};
  for (const PropertySlot& one : slot_.properties) {
    if (type_->is_schemaless || !one.merged || one.merged->name != property) continue;
    for (const auto& definition : one.sides) {
      if (definition) names.insert(definition->name);
    }
  }
  return names;
}

std::string TableCells::type_name(const Sides<std::optional<table::RowImage>>& rows) const {
  for (const std::optional<table::RowImage>& row : rows) {
    if (row) return table::shown_type_name(*type_.record, *row);
  }
  return type_->name;
}

bool MergedTable::has_planned_key(Side side, const std::string& label) const {
  const schema::NamedList& named = inputs_.of(side).schema().document().named;
  return schema::find_clause(schema::find_plan(named, false, label), "key") != nullptr;
}

bool MergedTable::differ_in_key(const table::RowImage& ours, const table::RowImage& theirs) const {
  const table::RowFields one(*type_.record, ours);
  const table::RowFields other(*type_.record, theirs);
  return std::ranges::any_of(one.kinds(inputs_.ours->schema().bindings()), [&](const auto* kind) {
    const schema::NodeKind* const same = inputs_.theirs->schema().bindings().find(kind->label);
    if (same == nullptr || same->key != kind->key || !other.has_label(kind->label)) return false;
    return !one.key(*kind).empty() && !other.key(*kind).empty() &&
           one.key(*kind) != other.key(*kind);
  });
}

std::string MergedTable::pair_note() const {
  if (!type_.is_edge || type_.edge()->table_count == 1) return {};
  for (const Side side : {kOurs, kTheirs}) {
    if (!slot_.types[side]) continue;
    const schema::Schema& schema = inputs_.of(side).schema();
    const schema::EdgeType& edge = *slot_.types[side].edge();
    return " (" + schema.from_type(edge).name + " -> " + schema.to_type(edge).name + ")";
  }
  return {};
}

Value TableCells::row_value(const std::optional<table::RowImage>& row) const {
  if (!row) return {};
  Value::Object object = type_->is_schemaless ? table::schemaless_properties(*row)
                                              : history::object_of(row->values, *type_.record);
  if (type_->is_schemaless && type_.is_edge) {  // a property may be called "from"
    object.names.insert(object.names.begin(), {"@type", "@src", "@dst"});
    object.values.insert(object.values.begin(),
                         {row->values[schema::kTypeProperty], row->src, row->dst});
  } else if (type_->is_schemaless) {
    object.names.insert(object.names.begin(), "@labels");
    object.values.insert(object.values.begin(), row->values[schema::kLabelsProperty]);
  } else if (type_.is_edge) {
    object.names.insert(object.names.begin(), {"from", "to"});
    object.values.insert(object.values.begin(), {row->src, row->dst});
  }
  return object;
}

Value TableCells::cell_value(const std::optional<table::RowImage>& row, const Cell& cell) const {
  if (!row) return {};
  if (!cell.empty() && cell.front().kind == MemberKind::label)
    return cell_value(row, Cell(cell.begin() + 1, cell.end()));
  if (cell.size() == 1) return member_value(*row, cell.front());
  Value::Object object;
  for (const schema::Member& member : cell) {
    object.names.push_back(member_name(*type_.record, member));
    object.values.push_back(member_value(*row, member));
  }
  return object;
}

std::string TableCells::cell_name(const Cell& cell) const {
  std::string names;
  for (const schema::Member& member : cell)
    names += (names.empty() ? "" : ", ") + member_name(*type_.record, member);
  return names;
}

bool keeps_cell(const table::RowImage& row, const std::optional<table::RowImage>& base,
                const Cell& cell) {
  if (base) return same_cell(row, *base, cell);
  return std::ranges::all_of(cell, [&](const schema::Member& member) {
    return member.kind == MemberKind::property && row.values[member.property].is_null();
  });
}

bool same_cell(const table::RowImage& left, const table::RowImage& right, const Cell& cell) {
  return std::ranges::all_of(cell, [&](const schema::Member& member) {
    if (member.kind == MemberKind::property)
      return columnar::same_value(left.values[member.property], right.values[member.property]);
    return member.kind == MemberKind::source ? left.src == right.src : left.dst == right.dst;
  });
}

void copy_cell(const table::RowImage& from, table::RowImage& to, const Cell& cell) {
  for (const schema::Member& member : cell) {
    if (member.kind == MemberKind::label && from.values[member.property].is<std::string>()) {
      to.values[member.property] = from.values[member.property];  // the type of an edge
    } else if (!member.is_endpoint()) {
      table::assign_member(to.values, member, table::value_of_member(from.values, member));
    }
    if (member.kind == MemberKind::source) to.src = from.src;
    if (member.kind == MemberKind::target) to.dst = from.dst;
  }
}

}  // namespace braid::merge
