// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/condition_checks.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/misspelling.h"
#include "base/util/quoting.h"
#include "query/datum/kernel.h"
#include "query/plan/analysis.h"
#include "query/plan/name_uses.h"
#include "query/runtime/eval/comparison_checks.h"
#include "query/runtime/execution.h"
#include "query/runtime/planning.h"

namespace braid::runtime {
namespace {

using algebra::NameReads;
using algebra::RowName;

bool is_declared_name(const schema::Schema& schema, const RowName& name) {
  return std::ranges::any_of(schema.document().named, [&](const schema::NamedDeclaration& each) {
    if (each.is_edge != name.of_edge) return false;
    if (!name.is_property) return std::ranges::count(each.labels, name.text) > 0;
    const auto is_column = [&](const schema::LoadClause& clause) {
      return clause.word == "column" && clause.arguments.front() == name.text;
    };
    return std::ranges::count(each.properties, name.text) > 0 || each.embed_source == name.text ||
           std::ranges::any_of(each.clauses, is_column);
  });
}

index::NameSet names_like(const RowName& name, const schema::Schema& schema) {
  return {name.of_edge ? schema.edge_types()[0].id : schema.node_types()[0].id, name.is_property};
}

/// Whether a visible row has the name. For a property, only the rows with these labels count.
Result<bool> is_name_in_use(const ReadContext& graph, const RowName& name,
                            const std::vector<std::string>& labels = {}) {
  const Source& source = graph.source;
  const index::NameSet set = names_like(name, source.image.schema());
  BRAID_ASSIGN(bool is_used, index::has_name(source.image, set, name.text, source.indexes));
  if (!is_used || (labels.empty() && !source.image.is_restricted())) return is_used;
  if (!name.is_property) {
    BRAID_ASSIGN(
        const auto rows,
        index::open(source.image, {set.table, true, {}, {Value(name.text)}}, source.indexes));
    BRAID_ASSIGN(const auto first, rows->next());
    return first.has_value();
  }
  is_used = false;
  BRAID_TRY(visit_stored(graph, {name.of_edge, labels, name.text}, {},
                         [&](const Datum&) { return is_used = true; }));
  return is_used;
}

/// Adds the names in use that this one may misspell.
Status add_similar_names(const ReadContext& graph, const RowName& name, const NameReads& reads,
                         std::vector<std::string>& meant) {
  const Source& source = graph.source;
  BRAID_ASSIGN(
      const auto all,
      index::names_in_use(source.image, names_like(name, source.image.schema()), source.indexes));
  for (const std::string& text : all) {
    BRAID_TRY(graph.budget.step(16));
    if (!base::may_misspell(name.text, text)) continue;
    const RowName other{name.is_property, name.of_edge, text};
    bool is_used = false;
    if (!name.is_property) {
      BRAID_ASSIGN(is_used, is_name_in_use(graph, other));
    }
    for (const std::vector<std::string>& labels : reads.owners) {
      if (is_used || !name.is_property) break;
      BRAID_ASSIGN(is_used, is_name_in_use(graph, other, labels));
    }
    if (is_used) meant.push_back(text);
  }
  return Unit{};
}

/// Whether the name is declared or in use, in one of its readings.
Result<bool> is_known_name(const ReadContext& graph, std::span<const RowName> readings) {
  for (const RowName& each : readings) {
    if (is_declared_name(graph.source.image.schema(), each)) return true;
    BRAID_ASSIGN(const bool is_used, is_name_in_use(graph, each));
    if (is_used) return true;
  }
  return false;
}

/// A statement that declares the name, and restricts no row.
std::string declaration_of_name(const RowName& name, const NameReads& reads) {
  std::string label = name.is_property ? "Label" : name.text;
  for (const std::vector<std::string>& labels : reads.owners) {
    if (name.is_property && !labels.empty()) label = labels.front();
  }
  const std::string row = "x:" + base::cypher_name(label);
  return fmt::format("CREATE INDEX FOR {} ON (x.{})",
                     name.of_edge ? "()-[" + row + "]-()" : "(" + row + ")",
                     name.is_property ? base::cypher_name(name.text) : "id");
}

Error misspelt_name_error(const RowName& name, const NameReads& reads, const std::string& meant) {
  const char* const label = name.of_edge ? "type" : "label";
  const char* const unknown = name.of_edge ? "UnknownRelationshipType" : "UnknownLabel";
  const Error error =
      datum::fault(
          "SemanticError", name.is_property ? "UnknownProperty" : unknown,
          fmt::format("no {} has the {} {}, which looks like a misspelling of {}",
                      name.of_edge ? "edge" : "node", name.is_property ? "property" : label,
                      base::in_backticks(name.text), base::in_backticks(meant)))
          .with("remedy", fmt::format("correct the name; if it is right, declare it first with: {}",
                                      declaration_of_name(name, reads)));
  return reads.span.length > 0 ? error.at(reads.span) : error;
}

bool is_constant_operand(const Expression& operand) {
  bool is_constant = true;
  algebra::visit_all(operand, {.on_expression = [&is_constant](const Expression& part) {
                       is_constant = is_constant && part.kind != Expression::Kind::slot &&
                                     part.relation == nullptr;
                     }});
  return is_constant;
}

/// Runs the statement on one thread, since only that thread would see the values.
Status check_by_running(const algebra::Statement& statement, const Source& source,
                        Request request) {
  request.options.threads = 1;
  BRAID_ASSIGN(
      const algebra::Statement plan,
      make_plan(statement, source, request.options, datum::Budget(request.clock, request.limits)));
  const auto read = [](const algebra::Statement&, Context& context, Pipeline& rows) -> Status {
    context.evaluator.watch_comparisons();
    for (;;) {
      BRAID_TRY(context.budget.poll());
      BRAID_ASSIGN(const Batch batch, rows.next());
      if (batch.size == 0) return context.evaluator.check_comparisons();
    }
  };
  return Execution(plan, source, std::move(request)).read_batches(read);
}

}  // namespace

Status refuse_misspelt_names(const algebra::Statement& statement,
                             std::span<const datum::Datum> parameters, const ReadContext& graph) {
  if (!graph.source.image.schema().is_schemaless()) return Unit{};
  const algebra::NameUses uses(statement);
  for (const auto& [name, reads] : uses.reads()) {
    BRAID_TRY(graph.budget.poll());
    if (!algebra::lack_matters(statement, name, reads)) continue;
    std::vector<RowName> readings{name};
    if (reads.may_be_of_edge) readings.push_back({name.is_property, true, name.text});
    BRAID_ASSIGN(const bool is_known, is_known_name(graph, readings));
    if (is_known) continue;
    std::vector<std::string> similar;
    for (const RowName& each : readings) BRAID_TRY(add_similar_names(graph, each, reads, similar));
    if (similar.empty() || uses.may_write(name, parameters)) continue;
    bool is_told_apart = false;
    for (const std::string& text : similar)
      is_told_apart |= uses.tests_alike(name, {name.is_property, name.of_edge, text});
    if (is_told_apart) continue;
    return misspelt_name_error(name, reads, base::misspelt_name(name.text, similar).value_or(""));
  }
  return Unit{};
}

Status refuse_misspelt_name(std::span<const RowName> readings, const ReadContext& graph) {
  BRAID_ASSIGN(const bool is_known, is_known_name(graph, readings));
  if (is_known) return Unit{};
  NameReads of_any_row;
  of_any_row.owners.emplace();
  for (const RowName& name : readings) {
    std::vector<std::string> similar;
    BRAID_TRY(add_similar_names(graph, name, of_any_row, similar));
    if (const auto meant = base::misspelt_name(name.text, similar))
      return misspelt_name_error(name, of_any_row, *meant);
  }
  return Unit{};
}

Status refuse_unmeant_conditions(const algebra::Statement& statement, const Source& source,
                                 Request request, bool may_run) {
  Context context(source, request, statement);
  BRAID_TRY(refuse_misspelt_names(statement, request.parameters, context.graph.context()));
  std::vector<const Expression*> operands;
  std::set<const algebra::ComparisonWatch*> computed;
  algebra::visit_all(
      statement.relation, {.on_expression = [&](const Expression& operand) {
        if (operand.watch == nullptr) return;
        operands.push_back(&operand);
        const auto& side = operand.watch->operands[operand.watched_side];
        if ((side.origins.empty() || side.has_defaults) && !is_constant_operand(operand))
          computed.insert(operand.watch.get());
      }});
  ComparisonChecks checks(context, true);
  for (const Expression* const operand : operands) {
    if (computed.contains(operand->watch.get())) continue;
    checks.include(*operand);
    if (!is_constant_operand(*operand)) continue;
    // Its own error may be guarded.
    if (const auto values = context.evaluator.evaluate(*operand, {1}))
      BRAID_TRY(checks.note(*operand, **values));
  }
  BRAID_TRY(checks.finish());
  if (computed.empty() || !may_run) return Unit{};
  return check_by_running(statement, source, std::move(request));
}

}  // namespace braid::runtime
