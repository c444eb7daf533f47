// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/sql/sql_front_end.h"

#include <algorithm>

#include "base/env/fork.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/cross_modal/open_transaction.h"
#include "engine/statements/sql/changes.h"
#include "engine/statements/statement_write.h"
#include "query/lang/sql/statement_text.h"

namespace braid::engine::sql {
namespace {

/// A graph belongs to one tenant, so the graph and the actor identify the owner.
std::string catalog_scope(const GraphCore& core, std::string_view actor) {
  return "sql-catalog/" +
         base::hex_of(base::sha256({"sql-catalog\n", commit::principal_of(core.graph(), actor)}));
}

/// Keeps the user tables of one owner as a statement read them. A write to one of them holds it,
/// and a write to the graph that reads one does so from its second run. Nobody who has a barrier
/// waits for it.
std::shared_ptr<env::Mutex> catalog_mutex(const std::string& scope) {
  struct Mutexes {
    env::Mutex mutex;
    std::map<std::string, std::weak_ptr<env::Mutex>> by_scope;
  };
  auto& [mutex, by_scope] = env::per_process<Mutexes>();
  const env::Lock lock(mutex);
  std::erase_if(by_scope, [](const auto& each) { return each.second.expired(); });
  auto found = by_scope[scope].lock();
  if (found == nullptr) by_scope[scope] = found = std::make_shared<env::Mutex>();
  return found;
}

/// Without tables.
Sources sources_of(const SnapshotCore& snapshot, const std::string& scope) {
  const runtime::Source source = snapshot.source();
  return {source.image,
          source.views,
          source.indexes,
          {snapshot.root().view(), domain::kSqlDomain, snapshot.root().position},
          scope};
}

/// Adds the user tables. If they may not be read, it does so only for a statement that changes
/// them.
Status add_own_tables(const SnapshotCore& snapshot, Sources& sources, bool changes_them = false) {
  const std::size_t before = sources.tables.size();
  BRAID_TRY(add_user_tables(sources.user_data, sources.scope, sources.tables));
  if (sources.tables.size() == before) return Unit{};
  const auto allowed = snapshot.read(domain::sql_access_check(sources.scope));
  if (allowed) return Unit{};
  sources.user_access = allowed.error();
  if (!changes_them) sources.tables.resize(before);
  return Unit{};
}

Result<bool> sql_writes(const QueryText& query) {
  if (!query.name.empty())
    return Error(ErrorCode::bad_request, "a SQL statement has no name; leave the name out");
  return braid::sql::is_write(query.text);
}

Result<std::unique_ptr<StatementRun>> start_reading(const SnapshotCore& snapshot,
                                                    std::string_view mode, const QueryText& query,
                                                    const Parameters& parameters,
                                                    const QueryOptions& options) {
  const CallerPointer& caller = snapshot.caller();
  const bool has_actor = caller != nullptr && !caller->actor.empty();
  Sources sources = sources_of(
      snapshot, catalog_scope(*snapshot.core(), has_actor ? caller->actor : WriteOptions().actor));
  sources.tables = graph_tables(snapshot.image().schema());
  BRAID_TRY(add_own_tables(snapshot, sources));
  const RunLimits limits{
      snapshot.core()->env(),
      callers_limits(caller, {options.memory_bytes_max, options.time_ms_max, options.cancellation}),
      options.threads};
  if (snapshot.image().schema().is_schemaless() && mode != "parse") {
    const datum::Budget budget(limits.machine.clock, limits.budget);
    BRAID_TRY(add_label_tables(
        snapshot.source(), query.text, [&] { return budget.poll(); }, sources.tables));
  }
  auto run = std::make_unique<StatementRun>(std::move(sources), limits);
  BRAID_TRY(run->start(mode, query.text, parameters));
  return run;
}

Result<Description> describe_sql(const SnapshotCore& snapshot, const QueryText& query) {
  BRAID_ASSIGN(const bool writes, sql_writes(query));
  BRAID_ASSIGN(const auto run,
               start_reading(snapshot, writes ? "parse" : "describe", query, {}, {}));
  Description described{writes, run->columns()};
  for (const Value& name : field<Row>(run->header(), "parameters"))
    described.parameters.push_back(value_as<std::string>(name));
  std::ranges::sort(described.parameters);
  return described;
}

Result<std::unique_ptr<RowStream>> read_sql(const SnapshotCore& snapshot, const QueryText& query,
                                            const Parameters& parameters,
                                            const QueryOptions& options) {
  std::string_view mode = "query";
  if (options.mode == QueryOptions::Mode::kExplain) mode = "explain";
  if (options.mode == QueryOptions::Mode::kProfile) mode = "profile";
  BRAID_ASSIGN(auto run, start_reading(snapshot, mode, query, parameters, options));
  return std::unique_ptr<RowStream>(std::move(run));
}

struct SqlWrite {
  GraphCore& core;
  const QueryText& query;
  const Parameters& parameters;
  const MutateOptions& options;
  /// If set, the rows are staged there instead of committed.
  OpenTransaction* transaction = nullptr;
  const std::string scope = catalog_scope(core, options.actor);
  const RunLimits limits{core.env(), request_for_write(core, options).limits};
  const Permit permit{core, options.caller};
  const Need change_graph =
      need::change(options.branch, transaction == nullptr ? "mutate" : "apply");
  const Need change_catalog = need::domain_change(domain::kSqlDomain, scope);

