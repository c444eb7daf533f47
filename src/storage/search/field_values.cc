// SPDX-License-Identifier: Apache-2.0
#include "storage/search/field_values.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/value/document.h"
#include "storage/schema/schemaless.h"
#include "storage/search/distance.h"
#include "storage/table/schemaless_row.h"

namespace braid::search {
namespace {

using columnar::DocumentView;
using Floats = std::span<const float>;

constexpr double kNoNumber = std::numeric_limits<double>::infinity();

double coordinate_of(const Value& value) {
  if (const auto* real = value.as<double>()) return *real;
  if (const auto* single = value.as<float>()) return double{*single};
  if (const auto* integer = value.as<std::int64_t>()) return static_cast<double>(*integer);
  if (const auto* natural = value.as<std::uint64_t>()) return static_cast<double>(*natural);
  return kNoNumber;
}

double coordinate_of(const DocumentView& value) {
  switch (value.kind) {
    case DocumentView::Kind::kFloat: return value.real;
    case DocumentView::Kind::kInteger: return static_cast<double>(value.integer);
    case DocumentView::Kind::kUnsigned:
      return static_cast<double>(static_cast<std::uint64_t>(value.integer));
    default: return kNoNumber;
  }
}

bool has_ordinary_norm(Floats vector) {
  const float squares = -Distance(Metric::dot, vector.size())(vector.data(), vector.data());
  return squares > 1e-20F && squares < 1e30F;
}

Floats accepted_vector(Floats vector, const Field& field, std::vector<float>& buffer) {
  if (vector.empty() || (field.dimensions != 0 && vector.size() != field.dimensions)) return {};
  if (has_ordinary_norm(vector)) return vector;
  if (field.index == nullptr) {
    const auto is_finite = [](float each) { return std::isfinite(each); };
    return std::ranges::all_of(vector, is_finite) ? vector : Floats();
  }
  if (vector.data() != buffer.data()) buffer.assign(vector.begin(), vector.end());
  return prepare_vector(field.metric, buffer) ? Floats(buffer) : Floats();
}

template <class Number>
void append_numbers(const columnar::arrow::Array& numbers, columnar::arrow::ListRange range,
                    std::vector<float>& out) {
  for (const Number each : numbers.values<Number>().subspan(range.begin, range.size))
    out.push_back(narrowed(static_cast<double>(each)));
}

}  // namespace

const Value* field_value(const table::RowImage& row, const Field& field) {
  if (!field.member) return &row.values[field.property];
  const Value* const value =
      columnar::find_member(table::schemaless_properties(row), *field.member);
  if (value == nullptr) return nullptr;
  return field.labels.empty() || table::has_label_or_type(row, field.labels) ? value : nullptr;
}

float narrowed(double number) {
  return std::abs(number) <= double{std::numeric_limits<float>::max()}
             ? static_cast<float>(number)
             : std::numeric_limits<float>::infinity();
}

bool prepare_vector(Metric metric, std::span<float> vector) {
  if (has_ordinary_norm(vector)) return true;
  float largest = 0;
  for (const float each : vector) {
    if (!std::isfinite(each)) return false;
    largest = std::max(largest, std::abs(each));
  }
  if (metric != Metric::cosine) return !vector.empty();
  if (largest == 0) return false;
  for (float& each : vector) each /= largest;
  return true;
}

void read_texts(const table::RowImage& row, const Field& field, Texts& out) {
  out.clear();
  const Value* const value = field_value(row, field);
  if (value == nullptr || columnar::floats_of(*value)) return;
  const auto* const list = value->as<Value::List>();
  for (const Value& each : list != nullptr ? std::span<const Value>(*list) : std::span(value, 1)) {
    if (each.is<std::string>() && each.tag() == Value::Tag::kNone)
      out.emplace_back(*each.as<std::string>());
  }
}

Floats read_vector(const table::RowImage& row, const Field& field, std::vector<float>& buffer) {
  const Value* const value = field_value(row, field);
  if (value == nullptr) return {};
  if (const auto* vector = value->as<Value::Vector>())
    return field.has_any_length ? accepted_vector(*vector, field, buffer) : Floats(*vector);
  if (const auto floats = columnar::floats_of(*value))
    return accepted_vector(buffer = floats->singles(), field, buffer);
  const auto* const list = value->as<Value::List>();
  if (list == nullptr) return {};
  buffer.resize(list->size());
  for (std::size_t i = 0; i < list->size(); ++i) buffer[i] = narrowed(coordinate_of((*list)[i]));
  return accepted_vector(buffer, field, buffer);
}

Result<BlockValues> BlockValues::of(const table::RowBlock& block, const Field& field) {
  BlockValues out(block, field);
  if (!field.labels.empty()) {
    BRAID_ASSIGN(out.labels_, block.values(schema::kLabelsProperty));
  }
  return out;
}

bool BlockValues::has_label(std::size_t row) const {
  if (field_->labels.empty()) return true;
  if (labels_ == nullptr || labels_->is_null(row)) return false;
  const bool is_edge = labels_->type().id() != columnar::arrow::TypeId::list;
  const columnar::arrow::Array& names = is_edge ? *labels_ : labels_->child();
  const auto range = is_edge ? columnar::arrow::ListRange{row, 1} : labels_->list(row);
  for (std::size_t i = range.begin; i < range.begin + range.size; ++i) {
    if (std::ranges::count(field_->labels, names.bytes(i)) > 0) return true;
  }
  return false;
}

Result<const columnar::arrow::Array*> BlockValues::column_with(std::size_t row) const {
  constexpr const columnar::arrow::Array* kNone = nullptr;
  if (!has_label(row)) return kNone;
  if (values_ == nullptr) {
    BRAID_ASSIGN(values_, column_of(*block_, *field_));
  }
  return values_ == nullptr || values_->is_null(row) ? kNone : values_;
}

Result<DocumentView> BlockValues::member_of(std::size_t row) const {
  if (!has_label(row)) return DocumentView{DocumentView::Kind::kNull};
  return block_->source->member({block_->batch, row}, *field_->member);
}

Status BlockValues::read_texts(std::size_t row, Texts& out) const {
  out.clear();
  if (field_->member) {
    BRAID_ASSIGN(const DocumentView member, member_of(row));
    const auto add = [&out](const DocumentView& value) {
      if (value.kind == DocumentView::Kind::kString) out.push_back(value.bytes);
    };
    add(member);
    if (member.kind != DocumentView::Kind::kList || member.packing) return Unit{};
    return columnar::for_each_element(columnar::container_bytes(member),
                                      [&](auto bytes) { add(columnar::view_document(bytes)); });
  }
  BRAID_ASSIGN(const auto* const column, column_with(row));
  if (column == nullptr) return Unit{};
  if (values_->type().id() == columnar::arrow::TypeId::list) {
    const columnar::arrow::ListRange range = values_->list(row);
    for (std::size_t i = range.begin; i < range.begin + range.size; ++i) {
      if (!values_->child().is_null(i)) out.push_back(values_->child().bytes(i));
    }
  } else {
    out.push_back(values_->bytes(row));
  }
  return Unit{};
}

Result<Floats> BlockValues::read_vector(std::size_t row, std::vector<float>& buffer) const {
  buffer.clear();
  if (field_->member) {
    BRAID_ASSIGN(const DocumentView member, member_of(row));
    if (member.kind != DocumentView::Kind::kList) return Floats();
    if (const auto floats = columnar::floats_in(member))
      return accepted_vector(buffer = floats->singles(), *field_, buffer);
    const auto add = [&buffer](double number) { buffer.push_back(narrowed(number)); };
    BRAID_TRY(columnar::for_each_element(
        columnar::container_bytes(member),
        [&add](std::string_view bytes) { add(coordinate_of(columnar::view_document(bytes))); }));
    return accepted_vector(buffer, *field_, buffer);
  }
  BRAID_ASSIGN(const auto* const column, column_with(row));
  if (column == nullptr) return Floats();
  const columnar::arrow::ListRange range = values_->list(row);
  const columnar::arrow::Array& numbers = values_->child();
  for (std::size_t i = 0; numbers.null_count() > 0 && i < range.size; ++i) {
    if (numbers.is_null(range.begin + i)) return Floats();
  }
  using columnar::arrow::TypeId;
  switch (numbers.type().id()) {
    case TypeId::f32:
      return accepted_vector(numbers.values<float>().subspan(range.begin, range.size), *field_,
                             buffer);
    case TypeId::f64: append_numbers<double>(numbers, range, buffer); break;
    case TypeId::i32: append_numbers<std::int32_t>(numbers, range, buffer); break;
    case TypeId::u32: append_numbers<std::uint32_t>(numbers, range, buffer); break;
    case TypeId::i64: append_numbers<std::int64_t>(numbers, range, buffer); break;
    case TypeId::u64: append_numbers<std::uint64_t>(numbers, range, buffer); break;
    default: break;
  }
  return accepted_vector(buffer, *field_, buffer);
}

}  // namespace braid::search
