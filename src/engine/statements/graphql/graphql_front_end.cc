// SPDX-License-Identifier: Apache-2.0
// GraphQL as a language of the engine (docs/languages/graphql.md).
#include <algorithm>

#include "base/budget/budget.h"
#include "base/value/value_text.h"
#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/cross_modal/open_transaction.h"
#include "engine/statements/front_end.h"
#include "engine/statements/graphql/graphql_run.h"
#include "engine/statements/stored_rows.h"
#include "query/lang/graphql/response.h"
#include "query/lang/graphql/validate.h"
#include "txn/history/history.h"

namespace braid::engine {
namespace {

Result<GraphqlRequest> bind_graphql(const SnapshotCore& snapshot, const QueryText& query,
                                    const Parameters& parameters) {
  BRAID_ASSIGN(const graphql::Document document, graphql::parse(query.text));
  BRAID_ASSIGN(auto types, snapshot.core()->slot<GraphqlSlot>().state->types(*snapshot.catalog()));
  BRAID_TRY(graphql::validate(document, *types));
  BRAID_ASSIGN(const auto* const operation, document.operation(query.name));
  BRAID_ASSIGN(auto bound, graphql::bind_operation(document, *operation, *types, parameters));
  return GraphqlRequest{std::move(types), std::move(bound)};
}

std::uint64_t bound_bytes(const graphql::BoundObject& object) {
  std::uint64_t bytes = sizeof(object);
  for (const graphql::BoundField& field : object.fields) {
    bytes += sizeof(field) + field.key.size();
    for (const Value& argument : field.arguments.values) bytes += base::memory_of(argument);
    for (const graphql::BoundObject& child : field.objects) bytes += bound_bytes(child);
  }
  return bytes;
}

base::Digest digest_of_response(const QueryResult& response) {
  std::string json;
  for (const Value& value : response.rows.front()) {
    columnar::append_json(json, value);
    json += ',';
  }
  return base::sha256(json);
}

Value graphql_receipt(const Receipt& receipt) {
  return columnar::make_fields(
      {{"commit", receipt.commit ? Value(receipt.commit->to_string()) : Value()},
       {"version", receipt.version.value},
       {"key", receipt.key},
       {"replayed", receipt.replayed},
       {"nodesInserted", receipt.nodes_inserted},
       {"nodesUpdated", receipt.nodes_updated},
       {"nodesDeleted", receipt.nodes_deleted},
       {"edgesInserted", receipt.edges_inserted},
       {"edgesUpdated", receipt.edges_updated},
       {"edgesDeleted", receipt.edges_deleted}});
}

/// One attempt at a mutation, or at an operation of a staged transaction.
class GraphqlWrite {
 public:
  GraphqlWrite(std::shared_ptr<const SnapshotCore> head, MutateOptions options,
               std::int64_t started_ns, write::Retry& retry)
      : head_(std::move(head)),
        core_(*head_->core()),
        state_(*core_.slot<GraphqlSlot>().state),
        options_(std::move(options)),
        started_ns_(started_ns),
        retry_(retry) {
    result_.receipt.version = head_->branch().version;
  }

  /// Whether it failed only because of a commit after its snapshot.
  bool may_retry() const { return may_retry_; }

  Result<StatementResult> run(const QueryText& query, const Parameters& parameters) {
    digest_ = statement_digest(query, parameters);
    Result<GraphqlRequest> bound = bind_graphql(*head_, query, parameters);
    if (!bound) {  // a retry need not be valid under the present schema
      BRAID_ASSIGN(const bool is_retry, find_receipt());
      if (!is_retry) return bound.error();
      BRAID_TRY(replay_response());
    } else {
      BRAID_TRY(dispatch(*std::move(bound)));
    }
    return std::move(result_);
  }

