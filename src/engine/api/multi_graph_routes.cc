// SPDX-License-Identifier: Apache-2.0
#include "engine/api/multi_graph_routes.h"

#include <algorithm>
#include <string>
#include <utility>

#include "engine/api/query_response.h"
#include "engine/api/query_routes.h"
#include "engine/api/response.h"
#include "engine/core/vector_warnings.h"
#include "engine/operations/groups/multi_graph.h"
#include "engine/operations/query_input.h"
#include "engine/operations/reports.h"
#include "engine/statements/language.h"
#include "engine/statements/parameter_notation.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

/// The graph of the path is the coordinator, and the request's conditions apply to it.
class ServedTransaction {
 public:
  ServedTransaction(Call& call, const MutateOptions& write) : call_(call), write_(write) {
    participants_.push_back({call.text("graph"), call.graph(), write.branch, write.if_commit,
                             write.if_version, write.fence});
  }

  /// Valid until the next call.
  Result<multi_graph::Participant*> join(const std::string& name) {
    const auto found = std::ranges::find(participants_, name, &multi_graph::Participant::name);
    if (found != participants_.end()) return &*found;
    BRAID_ASSIGN(Graph graph, call_.other_graph(name));
    participants_.push_back({name, std::move(graph), write_.branch});
    return &participants_.back();
  }

  Status add(multi_graph::Statement statement) {
    BRAID_TRY(join(statement.graph));
    if (statement.language == Language::kSparql) {
      for (const std::string& name : multi_graph::graphs_named_in(statement)) BRAID_TRY(join(name));
    }
    statements_.push_back(std::move(statement));
    return Unit{};
  }

  Result<multi_graph::Committed> run() const {
    auto done = multi_graph::commit(participants_, statements_,
                                    {write_.key, write_.actor, write_.purpose, write_.all,
                                     write_.memory_bytes_max, write_.time_ms_max});
    const std::string* const graph = done ? nullptr : done.error().detail("graph");
    if (graph == nullptr ||
        (done.error().code() != ErrorCode::read_only && done.error().code() != ErrorCode::fenced))
      return done;
    return Error(ErrorCode::unavailable,
                 "this server is not the writer of all graphs of the transaction")
        .with("graph", *graph)
        .with("remedy", "retry with the same idempotency key");
  }

  const std::vector<multi_graph::Participant>& participants() const { return participants_; }

 private:
  Call& call_;
  MutateOptions write_;
  std::vector<multi_graph::Participant> participants_;
  std::vector<multi_graph::Statement> statements_;
};

Status read_participant(const Value::Object& given, multi_graph::Participant& out) {
  const auto count = [](const Value::Object& members, const char* name) -> Result<std::uint64_t> {
    const Value& value = *json::find(members, name);
    if (const auto* const large = value.as<std::uint64_t>()) return *large;
    const auto* const number = value.as<std::int64_t>();
    if (number == nullptr || *number < 0) return bad_field(name, "must not be negative");
    return static_cast<std::uint64_t>(*number);
  };
  if (const Value* const branch = json::find(given, "branch"))
    out.branch = *branch->as<std::string>();
  if (const Value* const head = json::find(given, "if_commit")) {
    const auto id = Ulid::parse(*head->as<std::string>());
    if (!id) return bad_field("if_commit", "must be a commit id");
    out.if_commit = CommitId{*id};
  }
  if (json::find(given, "if_version") != nullptr) {
    BRAID_ASSIGN(const std::uint64_t version, count(given, "if_version"));
    out.if_version = Version{version};
  }
  if (const Value* const fence = json::find(given, "fence")) {
    BRAID_ASSIGN(const std::uint64_t epoch, count(*fence->as<Value::Object>(), "epoch"));
    BRAID_ASSIGN(const std::uint64_t token, count(*fence->as<Value::Object>(), "token"));
    out.fence = Fence{epoch, token};
  }
  return Unit{};
}

multi_graph::Statement read_graph_statement(const Call& call, const Value::Object& given) {
  const auto text = [&](const char* name) { return json::member<std::string>(given, name); };
  multi_graph::Statement out{
      json::find(given, "graph") == nullptr ? call.text("graph") : text("graph"), text("query")};
  out.name = text("name");
  out.language = engine::language_in_transaction(out.text, engine::language_named(text("lang")));
  out.parameters = ops::parameters_of(json::member<Value::Object>(given, "params"));
  engine::note_plain_json(out.parameters,
                          out.language.value_or(engine::detect_language(out.text, Language::kGq)));
  return out;
}

Status handle_multi_graph(Call& call) {
  BRAID_ASSIGN(const MutateOptions write, requested_mutation(call));
  ServedTransaction transaction(call, write);
  for (const Value& item : json::member<Value::List>(call.fields(), "graphs")) {
    const Value::Object& given = *item.as<Value::Object>();
    BRAID_ASSIGN(auto* const participant,
                 transaction.join(json::member<std::string>(given, "graph")));
    BRAID_TRY(read_participant(given, *participant));
  }
  for (const Value& item : json::member<Value::List>(call.fields(), "statements"))
    BRAID_TRY(transaction.add(read_graph_statement(call, *item.as<Value::Object>())));
  BRAID_ASSIGN(const multi_graph::Committed committed, transaction.run());
  return call.reply(committed_value(transaction.participants(), committed));
}

Status handle_multi_graph_recovery(Call& call) {
  BRAID_TRY(call.authorise({Action::kAdmin}));
  std::vector<Graph> others;
  for (const std::string& name : call.other_graphs()) {
    if (auto other = call.other_graph(name)) others.push_back(*std::move(other));
  }
  using multi_graph::Recovery;
  const Recovery how = call.flag("roll_back") ? Recovery::kRollBack : Recovery::kAsDecided;
  BRAID_ASSIGN(const auto ended, multi_graph::recover(call.graph(), others, how));
  return call.reply(ops::ended_value(ended));
}

}  // namespace