  std::shared_ptr<embedding::VectorTable> vectors =
      make_vector_table(core, limits.budget, options.given_vectors);
  std::string target = {};
  bool has_mutex = false;
  /// The run without the mutex cannot go on.
  bool needs_mutex = false;

  Result<StatementResult> run() {
    if (const Status allowed = permit.check(change_graph);
        !allowed && !permit.check(change_catalog))
      return allowed.error();
    Result<StatementResult> result = run_on_head();
    if (!needs_mutex) return result;
    const auto mutex = catalog_mutex(scope);
    const env::Lock lock(*mutex);
    has_mutex = true;
    return run_on_head();
  }

  Error ask_for_mutex() {
    needs_mutex = true;
    return {ErrorCode::busy, "the user tables must be locked first"};
  }

  Result<StatementResult> run_on_head() {
    BRAID_ASSIGN(const auto head, core.snapshot(options.branch, options.caller));
    return run_on(*head);
  }

  Result<StatementResult> run_on(const SnapshotCore& head) {
    Sources sources = sources_of(head, scope);
    if (!has_mutex) {
      StatementRun parsed(sources, limits);
      BRAID_TRY(parsed.start("parse", query.text, {}));
      target = field(parsed.header(), "table");
    }
    sources.tables = graph_tables(head.image().schema());
    sources.graph_access = permit.check(need::read(options.branch));
    const bool is_graph = find_named(sources.tables, target) != nullptr;
    if (!is_graph && transaction != nullptr) {
      return Error(ErrorCode::unsupported, "in a transaction, SQL changes only the graph's tables")
          .with("remedy", "change a user table outside the transaction");
    }
    BRAID_TRY(permit.check(is_graph ? change_graph : change_catalog));
    if (!is_graph && !has_mutex) return ask_for_mutex();
    if (!is_graph && !sources.graph_access) sources.tables.clear();
    BRAID_TRY(add_own_tables(head, sources, !is_graph));
    if (is_graph) return commit_graph(head, sources);
    Result<StatementResult> result = commit_catalog(sources);
    if (result || result.error().code() != ErrorCode::not_found) return result;
    return explain_missing_table(head, sources, result.error());
  }

  /// A query can name a label or an edge type as a table, but a write cannot.
  Error explain_missing_table(const SnapshotCore& head, const Sources& sources,
                              const Error& error) const {
    if (!head.image().schema().is_schemaless() || !sources.graph_access || target.empty() ||
        find_named(sources.tables, target) != nullptr)
      return error;
    const datum::Budget budget(limits.machine.clock, limits.budget);
    const auto found = label_tables(
        head.source(), [&](const std::string& name) { return base::same_name(name, target); },
        [&] { return budget.poll(); });
    if (!found || found->empty()) return error;
    const bool is_edge = found->front().is_edge;
    return Error(ErrorCode::not_found, target + (is_edge ? " is an edge type" : " is a label") +
                                           ", and its table is read-only")
        .with("remedy", is_edge ? "write to the table edges, or use Cypher"
                                : "write to the table nodes, or use Cypher");
  }

