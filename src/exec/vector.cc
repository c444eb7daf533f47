// SPDX-License-Identifier: Apache-2.0
#include "exec/vector.h"

#include <algorithm>
#include <cmath>

namespace braid::exec {

using columnar::ScalarKind;
using columnar::Shape;

Form form_of(const ir::ExpressionType& type) {
  using Kind = ir::ExpressionType::Kind;
  if (type.kind == Kind::node || type.kind == Kind::edge) return Form::row;
  const Shape shape = type.value.shape;
  if (type.kind == Kind::null || shape == Shape::list || shape == Shape::vector) {
    return Form::general;
  }
  switch (type.value.kind) {
    case ScalarKind::boolean: return Form::boolean;
    case ScalarKind::i32:
    case ScalarKind::u32:
    case ScalarKind::i64:
    case ScalarKind::date:
    case ScalarKind::date_time: return Form::integer;
    case ScalarKind::u64: return Form::natural;
    case ScalarKind::f32:
    case ScalarKind::f64: return Form::real;
    case ScalarKind::string: return Form::text;
    case ScalarKind::json:
    case ScalarKind::blob: return Form::general;
  }
  BRAID_ASSERT(false);
  return Form::general;
}

Vector::Vector(Form form, std::size_t size) {
  switch (form) {
    case Form::boolean: data_ = Column<std::uint8_t>(size); break;
    case Form::integer: data_ = Column<std::int64_t>(size); break;
    case Form::natural: data_ = Column<std::uint64_t>(size); break;
    case Form::real: data_ = Column<double>(size); break;
    case Form::text: data_ = Column<std::string_view>(size); break;
    case Form::general: data_ = Column<SharedValue>(size); break;
    case Form::row: data_ = Column<RowNumber>(size, kNoRow); break;
  }
}

Vector Vector::nulls(Form form) {
  Vector out(form, 1);
  out.set_null(0);
  out.is_constant_ = true;
  return out;
}

Vector Vector::constant(const Value& value, const ir::ExpressionType& type) {
  const Form form = form_of(type);
  if (value.is_null()) return nulls(form);
  Vector out(form, 1);
  out.is_constant_ = true;
  if (form == Form::general) {
    out.data<SharedValue>()[0] = value;
    return out;
  }
  struct Visitor {
    Vector& out;
    void operator()(bool v) const { out.data<std::uint8_t>()[0] = v ? 1 : 0; }
    void operator()(std::int32_t v) const { out.data<std::int64_t>()[0] = v; }
    void operator()(std::uint32_t v) const { out.data<std::int64_t>()[0] = v; }
    void operator()(std::int64_t v) const { out.data<std::int64_t>()[0] = v; }
    void operator()(std::uint64_t v) const { out.data<std::uint64_t>()[0] = v; }
    void operator()(float v) const { out.data<double>()[0] = double{v}; }
    void operator()(double v) const { out.data<double>()[0] = v; }
    void operator()(const std::string& v) const { out.data<std::string_view>()[0] = v; }
    void operator()(const Date& v) const { out.data<std::int64_t>()[0] = v.days; }
    void operator()(const DateTime& v) const { out.data<std::int64_t>()[0] = v.ms; }
    void operator()(const Null&) const { BRAID_ASSERT(false); }
    void operator()(const Blob&) const { BRAID_ASSERT(false); }
    void operator()(const Value::List&) const { BRAID_ASSERT(false); }
    void operator()(const Value::Vector&) const { BRAID_ASSERT(false); }
    void operator()(const Value::Object&) const { BRAID_ASSERT(false); }
  };
  std::visit(Visitor{out}, value.variant());
  return out;
}

void Vector::keep_texts_of(const Vector& other) {
  const auto keep = [this](const auto& texts) {
    const bool known = texts == nullptr || texts == kept_ ||
                       std::find(others_.begin(), others_.end(), texts) != others_.end();
    if (!known) others_.push_back(texts);
  };
  keep(other.kept_);
  for (const auto& texts : other.others_) keep(texts);
}

void Vector::append_shared(const Vector& from, std::size_t row) {
  BRAID_ASSERT(!is_constant_ && form() == from.form());
  const std::size_t at = row * from.stride();
  std::visit(
      [&](auto& column) {
        using T = typename std::decay_t<decltype(column)>::value_type;
        column.push_back(from.column<T>()[at]);
      },
      data_);
  if (from.is_null(row)) {
    nulls_.resize(size());
    nulls_.back() = 1;
  } else if (!nulls_.empty()) {
    nulls_.push_back(0);
  }
}

void Vector::append(const Vector& from, std::size_t row) {
  append_shared(from, row);
  // A string of its own: what `from` keeps would otherwise stay for one row of it.
  const bool is_kept = form() == Form::text && (from.kept_ != nullptr || !from.others_.empty());
  if (is_kept)
    column<std::string_view>().back() = keep(std::string(column<std::string_view>().back()));
}

Vector Vector::gather(const std::vector<std::uint32_t>& rows) const {
  if (is_constant_) return *this;
  Vector out(form(), rows.size());
  std::visit(
      [&](auto& column) {
        using T = typename std::decay_t<decltype(column)>::value_type;
        const T* const from = data<T>();
        for (std::size_t i = 0; i < rows.size(); ++i) column[i] = from[rows[i]];
      },
      out.data_);
  if (!nulls_.empty()) {
    out.nulls_.resize(rows.size());
    for (std::size_t i = 0; i < rows.size(); ++i) out.nulls_[i] = nulls_[rows[i]];
  }
  out.keep_texts_of(*this);
  return out;
}

std::uint64_t bytes_of(const Value& value) {
  std::uint64_t bytes = sizeof(Value);
  if (const auto* text = value.as<std::string>()) bytes += text->size();
  if (const auto* list = value.as<Value::List>()) {
    for (const Value& element : *list) bytes += bytes_of(element);
  }
  if (const auto* object = value.as<Value::Object>()) {
    for (const Value& part : object->values) bytes += bytes_of(part);
    bytes += object->names.size() * sizeof(std::string);
  }
  return bytes;
}

std::uint64_t bytes_at(const Vector& vector, std::size_t row) {
  if (vector.is_null(row)) return sizeof(Value);
  const std::size_t at = row * vector.stride();
  if (vector.form() == Form::general) return bytes_of(*vector.data<SharedValue>()[at]);
  const bool is_text = vector.form() == Form::text;
  return sizeof(Value) + (is_text ? vector.data<std::string_view>()[at].size() : 0);
}

Value value_at(const Vector& vector, std::size_t row, const ir::ExpressionType& type) {
  if (vector.is_null(row)) return {};
  const std::size_t at = row * vector.stride();
  switch (vector.form()) {
    case Form::boolean: return vector.data<std::uint8_t>()[at] != 0;
    case Form::natural: return vector.data<std::uint64_t>()[at];
    case Form::text: return std::string(vector.data<std::string_view>()[at]);
    case Form::general: return *vector.data<SharedValue>()[at];
    case Form::real: {
      const double number = vector.data<double>()[at];
      if (type.value.kind != ScalarKind::f32) return number;
      // Inside a comparison, to_f32 passes on a number that is beyond the range of F32.
      const auto narrow = static_cast<float>(number);
      return std::isinf(narrow) && !std::isinf(number) ? Value(number) : Value(narrow);
    }
    case Form::integer: {
      const std::int64_t number = vector.data<std::int64_t>()[at];
      switch (type.value.kind) {
        case ScalarKind::i32: return static_cast<std::int32_t>(number);
        case ScalarKind::u32: return static_cast<std::uint32_t>(number);
        case ScalarKind::date: return Date{static_cast<std::int32_t>(number)};
        case ScalarKind::date_time: return DateTime{number};
        default: return number;
      }
    }
    case Form::row: break;
  }
  BRAID_ASSERT(false);
  return {};
}

}  // namespace braid::exec
