// SPDX-License-Identifier: Apache-2.0
// braid transaction run, list, recover, settle
#include <map>
#include <utility>

#include "clients/cli/graph_set.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/query_input.h"
#include "clients/cli/words.h"
#include "engine/api/multi_graph_routes.h"
#include "formats/json/json.h"

namespace braid::cli::transaction_group {
namespace {

constexpr Option kOn{
    .name = "--on",
    .value = "GRAPH TEXT",
    .help = "A graph, as [NAME=]LOCATION or an earlier NAME, and a statement or @FILE; repeatable",
    .is_required = true,
    .repeats = true,
    .value_count = 2};
constexpr Option kWith{
    .name = "--with",
    .value = "GRAPH",
    .help = "A further graph, which SPARQL calls <urn:braid:db:NAME>; repeatable",
    .repeats = true};
constexpr Option kVersions{
    .name = "--if-version",
    .value = "GRAPH N",
    .help = "Write only if the branch head of this graph has this version; repeatable",
    .repeats = true,
    .value_count = 2};
constexpr Option kRollBack{.name = "--roll-back",
                           .help = "Undo a decided transaction instead of completing it"};
constexpr Option kTransaction{
    .name = "TRANSACTION", .help = "The id from braid transaction list", .is_required = true};

struct Request {
  GraphSet graphs;
  std::vector<multi_graph::Statement> statements = {};
  /// By the index of the graph.
  std::map<std::size_t, Version> versions = {};
};

std::string check_pairs(const Arguments& arguments) {
  if (arguments.texts(kOn).size() % 2 != 0) return "--on needs a graph and a statement";
  const std::vector<std::string> words = arguments.texts(kVersions);
  for (std::size_t i = 0; i < words.size(); i += 2) {
    if (i + 1 == words.size() || !count_of(words[i + 1]))
      return "--if-version needs a graph and a number";
  }
  return "";
}

Result<Request> read_request(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Parameters parameters, read_parameters(context));
  Request request{GraphSet(context)};
  std::vector<std::string> words = arguments.texts(kOn);
  for (std::size_t i = 0; i < words.size(); i += 2) {
    BRAID_ASSIGN(const std::size_t index, request.graphs.add(words[i]));
    std::string& text = words[i + 1];
    Arguments own = arguments;
    if (text.starts_with('@')) {
      own.set(kQueryFile, {text.substr(1)});
      BRAID_ASSIGN(text, context.read_input(own.text(kQueryFile), query_bytes_max(own)));
    }
    request.statements.push_back(
        {request.graphs.members()[index].name, text, parameters, stated_language(own)});
  }
  for (const std::string& word : arguments.texts(kWith)) BRAID_TRY(request.graphs.add(word));
  words = arguments.texts(kVersions);
  for (std::size_t i = 0; i < words.size(); i += 2) {
    BRAID_ASSIGN(const std::size_t index, request.graphs.add(words[i]));
    request.versions[index] = Version{count_of(words[i + 1]).value_or(0)};
  }
  return request;
}

Status print_transaction(Context& context, const Value::Object& receipt) {
  Value::Object head;
  for (const char* name : {"transaction", "key", "replayed"}) {
    if (const Value* const value = json::find(receipt, name)) json::set(head, name, *value);
  }
  std::string text = object_lines(head);
  for (const char* name : {"graphs", "results"}) {
    for (const Value& item : json::member<Value::List>(receipt, name)) {
      if (const auto* const members = item.as<Value::Object>())
        text += "\n" + object_lines(*members);
    }
  }
  return context.print_committed(receipt, text);
}

Status commit_locally(Context& context, const Request& request) {
  const WriteOptions write = write_options_of(context.arguments());
  BRAID_ASSIGN(std::vector<Graph> graphs, request.graphs.open());
  std::vector<multi_graph::Participant> participants;
  participants.reserve(graphs.size());
  for (std::size_t i = 0; i < graphs.size(); ++i)
    participants.push_back(
        {request.graphs.members()[i].name, graphs[i], write.branch, {}, {}, write.fence});
  for (const auto& [index, version] : request.versions) participants[index].if_version = version;
  BRAID_ASSIGN(
      const multi_graph::Committed committed,
      multi_graph::commit(participants, request.statements,
                          {write.key, write.actor, write.purpose, context.arguments().has(kYes)}));
  BRAID_TRY(print_transaction(context, api::committed_value(participants, committed)));
  for (Graph& graph : graphs) BRAID_TRY(context.close(graph));
  return Unit{};
}

Value::Object request_body(const Request& request, const WriteOptions& write) {
  Value::List graphs;
  for (const GraphSet::Member& member : request.graphs.members()) {
    Value::Object item = json::object({{"graph", member.name}});
    if (const auto found = request.versions.find(graphs.size()); found != request.versions.end())
      json::set(item, "if_version", found->second.value);
    if (write.fence)
      json::set(item, "fence",
                json::object({{"epoch", write.fence->epoch}, {"token", write.fence->token}}));
    graphs.emplace_back(std::move(item));
  }
  Value::List statements;
  for (const multi_graph::Statement& one : request.statements) {
    Value::Object values;
    for (const auto& [name, value] : one.parameters) json::set(values, name, value);
    Value::Object item =
        json::object({{"graph", one.graph}, {"query", one.text}, {"params", values}});
    if (one.language)
      json::set(item, "lang", std::string(kLanguageNames[static_cast<std::size_t>(*one.language)]));
    statements.emplace_back(std::move(item));
  }
  return json::object({{"graphs", graphs}, {"statements", statements}, {"branch", write.branch}});
}

Status commit_remotely(Context& context, const Request& request) {
  WriteOptions write = write_options_of(context.arguments());
  const env::Env& machine = env::real_env();
  if (write.key.empty()) write.key = env::make_ulid(machine.clock, machine.random).to_string();
  Value::Object body = request_body(request, write);
  json::set(body, "all", context.arguments().has(kYes));
  env::HttpHeaders headers{{"idempotency-key", write.key}};
  if (!write.purpose.empty()) headers["braid-purpose"] = write.purpose;
  BRAID_ASSIGN(const auto server, request.graphs.endpoint(request.graphs.members()[0].location));
  const auto receipt = server.exchange_json("/graphs/" + server.graph_name + "/multi-graph",
                                            json::to_text(body), headers);
  if (receipt) return print_transaction(context, *receipt);
  // The response may have been lost, so a retry needs the key.
  const Error& error = receipt.error();
  const bool needs_key = error.kind() == ErrorKind::kUnavailable && error.detail("key") == nullptr;
  return needs_key ? error.with("key", write.key) : error;
}

Result<int> run_statements(Context& context) {
  BRAID_ASSIGN(const Request request, read_request(context));
  const Status done = request.graphs.is_remote() ? commit_remotely(context, request)
                                                 : commit_locally(context, request);
  if (done) return 0;
  if (const std::string* const number = done.error().detail("statement")) {
    if (const std::size_t index = count_of(*number).value_or(0) - 1;
        index < request.statements.size())
      context.set_source({"statement " + *number, request.statements[index].text});
  }
  if (done.error().code() == ErrorCode::confirmation_required)
    return done.error().with("remedy", "add --yes");
  return done.error();
}

/// After a crash, readers of a directory miss the last record until a writer has opened it.
Status publish_last_record(const Context& context) {
  const std::string location = graph_of(context.arguments());
  if (context.served() != nullptr || has_url_scheme(location)) return Unit{};
  BRAID_ASSIGN(const Graph reader, Graph::open(location, {.read_only = true}));
  BRAID_ASSIGN(const bool is_behind, reader.awaits_recovery());
  if (!is_behind) return Unit{};
  BRAID_ASSIGN(Graph writer, Graph::open(location, {.lock_wait_ms = 0}));
  return writer.close();
}

Result<int> run_list(Context& context) {
  static_cast<void>(publish_last_record(context).ok());  // otherwise the next call prints a note
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const auto info, multi_graph::unfinished(graph));
  QueryResult result;
  result.columns = {"transaction", "state", "applied", "branch", "prepared", "graphs", "graph_ids"};
  if (info) {
    Value::List names;
    Value::List ids;
    for (const auto& member : info->members) {
      names.emplace_back(member.name);
      ids.emplace_back(member.graph_id);
    }
    result.rows.push_back({info->transaction, info->state, info->is_applied, info->branch,
                           DateTime{info->prepared_ms}, names, ids});
  }
  BRAID_TRY(context.print_rows(result));
  return 0;
}

