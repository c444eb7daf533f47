// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include "query/lang/sparql/plan.h"

namespace braid::sparql {
namespace {

struct PlanPrinter {
  const Operation& operation;
  const Plan& plan;
  std::string out = {};

  void print_node(Node node) {
    if (node.is_variable()) {
      const std::string& name = operation.variables[node.index];
      out += name.empty() ? fmt::format(" _:{}", node.index) : fmt::format(" ?{}", name);
    } else if (node.is_constant()) {
      const rdf::Term& term = operation.constants[node.index];
      out += ' ';
      out += term.is_iri() ? fmt::format("<{}>", term.value) : temporal::excerpt(term.value);
    }
  }

  void print_exists(const Expression& expression, std::size_t indent) {
    for (const Expression& argument : expression.arguments) print_exists(argument, indent);
    if (!expression.pattern) return;
    out.append(indent, ' ').append("Exists\n");
    print(plan.exists.at(expression.pattern.get()), indent + 2);
  }

  void print(const Pipeline& pipeline, std::size_t indent) {
    static constexpr std::string_view kNames[] = {
        "Match", "Path",   "Filter",  "Bind",  "Union", "Optional", "Graph", "HashJoin",
        "Minus", "Values", "Service", "Group", "Sort",  "Distinct", "Slice"};
    for (const Step& step : pipeline) {
      out.append(indent, ' ').append(kNames[static_cast<std::size_t>(step.kind)]);
      for (const Node node : step.nodes) print_node(node);
      Variables used(step.keys.begin(), step.keys.end());
      for (const Expression* expression : step.expressions) used.merge(variables_of(*expression));
      if (!used.empty()) out += " on";
      for (const Variable one : used) print_node(Node::variable(one));
      if (step.kind == Step::Kind::kMatch) out += fmt::format(" (estimate {:.1f})", step.estimate);
      out += '\n';
      for (const Expression* expression : step.expressions) print_exists(*expression, indent + 2);
      for (const Pipeline& input : step.inputs) {
        const bool is_branch = step.kind == Step::Kind::kUnion;
        if (is_branch) out.append(indent + 2, ' ').append("Branch\n");
        print(input, indent + (is_branch ? 4 : 2));
      }
    }
  }
};

}  // namespace

Result<std::string> explain(const Request& request, const Context& context) {
  if (request.form == Form::kUpdate)
    return Error(ErrorCode::unsupported,
                 "an update has no plan; explain its WHERE clause as a query");
  Runtime runtime(request.syntax->operations[0], context);
  const Plan plan = make_plan(runtime);
  BRAID_TRY(runtime.status());
  PlanPrinter printer{runtime.operation(), plan};
  printer.print(plan.root, 0);
  return std::move(printer.out);
}

}  // namespace braid::sparql
