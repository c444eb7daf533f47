// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/mutation_lowerer.h"

#include <algorithm>
#include <string>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "query/lang/gq/blob_text.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"
#include "query/lang/gq/ir/variables.h"
#include "storage/schema/endpoint_keys.h"

namespace braid::gq {
namespace {

using ir::Operator;
using StatementKind = syntax::Statement::Kind;

/// Lowers one statement: bare words are properties of the row that it changes.
class StatementLowerer : public ExpressionLowerer {
 public:
  StatementLowerer(const syntax::Statement& written, const ParameterTable& parameters,
                   const schema::Schema& schema)
      : ExpressionLowerer(parameters), written_(written), schema_(schema) {}

  Result<ir::Statement> run();

 protected:
  Result<ir::Expression> lower_variable(const syntax::Expression& written) override {
    return type_fault("T14", written.span,
                      fmt::format("${} is no parameter of the query; a property is named without $",
                                  written.name.text));
  }
  Result<ir::Expression> lower_word(const syntax::Expression& written) override;
  Result<ir::Expression> lower_aggregate(const syntax::Expression& written,
                                         ir::AggregateFunction /*function*/) override {
    return type_fault("T9", written.span, "a mutation looks at one row at a time: no aggregates");
  }
  Result<ir::Expression> lower_subquery(const syntax::Expression& written) override {
    return unsupported("a block in a mutation", written.name.span);
  }

 private:
  Status find_type();
  Status add_pair(const syntax::Pair& pair);
  Status add_assignment(const syntax::Pair& pair, std::size_t property);
  /// Where `id`, `from` or `to` goes, if the name means that here.
  std::optional<ir::Expression>* identity_named(const std::string& name);
  Status check_complete() const;
  bool is_insert() const { return written_.kind == StatementKind::insert; }

