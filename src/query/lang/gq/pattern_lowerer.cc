// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/pattern_lowerer.h"

#include <algorithm>
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"
#include "query/lang/gq/token_cursor.h"

namespace braid::gq {
namespace {

using ir::Operator;
using ir::Variable;
using Kind = syntax::Expression::Kind;

constexpr std::string_view kAnonymous = "_";
constexpr std::string_view kIdProperty = "id";

}  // namespace

std::size_t PatternLowerer::add_variable(const std::string& name, Variable::Kind kind) {
  const std::size_t index = variables_.size();
  const bool is_named = name != kAnonymous;
  variables_.push_back({is_named ? name : std::string(), kind, {}});
  levels_.push_back(level_);
  if (is_named) {
    names_.emplace(name, index);
    names_order_.push_back(name);
  }
  return index;
}

Status PatternLowerer::check_no_parameter(const syntax::Name& name) const {
  if (!parameters().find(name.text)) return Unit{};
  return type_fault("T6", name.span,
                    fmt::format("${} is a parameter; name the variable otherwise", name.text));
}

Result<std::size_t> PatternLowerer::node(const syntax::Name& name, ir::Pattern& pattern) {
  BRAID_TRY(check_no_parameter(name));
  const auto found = names_.find(name.text);
  if (found == names_.end()) {
    pattern.nodes.push_back(add_variable(name.text, Variable::Kind::node));
    return pattern.nodes.back();
  }
  touched_ = std::min(touched_, levels_[found->second]);
  if (variables_[found->second].kind == Variable::Kind::node) return found->second;
  return type_fault("T23", name.span,
                    fmt::format("${} is {}; name the node otherwise", name.text,
                                ir::describe(ir::variable(variables_, found->second))));
}

Status PatternLowerer::collect(const std::vector<syntax::Clause>& clauses, ir::Pattern& pattern,
                               Found& found) {
  for (const syntax::Clause& clause : clauses) {
    if (const auto* binding = std::get_if<syntax::Binding>(&clause.content)) {
      BRAID_ASSIGN(const std::size_t variable, node(binding->variable, pattern));
      found.bindings.push_back({binding, variable});
    } else if (const auto* traversal = std::get_if<syntax::Traversal>(&clause.content)) {
      BRAID_ASSIGN(found.walks.emplace_back(), collect_walk(*traversal, pattern));
    }
  }
  return Unit{};
}

Error PatternLowerer::unknown_node_type(const syntax::Name& name) const {
  for (const schema::Declaration& declaration : schema_.document().declarations) {
    const auto* const interface = std::get_if<schema::InterfaceDeclaration>(&declaration);
    if (interface == nullptr || interface->name.text != name.text) continue;
    return type_fault("T1", name.span, "no node type implements the interface " + name.text);
  }
  std::string message = fmt::format("the schema has no node type {}", name.text);
  if (schema_.edge_type(name.text) == nullptr) {
    return unknown_name("T1", name, std::move(message), schema_.node_types());
  }
  return type_fault("T1", name.span, message + "; an edge type has this name")
      .with("remedy",
            fmt::format("an edge leads from node to node: $a {} $b", as_traversed(name.text)));
}

Status PatternLowerer::bind_types(const Found& found, std::size_t first_own, ir::Pattern& pattern) {
  for (const auto& [written, variable] : found.bindings) {
    const syntax::Name& name = written->type;
    ir::Tables types = ir::node_tables(schema_, name.text);
    if (types.empty()) return unknown_node_type(name);
    if (is_typed(variable)) types = intersected(types, types_of(variable));
    if (types.empty()) {
      return type_fault("T5", name.span,
                        fmt::format("${} is a {}, and cannot be a {} too", written->variable.text,
                                    ir::type_names(schema_, types_of(variable)), name.text));
    }
    if (variable >= first_own) {
      ir::set_tables(variables_[variable], types);
    } else if (types != types_of(variable)) {
      Value::List names;
      for (const TableId table : types) names.emplace_back(schema_.node_type(table)->name);
      BRAID_ASSIGN(pattern.filters.emplace_back(),
                   ir::make(Operator::contains_element,
                            {ir::literal(std::move(names)),
                             ir::variable(variables_, variable, Operator::type_name)}));
    }
  }
  return Unit{};
}

Status PatternLowerer::add_filters(const Found::Bound& binding, ir::Pattern& pattern) {
  for (const syntax::Pair& pair : binding.written->pairs) {
    const std::string& name = pair.name.text;
    ir::Expression property;
    if (name == "@id" ||
        (name == kIdProperty && !ir::find_property(schema_, variables_[binding.variable], name))) {
      property = ir::variable(variables_, binding.variable, Operator::row_id);
    } else {
      BRAID_ASSIGN(property,
                   property_named(variables_, binding.variable, pair.name, "T2", schema_));
    }
    property.span = pair.name.span;
    std::vector<ir::Expression> operands;
    operands.push_back(std::move(property));
    BRAID_ASSIGN(ir::Expression value, lower(pair.value));
    const bool is_member =
        ir::is_shape(operands[0].type, columnar::Shape::list) && ir::is_single(value.type);
    operands.push_back(std::move(value));
    Result<ir::Expression> filter =
        ir::make(is_member ? Operator::contains_element : Operator::equal, std::move(operands));
    if (!filter) {
      const std::string* const operand = filter.error().detail("operand");
      const bool is_property = operand != nullptr && *operand == "0";
      return typing_fault(filter.error(), "T3", is_property ? pair.name.span : pair.value.span);
    }
    filter->span = joined(pair.name.span, pair.value.span);
    pattern.filters.push_back(*std::move(filter));
  }
  return Unit{};
}

Result<ir::Pattern> PatternLowerer::lower_block(const std::vector<syntax::Clause>& clauses) {
  const std::size_t outside = names_order_.size();
  ++level_;
  Result<ir::Pattern> out = lower_pattern(clauses);
  leave_block(outside);
  return out;
}

void PatternLowerer::leave_block(std::size_t outside) {
  --level_;
  while (names_order_.size() > outside) {
    names_.erase(names_order_.back());
    names_order_.pop_back();
  }
}

Status PatternLowerer::add_blocks(const std::vector<syntax::Clause>& clauses,
                                  ir::Pattern& pattern) {
  for (const syntax::Clause& clause : clauses) {
    const auto* block = std::get_if<syntax::Block>(&clause.content);
    if (block == nullptr || !block->optional) continue;
    BRAID_ASSIGN(ir::Pattern inner, lower_pattern(block->clauses));
    pattern.optional.push_back(std::move(inner));
  }
  for (const syntax::Clause& clause : clauses) {
    const auto* block = std::get_if<syntax::Block>(&clause.content);
    if (block == nullptr || block->optional) continue;
    const std::size_t touched_before =
        std::exchange(touched_, std::numeric_limits<std::size_t>::max());
    BRAID_ASSIGN(ir::Pattern inner, lower_block(block->clauses));
    if (touched_ > level_) {
      return type_fault("T9", block->span,
                        "this \"not\" names nothing from outside: it would keep all or nothing");
    }
    touched_ = std::min(touched_, touched_before);
    pattern.absent.push_back(std::move(inner));
  }
  return Unit{};
}

Result<ir::Pattern> PatternLowerer::lower_pattern(const std::vector<syntax::Clause>& clauses) {
  ir::Pattern out;
  Found found;
  const std::size_t first_own = variables_.size();
  BRAID_TRY(collect(clauses, out, found));  // before what is optional (Q5)
  BRAID_TRY(bind_types(found, first_own, out));
  infer_types(found.walks);
  for (Walk& walk : found.walks) BRAID_TRY(add_step(walk, out));
  BRAID_TRY(add_blocks(clauses, out));
  for (const Found::Bound& binding : found.bindings) BRAID_TRY(add_filters(binding, out));
  for (const syntax::Clause& clause : clauses) {
    const auto* filter = std::get_if<syntax::Expression>(&clause.content);
    if (filter == nullptr) continue;
    BRAID_ASSIGN(ir::Expression condition, lower_condition(*filter));
    out.filters.push_back(std::move(condition));
  }
  return out;
}

Result<ir::Expression> PatternLowerer::lower_variable(const syntax::Expression& written) {
  const syntax::Name& name = written.name;
  const auto found = names_.find(name.text);
  if (found == names_.end()) {
    if (parameters().find(name.text)) {
      return type_fault("T6", name.span,
                        fmt::format("${} is a parameter: a value without parts", name.text));
    }
    return type_fault("T6", name.span, fmt::format("${} is not bound in match", name.text))
        .with("remedy",
              fmt::format("bind it there, or declare a parameter: query name(${}: String)",
                          name.text));
  }
  const std::size_t index = found->second;
  touched_ = std::min(touched_, levels_[index]);
  if (written.kind == Kind::variable) return ir::variable(variables_, index);
  if (variables_[index].kind == Variable::Kind::path) {
    return type_fault("T6", written.member.span,
                      fmt::format("${} is a path and has no properties", name.text))
        .with("remedy", fmt::format("use ${0} or length(${0})", name.text));
  }
  const bool is_edge = variables_[index].kind == Variable::Kind::edge;
  if (written.kind == Kind::attribute) {
    const std::string& member = written.member.text;
    if (member == "id") return ir::variable(variables_, index, Operator::row_id);
    if (member == "type") return ir::variable(variables_, index, Operator::type_name);
    if (is_edge) {
      return ir::variable(variables_, index,
                          member == "src" ? Operator::source_id : Operator::target_id);
    }
    return type_fault("T6", written.member.span,
                      fmt::format("${} is a node: only edges have @{}", name.text, member));
  }
  return property_named(variables_, index, written.member, "T6", schema_);
}

Result<ir::Expression> PatternLowerer::lower_word(const syntax::Expression& written) {
  return type_fault(
      "T6", written.span,
      fmt::format("{0} means nothing here; write $variable.{0} or \"{0}\"", written.name.text));
}

Result<ir::Expression> PatternLowerer::lower_aggregate(const syntax::Expression& written,
                                                       ir::AggregateFunction /*function*/) {
  return type_fault("T9", written.span, "an aggregate has its place in return and order only");
}

Result<ir::Expression> PatternLowerer::lower_aggregate_block(const syntax::Expression& written,
                                                             ir::AggregateFunction function) {
  const bool counts_matches = function == ir::AggregateFunction::count && written.operands.empty();
  if (!counts_matches && written.operands.size() != 1) {
    return type_fault(
        "T8", written.name.span,
        fmt::format("{0} takes one operand: {0}($x.property) {{ … }}", written.name.text));
  }
  const std::size_t outside = names_order_.size();
  ++level_;
  BRAID_ASSIGN(ir::Pattern pattern, lower_pattern(written.clauses));
  BRAID_ASSIGN(ir::Expression argument, counts_matches ? Result<ir::Expression>(ir::literal(true))
                                                       : lower(written.operands[0]));
  leave_block(outside);
  Result<ir::Aggregate> total = ir::aggregate(function, written.distinct, std::move(argument));
  if (!total) return typing_fault(total.error(), "T8", written.operands[0].span);
  Result<ir::Expression> out =
      ir::block(std::make_shared<const ir::Pattern>(std::move(pattern)), *std::move(total));
  if (!out) return out.error().at(written.name.span);
  return out;
}

Result<ir::Expression> PatternLowerer::lower_subquery(const syntax::Expression& written) {
  if (const auto function = ir::aggregate_named(written.name.text)) {
    return lower_aggregate_block(written, *function);
  }
  if (!written.operands.empty()) {
    return type_fault("T7", written.operands[0].span, "exists takes a block and no operand");
  }
  BRAID_ASSIGN(ir::Pattern pattern, lower_block(written.clauses));
  Result<ir::Expression> out = ir::exists(std::move(pattern));
  if (!out) return out.error().at(written.name.span);
  return out;
}

}  // namespace braid::gq
