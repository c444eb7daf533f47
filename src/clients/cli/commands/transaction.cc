// SPDX-License-Identifier: Apache-2.0
// braid transaction run, recover
#include <map>
#include <utility>

#include "clients/cli/graph_set.h"
#include "clients/cli/groups.h"
#include "engine/api/multi_graph_routes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/groups/multi_graph.h"
#include "engine/operations/query_input.h"
#include "engine/operations/words.h"
#include "engine/statements/parameter_notation.h"
#include "engine/statements/stored_rows.h"
#include "formats/json/json.h"

namespace braid::cli::transaction_group {
namespace {

constexpr Field kOn{
    .name = "on",
    .placeholder = "GRAPH TEXT",
    .help = "A graph, as [NAME=]LOCATION or an earlier NAME, and a statement or @FILE; repeatable",
    .is_required = true,
    .repeats = true,
    .value_count = 2};
constexpr Field kWith{.name = "with",
                      .placeholder = "GRAPH",
                      .help = "A further graph, which SPARQL calls <urn:braid:db:NAME>; repeatable",
                      .repeats = true};
constexpr Field kVersions{
    .name = "if_version",
    .placeholder = "GRAPH N",
    .help = "Write only if the branch head of this graph has this version; repeatable",
    .repeats = true,
    .value_count = 2};
constexpr Field kRollBack =
    ops::flag_field("roll_back", "Undo a decided transaction instead of completing it");

struct Request {
  GraphSet graphs;
  std::vector<multi_graph::Statement> statements = {};
  /// By the index of the graph.
  std::map<std::size_t, Version> versions = {};
};

base::MarkedText check_pairs(const Arguments& arguments) {
  if (arguments.texts(kOn).size() % 2 != 0) return "--on needs a graph and a statement";
  const std::vector<std::string> words = arguments.texts(kVersions);
  for (std::size_t i = 0; i < words.size(); i += 2) {
    if (i + 1 == words.size() || !ops::count_of(words[i + 1]))
      return "--if-version needs a graph and a number";
  }
  return "";
}

Result<Request> read_request(Context& context) {
  const Arguments& arguments = context.arguments();
  BRAID_ASSIGN(const Parameters parameters, ops::read_parameters(context));
  Request request{GraphSet(context)};
  std::vector<std::string> words = arguments.texts(kOn);
  for (std::size_t i = 0; i < words.size(); i += 2) {
    BRAID_ASSIGN(const std::size_t index, request.graphs.add(words[i]));
    std::string& text = words[i + 1];
    Arguments own = arguments;
    if (text.starts_with('@')) {
      own.set(ops::kQueryFile, {text.substr(1)});
      BRAID_ASSIGN(text, context.read_input(own.text(ops::kQueryFile), ops::query_bytes_max(own)));
    }
    request.statements.push_back(
        {request.graphs.members()[index].name, text, parameters,
         engine::language_in_transaction(text, ops::stated_language(own))});
    auto& statement = request.statements.back();
    engine::note_plain_json(
        statement.parameters,
        statement.language.value_or(engine::detect_language(text, Language::kGq)));
  }
  for (const std::string& word : arguments.texts(kWith)) BRAID_TRY(request.graphs.add(word));
  words = arguments.texts(kVersions);
  for (std::size_t i = 0; i < words.size(); i += 2) {
    BRAID_ASSIGN(const std::size_t index, request.graphs.add(words[i]));
    request.versions[index] = Version{ops::count_of(words[i + 1]).value_or(0)};
  }
  return request;
}

Status print_transaction(Context& context, const Value::Object& receipt) {
  Value::Object head;
  for (const char* name : {"transaction", "key", "replayed"}) {
    if (const Value* const value = json::find(receipt, name)) json::set(head, name, *value);
  }
  std::string text = ops::object_lines(head);
  for (const char* name : {"graphs", "results"}) {
    for (const Value& item : json::member<Value::List>(receipt, name)) {
      if (const auto* const members = item.as<Value::Object>())
        text += "\n" + ops::object_lines(*members);
    }
  }
  return context.reply_committed(receipt, text);
}

Status commit_locally(Context& context, const Request& request) {
  const WriteOptions write = ops::write_options_of(context.arguments());
  BRAID_ASSIGN(std::vector<Graph> graphs, request.graphs.open());
  std::vector<multi_graph::Participant> participants;
  participants.reserve(graphs.size());
  for (std::size_t i = 0; i < graphs.size(); ++i)
    participants.push_back(
        {request.graphs.members()[i].name, graphs[i], write.branch, {}, {}, write.fence});
  for (const auto& [index, version] : request.versions) participants[index].if_version = version;
  BRAID_ASSIGN(const multi_graph::Committed committed,
               multi_graph::commit(
                   participants, request.statements,
                   {write.key, write.actor, write.purpose, context.arguments().has(ops::kYes)}));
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
    if (one.language) json::set(item, "lang", std::string(engine::language_name(*one.language)));
    statements.emplace_back(std::move(item));
  }
  return json::object({{"graphs", graphs}, {"statements", statements}, {"branch", write.branch}});
}

Status commit_remotely(Context& context, const Request& request) {
  WriteOptions write = ops::write_options_of(context.arguments());
  const env::Env& machine = env::real_env();
  if (write.key.empty())
    write.key = std::string(engine::kGeneratedKeyPrefix) +
                env::make_ulid(machine.clock, machine.random).to_string();
  Value::Object body = request_body(request, write);
  json::set(body, "all", context.arguments().has(ops::kYes));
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

Status run_statements(Context& context) {
  BRAID_ASSIGN(const Request request, read_request(context));
  const Status done = request.graphs.is_remote() ? commit_remotely(context, request)
                                                 : commit_locally(context, request);
  if (done) return Unit{};
  if (const std::string* const number = done.error().detail("statement")) {
    if (const std::size_t index = ops::count_of(*number).value_or(0) - 1;
        index < request.statements.size())
      context.set_source({"statement " + *number, request.statements[index].text});
  }
  if (done.error().code() == ErrorCode::confirmation_required)
    return done.error().with("remedy", "add --yes");
  return done.error();
}

Status run_recover(Context& context) {
  const Arguments& arguments = context.arguments();
  const bool rolls_back = arguments.has(kRollBack);
  GraphSet set(context);
  BRAID_TRY(set.add(ops::graph_of(arguments)));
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
    return ops::ended_value(info);
  };
  QueryResult result;
  result.columns = {"transaction", "state"};
  for (std::size_t i = 0; i < set.members().size(); ++i) {
    BRAID_ASSIGN(const Value::Object ended, recover(i));
    if (const Value* const id = json::find(ended, "transaction"))
      result.rows.push_back({*id, json::member<std::string>(ended, "state")});
  }
  BRAID_TRY(context.reply_rows(result));
  for (Graph& graph : graphs) BRAID_TRY(context.close(graph));
  return Unit{};
}

}  // namespace

