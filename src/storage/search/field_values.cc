// SPDX-License-Identifier: Apache-2.0
#include "storage/search/field_values.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/value/document.h"
#include "base/value/float_elements.h"
#include "storage/schema/schemaless.h"
#include "storage/search/distance.h"
#include "storage/table/schemaless_row.h"

namespace braid::search {
namespace {

using columnar::DocumentView;
using Floats = std::span<const float>;

constexpr double kNoNumber = std::numeric_limits<double>::infinity();

const Value* field_value(const table::RowImage& row, const Field& field) {
  if (field.member == nullptr) return &row.values[field.property];
  const Value* const value =
      columnar::find_member(table::schemaless_properties(row), *field.member);
  return value != nullptr && table::has_label_or_type(row, field.index->labels) ? value : nullptr;
}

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
  if (vector.data() != buffer.data()) buffer.assign(vector.begin(), vector.end());
  return prepare_vector(field.metric, buffer) ? Floats(buffer) : Floats();
}

}  // namespace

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
  if (value == nullptr) return;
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
    return field.index == nullptr ? Floats(*vector) : accepted_vector(*vector, field, buffer);
  const auto* const list = value->as<Value::List>();
  if (list == nullptr) return {};
  buffer.resize(list->size());
  for (std::size_t i = 0; i < list->size(); ++i) buffer[i] = narrowed(coordinate_of((*list)[i]));
  return accepted_vector(buffer, field, buffer);
}

Result<BlockValues> BlockValues::of(const table::RowBlock& block, const Field& field) {
  BlockValues out(field);
  if (field.member != nullptr) {
    BRAID_ASSIGN(const auto* const labels, block.values(schema::kLabelsProperty));
    if (labels == nullptr) return out;
    const bool is_edge = field.index->is_edge;
    const columnar::arrow::Array& names = is_edge ? *labels : labels->child();
    out.is_labelled_.resize(block.rows);
    bool has_any = false;
    for (std::size_t row = 0; row < block.rows; ++row) {
      if (labels->is_null(row)) continue;
      const auto range = is_edge ? columnar::arrow::ListRange{row, 1} : labels->list(row);
      for (std::size_t i = range.begin; i < range.begin + range.size; ++i) {
        if (std::ranges::count(field.index->labels, names.bytes(i)) > 0)
          out.is_labelled_[row] = has_any = true;
      }
    }
    if (!has_any) return out;
  }
  BRAID_ASSIGN(out.values_, column_of(block, field));
  return out;
}

bool BlockValues::has_value(std::size_t row) const {
  return values_ != nullptr && !values_->is_null(row) &&
         (is_labelled_.empty() || is_labelled_[row]);
}

Status BlockValues::read_texts(std::size_t row, Texts& out) const {
  out.clear();
  if (!has_value(row)) return Unit{};
  if (field_->member != nullptr) {
    BRAID_ASSIGN(const auto member, columnar::find_member(values_->bytes(row), *field_->member));
    if (!member) return Unit{};
    const auto add = [&out](std::string_view bytes) {
      const DocumentView value = columnar::view_document(bytes);
      if (value.kind == DocumentView::Kind::kString) out.push_back(value.bytes);
    };
    if (columnar::view_document(*member).kind == DocumentView::Kind::kList)
      return columnar::for_each_element(*member, add);
    add(*member);
  } else if (values_->type().id() == columnar::arrow::TypeId::list) {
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
  if (!has_value(row)) return Floats();
  buffer.clear();
  if (field_->member != nullptr) {
    BRAID_ASSIGN(const auto member, columnar::find_member(values_->bytes(row), *field_->member));
    if (!member || columnar::view_document(*member).kind != DocumentView::Kind::kList)
      return Floats();
    const auto add = [&buffer](double number) { buffer.push_back(narrowed(number)); };
    if (columnar::take_floats(columnar::view_document(*member).bytes, add).empty())
      return accepted_vector(buffer, *field_, buffer);
    buffer.clear();
    BRAID_TRY(columnar::for_each_element(*member, [&add](std::string_view bytes) {
      add(coordinate_of(columnar::view_document(bytes)));
    }));
    return accepted_vector(buffer, *field_, buffer);
  }
  const columnar::arrow::ListRange range = values_->list(row);
  const columnar::arrow::Array& numbers = values_->child();
  for (std::size_t i = 0; numbers.null_count() > 0 && i < range.size; ++i) {
    if (numbers.is_null(range.begin + i)) return Floats();
  }
  if (numbers.type().id() == columnar::arrow::TypeId::f32)
    return accepted_vector(numbers.values<float>().subspan(range.begin, range.size), *field_,
                           buffer);
  for (const double each : numbers.values<double>().subspan(range.begin, range.size))
    buffer.push_back(narrowed(each));
  return accepted_vector(buffer, *field_, buffer);
}

}  // namespace braid::search
