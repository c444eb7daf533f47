// SPDX-License-Identifier: Apache-2.0
#include "merge/merged_table.h"

#include <algorithm>
#include <utility>

#include "columnar/convert.h"
#include "columnar/value_codec.h"
#include "history/history.h"
#include "merge/schemaless_columns.h"
#include "schema/schemaless.h"
#include "table/schemaless_row.h"

namespace braid::merge {
namespace {

using MemberKind = schema::Member::Kind;

std::string member_name(const schema::RecordType& type, const schema::Member& member) {
  if (member.kind == MemberKind::property) return type.properties[member.property].name;
  return member.kind == MemberKind::source ? "from" : "to";
}

Value member_value(const table::RowImage& row, const schema::Member& member) {
  if (member.kind == MemberKind::property) return row.values[member.property];
  return member.kind == MemberKind::source ? row.src : row.dst;
}

/// Gives each of two rows the changes of the other, so that they differ only where they conflict.
void merge_agreeing(std::optional<table::RowImage>& first, std::optional<table::RowImage>& second,
                    const std::optional<table::RowImage>& ancestor,
                    const std::vector<Cell>& cells) {
  if (second == ancestor) second = first;
  if (first == ancestor) first = second;
  if (!first || !second) return;
  for (const Cell& cell : cells) {
    if (keeps_cell(*second, ancestor, cell)) copy_cell(*first, *second, cell);
    if (keeps_cell(*first, ancestor, cell)) copy_cell(*second, *first, cell);
  }
}

}  // namespace

MergedTable::MergedTable(const TypeSlot& slot, schema::TypeRef type,
                         const Sides<const history::CommitView*>& views)
    : slot_(slot), type_(type), views_(views), columns_(type->properties.size()) {
  for (const PropertySlot& property : slot.properties) {
    if (property.merged) columns_[*type->property_index(property.merged->name)] = property.index;
  }
  if (type.is_edge) cells_.push_back({{MemberKind::source}, {MemberKind::target}});
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (!type.is_edge && type.node()->embed_of(i) != nullptr) continue;
    Cell& cell = cells_.emplace_back(Cell{{MemberKind::property, i}});
    if (type.is_edge) continue;
    for (const schema::Embed& embed : type.node()->embeds) {
      if (embed.source == i) cell.push_back({MemberKind::property, embed.property});
    }
  }
}

MergedTable::Counterpart MergedTable::counterpart_in(const history::CommitView& view,
                                                     const schema::Schema& schema) const {
  const std::vector<schema::TypeRef> earlier = schema::types_of(view.image.schema());
  const std::vector<schema::TypeRef> later = schema::types_of(schema);
  const auto own = std::ranges::find(later, type_.record, &schema::TypeRef::record);
  const auto paired =
      schema::pair_types(earlier, later)[static_cast<std::size_t>(own - later.begin())];
  if (!paired) return {&view};
  return {&view, earlier[*paired],
          schema::pair_properties(*earlier[*paired].record, *type_.record)};
}

void MergedTable::add_bases(std::span<const OtherBase> bases, const schema::Schema& schema) {
  if (!slot_.types[kOurs] || !slot_.types[kTheirs]) return;
  for (const OtherBase& base : bases) {
    Rival rival{counterpart_in(base.view, schema), std::nullopt};
    if (base.ancestor) rival.ancestor = counterpart_in(*base.ancestor, schema);
    // A property that one side lacks is added or dropped, which the most recent base decides.
    for (std::size_t i = 0; i < rival.base.properties.size(); ++i) {
      if (!columns_[i][kOurs] || !columns_[i][kTheirs]) rival.base.properties[i].reset();
    }
    if (rival.base.type) rivals_.push_back(std::move(rival));
  }
}

std::vector<std::pair<const history::CommitView*, schema::TypeRef>> MergedTable::other_bases()
    const {
  std::vector<std::pair<const history::CommitView*, schema::TypeRef>> bases;
  for (const Rival& rival : rivals_) bases.emplace_back(rival.base.view, rival.base.type);
  return bases;
}

Result<std::optional<table::RowImage>> MergedTable::row_in(
    const Counterpart& counterpart, const std::string& id,
    const std::optional<table::RowImage>& fallback) const {
  if (!counterpart.type) return std::optional<table::RowImage>();
  BRAID_ASSIGN(const auto found, counterpart.view->image.row(counterpart.type->id, id));
  if (!found) return std::optional<table::RowImage>();
  table::RowImage out{id, found->row.src, found->row.dst,
                      fallback ? fallback->values : std::vector<Value>(columns_.size())};
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (const std::optional<std::size_t>& index = counterpart.properties[i]) {
      out.values[i] =
          columnar::convert_exactly(found->row.values[*index], type_->properties[i].type.kind);
    }
  }
  return std::optional(std::move(out));
}