Value::Object committed_value(const std::vector<multi_graph::Participant>& participants,
                              const multi_graph::Committed& committed) {
  Value::List graphs;
  for (const Receipt& receipt : committed.receipts) {
    graphs.emplace_back(
        with_row_counts(receipt, json::object({{"graph", participants[graphs.size()].name},
                                               {"commit", ops::commit_value(receipt.commit)},
                                               {"version", receipt.version.value},
                                               {"position", receipt.position.value}})));
  }
  Value::Object out = json::object({{"transaction", committed.transaction},
                                    {"key", committed.key},
                                    {"replayed", committed.replayed},
                                    {"graphs", std::move(graphs)}});
  Value::List results;
  for (std::size_t i = 0; i < committed.returned.size(); ++i) {
    const QueryResult& returned = committed.returned[i];
    if (returned.rows_unavailable) {
      results.emplace_back(json::object({{"statement", std::uint64_t{i + 1}},
                                         {"rows_unavailable", true},
                                         {"warning", returned.warnings.back()}}));
    }
    if (returned.columns.empty()) continue;
    Value::List rows;
    for (const auto& row : returned.rows) rows.emplace_back(Value::Object{returned.columns, row});
    results.emplace_back(
        json::object({{"statement", std::uint64_t{i + 1}}, {"rows", std::move(rows)}}));
  }
  if (!results.empty()) json::set(out, "results", std::move(results));
  Value::List warnings;
  for (const Receipt& receipt : committed.receipts) {
    for (Warning& text : engine::vector_warnings(receipt)) warnings.emplace_back(std::move(text));
  }
  if (!warnings.empty()) json::set(out, "warnings", std::move(warnings));
  return out;
}

shape::Fields spanning_update_shape() {
  shape::Fields receipt{
      shape::required(shape::text("graph", "The name of the graph")),
      shape::nullable(shape::text("commit", "The id of the commit; null if nothing changed"))};
  receipt = shape::join(shape::join(receipt, version_and_position_shape()), row_counts_shape());
  return {shape::text("transaction", "The id of a multi-graph transaction"),
          shape::text("key", "The idempotency key"),
          shape::flag("replayed", "Whether an earlier request with this key made the change"),
          shape::list(shape::object("graphs", receipt, "What the transaction did to each graph")),
          shape::list(shape::text("warnings", "About computed vectors; absent if there are none"))};
}

Status answer_spanning_update(Call& call, const multi_graph::Statement& update) {
  BRAID_ASSIGN(const WriteOptions write, call.write_options());
  ServedTransaction transaction(call, {write});
  BRAID_TRY(transaction.add(update));
  BRAID_ASSIGN(const multi_graph::Committed committed, transaction.run());
  Value::Object body = committed_value(transaction.participants(), committed);
  add_receipt(body, committed.receipts.front(), write);
  return call.reply(std::move(body));
}

void add_multi_graph_routes(Routes& routes) {
  using shape::Fields, shape::flag, shape::integer, shape::join, shape::list, shape::nullable,
      shape::object, shape::required, shape::text;
  const Fields statement{text("graph", "By default the graph of the path"),
                         required(text("query", "The text of the statement")),
                         text("name", "The query to run, if a .gq text has several"),
                         parameters_field(),
                         shape::choice("lang", {"gq", "cypher", "sparql"},
                                       "By default Cypher for a schemaless graph, otherwise gq")};
  const Fields graph{required(text("graph", "The name of the graph")),
                     text("branch", "The branch; that of the request by default"),
                     text("if_commit", "Write only if this commit is the head of the branch"),
                     integer("if_version", "Write only if the branch has this version"),
                     object("fence",
                            {required(integer("epoch", "The EPOCH of EPOCH:TOKEN")),
                             required(integer("token", "The TOKEN of EPOCH:TOKEN"))},
                            "A fencing token")};
  const Fields result{required(integer("statement", "The number of the statement, from 1")),
                      required(list(object("rows", {}, "The rows that it returned")))};
  routes.push_back(
      {.name = "multi_graph",
       .method = "POST",
       .path = "/graphs/{graph}/multi-graph",
       .summary = "Commit statements on several graphs atomically",
       .admission = Route::Admission::kWrite,
       .actions = {Action::kChange, Action::kRead, Action::kDomainRead},
       .commit_owners = {"apply"},
       .body = Route::Body::kJson,
       .request = join(
           {required(list(object("statements", statement, "The statements, which run in order"))),
            list(object("graphs", graph, "The branch and conditions of each graph")), all_field(),
            shape::branch()},
           limit_fields()),
       .response =
           join(spanning_update_shape(),
                {list(object("results", result, "An entry for each statement that returns rows"))}),
       .handle = handle_multi_graph});
  routes.push_back(
      {.name = "multi_graph_recover",
       .method = "POST",
       .path = "/graphs/{graph}/multi-graph/recover",
       .summary = "End the graph's interrupted multi-graph transaction",
       .admission = Route::Admission::kWrite,
       .actions = {Action::kAdmin},
       .commit_owners = {"apply"},
       .body = Route::Body::kJson,
       .request = {flag("roll_back", "Undo a decided transaction instead of completing it")},
       .response =
           {nullable(text("transaction", "The id of the transaction; null if there was none")),
            nullable(text("state", "The state of the transaction")),
            nullable(flag("applied", "Whether this graph keeps the transaction's changes"))},
       .handle = handle_multi_graph_recovery});
}

}  // namespace braid::api