  const syntax::Statement& written_;
  const schema::Schema& schema_;
  ir::Statement out_;
  std::vector<ir::Variable> row_;
  const schema::RecordType* type_ = nullptr;
  const schema::NodeType* node_ = nullptr;
};

Status StatementLowerer::find_type() {
  const std::string& name = written_.type.text;
  const schema::EdgeType* edge = schema_.edge_type(name);
  node_ = schema_.node_type(name);
  const ir::Tables nodes = ir::node_tables(schema_, name);
  if (node_ == nullptr && edge == nullptr && !nodes.empty()) {
    if (is_insert()) {
      return type_fault(
          "T10", written_.type.span,
          fmt::format("{} is an interface; insert a {}", name, ir::type_names(schema_, nodes)));
    }
    node_ = schema_.node_type(nodes.front());
  }
  if (node_ == nullptr && edge == nullptr) {
    const auto fault_among = [&](const auto& types) {
      return unknown_name("T10", written_.type, fmt::format("the schema has no type {}", name),
                          types);
    };
    const Error fault = fault_among(schema_.node_types());
    return fault.detail("remedy") != nullptr ? fault : fault_among(schema_.edge_types());
  }
  if (node_ != nullptr && edge != nullptr) {
    if (!is_insert()) {
      return type_fault("T10", written_.type.span,
                        fmt::format("{} is a node type and an edge type; rename one", name));
    }
    const bool has_end =
        std::any_of(written_.pairs.begin(), written_.pairs.end(), [](const syntax::Pair& pair) {
          return pair.name.text == "from" || pair.name.text == "@src";
        });
    if (has_end) node_ = nullptr;
  }
  ir::set_tables(out_.row, node_ == nullptr ? ir::edge_tables(schema_, *edge) : nodes);
  out_.row.kind = node_ == nullptr ? ir::Variable::Kind::edge : ir::Variable::Kind::node;
  type_ = ir::record_type(schema_, out_.row.table);
  row_ = {out_.row};
  return Unit{};
}

std::optional<ir::Expression>* StatementLowerer::identity_named(const std::string& name) {
  if (ir::find_property(schema_, out_.row, name)) return nullptr;
  if (name == "id" || name == "@id") return &out_.id;
  if (node_ == nullptr && (name == "from" || name == "@src")) return &out_.from;
  if (node_ == nullptr && (name == "to" || name == "@dst")) return &out_.to;
  return nullptr;
}

Result<ir::Expression> StatementLowerer::lower_word(const syntax::Expression& written) {
  const std::string& name = written.name.text;
  if (is_insert()) {
    return type_fault("T14", written.span,
                      fmt::format("a new row has no {0} yet; write \"{0}\" or a parameter", name));
  }
  const std::optional<ir::Expression>* const identity = identity_named(name);
  if (identity == &out_.id) return ir::variable(row_, 0, Operator::row_id);
  if (identity == &out_.from) return ir::variable(row_, 0, Operator::source_id);
  if (identity == &out_.to) return ir::variable(row_, 0, Operator::target_id);
  return property_named(row_, 0, {name, written.span}, "T11", schema_);
}

Status StatementLowerer::add_pair(const syntax::Pair& pair) {
  const std::string& name = pair.name.text;
  if (const auto property = type_->property_index(name)) return add_assignment(pair, *property);
  std::optional<ir::Expression>* const identity = identity_named(name);
  if (identity == nullptr) {
    return unknown_name("T11", pair.name, fmt::format("{} has no property {}", type_->name, name),
                        type_->properties);
  }
  if (!is_insert()) {
    return type_fault("T16", pair.name.span,
                      fmt::format("{} never changes; insert a new row instead", name));
  }
  if (*identity) {
    return type_fault("T13", pair.name.span, fmt::format("{} is given twice", name));
  }
  BRAID_ASSIGN(*identity, lower(pair.value));
  if (ir::is_text((*identity)->type)) return Unit{};
  const ir::ExpressionType& given = (*identity)->type;
  if (identity != &out_.id && given.kind == ir::ExpressionType::Kind::value &&
      given.value.shape == columnar::Shape::scalar) {
    const auto tables = schema_.tables_of(*schema_.edge_type(type_->id));
    const bool is_source = identity == &out_.from;
    if (ir::is_integer(given)
            ? schema::endpoint_keys(schema_, tables, is_source).has_integer
            : schema::has_endpoint_key_of(schema_, tables, is_source, given.value.kind))
      return Unit{};
  }
  return type_fault("T3", pair.value.span, fmt::format("{} is a String", name));
}

Status StatementLowerer::add_assignment(const syntax::Pair& pair, std::size_t property) {
  const schema::Property& declared = type_->properties[property];
  for (const TableId table : ir::tables_of(out_.row)) {
    const schema::RecordType& type = *ir::record_type(schema_, table);
    const auto index = type.property_index(declared.name);
    if (!index ||
        ir::type_of_values(type.properties[*index].type) != ir::type_of_values(declared.type)) {
      return type_fault("T11", pair.name.span,
                        fmt::format("{} has no property {} of type {}", type.name, declared.name,
                                    columnar::to_string(declared.type)));
    }
    if (is_insert() || !type.is_key_member(*index)) continue;
    return type_fault("T16", pair.name.span,
                      fmt::format("{} belongs to the key of {} and never changes; insert a new row",
                                  declared.name, type.name));
  }
  for (const ir::Assignment& other : out_.assignments) {
    if (other.property != property) continue;
    return type_fault("T13", pair.name.span, fmt::format("{} is set twice", declared.name));
  }
  BRAID_ASSIGN(ir::Expression value, lower(pair.value));
  if (declared.type.kind == columnar::ScalarKind::blob && value.op == Operator::literal &&
      value.literal.is<std::string>()) {
    auto blob = blob_from_text(*value.literal.as<std::string>());
    if (!blob) {
      return type_fault("T3", pair.value.span, fmt::format("{} is a Blob", declared.name))
          .with("remedy", std::string(kBlobRemedy));
    }
    value = ir::literal(*std::move(blob));
    value.span = pair.value.span;
  }
  const Status fit = ir::check_assignable(declared.type, value);
  if (!fit) return typing_fault(fit.error(), "T3", pair.value.span);
  const bool is_null = value.op == Operator::literal && value.literal.is_null();
  if (is_null && !declared.type.nullable && declared.default_value.is_null()) {
    return type_fault(is_insert() ? "T12" : "T3", pair.value.span,
                      fmt::format("{} cannot be null", declared.name));
  }
  out_.assignments.push_back({property, std::move(value)});
  return Unit{};
}

Status StatementLowerer::check_complete() const {
  std::unordered_set<std::size_t> given;
  for (const ir::Assignment& each : out_.assignments) given.insert(each.property);
  std::string missing;
  const auto miss = [&missing](std::string_view name) {
    if (!missing.empty()) missing += ", ";
    missing += name;
  };
  for (std::size_t i = 0; i < type_->properties.size(); ++i) {
    if (type_->properties[i].type.nullable || given.contains(i)) continue;
    if (!type_->properties[i].default_value.is_null()) continue;
    const schema::Embed* const embed = node_ == nullptr ? nullptr : node_->embed_of(i);
    if (embed == nullptr || !given.contains(embed->source)) miss(type_->properties[i].name);
  }
  if (node_ == nullptr && !out_.from) miss("from");
  if (node_ == nullptr && !out_.to) miss("to");
  if (missing.empty()) return Unit{};
  return type_fault("T12", written_.type.span,
                    fmt::format("a new {} needs {}", type_->name, missing))
      .with("missing", missing);
}

Result<ir::Statement> StatementLowerer::run() {
  switch (written_.kind) {
    case StatementKind::insert: out_.kind = ir::Statement::Kind::insert; break;
    case StatementKind::update: out_.kind = ir::Statement::Kind::update; break;
    case StatementKind::remove: out_.kind = ir::Statement::Kind::remove; break;
  }
  BRAID_TRY(find_type());
  for (const syntax::Pair& pair : written_.pairs) BRAID_TRY(add_pair(pair));
  if (is_insert()) BRAID_TRY(check_complete());
  if (written_.kind == StatementKind::update && written_.pairs.empty()) {
    return type_fault("T10", written_.span, "an update sets one property or more");
  }
  if (written_.where) {
    BRAID_ASSIGN(out_.where, lower_condition(*written_.where));
  }
  return std::move(out_);
}

/// D2: a removal sees the graph as it was, the others see each other.
Status check_unmixed(const std::vector<syntax::Statement>& written) {
  const auto is_removal = [](const syntax::Statement& s) {
    return s.kind == StatementKind::remove;
  };
  for (const syntax::Statement& statement : written) {
    if (is_removal(statement) == is_removal(written.front())) continue;
    return Error(ErrorCode::mixed_mutation,
                 "a query either deletes or inserts and updates; split it in two: first the one "
                 "with all \"delete\" statements, then the one with the others, or the other way "
                 "round")
        .at(statement.span);
  }
  return Unit{};
}

}  // namespace

Result<ir::Mutation> lower_mutation(const std::vector<syntax::Statement>& written,
                                    const ParameterTable& parameters,
                                    const schema::Schema& schema) {
  BRAID_TRY(check_unmixed(written));
  ir::Mutation out;
  out.parameters = parameters.all();
  for (const syntax::Statement& statement : written) {
    BRAID_ASSIGN(ir::Statement each, StatementLowerer(statement, parameters, schema).run());
    out.statements.push_back(std::move(each));
  }
  return out;
}

}  // namespace braid::gq
