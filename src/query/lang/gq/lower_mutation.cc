// SPDX-License-Identifier: Apache-2.0
// Lowers the statements of a mutation to writes on single tables.
#include <algorithm>
#include <string>
#include <utility>

#include "base/value/value_text.h"
#include "query/datum/convert.h"
#include "query/lang/gq/algebra_builder.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/variables.h"
#include "query/lang/gq/lower.h"
#include "query/lang/gq/result_values.h"
#include "query/lang/gq/row_function.h"

namespace braid::gq {
namespace {

using algebra::TableWrite;
using ir::Operator;

bool uses_row(const ir::Expression& expression) {
  return (expression.op >= Operator::variable && expression.op <= Operator::type_name) ||
         std::ranges::any_of(expression.operands, uses_row);
}

void mark_parameters(const ir::Expression& expression, std::vector<bool>& marks) {
  if (expression.op == Operator::parameter) marks[expression.index] = true;
  for (const ir::Expression& operand : expression.operands) mark_parameters(operand, marks);
}

class WriteBuilder {
 public:
  WriteBuilder(const ir::Statement& statement, TableId table, const schema::Schema& schema)
      : statement_(statement),
        schema_(schema),
        type_(*ir::record_type(schema, table)),
        row_{statement.row},
        builder_(row_, schema, slots_, [this](const ir::Expression& leaf) { return field(leaf); }) {
  }

  TableWrite build() &&;

 private:
  /// The position in this table of a property of the statement's row.
  std::optional<std::size_t> position_of(std::size_t property) const {
    return type_.property_index(ir::property_at(schema_, statement_.row, property)->name);
  }
  algebra::Expression field(const ir::Expression& leaf);
  /// The text of a node's id or key.
  algebra::Expression endpoint(const ir::Expression& given);
  void add_conditions();
  /// The constant that a safe condition says this part of the row is equal to.
  std::optional<algebra::Expression> required_value(Operator part, std::size_t position = 0);
  void add_identity();
  void add_search();

