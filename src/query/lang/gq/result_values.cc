// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/result_values.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/value/number.h"
#include "query/lang/gq/algebra_builder.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/variables.h"

namespace braid::gq {
namespace {

using AlgebraKind = algebra::Expression::Kind;
using columnar::ScalarKind;

Value narrowed(Value value, ScalarKind kind) {
  if (const auto* const integer = value.as<std::int64_t>()) {
    if (kind == ScalarKind::i32) return static_cast<std::int32_t>(*integer);
    if (kind == ScalarKind::u32) return static_cast<std::uint32_t>(*integer);
    return static_cast<std::uint64_t>(*integer);
  }
  if (const auto* const list = value.as<Value::List>()) {
    Value::List out;
    out.reserve(list->size());
    for (const Value& element : *list) out.push_back(narrowed(element, kind));
    return out;
  }
  if (value.is<double>()) {
    if (const auto nearest = columnar::nearest_f32(value)) return *nearest;
  }
  return value;
}

/// The members of the objects of one type.
struct ObjectLayout {
  std::vector<std::string> names;
  /// For each name, its position in ObjectForm::fields and its conversion.
  std::vector<std::pair<std::size_t, ValueConversion>> sources;

  Value object_of(const Value::List& fields) const {
    Value::Object out{names, {}};
    out.values.reserve(names.size());
    for (const auto& [position, convert] : sources) {
      out.values.push_back(convert ? convert(fields[position]) : fields[position]);
    }
    return out;
  }
};

/// The first field is the id. If the element can have several types, the second is its type.
ObjectForm element_form(const std::vector<TableId>& tables, algebra::Slot slot,
                        const schema::Schema& schema) {
  const algebra::Expression element = algebra::slot_value(slot);
  std::map<std::string, ObjectLayout> layouts;
  for (const TableId table : tables) layouts.try_emplace(ir::record_type(schema, table)->name);
  algebra::Expression fields{.kind = AlgebraKind::list};
  std::map<std::string, std::size_t> positions;
  for (const TableId table : tables) {
    ObjectLayout& layout = layouts[ir::record_type(schema, table)->name];
    if (!layout.names.empty()) continue;
    const auto add = [&](const std::string& name, algebra::Expression value,
                         ValueConversion convert) {
      const auto [position, is_new] = positions.try_emplace(name, fields.operands.size());
      if (is_new) fields.operands.push_back(std::move(value));
      layout.names.push_back(name);
      layout.sources.emplace_back(position->second, std::move(convert));
    };
    add("@id", algebra::unary(AlgebraKind::row_id, element), {});
    if (layouts.size() > 1) add("@type", algebra::unary(AlgebraKind::type_name, element), {});
    if (schema.edge_type(table) != nullptr) {
      add("@src", endpoint_id(AlgebraKind::source, element), {});
      add("@dst", endpoint_id(AlgebraKind::target, element), {});
    }
    for (const schema::Property& property : ir::record_type(schema, table)->properties) {
      const columnar::PropertyType& type = property.type;
      if (type.kind == ScalarKind::blob || type.shape == columnar::Shape::vector) continue;
      add(property.name, algebra::property(element, property.name), conversion_to(type));
    }
  }
  return {std::move(fields), [by_type = std::move(layouts)](const Value& value) {
            const Value::List& list = *value.as<Value::List>();
            if (list[0].is_null()) return Value();
            const auto layout =
                by_type.size() == 1 ? by_type.begin() : by_type.find(*list[1].as<std::string>());
            return layout->second.object_of(list);
          }};
}

ObjectForm path_form(const std::vector<TableId>& edges, algebra::Slot slot,
                     const schema::Schema& schema, algebra::Statement& statement) {
  std::vector<TableId> nodes;
  for (const TableId table : edges) {
    const schema::EdgeType& type = *schema.edge_type(table);
    nodes.push_back(schema.from_type(type).id);
    nodes.push_back(schema.to_type(type).id);
  }
  algebra::Expression fields{.kind = AlgebraKind::list};
  std::vector<ValueConversion> conversions;
  for (const datum::Type type : {datum::Type::node, datum::Type::edge}) {
    algebra::Expression each{.kind = AlgebraKind::comprehension, .slot = statement.add_slot()};
    ObjectForm element = element_form(type == datum::Type::node ? nodes : edges, each.slot, schema);
    each.operands = {algebra::call(path_elements_function(type), {algebra::slot_value(slot)}),
                     algebra::literal(datum::Datum::boolean(true)), std::move(element.fields)};
    fields.operands.push_back(std::move(each));
    conversions.push_back(std::move(element.convert));
  }
  return {std::move(fields), [convert = std::move(conversions)](const Value& value) {
            const Value::List& parts = *value.as<Value::List>();
            if (parts[0].is_null()) return Value();
            Value::Object out{{"nodes", "edges"}, {}};
            for (std::size_t i = 0; i < parts.size(); ++i) {
              Value::List objects = *parts[i].as<Value::List>();
              for (Value& object : objects) object = convert[i](std::move(object));
              out.values.emplace_back(std::move(objects));
            }
            return Value(std::move(out));
          }};
}

}  // namespace

ValueConversion conversion_to(const columnar::PropertyType& type) {
  const ScalarKind kind = type.kind;
  if (type.shape == columnar::Shape::vector) {
    return [type](const Value& value) { return columnar::stored_as(value, type).value_or(value); };
  }
  if (!columnar::is_numeric(kind) || kind == ScalarKind::i64 || kind == ScalarKind::f64) return {};
  return [kind](Value value) { return narrowed(std::move(value), kind); };
}

ObjectForm object_form(const ir::Variable& variable, algebra::Slot slot,
                       const schema::Schema& schema, algebra::Statement& statement) {
  const std::vector<TableId> tables = ir::tables_of(variable);
  if (variable.kind == ir::Variable::Kind::path) return path_form(tables, slot, schema, statement);
  return element_form(tables, slot, schema);
}

}  // namespace braid::gq