Result<int> run_recover(Context& context) {
  const Arguments& arguments = context.arguments();
  const bool rolls_back = arguments.has(kRollBack);
  GraphSet set(context);
  BRAID_TRY(set.add(graph_of(arguments)));
  for (const std::string& word : arguments.texts(kWith)) BRAID_TRY(set.add(word));
  std::vector<Graph> graphs;
  if (!set.is_remote()) {
    BRAID_ASSIGN(graphs, set.open());
  }
  const auto recover = [&](std::size_t i) -> Result<Value::Object> {
    if (set.is_remote()) {
      BRAID_ASSIGN(const auto server, set.endpoint(set.members()[i].location));
      return server.exchange_json("/graphs/" + server.graph_name + "/multi-graph/recover",
                                  json::to_text(json::object({{"roll_back", rolls_back}})));
    }
    using multi_graph::Recovery;
    BRAID_ASSIGN(const auto info,
                 multi_graph::recover(graphs[i], graphs,
                                      rolls_back ? Recovery::kRollBack : Recovery::kAsDecided));
    return api::ended_value(info);
  };
  QueryResult result;
  result.columns = {"transaction", "state"};
  for (std::size_t i = 0; i < set.members().size(); ++i) {
    BRAID_ASSIGN(const Value::Object ended, recover(i));
    if (const Value* const id = json::find(ended, "transaction"))
      result.rows.push_back({*id, json::member<std::string>(ended, "state")});
  }
  BRAID_TRY(context.print_rows(result));
  for (Graph& graph : graphs) BRAID_TRY(context.close(graph));
  return 0;
}