Result<BaseRow> MergedTable::base_row(const std::string& id) const {
  BRAID_ASSIGN(const auto newest, stored(kBase, id));
  BaseRow base{project(kBase, newest, std::nullopt)};
  for (const Rival& rival : rivals_) {
    BRAID_ASSIGN(auto other, row_in(rival.base, id, base.row));
    if (rival.ancestor && other != base.row) {
      BRAID_ASSIGN(auto ancestor, row_in(*rival.ancestor, id, std::nullopt));
      if (type_->is_schemaless) {
        const SchemalessColumns columns(type_.is_edge, {&base.row, &other, &ancestor});
        merge_agreeing(base.row, other, ancestor, columns.cells());
        if (base.row) columns.restore(*base.row);
        if (other) columns.restore(*other);
      } else {
        merge_agreeing(base.row, other, ancestor, cells_);
      }
    }
    if (other == base.row) continue;
    if (!base.row) std::swap(base.row, other);
    base.rivals.push_back(std::move(other));
  }
  return base;
}

bool MergedTable::continues_ours() const {
  return slot_.types[kOurs] && slot_.types[kOurs]->id == type_->id;
}

bool MergedTable::needs_rewrite() const {
  if (!continues_ours()) return slot_.types[kOurs] || slot_.types[kBase];
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    const std::optional<std::size_t>& ours = columns_[i][kOurs];
    if (ours ? slot_.types[kOurs]->properties[*ours].id != type_->properties[i].id
             : columns_[i][kBase].has_value())
      return true;
  }
  return false;
}

Result<std::optional<table::StoredRow>> MergedTable::stored(Side side,
                                                            const std::string& id) const {
  if (!slot_.types[side]) return std::optional<table::StoredRow>();
  return views_[side]->image.row(slot_.types[side]->id, id);
}

std::optional<table::RowImage> MergedTable::project(
    Side side, const std::optional<table::StoredRow>& row,
    const std::optional<table::RowImage>& base) const {
  if (!slot_.types[side]) return base;
  if (!row) return std::nullopt;
  table::RowImage out{row->row.id, row->row.src, row->row.dst, std::vector<Value>(columns_.size())};
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (const std::optional<std::size_t>& index = columns_[i][side]) {
      out.values[i] =
          columnar::convert_exactly(row->row.values[*index], type_->properties[i].type.kind);
    } else if (base) {
      out.values[i] = base->values[i];
    }
  }
  return out;
}

Result<Sides<std::optional<table::RowImage>>> MergedTable::rows(const std::string& id) const {
  Sides<std::optional<table::RowImage>> out;
  BRAID_ASSIGN(BaseRow base, base_row(id));
  out[kBase] = std::move(base.row);
  for (const Side side : {kOurs, kTheirs}) {
    BRAID_ASSIGN(const auto row, stored(side, id));
    out[side] = project(side, row, out[kBase]);
  }
  return out;
}

Result<std::vector<std::string>> MergedTable::edges_from(Side side, const std::string& node) const {
  std::vector<std::string> ids;
  if (!slot_.types[side]) side = kBase;
  if (!slot_.types[side]) return ids;
  BRAID_TRY(views_[side]->image.edges(slot_.types[side]->id, node, state::Direction::kOut,
                                      [&](const table::AdjacentEdge& edge) -> Status {
                                        ids.emplace_back(edge.id);
                                        return Unit{};
                                      }));
  return ids;
}

std::string MergedTable::type_name(const Sides<std::optional<table::RowImage>>& rows) const {
  for (const std::optional<table::RowImage>& row : rows) {
    if (row) return table::shown_type_name(*type_.record, *row);
  }
  return type_->name;
}

std::string MergedTable::pair_note() const {
  if (!type_.is_edge || type_.edge()->table_count == 1) return {};
  for (const Side side : {kOurs, kTheirs}) {
    if (!slot_.types[side]) continue;
    const schema::Schema& schema = views_[side]->image.schema();
    const schema::EdgeType& edge = *slot_.types[side].edge();
    return " (" + schema.from_type(edge).name + " -> " + schema.to_type(edge).name + ")";
  }
  return {};
}

Value MergedTable::row_value(const std::optional<table::RowImage>& row) const {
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

Value MergedTable::cell_value(const std::optional<table::RowImage>& row, const Cell& cell) const {
  if (!row) return {};
  if (cell.size() == 1) return member_value(*row, cell.front());
  Value::Object object;
  for (const schema::Member& member : cell) {
    object.names.push_back(member_name(*type_.record, member));
    object.values.push_back(member_value(*row, member));
  }
  return object;
}

std::string MergedTable::cell_name(const Cell& cell) const {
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
    if (member.kind == MemberKind::property)
      to.values[member.property] = from.values[member.property];
    if (member.kind == MemberKind::source) to.src = from.src;
    if (member.kind == MemberKind::target) to.dst = from.dst;
  }
}

}  // namespace braid::merge
