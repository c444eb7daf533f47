// SPDX-License-Identifier: Apache-2.0
#include "clients/capi/connection.h"

#include <atomic>
#include <utility>

#include "base/env/terminal.h"
#include "base/value/value_text.h"
#include "braid/cross_modal.h"
#include "braid/storage.h"
#include "clients/capi/column_query.h"
#include "engine/admin/transfer/last_commits.h"
#include "engine/api/domain_operations.h"
#include "engine/api/response.h"
#include "engine/core/access/permit.h"
#include "engine/core/guarded.h"
#include "engine/local/holder.h"
#include "engine/operations/call.h"
#include "engine/operations/embedding_environment.h"
#include "engine/operations/reports.h"
#include "engine/statements/cross_modal/planned_load.h"
#include "engine/statements/front_end.h"
#include "formats/json/json.h"

namespace braid::capi {
namespace {

std::atomic<std::size_t> open_graphs{0};

struct CountedGraph {
  CountedGraph() { ++open_graphs; }
  CountedGraph(const CountedGraph&) = delete;
  CountedGraph& operator=(const CountedGraph&) = delete;
  ~CountedGraph() { --open_graphs; }
};

}  // namespace

struct Connection::Shared {
  Shared(Graph opened, std::string place) : graph(std::move(opened)), location(std::move(place)) {}

  const CountedGraph counted;
  Graph graph;
  const std::string location;
  std::atomic<std::size_t> connections{0};
  /// May be null.
  std::unique_ptr<env::LocalListener> listener;
};

struct Connection::OpenTransaction {
  OpenTransaction(CrossModalTransaction begun, const MutateOptions& options)
      : cancellation(options.cancellation.value_or(Cancellation())),
        branch(options.branch),
        language(options.language),
        staged(std::move(begun)) {}

  const Cancellation cancellation;
  const std::string branch;
  const Language language;
  env::Mutex mutex;
  CrossModalTransaction staged BRAID_GUARDED_BY(mutex);
};

/// Keeps close() waiting.
class Connection::RunningCall {
 public:
  RunningCall(Connection& owner, const Cancellation& token) : owner_(owner), token_(&token) {
    const env::Lock lock(owner_.mutex_);
    is_admitted_ = !owner_.is_closed_;
    if (is_admitted_) owner_.running_.push_back(token_);
  }
  RunningCall(const RunningCall&) = delete;
  RunningCall& operator=(const RunningCall&) = delete;
  ~RunningCall() {
    const env::Lock lock(owner_.mutex_);
    std::erase(owner_.running_, token_);
    if (owner_.is_closed_) owner_.idle_.notify_all();
  }
  bool is_admitted() const { return is_admitted_; }