void declare(Commands& commands) {
  constexpr std::string_view kExample =
      "braid transaction run --on eu.braid @debit.cypher --on us.braid @credit.cypher";
  commands.insert(
      position_of(commands, "transaction list"),
      {.name = "transaction run",
       .summary = "Commit statements on several graphs, or on none",
       .examples = {kExample},
       .fields = ops::fields(
           kOn, kWith,
           ops::kLanguage.with_help(
               "gq, cypher or sparql (default: by file suffix or kind of graph)"),
           ops::kParameters.with_help("The parameters of all statements, as a JSON object"),
           ops::kParametersFile, ops::kBranch.with_help("The branch to use in every graph"),
           kVersions, ops::kFence,
           ops::kYes.with_help("Allow statements that update or delete all rows of a type"),
           ops::kWriteFields),
       .check = check_pairs,
       .run = in_terminal<run_statements>});
  commands.insert(position_of(commands, "transaction settle"),
                  {.name = "transaction recover",
                   .summary = "Complete or roll back interrupted multi-graph transactions",
                   .examples = {"braid transaction recover eu.braid --with us.braid"},
                   .fields = ops::fields(
                       ops::kGraph, kWith.with_help("Another graph of the transaction; repeatable"),
                       kRollBack, ops::kLockFields, ops::kRowFields),
                   .run = in_terminal<run_recover>});
}

}  // namespace braid::cli::transaction_group