 private:
  Status dispatch(GraphqlRequest request) {
    request.all = options_.all;
    for (const graphql::BoundField& field : request.operation.root.fields) {
      if (field.field->role == graphql::Role::kPlain && field.field->name.ends_with("Transaction"))
        return control(request, field);
      request.first_ids.push_back(new_id());
    }
    if (const auto id = request.operation.transaction)
      return stage({options_.actor, *id}, std::move(request));
    BRAID_ASSIGN(const bool is_retry, find_receipt());
    if (is_retry) return replay_response();
    GraphqlRun staged(*head_, options_, started_ns_);
    BRAID_ASSIGN(result_.returned, staged.run(request));
    BRAID_TRY(commit_run(staged));
    return result_.receipt.replayed ? replay_response() : Unit{};
  }

  Status replay_response() {
    BRAID_ASSIGN(result_.returned, replayed_rows(core_, options_, result_.receipt.position));
    return Unit{};
  }

  Ulid new_id() const { return env::make_ulid(core_.env().clock, core_.env().random); }
  std::int64_t steady_ms() const { return core_.env().clock.steady_ns() / 1'000'000; }

  Result<bool> is_key_used() const {
    if (options_.key.empty()) return false;
    BRAID_ASSIGN(const auto root, core_.root());
    BRAID_ASSIGN(const auto use,
                 history::find_key(core_.store(), *root, options_.key, options_.actor));
    return use.has_value();
  }

  /// Asks the gateway, which also settles a commit whose outcome is unknown, and checks the
  /// preconditions.
  Result<bool> find_receipt() {
    bool is_new = false;
    write::WriteRequest request;
    request.digest = digest_;
    request.plan = [&](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
      is_new = true;
      return Error(ErrorCode::not_found, "the key has no receipt");
    };
    Result<Receipt> stored = core_.write(request, options_);
    if (is_new) return false;
    BRAID_ASSIGN(result_.receipt, std::move(stored));
    return true;
  }

  Status commit_run(GraphqlRun& staged) {
    const std::string returned =
        stores_rows(options_)
            ? returned_section(result_.returned, options_.caller.get(), {}, RowVersions::kAdjacent)
            : "";
    Result<Receipt> receipt = staged.commit(head_, digest_, retry_, returned);
    may_retry_ = !receipt && receipt.error().code() == ErrorCode::read_set_changed;
    BRAID_ASSIGN(result_.receipt, std::move(receipt));
    return Unit{};
  }

  Status control(const GraphqlRequest& request, const graphql::BoundField& field) {
    const std::string& verb = field.field->name;
    if (request.operation.root.fields.size() > 1 || request.operation.transaction)
      return Error(ErrorCode::bad_request,
                   verb + " must be the only root field of an operation without @transaction")
          .at(field.span);
    options_.key = field.text("id", new_id().to_string());
    if (options_.key.empty())
      return Error(ErrorCode::bad_request, "the id of a transaction cannot be empty")
          .at(field.span);
    const GraphqlState::Name name{options_.actor, options_.key};
    Value raw = true;
    if (verb == "beginTransaction") {
      BRAID_ASSIGN(raw, begin(name));
    } else if (verb == "commitTransaction") {
      BRAID_TRY(commit_transaction(name));
      raw = graphql_receipt(result_.receipt);
    } else {
      BRAID_ASSIGN(const auto transaction, state_.acquire(name, steady_ms()));
      transaction->has_ended = true;
    }
    graphql::ResponseBuilder response(*request.types, graphql::kResponseBytesMax);
    result_.returned.columns.push_back(field.key);
    BRAID_ASSIGN(result_.returned.rows.emplace_back().emplace_back(),
                 response.complete(field, raw));
    return Unit{};
  }

  Status refuse_preconditions() const {
    if (!options_.if_commit && !options_.if_version) return Unit{};
    return Error(ErrorCode::bad_request, "send the precondition with commitTransaction instead");
  }

  Result<Value> begin(const GraphqlState::Name& name) {
    BRAID_TRY(refuse_preconditions());
    BRAID_TRY(core_.enter(write::Method::mutate, options_));  // the id must be a valid key
    BRAID_ASSIGN(const bool is_used, is_key_used());
    if (is_used)
      return Error(ErrorCode::already_exists,
                   "this id has been committed; commitTransaction returns its receipt");
    const std::int64_t now = core_.env().clock.now_ms();
    BRAID_TRY(state_.begin(name, {head_->branch().incarnation, head_->catalog()}, steady_ms()));
    return Value(columnar::make_fields(
        {{"id", name.second}, {"expiresAt", DateTime{now + kStagedLifetimeMs}}}));
  }