  Result<table::BuiltChanges> build(const Sources& at_head, const table::Image& image,
                                    const table::MutationBuilder::Options& how,
                                    const FreshId& fresh_id,
                                    const write::WriteRequest::Plan& plan) {
    commit::DomainReads& reads = *plan.domain_reads;
    if (!reads.domains.empty() && !has_mutex && transaction == nullptr) return ask_for_mutex();
    exec::ImageViews views(core.views());
    table::MutationBuilder builder(image, how);
    Sources sources{image,
                    views,
                    at_head.indexes,
                    at_head.user_data,
                    scope,
                    graph_tables(image.schema()),
                    at_head.graph_access,
                    at_head.user_access,
                    &builder};
    if (sources.user_access) BRAID_TRY(add_user_tables(sources.user_data, scope, sources.tables));
    StatementRun statement(std::move(sources),
                           {limits.machine, limits_of_run(*plan.allowance, limits.budget)});
    builder.watch([&statement] { return statement.poll(); });
    BRAID_TRY(statement.start("write", query.text, parameters));
    BRAID_TRY(change_graph_table(statement, fresh_id));
    if (statement.has_read_user_table()) {
      BRAID_TRY(
          domain::sql_revision({image.view(), domain::kSqlDomain, reads.position, &reads}, scope));
    }
    return std::move(builder).finish();
  }

  Result<StatementResult> commit_graph(const SnapshotCore& head, const Sources& at_head) {
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    std::vector<std::string> ids;  // the same for each attempt
    const FreshId fresh_id = [&](std::size_t i) {
      while (ids.size() <= i)
        ids.push_back(env::make_ulid(core.env().clock, core.env().random).to_string());
      return ids[i];
    };
    write::WriteRequest request;
    request.digest = statement_digest(query, parameters);
    request.vectors = vectors;
    auto plan = repeatable_plan(options, write::WhenTouched::kPreparedOutside);
    plan.domain_reads = std::make_shared<commit::DomainReads>();
    plan.domain_reads->position = head.root().position;
    StatementResult result;
    table::MutationBuilder::Options how{writer->hash_salt(), vectors.get()};
    how.warnings = &result.returned.warnings;
    plan.build = [&](const table::Image& image) {
      how.warnings->clear();
      return build(at_head, image, how, fresh_id, plan);
    };
    request.plan = [&](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
      return plan;
    };
    if (transaction != nullptr) {
      BRAID_TRY(transaction->run(request));
    } else {
      BRAID_ASSIGN(result.receipt, core.write(request, options));
    }
    return result;
  }

  Result<StatementResult> commit_catalog(const Sources& sources) const {
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    const base::Digest digest = statement_digest(query, parameters);
    const DomainRequest request =
        domain::sql_request(scope, base::sha256({base::as_view(digest), options.branch}));
    MutateOptions without_branch = options;
    without_branch.branch = manifest::kMainBranch;
    const auto resolve = [&]() -> Result<std::optional<DomainRequest>> {
      StatementRun statement(sources, limits);
      BRAID_TRY(statement.start("write", query.text, parameters));
      BRAID_ASSIGN(const domain::SqlChange change, change_user_tables(statement));
      return std::optional(domain::resolved_sql_request(request, change));
    };
    BRAID_ASSIGN(const auto receipt,
                 write::commit_resolved(*writer, request, without_branch, resolve));
    StatementResult result{*receipt, {{"rows"}, {}}};
    for (const DomainResult& each : receipt->results)
      result.returned.rows.push_back({field_value(each.values, "rows")});
    return result;
  }
};

Result<StatementResult> write_sql(GraphCore& core, const QueryText& query,
                                  const Parameters& parameters, const MutateOptions& options) {
  return SqlWrite{core, query, parameters, options}.run();
}

Result<QueryResult> stage_sql(OpenTransaction& open, const QueryText& query,
                              const Parameters& parameters) {
  SqlWrite statement{*open.snapshot()->core(), query, parameters, open.options(), &open};
  BRAID_TRY(statement.run_on(*open.snapshot()));
  return QueryResult{};
}

}  // namespace

FrontEnd front_end() { return {sql_writes, describe_sql, read_sql, write_sql, stage_sql}; }

}  // namespace braid::engine::sql
