// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/stored_row.h"

#include "base/columns/arrow/property_column.h"
#include "base/util/coding.h"
#include "base/value/document.h"
#include "storage/schema/schemaless.h"

namespace braid::runtime {
namespace {

namespace arrow = columnar::arrow;
using columnar::ScalarKind;
using columnar::Shape;

Result<Datum> view_of(const Value& value, datum::F32As f32_as) {
  if (const auto* text = value.as<std::string>(); text && value.tag() == Value::Tag::kNone) {
    return Datum::view(*text);
  }
  return datum::from_value(value, f32_as);
}

// While a list is converted, each element is both a Value and a Datum.
constexpr std::uint64_t kDecodedElementBytes = sizeof(Value) + sizeof(Datum);
// Smaller values are counted only after they are decoded.
constexpr std::size_t kUncheckedElementsMax = std::size_t{1} << 16;

std::uint64_t count_encoded_values(std::string_view bytes, std::size_t depth) {
  using Holds = columnar::DocumentView::Kind;
  const columnar::DocumentView view = columnar::view_document(bytes);
  std::uint64_t count = 1;
  if ((view.kind != Holds::kList && view.kind != Holds::kObject) ||
      depth == columnar::kDocumentDepthMax)
    return count;
  for (base::ByteReader reader(view.bytes); reader.remaining() > 0 && !reader.failed();) {
    if (view.kind == Holds::kObject) reader.bytes();
    count += count_encoded_values(reader.bytes(), depth + 1);
  }
  return count;
}

Result<Datum> view_of_document(std::string_view bytes, const datum::Budget* budget) {
  using Holds = columnar::DocumentView::Kind;
  const columnar::DocumentView view = columnar::view_document(bytes);
  switch (view.kind) {
    case Holds::kBool: return Datum::boolean(view.integer != 0);
    case Holds::kInteger: return Datum::integer(view.integer);
    case Holds::kFloat: return Datum::real(view.real);
    case Holds::kString: return Datum::view(view.bytes);
    case Holds::kDate: return Datum::packed(Type::date, view.integer);
    default: break;
  }
  if (budget != nullptr && bytes.size() > kUncheckedElementsMax)
    BRAID_TRY(budget->check_room(count_encoded_values(bytes, 0) * kDecodedElementBytes));
  BRAID_ASSIGN(const Value value, columnar::decode_document(bytes));
  return datum::from_value(value);
}

/// nullptr if the value is null.
Result<const arrow::Array*> checked_array(const StoredRow& row, std::size_t position) {
  BRAID_ASSIGN(const arrow::Array* const array, row.block->values_at(position, row.offset));
  if (array == nullptr) return array;
  return array->is_null(row.offset) ? nullptr : array;
}

}  // namespace

Result<Datum> StoredRow::property_at(const schema::RecordType& type, std::size_t position,
                                     datum::F32As f32_as, const datum::Budget* budget) const {
  if (image != nullptr) return view_of(image->values[position], f32_as);
  BRAID_ASSIGN(const arrow::Array* const array, checked_array(*this, position));
  if (array == nullptr) return Datum();
  const columnar::PropertyType& declared = type.properties[position].type;
  if (declared.shape != Shape::list) {
    if (declared.kind == ScalarKind::string) return Datum::view(array->bytes(offset));
    if (declared.kind == ScalarKind::json) return view_of_document(array->bytes(offset), budget);
    if (declared.kind == ScalarKind::blob) {
      BRAID_ASSIGN(const Value blob, block->source->value({block->batch, offset}, position));
      return datum::from_value(blob, f32_as);
    }
  } else if (budget != nullptr && array->list(offset).size > kUncheckedElementsMax) {
    BRAID_TRY(budget->check_room(array->list(offset).size * kDecodedElementBytes));
  }
  return datum::from_value(arrow::value_at(*array, declared, offset), f32_as);
}

Result<Datum> StoredRow::property(const schema::RecordType& type, std::string_view name,
                                  datum::F32As f32_as, const datum::Budget* budget) const {
  if (!type.is_schemaless) {
    const auto position = type.property_index(name);
    return position ? property_at(type, *position, f32_as, budget) : Datum();
  }
  if (image != nullptr) {
    const auto* const object = image->values[schema::kPropertiesProperty].as<Value::Object>();
    const Value* const value = object == nullptr ? nullptr : columnar::find_member(*object, name);
    return value == nullptr ? Datum() : view_of(*value, f32_as);
  }
  BRAID_ASSIGN(const arrow::Array* const array, checked_array(*this, schema::kPropertiesProperty));
  if (array == nullptr) return Datum();
  BRAID_ASSIGN(const auto member, columnar::find_member(array->bytes(offset), name));
  return member ? view_of_document(*member, budget) : Datum();
}

Result<Datum::Map> StoredRow::properties(const schema::RecordType& type, datum::F32As f32_as,
                                         const datum::Budget* budget) const {
  Datum::Map out;
  if (type.is_schemaless) {
    BRAID_ASSIGN(const Datum all, property_at(type, schema::kPropertiesProperty, f32_as, budget));
    if (all.is(Type::map)) out = all.entries();
    return out;
  }
  for (std::size_t position = 0; position < type.properties.size(); ++position) {
    BRAID_ASSIGN(Datum value, property_at(type, position, f32_as, budget));
    if (!value.is_null()) out.emplace_back(type.properties[position].name, std::move(value));
  }
  return out;
}

Status StoredRow::labels(bool is_edge, std::vector<std::string_view>& out) const {
  const std::size_t position = is_edge ? schema::kTypeProperty : schema::kLabelsProperty;
  if (image != nullptr) {
    const Value& value = image->values[position];
    if (const auto* type = value.as<std::string>()) out.emplace_back(*type);
    if (const auto* list = value.as<Value::List>()) {
      for (const Value& label : *list) out.emplace_back(*label.as<std::string>());
    }
    return Unit{};
  }
  BRAID_ASSIGN(const arrow::Array* const array, checked_array(*this, position));
  if (array == nullptr) return Unit{};
  if (is_edge) {
    out.push_back(array->bytes(offset));
    return Unit{};
  }
  const arrow::ListRange range = array->list(offset);
  for (std::size_t i = 0; i < range.size; ++i) out.push_back(array->child().bytes(range.begin + i));
  return Unit{};
}

Result<std::string_view> StoredRow::end_id(bool is_source) const {
  if (image != nullptr) return std::string_view(is_source ? image->src : image->dst);
  return block->end_id(offset, is_source);
}

}  // namespace braid::runtime