Result<int> run_settle(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_TRY(context.confirm(
      "this graph keeps its present rows, so the transaction may stay partly applied"));
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const auto info,
                 multi_graph::settle(graph, arguments.text(kTransaction), arguments.text(kActor)));
    if (!info)
      context.note("nothing was settled: the graph has no unfinished transaction with this id");
    return context.print_object(api::ended_value(info));
  });
}

}  // namespace

void declare(Commands& commands) {
  constexpr std::string_view kExample =
      "braid transaction run --on eu.braid @debit.cypher --on us.braid @credit.cypher";
  commands.push_back({.name = "transaction",
                      .summary = "Change several graphs atomically",
                      .examples = {kExample}});
  commands.push_back(
      {.name = "transaction run",
       .summary = "Commit statements on several graphs, or on none",
       .examples = {kExample},
       .options = options(
           kOn, kWith,
           kLanguage.with_help("gq, cypher or sparql (default: by file suffix or kind of graph)"),
           kParameters.with_help("The parameters of all statements, as a JSON object"),
           kParametersFile, kBranch.with_help("The branch to use in every graph"), kVersions,
           kFence, kYes.with_help("Allow statements that update or delete all rows of a type"),
           kWriteOptions),
       .check = check_pairs,
       .run = run_statements});
  commands.push_back({.name = "transaction list",
                      .summary = "Show a graph's unfinished multi-graph transaction",
                      .examples = {"braid transaction list us.braid"},
                      .options = options(kGraph, kRowOptions),
                      .run = run_list});
  commands.push_back(
      {.name = "transaction recover",
       .summary = "Complete or roll back interrupted multi-graph transactions",
       .examples = {"braid transaction recover eu.braid --with us.braid"},
       .options = options(kGraph, kWith.with_help("Another graph of the transaction; repeatable"),
                          kRollBack, kLockOptions, kRowOptions),
       .run = run_recover});
  commands.push_back(
      {.name = "transaction settle",
       .summary = "Release one graph from a transaction that cannot be recovered",
       .examples = {"braid transaction settle us.braid 01KDN0V7Q8Z3T5M2X9C4B6R1HW --yes"},
       .options = options(kGraph, kTransaction, kYes, kActor, kLockOptions),
       .run = run_settle});
}

}  // namespace braid::cli::transaction_group
