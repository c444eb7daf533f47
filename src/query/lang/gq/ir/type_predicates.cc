// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/type_predicates.h"

#include <algorithm>
#include <utility>

#include "base/util/assert.h"

namespace braid::ir {

using columnar::ScalarKind;
using columnar::Shape;
using TypeKind = ExpressionType::Kind;

ExpressionType value_type(ScalarKind kind, Shape shape) {
  ExpressionType type{TypeKind::value, {}};
  type.value.kind = kind;
  type.value.shape = shape;
  return type;
}

ExpressionType type_of_values(const columnar::PropertyType& type) {
  ExpressionType out{TypeKind::value, type};
  out.value.nullable = false;
  return out;
}

ExpressionType type_of_literal(const Value& value) {
  struct Visitor {
    ExpressionType operator()(const Null&) const { return {}; }
    ExpressionType operator()(bool) const { return value_type(ScalarKind::boolean); }
    ExpressionType operator()(std::int32_t) const { return value_type(ScalarKind::i32); }
    ExpressionType operator()(std::int64_t) const { return value_type(ScalarKind::i64); }
    ExpressionType operator()(std::uint32_t) const { return value_type(ScalarKind::u32); }
    ExpressionType operator()(std::uint64_t) const { return value_type(ScalarKind::u64); }
    ExpressionType operator()(float) const { return value_type(ScalarKind::f32); }
    ExpressionType operator()(double) const { return value_type(ScalarKind::f64); }
    ExpressionType operator()(const std::string&) const { return value_type(ScalarKind::string); }
    ExpressionType operator()(const Blob&) const { return value_type(ScalarKind::blob); }
    ExpressionType operator()(const Date&) const { return value_type(ScalarKind::date); }
    ExpressionType operator()(const DateTime&) const { return value_type(ScalarKind::date_time); }
    ExpressionType operator()(const Value::Vector& vector) const {
      ExpressionType type = value_type(ScalarKind::f32, Shape::vector);
      type.value.vector_size = static_cast<std::uint32_t>(vector.size());
      return type;
    }
    ExpressionType operator()(const Value::List& list) const {
      if (list.empty()) return {};
      ExpressionType type = type_of_literal(list.front());
      type.value.shape = Shape::list;
      return type;
    }
    ExpressionType operator()(const Value::Object&) const {
      BRAID_ASSERT(false);  // no language writes one
      return {};
    }
  };
  return std::visit(Visitor{}, value.variant());
}

bool is_shape(const ExpressionType& type, Shape shape) {
  return type.kind == TypeKind::value && type.value.shape == shape;
}
bool is_single(const ExpressionType& type) {
  return is_shape(type, Shape::scalar) || is_shape(type, Shape::enumeration);
}
bool is_kind(const ExpressionType& type, ScalarKind kind) {
  return is_single(type) && type.value.kind == kind;
}
bool is_number(const ExpressionType& type) {
  return is_shape(type, Shape::scalar) && columnar::is_numeric(type.value.kind);
}
bool is_integer(const ExpressionType& type) {
  return is_shape(type, Shape::scalar) && columnar::is_integer(type.value.kind);
}
bool is_float(const ExpressionType& type) { return is_number(type) && !is_integer(type); }
bool is_bool(const ExpressionType& type) { return is_kind(type, ScalarKind::boolean); }
bool is_text(const ExpressionType& type) { return is_kind(type, ScalarKind::string); }
bool is_time(const ExpressionType& type) {
  return is_kind(type, ScalarKind::date) || is_kind(type, ScalarKind::date_time);
}
bool is_text_or_time(const ExpressionType& type) { return is_text(type) || is_time(type); }
bool is_blob(const ExpressionType& type) { return is_kind(type, ScalarKind::blob); }
bool is_json(const ExpressionType& type) { return is_kind(type, ScalarKind::json); }

bool is_untyped_list(const Expression& expression) {
  if (expression.type.kind != TypeKind::null) return false;
  switch (expression.op) {
    case Operator::literal: return expression.literal.is<Value::List>();
    case Operator::list: return true;
    case Operator::coalesce:
      return std::any_of(expression.operands.begin(), expression.operands.end(), is_untyped_list);
    default: return false;
  }
}

const schema::RecordType* record_type(const schema::Schema& schema, TableId table) {
  if (const schema::NodeType* const node = schema.node_type(table)) return node;
  return schema.edge_type(table);
}

std::string describe(const ExpressionType& type) {
  switch (type.kind) {
    case TypeKind::null: return "null";
    case TypeKind::value: return columnar::to_string(type.value);
    case TypeKind::node: return "a node";
    case TypeKind::edge: return "an edge";
    case TypeKind::path: return "a path";
  }
  BRAID_ASSERT(false);
  return {};
}

std::string describe(const Expression& expression) {
  return is_untyped_list(expression) ? "a list without values" : describe(expression.type);
}

Error fault(std::string_view reason, std::string message) {
  return Error(ErrorCode::type_error, std::move(message)).with("reason", std::string(reason));
}

}  // namespace braid::ir