  /// Runs the first `count` requests again, and returns the last response.
  Result<QueryResult> restore(StagedTransaction& transaction, std::size_t count,
                              GraphqlRun& staged) {
    if (transaction.branch != head_->branch().incarnation)
      return Error(ErrorCode::bad_request, "the transaction began on another branch");
    bool is_same = transaction.catalog->text() == head_->catalog()->text();
    Result<QueryResult> response = QueryResult{};
    for (std::size_t i = 0; is_same && i < count; ++i) {
      response = staged.run(transaction.requests[i].request);
      const ErrorKind kind = response ? ErrorKind::kConflict : response.error().kind();
      if (kind != ErrorKind::kConflict && kind != ErrorKind::kInvalid &&
          kind != ErrorKind::kNotFound)
        return Error(response.error().code(), response.error().message());
      is_same =
          response && digest_of_response(*response) == transaction.requests[i].response_digest;
    }
    if (is_same) return response;
    transaction.has_ended = true;
    return Error(ErrorCode::read_set_changed,
                 "data or schema that this transaction read has changed; begin it again");
  }

  Status stage(const GraphqlState::Name& name, GraphqlRequest request) {
    BRAID_TRY(refuse_preconditions());
    BRAID_ASSIGN(const auto transaction, state_.acquire(name, steady_ms()));
    std::vector<StagedRequest>& earlier = transaction->requests;
    GraphqlRun staged(*head_, options_, started_ns_);
    for (std::size_t i = 0; i < earlier.size() && !options_.key.empty(); ++i) {
      if (earlier[i].key != options_.key || earlier[i].request_digest != digest_) continue;
      BRAID_ASSIGN(result_.returned, restore(*transaction, i + 1, staged));
      return Unit{};
    }
    if (earlier.size() == kStagedRequestsMax)
      return graphql::over_limit("staged_requests", kStagedRequestsMax);
    BRAID_TRY(restore(*transaction, earlier.size(), staged));
    BRAID_ASSIGN(result_.returned, staged.run(request));
    BRAID_TRY(state_.reserve(name, bound_bytes(request.operation.root)));
    earlier.push_back(
        {std::move(request), options_.key, digest_, digest_of_response(result_.returned)});
    return Unit{};
  }

  Status commit_transaction(const GraphqlState::Name& name) {
    // After a restart only the id is known, so it alone identifies a retry.
    digest_ = base::sha256({"graphql transaction\n", name.second});
    // Acquired first: a commit that ends meanwhile has stored its receipt before it is missed here.
    const auto transaction = state_.acquire(name, steady_ms());
    BRAID_ASSIGN(const bool is_retry, find_receipt());
    if (!transaction) return is_retry ? Status(Unit{}) : transaction.error();
    StagedTransaction& open = **transaction;
    if (!is_retry) {
      GraphqlRun staged(*head_, options_, started_ns_);
      BRAID_TRY(restore(open, open.requests.size(), staged));
      const Status done = commit_run(staged);
      // Nothing more may be staged under an id that may have been committed.
      open.has_ended = !done && done.error().code() == ErrorCode::outcome_unknown;
      if (!done) return done.error();
    }
    open.has_ended = true;
    return Unit{};
  }

