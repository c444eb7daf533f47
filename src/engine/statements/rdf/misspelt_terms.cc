// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/rdf/misspelt_terms.h"

#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/misspelling.h"
#include "engine/core/graph_core.h"
#include "engine/statements/statement_write.h"
#include "query/lang/cypher/schema_names.h"
#include "query/lang/sparql/rdf/naming.h"
#include "query/lang/sparql/syntax.h"
#include "query/runtime/condition_checks.h"

namespace braid::engine {
namespace {

/// Whether it is a class, and its name without the namespace.
using SchemaTerms = std::set<std::pair<bool, std::string>>;

/// Finds the names whose lack may let an operation match more, or insert less than it deletes.
class AbsenceTests {
  using Pattern = sparql::Pattern;

 public:
  AbsenceTests(const sparql::Operation& operation, SchemaTerms& out)
      : operation_(operation), out_(out) {}

  void add(const sparql::Quad& triple) {
    const bool is_class = triple[1].is_constant() && term_of(triple[1]).value == rdf::kTypeIri;
    add(triple[is_class ? 2 : 1], is_class);
  }

  /// `is_tested`: of the enclosing pattern. `has_use`: something may test an optional variable.
  void add(const Pattern& pattern, bool is_tested, bool has_use) {
    is_tested = is_tested || pattern.kind == Pattern::Kind::kMinus ||
                (pattern.kind == Pattern::Kind::kOptional && has_use);
    if (pattern.kind == Pattern::Kind::kService) return;
    if (is_tested && pattern.kind == Pattern::Kind::kTriple) add(pattern.nodes);
    if (is_tested && pattern.kind == Pattern::Kind::kPath) add(pattern.path);
    for (const sparql::Expression& each : pattern.expressions)
      add(each, is_tested || pattern.kind == Pattern::Kind::kBind);
    if (pattern.query != nullptr) add(pattern.query->where, is_tested, true);
    has_use = has_use || !pattern.expressions.empty();
    for (const Pattern& child : pattern.children) add(child, is_tested, has_use);
  }

 private:
  const rdf::Term& term_of(sparql::Node node) const { return operation_.constants[node.index]; }

  void add(sparql::Node node, bool is_class) {
    if (!node.is_constant()) return;
    const rdf::Term& term = term_of(node);
    if (!term.is_literal() && term.value.starts_with(rdf::kSchemaNamespace))
      out_.emplace(is_class, rdf::name_of_iri(rdf::kSchemaNamespace, term.value));
  }

  void add(const sparql::Path& path) {
    add(path.link, false);
    for (const sparql::Path& part : path.parts) add(part);
  }

  /// NOT is a call.
  void add(const sparql::Expression& test, bool is_tested) {
    using enum sparql::Expression::Kind;
    if (test.pattern != nullptr) add(*test.pattern, is_tested, false);
    for (const sparql::Expression& argument : test.arguments)
      add(argument, is_tested || (test.kind != kAnd && test.kind != kOr));
  }

  const sparql::Operation& operation_;
  SchemaTerms& out_;
};

SchemaTerms terms_tested_for_absence(const sparql::Syntax& update) {
  SchemaTerms tested;
  SchemaTerms written;
  for (const sparql::Operation& operation : update.operations) {
    AbsenceTests(operation, tested).add(operation.query.where, false, !operation.inserted.empty());
    for (const auto* const quads : {&operation.inserted, &operation.deleted}) {
      for (const sparql::Quad& quad : *quads) AbsenceTests(operation, written).add(quad);
    }
  }
  std::erase_if(tested, [&written](const auto& term) { return written.contains(term); });
  return tested;
}

Status check_declared_term(const schema::Schema& schema, bool is_class, const std::string& name) {
  cypher::NameSet known = cypher::declared_labels(schema, is_class ? cypher::kNode : cypher::kEdge);
  if (!is_class) known.merge(cypher::declared_properties(schema, {cypher::kNode}));
  const auto meant = known.contains(name) ? std::nullopt : base::misspelt_name(name, known);
  if (!meant) return Unit{};
  return Error(ErrorCode::type_error,
               fmt::format("the schema has no braid:{}, which looks like a misspelling of braid:{}",
                           name, *meant))
      .with("remedy", "correct the name, or remove the test");
}

Status check_terms(const SchemaTerms& terms, const runtime::ReadContext& graph) {
  const schema::Schema& schema = graph.source.image.schema();
  for (const auto& [is_class, name] : terms) {
    // A predicate is a property of nodes, or an edge type.
    std::vector<algebra::RowName> readings{{!is_class, false, name}};
    if (!is_class) readings.push_back({false, true, name});
    BRAID_TRY(schema.is_schemaless() ? runtime::refuse_misspelt_name(readings, graph)
                                     : check_declared_term(schema, is_class, name));
  }
  return Unit{};
}

}  // namespace

void refuse_misspelt_terms(GraphCore& core, const sparql::Request& update,
                           const MutateOptions& options, write::WriteRequest::Plan& plan) {
  SchemaTerms tested = terms_tested_for_absence(*update.syntax);
  if (tested.empty()) return;
  plan.build = [&core, terms = std::move(tested), request = request_for_write(core, options),
                allowance = plan.allowance, inner = std::move(plan.build)](
                   const table::Image& image) -> Result<table::BuiltChanges> {
    exec::ImageViews views(core.views());
    views.defer_visibility_reads();
    const runtime::Source source{image, views, core.fragments().indexes()};
    datum::Budget budget(request.clock, limits_of_run(*allowance, request.limits));
    BRAID_TRY(check_terms(terms, {source, request.options, budget, datum::F32As::decimal}));
    return inner(image);
  };
}

}  // namespace braid::engine
