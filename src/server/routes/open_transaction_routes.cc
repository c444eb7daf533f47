// SPDX-License-Identifier: Apache-2.0
// /transactions: a transaction whose steps are separate requests. All of them are admitted as
// writes, so that a reader of shared storage forwards them to the one server that has it.
#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/env.h"
#include "base/util/ascii.h"
#include "engine/api/changes.h"
#include "engine/api/domain_operations.h"
#include "engine/api/query_response.h"
#include "engine/api/query_routes.h"
#include "engine/api/response.h"
#include "engine/api/typed_json.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"
#include "server/pipeline/transactions.h"
#include "server/routes/routes.h"

namespace braid::routes {
namespace {

using TransactionUse = server::Transactions::Use;

Status begin_transaction(server::Call& call) {
  engine::ClientTransactionOptions options;
  BRAID_ASSIGN(options.write, api::requested_mutation(call));
  options.is_read_only = call.flag("read_only");
  if (call.field("snapshot") != nullptr) {
    BRAID_ASSIGN(options.at, api::requested_state(call));
  }
  // The client needs the key if the server forgets the outcome of the commit.
  if (options.write.key.empty()) {
    options.write.key = env::make_ulid(env::real_env().clock, env::real_env().random).to_string();
    options.write.stores_rows = false;
  }
  const std::string key = options.write.key;
  server::Transactions& all = call.transactions();
  BRAID_ASSIGN(const std::string id, all.begin(call, std::move(options)));
  Value::Object body;
  {
    BRAID_ASSIGN(const TransactionUse transaction, all.use(call, id));
    body = json::object({{"id", id}, {"key", key}, {"is_replay", transaction->is_replay()}});
  }
  Status sent = call.reply(std::move(body));
  if (!sent) all.end(id);
  return sent;
}

/// The key, the purpose and the conditions must not seem to apply where they do not.
Status refuse_write_headers(const Call& call) {
  for (const char* const name :
       {"idempotency-key", "braid-purpose", "braid-fence", "braid-if-commit", "braid-if-version"}) {
    if (call.header(name) != nullptr)
      return api::bad_field(name, "must be sent with the request that begins the transaction");
  }
  return Unit{};
}

/// Runs `work` on the transaction, releases it, and replies. A client that gets no reply cannot
/// know what is staged, so the transaction is then rolled back.
template <class Work, class Reply>
Status take_transaction_step(server::Call& call, const Work& work, const Reply& reply) {
  const std::string id = call.text("id");
  BRAID_TRY(call.authorise_any());
  BRAID_TRY(refuse_write_headers(call));
  Status done = Unit{};
  {
    BRAID_ASSIGN(const TransactionUse transaction, call.transactions().use(call, id));
    done = work(transaction);
    if (call.cancellation().is_cancelled()) {
      BRAID_TRY(call.transactions().roll_back(call, id));
      return Error(ErrorCode::cancelled, "the request was cancelled");
    }
  }
  BRAID_TRY(done);
  Status sent = reply();
  if (!sent) BRAID_TRY(call.transactions().roll_back(call, id));
  return sent;
}

/// `is_held`: `rows` has them in memory, and counts them itself.
Result<QueryResult> collect_statement_rows(Call& call, engine::StatementRows& rows, bool is_held) {
  std::vector<std::vector<Value>> all;
  for (;;) {
    BRAID_ASSIGN(auto some, rows.next());
    if (some.empty()) break;
    if (!is_held) BRAID_TRY(call.hold(engine::memory_of_rows(some)));
    std::ranges::move(some, std::back_inserter(all));
  }
  QueryResult result = rows.summary();
  result.rows = std::move(all);
  return result;
}

Status run_in_transaction(server::Call& call) {
  engine::TypedResult typed;
  Value::Object body;
  const auto run = [&](const TransactionUse& transaction) -> Status {
    BRAID_ASSIGN(const api::StatementText sent, api::sent_statement(call));
    BRAID_ASSIGN(const engine::Script script, sent.script());
    BRAID_ASSIGN(const engine::QueryText query, script.only());
    const auto rows = transaction->run(call.graph(), query.text, query.language, sent.parameters);
    if (!rows) return script.placed(rows.error(), 0);
    auto result = collect_statement_rows(call, **rows, transaction->has_writes());
    if (!result) return script.placed(result.error(), 0);
    typed = engine::with_types(*std::move(result), call.graph(), query, sent.parameters,
                               transaction->branch(), engine::staged_if(transaction->has_writes()));
    json::set(body, "has_writes", transaction->has_writes());
    return Unit{};
  };
  return take_transaction_step(call, run, [&] {
    if (!typed.warnings.empty()) json::set(body, "warnings", api::text_list(typed.warnings));
    if (typed.result.rows_unavailable) json::set(body, "rows_unavailable", true);
    if (call.flag(api::kTypedValues)) return api::reply_with_typed(call, body, std::move(typed));
    api::add_rows(body, std::move(typed.result));
    api::apply_vectors_field(call, body);
    return call.reply(std::move(body));
  });
}

Status stage_in_transaction(server::Call& call) {
  const auto stage = [&](const TransactionUse& transaction) -> Status {
    BRAID_ASSIGN(const DomainRequest request,
                 api::parse_domain_operation(*call.field("operation")->as<Value::Object>()));
    BRAID_TRY(api::check_finish(call.graph(), request));
    return transaction->stage(call.graph(), request);
  };
  return take_transaction_step(call, stage,
                               [&] { return call.reply(json::object({{"has_writes", true}})); });
}

Status list_staged_changes(server::Call& call) {
  Value::Object body;
  const auto list = [&](const TransactionUse& transaction) -> Status {
    api::PageRoom room(call);
    BRAID_TRY(room.read_limit());
    // The pages of a transaction need no seal: only its owner can read them.
    const auto first = base::parse_number<std::uint64_t>(call.text("page_token", "0"));
    if (!first) return api::bad_field("page_token", "is not a token of this route");
    std::uint64_t count = 0;
    Value::List changes;
    const auto add = [&](RowDiff row, const schema::Schema& types) -> Status {
      if (count++ < *first || room.entries() == 0) return Unit{};
      Value change = api::shown_change(call, std::move(row), types);
      BRAID_ASSIGN(const bool fits, room.take(change));
      if (fits) changes.push_back(std::move(change));
      return Unit{};
    };
    BRAID_ASSIGN(const engine::StagedChanges staged, transaction->changes(call.graph(), add));
    const std::uint64_t next = *first + changes.size();
    json::set(body, "totals", ops::changes_value(staged.totals));
    json::set(body, "is_complete", staged.is_complete);
    json::set(body, "changes", std::move(changes));
    if (next < count) json::set(body, "next_page_token", std::to_string(next));
    return Unit{};
  };
  return take_transaction_step(call, list, [&] { return call.reply(std::move(body)); });
}

shape::Fields staged_changes_shape() {
  using shape::flag, shape::list, shape::object, shape::required;
  return {required(list(object("totals", {}, "The numbers of changed rows by type"))),
          required(flag("is_complete", "False if it also changes something other than rows")),
          api::changes_shape().front(), shape::next_page_token()};
}

/// Runs the handler of a route that loads. The transaction is released before the reply, and is
/// rolled back if rows were staged but the client cannot learn that.
Status load_in_transaction(server::Call& call, const api::Handler& handle) {
  const std::string id = call.text("id");
  BRAID_TRY(call.authorise_any());
  BRAID_TRY(refuse_write_headers(call));
  std::optional<TransactionUse> in_use;  // it is not idle during the upload
  BRAID_ASSIGN(in_use, call.transactions().use(call, id));
  bool is_staged = false;
  const auto stage = [&](Graph& graph, std::vector<LoadSource> sources, const LoadOptions& options,
                         std::vector<LoadSource> requested) -> Result<Receipt> {
    in_use.reset();
    BRAID_ASSIGN(const TransactionUse transaction, call.transactions().use(call, id));
    Result<Receipt> staged =
        transaction->load(graph, std::move(sources), options, std::move(requested));
    is_staged = staged.ok();
    if (!call.cancellation().is_cancelled()) return staged;
    BRAID_TRY(call.transactions().roll_back(call, id));
    return Error(ErrorCode::cancelled, "the request was cancelled");
  };
  const auto peek = [&](Graph& graph, std::string_view cypher) -> Result<QueryResult> {
    if (!in_use) {
      BRAID_ASSIGN(in_use, call.transactions().use(call, id));
    }
    return (*in_use)->peek(graph, cypher);
  };
  call.set_staging(ops::LoadStaging{(*in_use)->branch(), stage, peek});
  Status sent = handle(call);
  call.set_staging(std::nullopt);
  if (!sent && is_staged) BRAID_TRY(call.transactions().roll_back(call, id));
  return sent;
}

Status commit_transaction(server::Call& call) {
  BRAID_TRY(call.authorise_any());
  BRAID_TRY(refuse_write_headers(call));
  BRAID_ASSIGN(const WriteOptions options, call.write_options());
  BRAID_ASSIGN(const Receipt receipt, call.transactions().commit(call, call.text("id")));
  Value::Object body = json::object({{"results", api::domain_results(receipt)}});
  api::add_receipt(body, receipt, options);
  return call.reply(std::move(body));
}

Status roll_back_transaction(server::Call& call) {
  BRAID_TRY(call.authorise_any());
  BRAID_TRY(call.transactions().roll_back(call, call.text("id")));
  return call.reply(json::object({{"rolled_back", true}}));
}

}  // namespace

Route as_transaction_step(Route route, const char* summary) {
  constexpr std::string_view kGraphPath = "/graphs/{graph}";
  constexpr std::string_view kOfCommit[] = {"from",      "idempotency_key", "purpose",
                                            "if_commit", "if_version",      "fence",
                                            "base",      "rdf_graph"};
  route.name.insert(0, "transactions_");
  route.path.insert(kGraphPath.size(), "/transactions/{id}");
  route.summary = summary;
  route.actions = {Action::kChange, Action::kRead};
  route.commit_owners = {"apply"};
  route.operation = {};
  route.has_declared_result = false;
  std::erase_if(route.request,
                [&](const Field& field) { return std::ranges::count(kOfCommit, field.name) > 0; });
  route.handle = [handle = route.handle](server::Call& call) {
    return load_in_transaction(call, handle);
  };
  return route;
}

void add_open_transaction_routes(server::Routes& routes) {
  using shape::Fields, shape::flag, shape::integer, shape::join, shape::list, shape::object,
      shape::required, shape::text;
  using enum Action;
  const auto add = [&](const std::string& step, const char* summary, Fields request,
                       Fields response, api::Handler handle) -> Route& {
    return routes.emplace_back(
        Route{.name = "transactions_" + step,
              .method = "POST",
              .path = "/graphs/{graph}/transactions" + (step == "begin" ? "" : "/{id}/" + step),
              .summary = summary,
              .admission = Route::Admission::kWrite,
              .actions = {kRead, kChange},
              .commit_owners = {"apply"},
              .body = Route::Body::kJson,
              .request = std::move(request),
              .response = std::move(response),
              .handle = std::move(handle)});
  };
  const auto allow_statements = [](Route& route) {
    const ops::Access& access = ops::row_named("mutate")->access;
    route.actions = access.actions;
    std::iter_swap(route.actions.begin(), std::ranges::find(route.actions, kRead));
    std::ranges::copy(access.commit_owners, std::back_inserter(route.commit_owners));
  };
  const Field has_writes = required(flag("has_writes", "Whether the transaction has written"));
  add("begin", "Begin a transaction of several requests",
      join({shape::branch(), shape::snapshot(), flag("read_only", "Refuse writes"),
            api::all_field()},
           api::limit_fields()),
      {required(text("id", "The id of the transaction, for the paths of its steps")),
       required(text("key", "Its idempotency key")),
       required(flag("is_replay", "The key has committed, so writes are not executed"))},
      begin_transaction);
  allow_statements(
      add("run", "Run a statement in a transaction",
          {required(text("query", "One statement; only Cypher and .gq can read")),
           api::parameters_field(), api::language_field(), api::typed_values_field(),
           api::vectors_field()},
          {has_writes, required(integer("row_count", "The number of rows returned")),
           required(list(text("columns", "The names of the columns, in order"))),
           api::column_types_field(),
           list(text("warnings", "Probable mistakes in the statement; absent if there are none")),
           required(list(object("rows", {}, "The rows, each with a member for each column"))),
           api::rows_unavailable_field(), api::omitted_vectors_field()},
          run_in_transaction));
  const std::string help =
      fmt::format("`op` ({}) and its arguments", fmt::join(api::domain_operation_names(), ", "));
  add("stage", "Add a domain operation to a transaction",
      {required(object("operation", {}, help.c_str()))}, {has_writes}, stage_in_transaction)
      .actions = {kDomainChange, kChange, kRead, kDomainRead};
  routes.push_back(as_transaction_step(*std::ranges::find(routes, "load_file", &Route::name),
                                       "Load a file in a transaction"));
  add("changes", "List what a transaction would change",
      join(api::page_fields(), {api::vectors_field()}), staged_changes_shape(),
      list_staged_changes);
  allow_statements(add(
      "commit", "Commit a transaction; it may be sent again",
      {text("purpose", "Is recorded in the commit, instead of the first request's Braid-Purpose")},
      join({api::domain_results_field()}, api::receipt_shape()), commit_transaction));
  add("rollback", "Roll back a transaction", {}, {required(flag("rolled_back", "Always true"))},
      roll_back_transaction);
}

}  // namespace braid::routes
