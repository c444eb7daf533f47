// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/stored_list.h"

#include "base/value/document.h"
#include "storage/schema/schemaless.h"

namespace braid::runtime {

Result<std::vector<StoredList>> StoredList::of(std::span<const Element> owners,
                                               std::string_view name, GraphView& graph) {
  std::vector<StoredList> out;
  for (const Element owner : owners) {
    if (graph.changes().overrides(owner, name)) return std::vector<StoredList>();
    TableReader& table = graph.table_of(owner);
    BRAID_ASSIGN(const StoredRow row, table.row(owner));
    BRAID_ASSIGN(const bool is_list, out.emplace_back().locate(row, table.type(), name));
    if (!is_list) return std::vector<StoredList>();
  }
  return out;
}

Result<bool> StoredList::locate(const StoredRow& row, const schema::RecordType& type,
                                std::string_view name) {
  std::size_t position = schema::kPropertiesProperty;
  if (!type.is_schemaless) {
    const auto found = type.property_index(name);
    if (!found) return true;
    position = *found;
    const columnar::PropertyType& declared = type.properties[position].type;
    if (!is_plain_list(declared) || declared.shape == columnar::Shape::vector) return false;
    kind_ = declared.kind;
  }
  if (row.image != nullptr) {
    value_ = &row.image->values[position];
    if (const auto* const object = value_->as<Value::Object>())
      value_ = columnar::find_member(*object, name);
    if (value_ != nullptr && value_->is_null()) value_ = nullptr;
    if (value_ == nullptr) return true;
    if (columnar::floats_of(*value_) || !value_->is<Value::List>()) return false;
    range_.size = value_->as<Value::List>()->size();
    return true;
  }
  if (!type.is_schemaless) {
    if (row.block->source->has_references(row.block->batch, position)) return false;
    BRAID_ASSIGN(const auto* const array, row.block->values_at(position, row.offset));
    if (array == nullptr || array->is_null(row.offset)) return true;
    elements_ = &array->child();
    range_ = array->list(row.offset);
    return true;
  }
  BRAID_ASSIGN(const columnar::DocumentView member, row.member(name));
  if (member.kind != columnar::DocumentView::Kind::kList || member.packing)
    return member.kind == columnar::DocumentView::Kind::kNull;
  document_ = columnar::container_bytes(member);
  return true;
}

Result<Datum> StoredList::size(datum::Budget& budget) const {
  if (is_null()) return Datum();
  if (document_.empty()) return Datum::natural(range_.size);
  std::uint64_t count = 0;
  BRAID_TRY(columnar::for_each_element(document_, [&](std::string_view /*element*/) { ++count; }));
  BRAID_TRY(budget.step(count));
  return Datum::natural(count);
}

Result<Datum> StoredList::at(const Datum& index, const ReadContext& context) const {
  if (is_null() || index.is_null()) return Datum();
  if (!index.is(Type::integer)) return datum::wrong_type("a list index", "an Integer", index);
  auto position = static_cast<std::uint64_t>(index.bits());
  if (index.bits() < 0) {
    BRAID_ASSIGN(const Datum count, size(context.budget));
    position += static_cast<std::uint64_t>(count.bits());  // before the start, it stays very large
  }
  if (!document_.empty()) {
    BRAID_TRY(context.budget.step(std::min(position, document_.size())));
    base::ByteReader reader(columnar::view_document(document_).bytes);
    for (; position > 0 && reader.remaining() > 0; --position) reader.bytes();
    if (reader.remaining() > 0)
      return view_of_document(columnar::view_document(reader.bytes()), &context.budget);
    BRAID_TRY(reader.finish("document"));
    return Datum();
  }
  if (position >= range_.size) return Datum();
  if (elements_ != nullptr)
    return view_of_scalar(*elements_, kind_, range_.begin + position, context.f32_as);
  return view_of((*value_->as<Value::List>())[position], context.f32_as);
}

}  // namespace braid::runtime