  const ir::Statement& statement_;
  const schema::Schema& schema_;
  const schema::RecordType& type_;
  const std::vector<ir::Variable> row_;
  algebra::Statement slots_;
  AlgebraBuilder builder_;
  /// The conditions that cannot fail.
  std::vector<const ir::Expression*> safe_;
  TableWrite out_;
};

algebra::Expression WriteBuilder::field(const ir::Expression& leaf) {
  using Part = TableWrite::Field::Part;
  TableWrite::Field wanted{Part::id};
  if (leaf.op == Operator::source_id) wanted.part = Part::source;
  if (leaf.op == Operator::target_id) wanted.part = Part::target;
  if (leaf.op == Operator::property) {
    const std::optional<std::size_t> position = position_of(leaf.property);
    if (!position) return algebra::literal({});
    wanted = {Part::property, *position};
  }
  for (const TableWrite::Field& known : out_.fields) {
    if (known.part == wanted.part && known.property == wanted.property) {
      return algebra::slot_value(known.slot);
    }
  }
  wanted.slot = slots_.add_slot();
  out_.fields.push_back(wanted);
  return algebra::slot_value(wanted.slot);
}

algebra::Expression WriteBuilder::endpoint(const ir::Expression& given) {
  if (ir::is_text(given.type)) return builder_.value(given);
  const auto as_text = [](const datum::Datum* key) -> Result<datum::Datum> {
    BRAID_ASSIGN(const Value value, datum::to_value(*key, {}));
    std::string text;
    columnar::append_json(text, value);
    std::erase(text, '"');
    return datum::Datum::string(text);
  };
  return algebra::call(row_function("key_id", false, as_text), {builder_.value(given)});
}

void WriteBuilder::add_conditions() {
  std::vector<const ir::Expression*> conjuncts;
  if (statement_.where) append_conjuncts(*statement_.where, conjuncts);
  std::vector<algebra::Expression> failing;
  for (const ir::Expression* const conjunct : conjuncts) {
    const std::size_t failing_before = builder_.failing_parts();
    algebra::Expression test = builder_.condition(*conjunct);
    const bool is_safe = builder_.failing_parts() == failing_before;
    if (is_safe) safe_.push_back(conjunct);
    (is_safe ? out_.conditions : failing).push_back(std::move(test));
  }
  for (algebra::Expression& test : failing) out_.conditions.push_back(std::move(test));  // W2
}

std::optional<algebra::Expression> WriteBuilder::required_value(Operator part,
                                                                std::size_t position) {
  for (const ir::Expression* const condition : safe_) {
    if (condition->op != Operator::equal) continue;
    for (const std::size_t side : {0U, 1U}) {
      const ir::Expression& leaf = condition->operands[side];
      const ir::Expression& value = condition->operands[1 - side];
      if (leaf.op != part || uses_row(value)) continue;
      if (part == Operator::property && position_of(leaf.property) != position) continue;
      return builder_.value(value);
    }
  }
  return std::nullopt;
}

void WriteBuilder::add_identity() {
  out_.id = required_value(Operator::row_id);
  if (statement_.row.kind == ir::Variable::Kind::edge) {
    out_.source = required_value(Operator::source_id);
    out_.target = required_value(Operator::target_id);
    return;
  }
  for (const schema::Member& member : type_.key) {
    auto value = required_value(Operator::property, member.property);
    if (value) out_.key.push_back(*std::move(value));
  }
  if (out_.key.size() < type_.key.size()) out_.key.clear();
}

void WriteBuilder::add_search() {
  algebra::Statement& search = out_.search;
  AlgebraBuilder elements(row_, schema_, search, {});
  const algebra::Slot row = elements.bind(0);
  algebra::Match match{.has_distinct_edges = false};
  if (const schema::EdgeType* const edge = schema_.edge_type(type_.id)) {
    match.nodes = {{search.add_slot(), {schema_.from_type(*edge).name}},
                   {search.add_slot(), {schema_.to_type(*edge).name}}};
    match.edges.push_back({.slot = row,
                           .from = match.nodes[0].slot,
                           .to = match.nodes[1].slot,
                           .types = {edge->name}});
  } else {
    match.nodes.push_back({row, {type_.name}});
  }
  for (const ir::Expression* const test : safe_)
    match.conditions.push_back(elements.condition(*test));
  search.relation.push_back({std::move(match)});
  search.outputs.push_back({"row", row});
}

TableWrite WriteBuilder::build() && {
  out_.table = type_.id;
  out_.search.f32_as = datum::F32As::exact;
  for (const ir::Assignment& each : statement_.assignments) {
    if (const auto position = position_of(each.property)) {
      out_.assignments.push_back(
          {*position, builder_.value(each.value), conversion_to(each.value.type.value)});
    }
  }
  if (statement_.kind == ir::Statement::Kind::insert) {
    if (statement_.id) out_.id = builder_.value(*statement_.id);
    if (statement_.from) out_.source = endpoint(*statement_.from);
    if (statement_.to) out_.target = endpoint(*statement_.to);
    return std::move(out_);
  }
  const bool updates = statement_.kind == ir::Statement::Kind::update;
  out_.kind = updates ? TableWrite::Kind::update : TableWrite::Kind::remove;
  add_conditions();
  add_identity();
  add_search();
  return std::move(out_);
}

}  // namespace

algebra::TableWrites lower(const ir::Mutation& mutation, const schema::Schema& schema) {
  algebra::TableWrites out;
  out.is_evaluated.resize(mutation.parameters.size());
  for (std::size_t i = 0; i < mutation.statements.size(); ++i) {
    const ir::Statement& statement = mutation.statements[i];
    for (const TableId table : ir::tables_of(statement.row)) {
      out.writes.push_back(WriteBuilder(statement, table, schema).build());
      out.writes.back().ordinal = i;
      if (statement.kind == ir::Statement::Kind::insert) break;
    }
    if (statement.where) mark_parameters(*statement.where, out.is_evaluated);
    const auto mark_assigned = [&out](const ir::Expression& value) {
      if (value.op != Operator::parameter) mark_parameters(value, out.is_evaluated);
    };
    for (const ir::Assignment& each : statement.assignments) mark_assigned(each.value);
    if (statement.id) mark_assigned(*statement.id);
    for (const auto* end : {&statement.from, &statement.to}) {
      if (!*end) continue;
      mark_assigned(**end);
      if (!ir::is_text((*end)->type)) mark_parameters(**end, out.is_evaluated);
    }
  }
  return out;
}

}  // namespace braid::gq
