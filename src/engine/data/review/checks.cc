// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/checks.h"

#include <atomic>
#include <memory>
#include <string>
#include <utility>

#include "base/util/warnings.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/data/review/merge_preview.h"
#include "engine/data/review/removed_names.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/name_probes.h"
#include "engine/statements/query_run.h"
#include "engine/statements/script.h"
#include "query/plan/external_calls.h"
#include "query/runtime/built_in_procedure.h"
#include "query/runtime/condition_checks.h"

namespace braid::engine {
namespace {

Error unfit_check(const std::string& problem,
                  const char* remedy = "write one read that returns the rows that break the rule") {
  return Error(ErrorCode::bad_request, "a check " + problem).with("remedy", remedy);
}

/// Refuses what would answer for something other than the merged result.
Status refuse_outside_reads(const algebra::Statement& statement) {
  if (algebra::find_external(statement.relation, algebra::External::csv_rows) != nullptr)
    return unfit_check("cannot use LOAD CSV", "load the file into the graph");
  Status found = Unit{};
  const auto test = [&](const algebra::Operator& op) {
    const auto* const call = algebra::as<algebra::ProcedureCall>(op);
    if (call == nullptr || call->built_in == nullptr) return;
    const std::string& name = call->built_in->name;
    if (name == "USE") found = unfit_check("always reads the merged result", "leave USE out");
    if (name.find("apoc.cypher.") != std::string::npos) {
      found = unfit_check("cannot use apoc.cypher.*, because its statement cannot be examined",
                          "write the statement inside CALL { }");
    }
    if (name.starts_with("braid.")) {
      found = unfit_check("cannot call " + name + ", because the merge is not committed yet",
                          "use history.diff('HEAD~') or history.log($source)");
    }
  };
  algebra::visit_all(statement.relation, {.on_operator = test});
  return found;
}

struct BoundCheck {
  std::shared_ptr<const CompiledQuery> query;
  std::vector<datum::Datum> parameters;
};

Result<BoundCheck> bind_check(GraphCore& core, const review::Check& check,
                              const std::shared_ptr<const schema::Catalog>& catalog,
                              const Parameters& commits) {
  if (uses_front_end(check.language)) return unfit_check("must be written in Cypher or .gq");
  if (is_branch_statement(check.query, check.language))
    return unfit_check("cannot be a branch statement");
  BRAID_ASSIGN(const Script script, Script::of({check.query, {}, check.language}, commits));
  if (script.size() > 1) return unfit_check("must be one statement");
  const auto compile = [&](std::size_t i) {
    return queries_of(core).compile(script.statement(i), catalog);
  };
  BRAID_ASSIGN(auto query, script.each(compile));
  const algebra::Statement& statement = query->statement();
  if (query->writes()) return unfit_check("cannot change the graph");
  if (statement.mode != algebra::Statement::Mode::run)
    return unfit_check("cannot use EXPLAIN or PROFILE");
  if (statement.outputs.empty()) return unfit_check("must return at least one column");
  BRAID_TRY(refuse_outside_reads(statement));
  Parameters used;
  for (const std::string& name : statement.parameters) {
    const auto given = commits.find(name);
    if (given == commits.end())
      return unfit_check("has no parameter $" + name, "use only $base and $source");
    used.insert(*given);
  }
  // Each of these warnings is about a comparison that can never be true.
  if (statement.warnings) {
    const std::vector<Warning> warnings = statement.warnings(used, 0);
    if (!warnings.empty()) return Error(ErrorCode::type_error, warnings.front());
  }
  BRAID_ASSIGN(auto parameters, query->bind(used));
  return BoundCheck{std::move(query), std::move(parameters)};
}

runtime::Request request_for_check(GraphCore& core, const CallerPointer& caller) {
  const QueryOptions defaults;
  const env::Clock& clock = core.env().clock;
  runtime::Request request{clock, DateTime{clock.now_ms()}, core.options().query,
                           callers_limits(caller, {.memory_bytes = defaults.memory_bytes_max,
                                                   .time_ms = review::kCheckTimeMsMax,
                                                   .subject = "check"})};
  request.random_seed = core.env().random.u64();
  request.workers = &core.env().workers;
  request.temporary_bytes_max = defaults.temporary_bytes_max;
  request.is_search_exact = true;  // the verdict must not depend on which files have an index
  return request;
}

/// A misspelt name or a comparison that never matches would let every merge pass.
Status refuse_unmeant_check(const SnapshotCore& target, const runtime::Source& source,
                            const Result<BoundCheck>& bound, bool may_run) {
  if (!bound) return bound.error();
  runtime::Request request = request_for_check(*target.core(), target.caller());
  request.parameters = bound->parameters;
  embed_search_text(*target.core(), request);
  return runtime::refuse_unmeant_conditions(bound->query->statement(), source, std::move(request),
                                            may_run);
}

/// A procedure may read anything.
bool calls_any_procedure(const algebra::Statement& statement) {
  bool is_found = false;
  const auto test = [&](const algebra::Operator& op) {
    is_found = is_found || algebra::as<algebra::ProcedureCall>(op) != nullptr;
  };
  algebra::visit_all(statement.relation, {.on_operator = test});
  return is_found;
}

/// Sets `varies` if the result may depend on more than the merged rows.
Status run_on_preview(const SnapshotCore& target, const MergePreview& preview,
                      const review::Check& check, const Parameters& commits,
                      review::CheckResult& result, std::atomic<bool>& varies) {
  GraphCore& core = *target.core();
  BRAID_ASSIGN(BoundCheck bound, bind_check(core, check, preview.catalog(), commits));
  const algebra::Statement& statement = bound.query->statement();
  if (check.language == Language::kCypher) {
    BRAID_TRY(refuse_removed_names(check.query, statement, target.image().schema(),
                                   preview.catalog()->schema()));
  }
  runtime::Request request = request_for_check(core, target.caller());
  request.parameters = std::move(bound.parameters);
  embed_search_text(core, request);
  request.has_read_clock = &varies;
  if (bound.query->is_volatile() || calls_any_procedure(statement)) varies = true;
  runtime::Source source = preview.source();
  source.read_domain = [&varies, read = std::move(source.read_domain)](const DomainRequest& asked) {
    varies = true;
    return read(asked);
  };
  // Not CompiledQuery::plan(), which keeps the plan for other readers.
  BRAID_ASSIGN(const algebra::Statement plan,
               runtime::make_plan(statement, source, request.options,
                                  datum::Budget(request.clock, request.limits)));
  runtime::Execution execution(plan, std::move(source), std::move(request));
  result.found.columns = output_names(plan);
  while (!result.has_more_rows) {
    BRAID_ASSIGN(runtime::Rows rows, execution.next());
    if (rows.empty()) break;
    for (std::vector<Value>& row : rows) {
      result.has_more_rows = result.found.rows.size() == review::kCheckRowsReported;
      if (!result.has_more_rows) result.found.rows.push_back(std::move(row));
    }
  }
  result.found.warnings = execution.warnings();
  return Unit{};
}

Status warn_of_unused_names(const SnapshotCore& target, const MergePreview& preview,
                            const review::Check& check, const Parameters& commits,
                            review::CheckResult& result, std::atomic<bool>& varies) {
  BRAID_ASSIGN(const BoundCheck bound,
               bind_check(*target.core(), check, preview.catalog(), commits));
  for (const NameProbe& name : name_probes(bound.query->statement())) {
    review::CheckResult probe{check.name};
    BRAID_TRY(run_on_preview(target, preview, {check.name, name.query()}, commits, probe, varies));
    if (probe.found.rows.empty()) result.found.warnings.push_back(name.warning());
  }
  return Unit{};
}

Parameters commits_of_merge(const merge::PlannedCommit& planned) {
  const auto id_of = [](const history::Revision& commit) {
    return commit ? Value(commit->id.to_string()) : Value();
  };
  if (!planned.merge) return {};
  return {{"base", id_of(planned.merge->base)}, {"source", id_of(planned.merge->fork.head)}};
}

}  // namespace

Status validate_checks(const Snapshot& snapshot, std::span<const review::Check> checks) {
  if (checks.empty()) return Unit{};
  BRAID_ASSIGN(const SnapshotCore* const head, authorised_core(snapshot, Action::kRead));
  const Value any_commit(CommitId{}.to_string());
  const Parameters commits{{"base", any_commit}, {"source", any_commit}};
  for (const review::Check& check : checks) {
    const Result<BoundCheck> bound = bind_check(*head->core(), check, head->catalog(), commits);
    const Status is_fit = refuse_unmeant_check(*head, head->source(), bound, false);
    if (!is_fit) return is_fit.error().with("check", check.name);
  }
  return Unit{};
}

Result<CheckRun> run_checks(GraphCore& core, const CallerPointer& caller,
                            const history::CommitView& target, merge::PlannedCommit& planned,
                            std::span<const review::Check> checks, bool warns) {
  CheckRun run;
  std::vector<review::CheckResult>& results = run.results;
  if (checks.empty()) return run;
  if (caller != nullptr && caller->rows != nullptr) {
    const Error not_run =
        Error(ErrorCode::denied, "not run, because a check reads the rows that row rules hide")
            .with("reason", "row_rules");
    for (const review::Check& check : checks)
      results.push_back({.name = check.name, .error = not_run});
    return run;
  }
  const history::Store store = history::with_budget(core.store(), caller.get());
  const SnapshotCore head(core.shared_from_this(), target.root, target.branch,
                          SnapshotCore::Age::kLatest, caller);
  BRAID_ASSIGN(const auto preview, MergePreview::open(store, head, planned));
  const Parameters commits = commits_of_merge(planned);
  std::atomic<bool> varies = false;
  for (const review::Check& check : checks) {
    review::CheckResult result{check.name};
    Status outcome = run_on_preview(head, *preview, check, commits, result, varies);
    if (outcome && result.passed()) {
      outcome = refuse_unmeant_check(head, preview->source(),
                                     bind_check(core, check, preview->catalog(), commits), true);
    }
    if (!outcome) {
      varies = true;
      core.views().note_failure(outcome.error());
      result.error = outcome.error();
    }
    if (warns && result.passed() && preview->catalog()->schema().is_schemaless()) {
      const Status ran = warn_of_unused_names(head, *preview, check, commits, result, varies);
      if (!ran) {
        varies = true;
        result.found.warnings.push_back(base::note(
            "unverified_names", "its names were not verified: " + ran.error().message()));
      }
    }
    BRAID_TRY(store.poll());
    for (const std::vector<Value>& row : result.found.rows) {
      for (const Value& value : row) BRAID_TRY(store.keep(base::memory_of(value)));
    }
    results.push_back(std::move(result));
  }
  run.is_repeatable = !varies;
  return run;
}

}  // namespace braid::engine
