// SPDX-License-Identifier: Apache-2.0
#include "query/apoc/inner_statements.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "query/lang/cypher/merged_columns.h"
#include "query/plan/analysis.h"
#include "query/plan/optimizer/guards.h"
#include "query/runtime/condition_checks.h"
#include "query/runtime/planning.h"

namespace braid::apoc {
namespace {

using datum::Datum;
using datum::Type;

struct CompiledInner {
  algebra::Statement statement;
  std::vector<const algebra::Expression*> guarded = {};
  /// By the outcomes of the guards.
  std::map<std::string, std::shared_ptr<const algebra::Statement>> plans = {};
};

struct InnerCache {
  explicit InnerCache(datum::Budget& budget) : memory(budget) {}

  std::map<std::pair<std::string, cypher::Surroundings>, CompiledInner> statements;
  std::uint64_t bytes = 0;
  datum::Reservation memory;
};

/// An estimate for one copy of a statement.
std::uint64_t statement_bytes(std::string_view text, const algebra::Statement& statement) {
  std::uint64_t bytes = sizeof(CompiledInner) + 2 * text.size();
  algebra::visit_all(statement.relation,
                     {[&bytes](const algebra::Operator& op) { bytes += 2 * sizeof(op); },
                      [&bytes](const algebra::Expression& value) { bytes += 2 * sizeof(value); }});
  return bytes;
}

/// Empties the cache if it is full. A running plan has another owner.
InnerCache& inner_cache_of(runtime::Context& context) {
  constexpr std::uint64_t kBytesMax = std::uint64_t{16} << 20U;
  const auto* const known = static_cast<const InnerCache*>(context.inner_statements.get());
  if (known == nullptr || known->bytes > std::min(kBytesMax, context.budget.bytes_max() / 4))
    context.inner_statements = std::make_shared<InnerCache>(context.budget);
  return *static_cast<InnerCache*>(context.inner_statements.get());
}

cypher::Surroundings surroundings_of(const runtime::Context& context, const InnerCall& call) {
  cypher::Surroundings out{.has_integer_ids = context.takes_integer_ids,
                           .is_in_write = context.writer.has_value(),
                           .may_write = call.may_write};
  if (call.parameters.is_null()) return out;
  for (const auto& [name, value] : call.parameters.entries()) {
    if (call.has_variables) out.variables.push_back(name);
    // Searching a long list for nodes would take time in every call.
    if (value.is_element() || value.is(Type::path) || value.is(Type::list) || value.is(Type::map))
      out.element_parameters.push_back(name);
  }
  return out;
}

Result<Datum::List> inner_parameters(const algebra::Statement& statement, const Datum& given) {
  Datum::List out;
  for (const std::string& name : statement.parameters) {
    const Datum* const value = given.is_null() ? nullptr : given.find(name);
    if (value == nullptr) {
      return Error(
          ErrorCode::bad_request, "the parameter $" + name + " has no value; add it to the map",
          {{"parameter", name}, {"class", "ParameterMissing"}, {"reason", "MissingParameter"}});
    }
    out.push_back(*value);
  }
  return out;
}

}  // namespace

Result<BoundStatement> bind_inner(runtime::Context& context, std::string_view text,
                                  const InnerCall& call) {
  InnerCache& cache = inner_cache_of(context);
  std::pair key(std::string(text), surroundings_of(context, call));
  BRAID_TRY(context.budget.step(text.size() / sizeof(Datum) + key.second.variables.size()));
  auto known = cache.statements.find(key);
  if (known == cache.statements.end()) {
    constexpr std::uint64_t kCompilerBytesPerByte = 32;
    BRAID_TRY(context.budget.check_room(kCompilerBytesPerByte * text.size()));
    BRAID_ASSIGN(algebra::Statement statement,
                 cypher::compile_inner(text, context.graph.schema(), call.built_ins, key.second));
    statement.may_skip_errors = context.may_skip_errors;
    cypher::bind_columns(statement, context.graph.schema(), context.request.open_column);
    cache.bytes += statement_bytes(text, statement);
    known = cache.statements.emplace(std::move(key), CompiledInner{std::move(statement)}).first;
    known->second.guarded = optimizer::guarded_expressions(known->second.statement.relation);
  }
  CompiledInner& compiled = known->second;
  BRAID_ASSIGN(Datum::List parameters, inner_parameters(compiled.statement, call.parameters));
  auto& plan = compiled.plans[optimizer::guard_outcomes(compiled.guarded, parameters)];
  if (plan == nullptr) {
    const auto writes = [](const algebra::Operator& op) { return algebra::writes(op); };
    if (std::ranges::any_of(context.spilling.plan, writes)) {
      BRAID_TRY(
          runtime::refuse_misspelt_names(compiled.statement, parameters, context.graph.context()));
    }
    algebra::Statement resolved = compiled.statement;
    optimizer::resolve_guards(resolved.relation, parameters);
    algebra::mark_uses(resolved, context.request.recording(), true);
    BRAID_ASSIGN(resolved, runtime::make_plan(resolved, context.source, context.request.options,
                                              context.budget));
    if (context.writer) resolved.relation.pop_back();  // see Surroundings::is_in_write
    cache.bytes += statement_bytes(text, resolved);
    plan = std::make_shared<const algebra::Statement>(std::move(resolved));
  }
  BRAID_TRY(cache.memory.resize(cache.bytes));
  return BoundStatement{plan, std::move(parameters)};
}

Error inner_error(const Error& error, std::string_view statement) {
  const auto& span = error.span();
  const std::string position =
      span ? fmt::format(", at line {}, column {}", span->line, span->column) : "";
  return base::without_span(base::rewritten(
      error, fmt::format("in {}{}: {}", statement, position, error.message()), error.details()));
}

}  // namespace braid::apoc
