// SPDX-License-Identifier: Apache-2.0
// apoc.cypher.*. A call runs its statement to the end, and holds the rows in memory.
#include <fmt/format.h>

#include "query/apoc/inner_statements.h"
#include "query/apoc/routine.h"
#include "query/lang/cypher/lexer.h"
#include "query/lang/cypher/writing_procedures.h"
#include "query/runtime/inner_run.h"

namespace braid::apoc {
namespace {

using InnerRowTaker = std::function<Status(const algebra::Statement&, Datum::List)>;

Status run_text(Routine& call, std::string_view text, const InnerCall& inner,
                const InnerRowTaker& take) {
  BRAID_ASSIGN(const BoundStatement bound, bind_inner(call.context(), text, inner));
  return runtime::run_inner(call.context(), *bound.plan, bound.parameters,
                            [&](Datum::List row) { return take(*bound.plan, std::move(row)); });
}

Status run_argument(Routine& call, const InnerCall& inner, const InnerRowTaker& take) {
  const Status done = run_text(call, call[0].text(), inner, take);
  return done ? done : inner_error(done.error());
}

Datum row_as_map(const algebra::Statement& plan, Datum::List row) {
  Datum::Map entries;
  for (std::size_t i = 0; i < row.size(); ++i)
    entries.emplace_back(plan.outputs[i].name, std::move(row[i]));
  return Datum::map(std::move(entries));
}

Status run_one(Routine& call, const InnerCall& inner) {
  return run_argument(call, inner, [&call](const algebra::Statement& plan, Datum::List row) {
    return call.emit({row_as_map(plan, std::move(row))});
  });
}

Status first_column(Routine& call, const InnerCall& inner, bool is_list) {
  Datum::List values;
  BRAID_TRY(run_argument(call, inner, [&](const algebra::Statement&, Datum::List row) -> Status {
    if (!is_list && !values.empty()) return Unit{};
    return call.memory.grow(values.emplace_back(std::move(row.front())).total_bytes());
  }));
  call.memory.clear();
  if (is_list) return call.emit({Datum::list(std::move(values))});
  return call.emit({values.empty() ? Datum() : values.front()});
}

Result<std::vector<std::string_view>> split_at_semicolons(std::string_view text,
                                                          datum::Budget& budget) {
  BRAID_TRY(budget.check_room(text.size() * sizeof(cypher::Token) / 4));
  const auto tokens = cypher::tokenize(text);
  if (!tokens) return inner_error(tokens.error(), "the inner statements");
  std::vector<std::string_view> statements;
  const cypher::Token* first = nullptr;
  for (const cypher::Token& token : *tokens) {
    if (!token.is(";") && token.kind != cypher::Token::Kind::end) {
      if (first == nullptr) first = &token;
    } else if (first != nullptr) {
      statements.push_back(text.substr(first->span.byte, token.span.byte - first->span.byte));
      first = nullptr;
    }
  }
  return statements;
}

/// The changes since `before`.
Datum::Map changes_since(const StatementCounts& before, const StatementCounts& now) {
  using Counts = StatementCounts;
  Datum::Map out;
  for (const auto& [name, count] : {std::pair("nodesCreated", &Counts::nodes_created),
                                    {"nodesDeleted", &Counts::nodes_deleted},
                                    {"relationshipsCreated", &Counts::edges_created},
                                    {"relationshipsDeleted", &Counts::edges_deleted},
                                    {"propertiesSet", &Counts::properties_set},
                                    {"labelsAdded", &Counts::labels_added},
                                    {"labelsRemoved", &Counts::labels_removed},
                                    {"indexesAdded", &Counts::indexes_added},
                                    {"indexesRemoved", &Counts::indexes_removed},
                                    {"constraintsAdded", &Counts::constraints_added},
                                    {"constraintsRemoved", &Counts::constraints_removed}})
    out.emplace_back(name, Datum::integer(static_cast<std::int64_t>(now.*count - before.*count)));
  return out;
}

Status run_many(Routine& call, InnerCall inner) {
  BRAID_TRY(check_options(call[2], {"statistics"}));
  BRAID_ASSIGN(const bool has_statistics, flag(call[2], "statistics", true));
  BRAID_ASSIGN(const auto statements, split_at_semicolons(call[0].text(), call.budget));
  inner.has_variables = false;
  const auto counts = [&call] {
    return call.context().writer ? call.writer().counts() : StatementCounts();
  };
  const env::Clock& clock = call.request().clock;
  for (std::size_t i = 0; i < statements.size(); ++i) {
    const StatementCounts before = counts();
    const std::int64_t began_ns = clock.steady_ns();
    std::int64_t rows = 0;
    const Status done =
        run_text(call, statements[i], inner, [&](const algebra::Statement& plan, Datum::List row) {
          return call.emit({Datum::integer(rows++), row_as_map(plan, std::move(row))});
        });
    if (!done) return inner_error(done.error(), fmt::format("inner statement {}", i + 1));
    if (!has_statistics) continue;
    Datum::Map summary = changes_since(before, counts());
    summary.emplace_back("rows", Datum::integer(rows));
    summary.emplace_back("time", Datum::integer((clock.steady_ns() - began_ns) / 1'000'000'000));
    BRAID_TRY(call.emit({Datum::integer(-1), Datum::map(std::move(summary))}));
  }
  return Unit{};
}

}  // namespace

Procedures cypher_procedures(algebra::ProcedureSignatures (*built_ins)()) {
  using enum Type;
  using Fields = std::vector<algebra::ProcedureSignature::Field>;
  Procedures all;
  const auto add = [&](const std::string& name, const Fields& more, const Fields& results,
                       auto body) {
    // The inner statement may call a procedure with any effect.
    algebra::ProcedureSignature signature{name,  {{"statement", string}, {"params", map}},
                                          1,     results,
                                          false, algebra::Effect::changes};
    signature.arguments.insert(signature.arguments.end(), more.begin(), more.end());
    const bool writes = cypher::is_writing_procedure(name);
    all.push_back(define(std::move(signature), [=](Routine& call) -> Status {
      if (call[0].is_null()) return invalid_argument("the inner statement is null; pass a String");
      return body(call, InnerCall{built_ins, call[1], writes});
    }));
  };
  const std::string prefix = "apoc.cypher.";
  for (const char* const name : {"run", "doIt", "runWrite"})
    add(prefix + name, {}, {{"value", map}}, run_one);
  for (const char* const name : {"runMany", "runManyReadOnly"})
    add(prefix + name, {{"config", map}}, {{"row", integer}, {"result", map}}, run_many);
  const std::string function = std::string(algebra::kFunctionPrefix) + prefix + "runFirstColumn";
  add(function + "Single", {}, {{"value"}},
      [](Routine& call, const InnerCall& inner) { return first_column(call, inner, false); });
  add(function + "Many", {}, {{"value", list}},
      [](Routine& call, const InnerCall& inner) { return first_column(call, inner, true); });
  add(function, {{"expectMultipleValues", boolean}}, {{"value"}},
      [](Routine& call, const InnerCall& inner) {
        return first_column(call, inner, call[2].is_null() || call[2].is_true());
      });
  return all;
}

}  // namespace braid::apoc