 private:
  Connection& owner_;
  const Cancellation* token_;
  bool is_admitted_ = false;
};

namespace {

/// The fork depth of the first process that opened a graph.
std::atomic<std::uint64_t> first_opener{UINT64_MAX};

Error forked_error() {
  return Error(ErrorCode::unsupported, "the graph was opened before this process was forked")
      .with("remedy", "open the graph again in this process");
}

Error cancelled_error() { return {ErrorCode::cancelled, "the call was cancelled"}; }

std::string actor_of(const local::Options& options) {
  return options.statement.actor.empty() ? env::user_name() : options.statement.actor;
}

std::shared_ptr<Connection> connect(std::shared_ptr<Connection::Shared> shared,
                                    const local::Options& options) {
  return {std::make_unique<Connection>(std::move(shared), actor_of(options)).release(),
          [](Connection* connection) {
            if (connection->is_inherited()) return;
            const std::unique_ptr<Connection> owned(connection);
            static_cast<void>(owned->close().ok());  // the next open recovers
          }};
}

Result<Graph> open_graph(const std::string& location, const std::optional<std::string>& schema,
                         const local::Options& options) {
  if (location.starts_with("http://") || location.starts_with("https://"))
    return Error(ErrorCode::unsupported, "the C API cannot connect to a server; use the HTTP API");
  if (location.find('\0') != std::string::npos)
    return Error(ErrorCode::bad_request, "the location contains a NUL character");
  OpenOptions how{.read_only = options.read_only, .lock_wait_ms = options.wait_ms};
  how.process_name = "a program that embeds Braid";
  BRAID_ASSIGN(how.embedding, ops::embedding_from_environment());
  how.import_directory = env::environment_variable("BRAID_IMPORT_DIR").value_or("");
  if (!schema) return Graph::open(location, how);
  if (location == ":memory:") return Graph::in_memory(*schema, how);
  return Graph::init(location, *schema, {options.if_not_exists, actor_of(options)}, how);
}

Result<Snapshot> snapshot_of(const Graph& graph, const local::Options& options) {
  if (options.at.empty()) return graph.read(options.statement.branch);
  ReadAt at;
  at.branch = options.statement.branch;
  if (const auto instant = columnar::parse_date_time(options.at)) {
    at.time_ms = instant->ms;
  } else {
    at.revision = options.at;
  }
  return graph.read(at);
}

Graph graph_for(Language language, const Graph& graph, const local::Options& options) {
  return language == Language::kSql ? engine::with_actor(graph, options.statement.actor) : graph;
}

Result<engine::Script> script_of(const Statement& statement, const Parameters& parameters,
                                 const local::Options& options) {
  if (statement.prepared) return *statement.prepared;
  return engine::Script::of(
      {statement.text, options.statement.name, options.language, Language::kCypher}, parameters);
}

}  // namespace

bool is_forked_child() { return first_opener < env::fork_depth(); }

bool has_open_graphs() { return open_graphs > 0; }

Value::Object receipt_fields(const Receipt& receipt) {
  Value id;
  if (receipt.commit) id = json::object({{"graph_commit_id", receipt.commit->to_string()}});
  return json::object(
      {{"commit", id},
       {"receipt",
        api::with_row_counts(receipt, json::object({{"key", receipt.key},
                                                    {"replayed", receipt.replayed},
                                                    {"version", receipt.version.value}}))},
       {"results", api::domain_results(receipt)}});
}

Connection::Connection(std::shared_ptr<Shared> shared, std::string actor)
    : actor_(std::move(actor)), shared_(std::move(shared)) {
  ++shared_->connections;
}

template <class Work>
auto Connection::run(local::Options& options, const Work& work)
    -> std::invoke_result_t<Work, Shared&> {
  if (is_inherited()) return forked_error();
  const env::Activity activity(env::Activity::Kind::kRequest);
  MutateOptions& statement = options.statement;
  if (statement.actor.empty()) statement.actor = actor_;
  const Cancellation& token =
      statement.cancellation ? *statement.cancellation : statement.cancellation.emplace();
  const RunningCall running(*this, token);
  if (!running.is_admitted())
    return Error(ErrorCode::bad_request, "the graph is closed").with("reason", "closed");
  if (token.is_cancelled()) return cancelled_error();
  return engine::guarded([&] { return work(*shared_); });
}

template <class T, class Work>
Result<T> Connection::run_in(TransactionId id, const Work& work) {
  local::Options options;
  return run(options, [&](Shared& shared) -> Result<T> {
    std::shared_ptr<OpenTransaction> found;
    {
      const env::Lock lock(mutex_);
      if (const auto entry = transactions_.find(id); entry != transactions_.end())
        found = entry->second;
    }
    if (!found) return Error(ErrorCode::bad_request, "the transaction has ended; begin a new one");
    const env::Lock lock(found->mutex);
    if (found->cancellation.is_cancelled()) return cancelled_error();
    return work(*found, found->staged, shared.graph);
  });
}

Result<std::shared_ptr<Connection>> Connection::open(const std::string& location,
                                                     const std::optional<std::string>& schema,
                                                     const local::Options& options) {
  if (!is_forked_child()) first_opener = env::fork_depth();
  env::pause_activities_at_fork();
  const env::Activity activity(env::Activity::Kind::kRequest);
  const CountedGraph opening;
  BRAID_ASSIGN(Graph graph, open_graph(location, schema, options));
  if (options.read_only) BRAID_TRY(engine::transfer::show_last_commits(graph));
  auto shared = std::make_shared<Shared>(std::move(graph), printable_location(location));
  if (!options.read_only && !is_storage_url(location) && !(schema && location == ":memory:"))
    shared->listener = local::listen_for_guests(shared->graph, location);
  return connect(std::move(shared), options);
}

Result<std::shared_ptr<Connection>> Connection::share(const local::Options& options) {
  local::Options own;
  return run(own, [&](Shared&) -> Result<std::shared_ptr<Connection>> {
    return connect(shared_, options);
  });
}

Status Connection::close() {
  if (is_inherited()) return Unit{};
  const env::Activity activity(env::Activity::Kind::kRequest);
  const env::Lock lock(mutex_);
  is_closed_ = true;
  for (const Cancellation* token : running_) token->cancel();
  if (!running_.empty()) {
    for (const auto& entry : transactions_) entry.second->cancellation.cancel();
  }
  while (!running_.empty()) idle_.wait(mutex_);
  transactions_.clear();
  const std::shared_ptr<Shared> shared = std::exchange(shared_, nullptr);
  if (!shared || --shared->connections > 0) return Unit{};
  shared->listener.reset();
  return shared->graph.close();
}

Result<bool> Connection::close_if_idle() {
  if (is_inherited()) return true;
  {
    const env::Activity activity(env::Activity::Kind::kRequest);
    const env::Lock lock(mutex_);
    if (!running_.empty() || !transactions_.empty()) return false;
    is_closed_ = true;
  }
  BRAID_TRY(close());
  return true;
}

Result<Statement> Connection::prepare(std::string_view text, local::Options options) {
  return run(options, [&](Shared& shared) -> Result<Statement> {
    BRAID_ASSIGN(engine::Script script, script_of({text}, {}, options));
    script.keep();
    // The later statements of a script may need what the first ones make.
    const engine::QueryText first = script.statement(0);
    BRAID_ASSIGN(const Snapshot snapshot,
                 snapshot_of(graph_for(first.language, shared.graph, options), options));
    const auto compiled = snapshot.prepare(first.text, first.language, first.name);
    if (!compiled) return script.placed(compiled.error(), 0);
    return Statement{{}, std::move(script)};
  });
}

Result<Table> Connection::query(const Statement& statement, const Parameters& parameters,
                                local::Options options) {
  return run(options, [&](Shared& shared) -> Result<Table> {
    const MutateOptions& given = options.statement;
    QueryOptions limits{
        .name = {}, .time_ms_max = given.time_ms_max, .cancellation = given.cancellation};
    if (given.memory_bytes_max != 0) limits.memory_bytes_max = given.memory_bytes_max;
    BRAID_ASSIGN(const engine::Script script, script_of(statement, parameters, options));
    BRAID_ASSIGN(const Snapshot snapshot,
                 snapshot_of(graph_for(script.language(), shared.graph, options), options));
    return script.each([&](std::size_t i) {
      return query_columns(snapshot, script.statement(i), parameters, limits);
    });
  });
}

Result<Written> Connection::execute(const Statement& statement, const Parameters& parameters,
                                    local::Options options) {
  BRAID_TRY(options.check_writable());
  return run(options, [&](Shared& shared) -> Result<Written> {
    BRAID_ASSIGN(const engine::Script script, script_of(statement, parameters, options));
    Graph graph = graph_for(script.language(), shared.graph, options);
    BRAID_ASSIGN(StatementResult done,
                 script.execute(graph, parameters, options.statement, {.runs_gq_reads = true}));
    const engine::Wrote what = engine::wrote(done.receipt);
    Result<Table> rows = engine::guarded([&]() -> Result<Table> {
      return Table::of(engine::with_types(std::move(done.returned), graph,
                                          script.statement(script.size() - 1), parameters,
                                          options.statement.branch, what));
    });
    if (rows) return Written{std::move(done.receipt), *std::move(rows)};
    if (!ops::is_recorded(done.receipt)) return rows.error();
    return ops::unprinted_commit(ops::receipt_object(done.receipt), rows.error());
  });
}

Result<local::RouteResponse> Connection::call(local::RouteRequest request, local::Options options) {
  return run(options, [&](Shared& shared) {
    request.replace_graph = [&](const std::string& schema) -> Result<Graph> {
      BRAID_ASSIGN(shared.graph, open_graph(":memory:", schema, options));
      return shared.graph;
    };
    return local::call_route(shared.graph, shared.location, std::move(request), options);
  });
}

Result<local::ExportedFiles> Connection::export_files(const local::FileExport& wanted,
                                                      const Cancellation& token) {
  local::Options options;
  options.statement.cancellation = token;
  return run(options, [&](Shared& shared) { return wanted.run(shared.graph, token); });
}

Result<TransactionId> Connection::begin(local::Options options) {
  BRAID_TRY(options.check_writable());
  if (engine::uses_front_end(options.statement.language))
    return Error(ErrorCode::unsupported, "the statements of a transaction must be Cypher or .gq");
  return run(options, [&](Shared& shared) -> Result<TransactionId> {
    BRAID_ASSIGN(auto begun, CrossModalTransaction::begin(shared.graph, options.statement));
    const env::Lock lock(mutex_);
    last_transaction_ = last_transaction_.next();
    transactions_[last_transaction_] =
        std::make_shared<OpenTransaction>(std::move(begun), options.statement);
    return last_transaction_;
  });
}

Result<bool> Connection::is_replay(TransactionId id) {
  return run_in<bool>(id, [](const OpenTransaction&, CrossModalTransaction& staged, Graph&) {
    return staged.is_replay();
  });
}

Result<Table> Connection::execute(TransactionId id, std::string_view text,
                                  const Parameters& parameters) {
  return run_in<Table>(
      id,
      [&](const OpenTransaction& open, CrossModalTransaction& staged,
          Graph& graph) -> Result<Table> {
        BRAID_ASSIGN(const auto script, engine::Script::of({text, {}, open.language}, parameters));
        BRAID_ASSIGN(const engine::QueryText query, script.only());
        auto rows = staged.execute(query.text, parameters);
        if (!rows) return script.placed(rows.error(), 0);
        return Table::of(engine::with_types(*std::move(rows), graph, query, parameters, open.branch,
                                            engine::staged_if(staged.has_writes())));
      });
}

Result<local::RouteResponse> Connection::call(TransactionId id, local::RouteRequest request,
                                              local::Options options) {
  return run_in<local::RouteResponse>(
      id, [&](const OpenTransaction& open, CrossModalTransaction& staged, Graph&) {
        const auto stage_rows = [&](Graph&, std::vector<LoadSource> sources, const LoadOptions& how,
                                    std::vector<LoadSource> requested) {
          return engine::PlannedLoad::load(staged, std::move(sources), how, std::move(requested));
        };
        const auto peek = [&](Graph&, std::string_view cypher) {
          return engine::PlannedLoad::peek(staged, cypher);
        };
        request.staging = {open.branch, stage_rows, peek};
        return call(std::move(request), std::move(options));
      });
}

Status Connection::stage(TransactionId id, const Value::Object& operation) {
  return run_in<Unit>(
      id, [&](const OpenTransaction&, CrossModalTransaction& staged, Graph& graph) -> Status {
        BRAID_ASSIGN(const DomainRequest request, api::parse_domain_operation(operation));
        BRAID_TRY(api::check_finish(graph, request));
        return staged.stage(request);
      });
}

Result<Receipt> Connection::commit(TransactionId id) {
  return run_in<Receipt>(id, [](const OpenTransaction&, CrossModalTransaction& staged, Graph&) {
    return staged.commit();
  });
}

void Connection::rollback(TransactionId id) {
  if (is_inherited()) return;
  const env::Activity activity(env::Activity::Kind::kRequest);
  const env::Lock lock(mutex_);
  transactions_.erase(id);
}

}  // namespace braid::capi