  std::shared_ptr<const SnapshotCore> head_;
  GraphCore& core_;
  GraphqlState& state_;
  MutateOptions options_;
  std::int64_t started_ns_;
  write::Retry& retry_;
  base::Digest digest_{};
  StatementResult result_;
  bool may_retry_ = false;
};

Result<StatementResult> write_graphql(GraphCore& core, const QueryText& query,
                                      const Parameters& parameters, const MutateOptions& options) {
  const Permit permit(core, options.caller);
  BRAID_TRY(permit.check(need::change(options.branch, "mutate")));
  BRAID_TRY(permit.check(need::read(options.branch)));
  BRAID_ASSIGN(const write::Gateway gateway, core.enter(write::Method::mutate, options));
  write::Retry retry(gateway, options);
  retry.observe({options.time_ms_max, options.cancellation});
  const std::int64_t started_ns = core.env().clock.steady_ns();
  for (int count = 1;; ++count) {
    BRAID_ASSIGN(auto head, core.snapshot(options.branch, options.caller));
    GraphqlWrite attempt(std::move(head), options, started_ns, retry);
    Result<StatementResult> result = attempt.run(query, parameters);
    if (!attempt.may_retry() || count == write::Retry::kConflictsMax) return result;
    BRAID_TRY(retry.wait());
  }
}

Result<QueryResult> stage_graphql(OpenTransaction& open, const QueryText& query,
                                  const Parameters& parameters) {
  const SnapshotCore& snapshot = *open.snapshot();
  const env::Env& machine = snapshot.core()->env();
  BRAID_TRY(snapshot.check(Action::kRead));
  BRAID_ASSIGN(GraphqlRequest request, bind_graphql(snapshot, query, parameters));
  request.all = open.options().all;
  for (const graphql::BoundField& field : request.operation.root.fields) {
    if (request.operation.transaction || field.field->role == graphql::Role::kPlain) {
      return Error(ErrorCode::unsupported, "in a transaction, GraphQL changes only nodes and edges")
          .with("remedy", "run this operation outside the transaction")
          .at(field.span);
    }
    request.first_ids.push_back(env::make_ulid(machine.clock, machine.random));
  }
  return GraphqlRun(snapshot, open.options(), machine.clock.steady_ns(), &open.area()).run(request);
}

Result<std::unique_ptr<RowStream>> read_graphql(const SnapshotCore& snapshot,
                                                const QueryText& query,
                                                const Parameters& parameters,
                                                const QueryOptions& options) {
  GraphqlRun run(snapshot, options, snapshot.core()->env().clock.steady_ns());
  BRAID_ASSIGN(const GraphqlRequest request, bind_graphql(snapshot, query, parameters));
  BRAID_ASSIGN(QueryResult result,
               options.mode == QueryOptions::Mode::kRun ? run.run(request) : run.explain(request));
  return stream_of(std::move(result));
}

Result<bool> graphql_writes(const QueryText& query) {
  BRAID_ASSIGN(const graphql::Document document, graphql::parse(query.text));
  BRAID_ASSIGN(const auto* const operation, document.operation(query.name));
  return operation->writes();
}

void add_root_keys(const graphql::Document& document, const graphql::Selection& owner,
                   std::vector<std::string>& keys) {
  using Kind = graphql::Selection::Kind;
  for (const graphql::Selection& each : owner.selections) {
    if (each.kind != Kind::kField) {
      add_root_keys(document, each.kind == Kind::kSpread ? document.fragments.at(each.name) : each,
                    keys);
    } else if (std::find(keys.begin(), keys.end(), each.key) == keys.end()) {
      keys.push_back(each.key);
    }
  }
}

Result<Description> describe_graphql(const SnapshotCore& snapshot, const QueryText& query) {
  BRAID_ASSIGN(const graphql::Document document, graphql::parse(query.text));
  BRAID_ASSIGN(const auto types,
               snapshot.core()->slot<GraphqlSlot>().state->types(*snapshot.catalog()));
  BRAID_TRY(graphql::validate(document, *types));
  BRAID_ASSIGN(const auto* const operation, document.operation(query.name));
  Description out{operation->writes()};
  add_root_keys(document, operation->body, out.columns);
  for (const auto& entry : operation->variables) out.parameters.push_back(entry.first);
  return out;
}

}  // namespace

FrontEnd graphql_front_end() {
  return {.writes = graphql_writes,
          .describe = describe_graphql,
          .read = read_graphql,
          .write = write_graphql,
          .stage = stage_graphql};
}

}  // namespace braid::engine
