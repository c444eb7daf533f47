// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/result_types.h"

#include <algorithm>
#include <bit>
#include <string>
#include <utility>

#include "base/columns/arrow/property_column.h"
#include "base/value/convert.h"
#include "base/value/document_text.h"
#include "base/value/float_list.h"
#include "base/value/value_text.h"
#include "braid/query_warnings.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/statements/query_run.h"

namespace braid::engine {
namespace {

using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;

constexpr unsigned kTemporalTextBit = 1;  // no ScalarKind is 0

template <class... Kinds>
constexpr unsigned kind_bits(Kinds... kinds) {
  return ((1U << static_cast<unsigned>(kinds)) | ...);
}

PropertyType column_type(ScalarKind kind, bool is_list = false) {
  PropertyType type;
  type.kind = kind;
  if (is_list && kind != ScalarKind::json) type.shape = Shape::list;
  return type;
}

bool is_sequence_column(const PropertyType& type) {
  return type.shape == Shape::list || type.shape == Shape::vector;
}

/// Cypher has no narrow numbers and no vectors, and the values of a Json property have their own
/// types.
std::optional<PropertyType> as_cypher_type(const std::optional<PropertyType>& type) {
  if (!type || type->kind == ScalarKind::json) return std::nullopt;
  ScalarKind kind = type->kind;
  if (kind == ScalarKind::i32 || kind == ScalarKind::u32) kind = ScalarKind::i64;
  if (kind == ScalarKind::f32) kind = ScalarKind::f64;
  return column_type(kind, is_sequence_column(*type));
}

Value as_column_kind(ScalarKind kind, const Value& value) {
  const auto* const integer = value.as<std::int64_t>();
  if (integer != nullptr && kind == ScalarKind::f64) return static_cast<double>(*integer);
  const auto* const real = value.as<double>();
  if (real != nullptr && kind == ScalarKind::f32) return static_cast<float>(*real);
  if (kind == ScalarKind::string) {
    if (const auto* const date = value.as<Date>()) return columnar::to_text(*date);
    if (const auto* const instant = value.as<DateTime>()) return columnar::to_text(*instant);
  }
  return columnar::convert_exactly(value, kind);
}

Status append_column_scalar(columnar::arrow::ArrayBuilder& builder, ScalarKind kind,
                            const Value& value) {
  if (kind == ScalarKind::json && !value.is_null()) {
    std::string text;
    columnar::append_plain_json(text, value);
    return columnar::arrow::append_value(builder, {}, std::move(text));
  }
  const bool is_ready =
      kind == ScalarKind::string ? value.is<std::string>() : !columnar::is_numeric(kind);
  if (is_ready) return columnar::arrow::append_value(builder, column_type(kind), value);
  return columnar::arrow::append_value(builder, column_type(kind), as_column_kind(kind, value));
}

template <class List>
Status append_column_list(columnar::arrow::ArrayBuilder& builder, ScalarKind kind,
                          const List& list) {
  auto& lists = static_cast<columnar::arrow::ListBuilder&>(builder);
  for (const auto& element : list) BRAID_TRY(append_column_scalar(lists.element(), kind, element));
  return lists.close();
}

template <class Number>
Status append_floats(columnar::arrow::ArrayBuilder& builder, const columnar::FloatSpan& floats) {
  auto& lists = static_cast<columnar::arrow::ListBuilder&>(builder);
  auto& numbers = static_cast<columnar::arrow::FixedBuilder<Number>&>(lists.element());
  floats.for_each(
      [&numbers](std::size_t /*at*/, double each) { numbers.append(static_cast<Number>(each)); });
  return lists.close();
}

}  // namespace

StaticTypes static_types_of(const CompiledQuery& compiled) {
  StaticTypes types;
  if (const ir::ReadQuery* const query = compiled.gq_read()) {
    for (const ir::Column& column : query->columns) {
      const ir::ExpressionType& type = column.value.type;
      types.emplace_back();
      if (type.kind != ir::ExpressionType::Kind::value) continue;
      types.back() = column_type(type.value.kind, type.value.shape == Shape::list);
      if (type.value.shape == Shape::vector) types.back() = type.value;
    }
    return types;
  }
  for (const algebra::Statement::Output& output : compiled.statement().outputs)
    types.push_back(as_cypher_type(output.type));
  return types;
}

Result<TypedResult> query_with_types(const Snapshot& snapshot, const QueryText& query,
                                     const Parameters& parameters, const QueryOptions& options) {
  return guarded([&]() -> Result<TypedResult> {
    BRAID_ASSIGN(const auto* const core, authorised_core(snapshot, Action::kRead));
    BRAID_ASSIGN(const auto run, QueryRun::start(*core, query, parameters, options));
    BRAID_ASSIGN(TypedResult rows, run->collect_with_types());
    for (Warning& text : query_warnings(snapshot, query.text, parameters, query.language))
      rows.warnings.push_back(std::move(text));
    return rows;
  });
}

TypedResult with_types(QueryResult rows, const Graph& graph, const QueryText& query,
                       const Parameters& parameters, std::string_view branch, Wrote what) {
  TypedResult out{std::move(rows)};
  if (query.language != Language::kCypher) {
    out.warnings = out.result.warnings;
    return out;
  }
  MutateOptions options;
  options.branch = branch;
  options.language = query.language;
  out.warnings = write_warnings(graph, query.text, parameters, options, what);
  out.warnings.insert(out.warnings.end(), out.result.warnings.begin(), out.result.warnings.end());
  if (out.result.columns.empty()) return out;
  const Result<Snapshot> snapshot = graph.read(branch);
  if (!snapshot) return out;
  const auto core = authorised_core(*snapshot, Action::kRead);
  if (!core) return out;
  const auto compiled = queries_of(*(*core)->core()).compile(query, (*core)->catalog());
  if (compiled && (*compiled)->statement().mode == algebra::Statement::Mode::run)
    out.types = static_types_of(**compiled);
  return out;
}

ColumnTypeChoice::ColumnTypeChoice(const StaticTypes& types, std::size_t column) {
  if (column < types.size()) static_ = types[column];
}

void ColumnTypeChoice::add_integer(std::int64_t number) {
  min_ = std::min(min_, number);
  max_ = std::max(max_, number);
}

void ColumnTypeChoice::add_scalar(const Value& value) {
  using enum ScalarKind;
  // In the order of Value::Variant.
  constexpr ScalarKind kKinds[] = {json,   boolean, i32,  i64,       u32,  u64,  f32, f64,
                                   string, blob,    date, date_time, json, json, json};
  static_assert(std::size(kKinds) == std::variant_size_v<Value::Variant>);
  if (value.is_null()) {
    are_lists_vectors_ = false;
    return;
  }
  if (const auto* const number = value.as<std::int64_t>()) add_integer(*number);
  const bool is_temporal = value.is<std::string>() && value.tag() != Value::Tag::kNone;
  kinds_ |= is_temporal ? kTemporalTextBit : kind_bits(kKinds[value.variant().index()]);
}

void ColumnTypeChoice::add(const Value& cell) {
  const auto* const vector = cell.as<Value::Vector>();
  const auto floats =
      vector != nullptr ? columnar::FloatSpan(std::span(*vector)) : columnar::floats_of(cell);
  const auto* const list = floats ? nullptr : cell.as<Value::List>();
  if (list == nullptr && !floats) {
    if (cell.is_null()) return;
    has_scalars_ = true;
    add_scalar(cell);
    return;
  }
  has_lists_ = true;
  if (!static_ || static_->vector_size != (list != nullptr ? list->size() : floats->size()))
    are_lists_vectors_ = false;
  if (list == nullptr) {
    kinds_ |= kind_bits(vector != nullptr ? ScalarKind::f32 : ScalarKind::f64);
    return;
  }
  for (const Value& element : *list) add_scalar(element);
}

void ColumnTypeChoice::add(const columnar::arrow::Array& array, ScalarKind kind) {
  has_scalars_ = true;
  kinds_ |= kind_bits(kind);
  if (kind != ScalarKind::i64) return;
  for (const std::int64_t number : array.values<std::int64_t>()) add_integer(number);
}

bool ColumnTypeChoice::has_temporal_text() const { return (kinds_ & kTemporalTextBit) != 0; }

bool ColumnTypeChoice::fits_shape(const PropertyType& type) const {
  if (type.shape == Shape::vector && !are_lists_vectors_) return false;
  return is_sequence_column(type) ? !has_scalars_ : !has_lists_;
}

// A server sends all numbers in 64 bits.
bool ColumnTypeChoice::fits_kind(ScalarKind kind) const {
  using enum ScalarKind;
  const bool has_range = (kind == i32 && min_ >= INT32_MIN && max_ <= INT32_MAX) ||
                         (min_ >= 0 && (kind == u64 || (kind == u32 && max_ <= UINT32_MAX)));
  unsigned allowed = kind_bits(kind);
  if (has_range) allowed |= kind_bits(i64);
  if (kind == i64) allowed |= kind_bits(i32, u32);
  if (kind == f32 || kind == f64) allowed |= kind_bits(f32, f64);
  return (kinds_ & ~allowed) == 0;
}

ScalarKind ColumnTypeChoice::narrowest_kind() const {
  using enum ScalarKind;
  if (kinds_ == 0) return string;
  if (has_temporal_text())
    return (kinds_ & ~(kTemporalTextBit | kind_bits(date, date_time))) == 0 ? string : json;
  if (std::has_single_bit(kinds_)) return static_cast<ScalarKind>(std::countr_zero(kinds_));
  if (kinds_ == kind_bits(i64, u64) && min_ >= 0) return u64;
  constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
  return kinds_ == kind_bits(i64, f64) && min_ >= -kExactMax && max_ <= kExactMax ? f64 : json;
}

PropertyType ColumnTypeChoice::type() const {
  if (static_ && static_->kind == ScalarKind::json) return column_type(ScalarKind::json);
  if (static_ && fits_shape(*static_) && fits_kind(static_->kind)) return *static_;
  return column_type(has_lists_ && has_scalars_ ? ScalarKind::json : narrowest_kind(), has_lists_);
}

std::vector<PropertyType> choose_column_types(const TypedResult& rows) {
  std::vector<PropertyType> types;
  for (std::size_t column = 0; column < rows.result.columns.size(); ++column) {
    ColumnTypeChoice choice(rows.types, column);
    for (const std::vector<Value>& row : rows.result.rows) choice.add(row[column]);
    types.push_back(choice.type());
  }
  return types;
}

Value as_column_type(const PropertyType& type, const Value& value) {
  if (type.kind == ScalarKind::json || (type.kind == ScalarKind::f64 && columnar::floats_of(value)))
    return value;
  const auto* const list = value.as<Value::List>();
  if (list == nullptr) return as_column_kind(type.kind, value);
  Value::List elements;
  elements.reserve(list->size());
  for (const Value& element : *list) elements.push_back(as_column_kind(type.kind, element));
  return elements;
}

columnar::arrow::DataType arrow_type_of_column(const PropertyType& type) {
  if (type.shape == Shape::vector) return columnar::arrow::data_type_of(type);
  const columnar::arrow::DataType scalar = columnar::arrow::data_type_of(
      column_type(type.kind == ScalarKind::json ? ScalarKind::string : type.kind));
  return type.shape == Shape::list ? columnar::arrow::DataType::list({"item", scalar}) : scalar;
}

Status append_cell(columnar::arrow::ArrayBuilder& builder, const PropertyType& type,
                   const Value& value) {
  if (value.is_null()) return columnar::arrow::append_value(builder, type, value);
  if (!is_sequence_column(type)) return append_column_scalar(builder, type.kind, value);
  if (const auto floats = columnar::floats_of(value)) {
    if (type.shape == Shape::vector)
      return columnar::arrow::append_value(builder, type, floats->singles());
    if (type.kind == ScalarKind::f32) return append_floats<float>(builder, *floats);
    if (type.kind == ScalarKind::f64) return append_floats<double>(builder, *floats);
  }
  const auto* const list = value.as<Value::List>();
  if (type.shape == Shape::list) {
    return list != nullptr ? append_column_list(builder, type.kind, *list)
                           : append_column_list(builder, type.kind, *value.as<Value::Vector>());
  }
  if (list == nullptr) return columnar::arrow::append_value(builder, type, value);
  Value::Vector vector;
  for (const Value& number : *list)
    vector.push_back(*as_column_kind(ScalarKind::f32, number).as<float>());
  return columnar::arrow::append_value(builder, type, std::move(vector));
}

}  // namespace braid::engine
