// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/lint.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "query/lang/gq/compile.h"
#include "query/lang/gq/ir/query.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/variables.h"
#include "query/lang/gq/syntax_parser.h"

namespace braid::gq {
namespace {

using columnar::ScalarKind;
using columnar::Shape;
using schema::Finding;
using schema::Severity;

std::string kind_of(const ir::ExpressionType& type) {
  if (type.kind == ir::ExpressionType::Kind::null) return "null";
  if (type.kind != ir::ExpressionType::Kind::value) return "object";
  if (type.value.shape == Shape::list) return "list";
  if (type.value.shape == Shape::vector) return "vector";
  return kind_name(type.value.kind);
}

Finding finding_of(const Error& error) {
  const std::string* const code = error.detail("code");
  std::string name(name_of(error.code()));
  if (error.code() == ErrorCode::parse_error) name = "Q000";
  return {Severity::error,
          code == nullptr ? name : *code,
          error.message(),
          error.span().value_or(SourceSpan{}),
          "",
          ""};
}

/// Collects the types that a query looks at.
class Reads {
 public:
  explicit Reads(const schema::Schema& schema) : schema_(schema) {}

  void add(const ir::Tables& tables) {
    for (TableId table : tables) {
      if (const auto* edge = schema_.edge_type(table)) table = schema_.tables_of(*edge).front().id;
      if (seen_.insert(table).second) names_.push_back(ir::record_type(schema_, table)->name);
    }
  }
  void add(const ir::Pattern& pattern, const std::vector<ir::Variable>& variables) {
    for (const std::size_t node : pattern.nodes) add(ir::tables_of(variables[node]));
    for (const ir::Step& step : pattern.steps) add(ir::tables_of(step));
    for (const ir::Expression& filter : pattern.filters) add(filter, variables);
    for (const auto* blocks : {&pattern.absent, &pattern.optional}) {
      for (const ir::Pattern& block : *blocks) add(block, variables);
    }
  }
  void add(const ir::Expression& expression, const std::vector<ir::Variable>& variables) {
    if (expression.pattern != nullptr) add(*expression.pattern, variables);
    if (expression.aggregate != nullptr) add(expression.aggregate->argument, variables);
    for (const ir::Expression& operand : expression.operands) add(operand, variables);
  }
  std::vector<std::string> take() && { return std::move(names_); }

 private:
  const schema::Schema& schema_;
  std::unordered_set<TableId> seen_;
  std::vector<std::string> names_;
};

class Linter {
 public:
  explicit Linter(const schema::Schema& schema) : schema_(schema) {}

  void add(const syntax::Query& query);
  LintResult take() &&;

 private:
  /// A type that some update changes, and where it was first named.
  struct Updated {
    const schema::RecordType* type = nullptr;
    SourceSpan span;
  };

  void add_read(const ir::ReadQuery& query, QuerySummary& summary) const;
  void add_mutation(const ir::Mutation& mutation, const syntax::Query& written,
                    QuerySummary& summary);

  const schema::Schema& schema_;
  LintResult out_;
  std::vector<Updated> updated_;
  std::unordered_map<TableId, std::unordered_set<std::size_t>> set_;
};

void Linter::add(const syntax::Query& query) {
  Result<Compiled> compiled = compile(query, schema_);
  if (!compiled) {
    out_.findings.push_back(finding_of(compiled.error()));
    return;
  }
  QuerySummary summary;
  summary.name = query.name.text;
  if (const auto* read = std::get_if<ir::ReadQuery>(&compiled->query)) {
    add_read(*read, summary);
  } else {
    add_mutation(std::get<ir::Mutation>(compiled->query), query, summary);
  }
  out_.queries.push_back(std::move(summary));
}

void Linter::add_read(const ir::ReadQuery& query, QuerySummary& summary) const {
  Reads reads(schema_);
  reads.add(query.match, query.variables);
  for (const ir::Expression& key : query.keys) reads.add(key, query.variables);
  for (const ir::Aggregate& each : query.aggregates) reads.add(each.argument, query.variables);
  for (const ir::Column& column : query.columns) {
    reads.add(column.value, query.variables);
    summary.results.push_back({column.name, kind_of(column.value.type)});
  }
  for (const ir::Order& order : query.order) reads.add(order.value, query.variables);
  summary.reads = std::move(reads).take();
}

void Linter::add_mutation(const ir::Mutation& mutation, const syntax::Query& written,
                          QuerySummary& summary) {
  summary.is_mutation = true;
  Reads reads(schema_);
  Reads writes(schema_);
  const auto& statements = std::get<std::vector<syntax::Statement>>(written.body);
  for (std::size_t i = 0; i < mutation.statements.size(); ++i) {
    const ir::Statement& statement = mutation.statements[i];
    const TableId table = statement.row.table;
    writes.add(ir::tables_of(statement.row));
    if (statement.where) reads.add(ir::tables_of(statement.row));
    for (const ir::Assignment& each : statement.assignments) set_[table].insert(each.property);
    const bool is_known = std::any_of(updated_.begin(), updated_.end(),
                                      [&](const Updated& u) { return u.type->id == table; });
    if (statement.kind != ir::Statement::Kind::update || is_known) continue;
    updated_.push_back({ir::record_type(schema_, table), statements[i].type.span});
  }
  summary.reads = std::move(reads).take();
  summary.writes = std::move(writes).take();
  if (!mutation.parameters.empty()) return;
  out_.findings.push_back(
      {Severity::warning, "L202",
       fmt::format("{} changes the same every time: it has no parameters", written.name.text),
       written.name.span, "", ""});
}

LintResult Linter::take() && {
  for (const Updated& updated : updated_) {
    for (std::size_t i = 0; i < updated.type->properties.size(); ++i) {
      const schema::Property& property = updated.type->properties[i];
      if (!property.type.nullable || set_[updated.type->id].contains(i)) continue;
      out_.findings.push_back(
          {Severity::warning, "L201",
           fmt::format("no query of this file sets {}.{}", updated.type->name, property.name),
           updated.span, updated.type->name, property.name});
    }
  }
  std::stable_sort(out_.findings.begin(), out_.findings.end(),
                   [](const Finding& a, const Finding& b) { return a.span.byte < b.span.byte; });
  return std::move(out_);
}

}  // namespace

const char* kind_name(ScalarKind kind) {
  switch (kind) {
    case ScalarKind::string: return "string";
    case ScalarKind::blob: return "blob";
    case ScalarKind::boolean: return "bool";
    case ScalarKind::i32:
    case ScalarKind::u32: return "int";
    case ScalarKind::i64:
    case ScalarKind::u64: return "bigint";
    case ScalarKind::f32:
    case ScalarKind::f64: return "float";
    case ScalarKind::date: return "date";
    case ScalarKind::date_time: return "datetime";
    case ScalarKind::json: break;
  }
  return "json";
}

LintResult lint(std::string_view text, const schema::Schema& schema) {
  const Result<syntax::Document> document = syntax::parse(text);
  if (!document) return {{}, {finding_of(document.error())}};
  Linter linter(schema);
  for (const syntax::Query& query : document->queries) linter.add(query);
  return std::move(linter).take();
}

}  // namespace braid::gq
