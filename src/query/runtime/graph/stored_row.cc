// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/stored_row.h"

#include "base/columns/arrow/property_column.h"
#include "base/util/coding.h"
#include "base/value/document.h"
#include "storage/schema/schemaless.h"
#include "storage/table/large_values.h"

namespace braid::runtime {
namespace {

namespace arrow = columnar::arrow;
using columnar::ScalarKind;
using columnar::Shape;

// While a list is converted, each element is both a Value and a Datum.
constexpr std::uint64_t kDecodedElementBytes = sizeof(Value) + sizeof(Datum);
// Smaller values are counted only after they are decoded.
constexpr std::size_t kUncheckedElementsMax = std::size_t{1} << 16;

std::uint64_t count_encoded_values(const columnar::DocumentView& view, std::size_t depth) {
  using Holds = columnar::DocumentView::Kind;
  std::uint64_t count = 1;
  if (view.packing) return count;  // it is not decoded
  if ((view.kind != Holds::kList && view.kind != Holds::kObject) ||
      depth == columnar::kDocumentDepthMax)
    return count;
  for (base::ByteReader reader(view.bytes); reader.remaining() > 0 && !reader.failed();) {
    if (view.kind == Holds::kObject) reader.bytes();
    count += count_encoded_values(columnar::view_document(reader.bytes()), depth + 1);
  }
  return count;
}

/// Type::null unless a fragment stores the property as one integer.
Type integral_type(const columnar::PropertyType& declared) {
  if (declared.shape != Shape::scalar) return Type::null;
  switch (declared.kind) {
    case ScalarKind::i32:
    case ScalarKind::u32:
    case ScalarKind::i64: return Type::integer;
    case ScalarKind::u64: return Type::natural;
    case ScalarKind::date: return Type::date;
    case ScalarKind::date_time: return Type::date_time;
    default: return Type::null;
  }
}

/// nullptr if the value is null.
Result<const arrow::Array*> checked_array(const StoredRow& row, std::size_t position) {
  BRAID_ASSIGN(const arrow::Array* const array, row.block->values_at(position, row.offset));
  if (array == nullptr) return array;
  return array->is_null(row.offset) ? nullptr : array;
}

}  // namespace

Result<Datum> view_of(const Value& value, datum::F32As f32_as) {
  if (columnar::is_reference(value)) {
    BRAID_ASSIGN(const Value loaded, table::load_value(value));
    return datum::from_value(loaded, f32_as);
  }
  if (const auto* text = value.as<std::string>(); text && value.tag() == Value::Tag::kNone) {
    return Datum::view(*text);
  }
  if (const auto floats = columnar::floats_of(value)) return Datum::floats(*floats);
  if (const auto* const vector = value.as<Value::Vector>())
    return Datum::floats(columnar::FloatSpan(std::span(*vector)));
  return datum::from_value(value, f32_as);
}

bool view_scalar_document(const columnar::DocumentView& view, Datum& out) {
  using Holds = columnar::DocumentView::Kind;
  switch (view.kind) {
    case Holds::kBool: out = Datum::boolean(view.integer != 0); break;
    case Holds::kInteger: out = Datum::integer(view.integer); break;
    case Holds::kFloat: out = Datum::real(view.real); break;
    case Holds::kString: out = Datum::view(view.bytes); break;
    case Holds::kDate: out = Datum::packed(Type::date, view.integer); break;
    case Holds::kDateTime: out = Datum::packed(Type::date_time, view.integer); break;
    default: return false;
  }
  return true;
}

Result<Datum> view_of_document(const columnar::DocumentView& view, const datum::Budget* budget) {
  if (Datum scalar;
      view.kind == columnar::DocumentView::Kind::kNull || view_scalar_document(view, scalar))
    return scalar;
  if (const auto floats = columnar::floats_in(view)) return Datum::floats(*floats);
  if (budget != nullptr && view.bytes.size() > kUncheckedElementsMax)
    BRAID_TRY(budget->check_room(count_encoded_values(view, 0) * kDecodedElementBytes));
  if (view.kind == columnar::DocumentView::Kind::kList) {
    const std::string_view bytes = columnar::container_bytes(view);
    std::size_t count = 0;
    BRAID_TRY(columnar::for_each_element(bytes, [&](std::string_view /*element*/) { ++count; }));
    Datum::List elements;
    elements.reserve(count);
    bool are_scalars = true;
    BRAID_TRY(columnar::for_each_element(bytes, [&](std::string_view element) {
      are_scalars = are_scalars &&
                    view_scalar_document(columnar::view_document(element), elements.emplace_back());
    }));
    if (are_scalars) return Datum::list(std::move(elements));
  }
  BRAID_ASSIGN(const Value value, columnar::decode_view(view));
  return datum::from_value(value);
}

Result<Datum> view_of_scalar(const arrow::Array& array, ScalarKind kind, std::size_t row,
                             datum::F32As f32_as) {
  if (array.is_null(row)) return Datum();
  if (kind == ScalarKind::string) return Datum::view(array.bytes(row));
  switch (array.type().id()) {
    case arrow::TypeId::i32: return Datum::integer(array.values<std::int32_t>()[row]);
    case arrow::TypeId::i64: return Datum::integer(array.values<std::int64_t>()[row]);
    case arrow::TypeId::f32: return Datum::real(datum::widen(array.values<float>()[row], f32_as));
    case arrow::TypeId::f64: return Datum::real(array.values<double>()[row]);
    case arrow::TypeId::date32: return Datum::packed(Type::date, array.values<std::int32_t>()[row]);
    case arrow::TypeId::timestamp_ms:
      return Datum::packed(Type::date_time, array.values<std::int64_t>()[row]);
    default: break;
  }
  columnar::PropertyType type;
  type.kind = kind;
  return datum::from_value(arrow::value_at(array, type, row), f32_as);
}

bool is_plain_list(const columnar::PropertyType& type) {
  return type.shape == Shape::vector ||
         (type.shape == Shape::list && type.kind != ScalarKind::json &&
          type.kind != ScalarKind::blob);
}

ScalarKind element_kind(const columnar::PropertyType& type) {
  return type.shape == Shape::vector ? ScalarKind::f32 : type.kind;
}

Result<Datum> StoredRow::property_at(const schema::RecordType& type, std::size_t position,
                                     datum::F32As f32_as, const datum::Budget* budget) const {
  if (image != nullptr) return view_of(image->values[position], f32_as);
  const columnar::PropertyType& declared = type.properties[position].type;
  if (declared.kind == ScalarKind::blob && declared.shape == Shape::scalar) {
    BRAID_ASSIGN(const Value blob, block->source->value({block->batch, offset}, position));
    return datum::from_value(blob, f32_as);
  }
  if (block->source->has_references(block->batch, position)) {
    BRAID_ASSIGN(const auto view, block->source->document_at({block->batch, offset}, position));
    return view_of_document(view, budget);
  }
  if (declared.shape != Shape::list &&
      (declared.kind == ScalarKind::string || declared.kind == ScalarKind::json)) {
    BRAID_ASSIGN(const auto bytes, block->source->bytes_at({block->batch, offset}, position));
    if (!bytes) return Datum();
    return declared.kind == ScalarKind::string
               ? Datum::view(*bytes)
               : view_of_document(columnar::view_document(*bytes), budget);
  }
  if (const Type packed = integral_type(declared); packed != Type::null) {
    BRAID_ASSIGN(const auto bits, block->source->integer_at({block->batch, offset}, position));
    if (!bits) return Datum();
    return packed == Type::natural ? Datum::natural(*bits)
                                   : Datum::packed(packed, static_cast<std::int64_t>(*bits));
  }
  BRAID_ASSIGN(const arrow::Array* const array, checked_array(*this, position));
  if (array == nullptr) return Datum();
  if (declared.shape == Shape::scalar) return view_of_scalar(*array, declared.kind, offset, f32_as);
  if (declared.shape == Shape::list && budget != nullptr &&
      array->list(offset).size > kUncheckedElementsMax) {
    BRAID_TRY(budget->check_room(array->list(offset).size * kDecodedElementBytes));
  }
  if (!is_plain_list(declared))
    return datum::from_value(arrow::value_at(*array, declared, offset), f32_as);
  const arrow::ListRange range = array->list(offset);
  if (const arrow::Array& numbers = array->child(); numbers.null_count() == 0) {
    const auto of = [range](auto all) {
      return Datum::floats(columnar::FloatSpan(all.subspan(range.begin, range.size)));
    };
    if (declared.shape == Shape::vector) return of(numbers.values<float>());
    if (numbers.type().id() == arrow::TypeId::f64) return of(numbers.values<double>());
  }
  Datum::List elements(range.size);
  for (std::size_t i = 0; i < range.size; ++i) {
    BRAID_ASSIGN(elements[i],
                 view_of_scalar(array->child(), element_kind(declared), range.begin + i, f32_as));
  }
  return Datum::list(std::move(elements));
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
  BRAID_ASSIGN(const columnar::DocumentView value, member(name));
  return view_of_document(value, budget);
}

Result<Datum::Map> StoredRow::properties(const schema::RecordType& type, datum::F32As f32_as,
                                         const datum::Budget* budget) const {
  Datum::Map out;
  if (type.is_schemaless && image != nullptr) {
    const auto* const object = image->values[schema::kPropertiesProperty].as<Value::Object>();
    if (object == nullptr) return out;
    out.reserve(object->names.size());
    for (std::size_t i = 0; i < object->names.size(); ++i) {
      BRAID_ASSIGN(Datum value, view_of(object->values[i], f32_as));
      out.emplace_back(object->names[i], std::move(value));
    }
    return out;
  }
  if (type.is_schemaless) {
    std::vector<columnar::NamedView> members;
    BRAID_TRY(block->source->members({block->batch, offset}, members));
    std::size_t bytes = 0;
    for (const auto& [name, view] : members) bytes += 1 + view.bytes.size();
    if (budget != nullptr && bytes > kUncheckedElementsMax) {
      std::uint64_t count = 0;
      for (const auto& [name, view] : members) count += count_encoded_values(view, 0);
      BRAID_TRY(budget->check_room(count * kDecodedElementBytes));
    }
    out.reserve(members.size());
    for (const auto& [name, view] : members) {
      BRAID_ASSIGN(Datum value, view_of_document(view, nullptr));
      out.emplace_back(name, std::move(value));
    }
    return out;
  }
  out.reserve(type.properties.size());
  for (std::size_t position = 0; position < type.properties.size(); ++position) {
    BRAID_ASSIGN(Datum value, property_at(type, position, f32_as, budget));
    if (!value.is_null()) out.emplace_back(type.properties[position].name, std::move(value));
  }
  return out;
}

Status StoredRow::labels(std::vector<std::string_view>& out) const {
  if (image == nullptr) return block->source->labels({block->batch, offset}, out);
  const Value& value = image->values[schema::kLabelsProperty];
  if (const auto* type = value.as<std::string>()) out.emplace_back(*type);
  if (const auto* list = value.as<Value::List>()) {
    for (const Value& label : *list) out.emplace_back(*label.as<std::string>());
  }
  return Unit{};
}

Result<std::string_view> StoredRow::end_id(bool is_source) const {
  if (image != nullptr) return std::string_view(is_source ? image->src : image->dst);
  return block->end_id(offset, is_source);
}

}  // namespace braid::runtime
