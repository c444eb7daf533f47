// SPDX-License-Identifier: Apache-2.0
// What Neo4j's clients ask about the server, its databases and the user. A name in capitals
// implements the clause of that name.
#include <algorithm>
#include <string>

#include "base/util/ascii.h"
#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "engine/core/graph_core.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "query/datum/convert.h"
#include "query/datum/functions/apoc_values.h"
#include "query/datum/temporal.h"
#include "query/lang/cypher/errors.h"

namespace braid::engine {
namespace {

constexpr const char* kDefaultDatabaseAlias = "neo4j";
constexpr const char* kSystemDatabaseName = "system";

/// Includes `system`. A graph without a server is the default database.
ServerDescription described_server(const StatementOrigin& origin) {
  using Database = ServerDescription::Database;
  const CallerPointer caller = Permit(origin.graph).caller();
  ServerDescription server{{Database{kDefaultDatabaseAlias, true}}, kDefaultDatabaseAlias};
  if (caller != nullptr && caller->describe_server) server = caller->describe_server();
  if (server.database.empty()) server.database = kSystemDatabaseName;
  if (std::ranges::count(server.databases, kSystemDatabaseName, &Database::name) == 0)
    server.databases.push_back({kSystemDatabaseName, false, false});
  std::ranges::sort(server.databases, {}, &Database::name);
  return server;
}

/// The other names by which a server finds it.
Value::List database_aliases(const ServerDescription& server,
                             const ServerDescription::Database& database) {
  Value::List aliases;
  const auto add = [&](const std::string& name) {
    if (std::ranges::count(server.databases, name, &ServerDescription::Database::name) == 0 &&
        std::ranges::count(aliases, Value(name)) == 0)
      aliases.emplace_back(name);
  };
  if (database.is_default) add(kDefaultDatabaseAlias);
  if (database.name.ends_with(".braid")) add(database.name.substr(0, database.name.rfind('.')));
  return aliases;
}

DateTime graph_creation_time(const StatementOrigin& origin) {
  return DateTime{static_cast<std::int64_t>(origin.graph_id.ulid.time_ms())};
}

Status emit_one_row(apoc::Routine& call, const std::vector<Value>& row) {
  return emit_values(call, runtime::Rows(1, row));
}

/// In the order of Neo4j's columns. Null stands for what Braid does not record.
Value::Object database_row(const ServerDescription& server,
                           const ServerDescription::Database& database) {
  const bool is_system = database.name == kSystemDatabaseName;
  Value::Object row =
      columnar::make_fields({{"name", database.name},
                             {"type", is_system ? "system" : "standard"},
                             {"aliases", database_aliases(server, database)},
                             {"access", is_system ? "read-only" : "read-write"},
                             {"databaseID", Value()},
                             {"serverID", Value()},
                             {"address", server.address.empty() ? Value() : Value(server.address)},
                             {"role", "primary"},
                             {"writer", database.is_writer},
                             {"requestedStatus", "online"},
                             {"currentStatus", "online"},
                             {"statusMessage", ""},
                             {"default", database.is_default},
                             {"home", database.is_default},
                             {"constituents", Value::List()}});
  for (const char* const name :
       {"currentPrimariesCount", "currentSecondariesCount", "requestedPrimariesCount",
        "requestedSecondariesCount", "creationTime", "lastStartTime", "lastStopTime", "store",
        "lastCommittedTxn", "replicationLag", "options"}) {
    row.names.emplace_back(name);
    row.values.emplace_back();
  }
  return row;
}

Status yield_databases(apoc::Routine& call, const StatementOrigin& origin) {
  const ServerDescription server = described_server(origin);
  for (const ServerDescription::Database& each : server.databases)
    BRAID_TRY(emit_one_row(call, database_row(server, each).values));
  return Unit{};
}

Status check_used_database(apoc::Routine& call, const StatementOrigin& origin) {
  const std::string_view name = call[0].is_null() ? "" : call[0].text();
  if (names_own_database(origin, name)) return Unit{};
  return Error(ErrorCode::unsupported, "USE cannot switch to " + cypher::cited(name))
      .with("construct", "USE")
      .with("remedy", "name the graph and the branch in the session or the request");
}

/// The actor and its groups, followed by `rest`.
Status emit_user(apoc::Routine& call, const StatementOrigin& origin, std::vector<Value> rest) {
  const CallerPointer caller = Permit(origin.graph).caller();
  const std::vector<std::string> groups = described_server(origin).groups;
  rest.insert(rest.begin(),
              {caller == nullptr || caller->actor.empty() ? Value() : Value(caller->actor),
               Value(Value::List(groups.begin(), groups.end()))});
  return emit_one_row(call, rest);
}

Status yield_shown_user(apoc::Routine& call, const StatementOrigin& origin) {
  return emit_user(call, origin, {false, false, Value()});
}

Status yield_user_with_flags(apoc::Routine& call, const StatementOrigin& origin) {
  return emit_user(call, origin, std::vector<Value>(1, Value(Value::List())));
}

Status yield_database_info(apoc::Routine& call, const StatementOrigin& origin) {
  std::string name = described_server(origin).database;
  if (!origin.branch.empty() && origin.branch != manifest::kMainBranch) name += '/' + origin.branch;
  return emit_one_row(
      call, {origin.graph_id.to_string(), name, columnar::to_text(graph_creation_time(origin))});
}

Status yield_server_info(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  return emit_one_row(call, {Value(), kSystemDatabaseName, Value()});
}

/// Clients choose their statements by the first row, which many of them find by its name.
Status yield_components(apoc::Routine& call, const StatementOrigin& origin) {
  const auto add = [&call](const char* name, const char* version) {
    return emit_one_row(call, {name, Value::List(1, Value(version)), "community"});
  };
  BRAID_TRY(add("Neo4j Kernel", functions::kCompatibleVersion));
  if (described_server(origin).has_single_component) return Unit{};
  return add("Braid", BRAID_VERSION);
}

template <bool HasFilter>
Status yield_client_settings(apoc::Routine& call, const StatementOrigin& origin) {
  const std::string wanted =
      HasFilter && !call[0].is_null() ? base::lower_case(call[0].text()) : "";
  const auto add = [&](const std::string& name, const char* meaning,
                       const std::string& value) -> Status {
    if (name.find(wanted) == std::string::npos) return Unit{};
    return emit_one_row(call, {name, meaning, value, false});
  };
  BRAID_TRY(add("client.allow_telemetry", "Whether tools may send usage data", "false"));
  const ServerDescription server = described_server(origin);
  for (const ServerDescription::Database& each : server.databases) {
    if (each.is_default)
      BRAID_TRY(
          add("initial.dbms.default_database", "For a client that names no graph", each.name));
  }
  return Unit{};
}

Error without_transactions(const char* clause) {
  return Error(ErrorCode::unsupported,
               std::string(clause) + " needs a connection to a graph of a server, by Bolt or HTTP")
      .with("reason", "UnsupportedAdministrationCommand")
      .with("remedy", "connect to a server, and name a graph as the database");
}

/// Omits a member that Cypher cannot hold, so that one client cannot make the whole list fail.
datum::Datum metadata_map(const ServerTransaction& transaction) {
  datum::Datum::Map entries;
  const Value::Object* const given = transaction.metadata.get();
  for (std::size_t i = 0; given != nullptr && i < given->names.size(); ++i) {
    const auto alone =
        datum::from_value(Value::Object{{given->names[i]}, Value::List(1, given->values[i])});
    if (alone) entries.push_back(alone->entries().front());
  }
  return datum::Datum::map(std::move(entries));
}

Status yield_transactions(apoc::Routine& call, const StatementOrigin& origin) {
  using apoc::text_value;
  using datum::Datum;
  const Permit permit(origin.graph);
  const CallerPointer& caller = permit.caller();
  if (caller == nullptr || !caller->list_transactions)
    return without_transactions("SHOW TRANSACTIONS");
  BRAID_ASSIGN(const apoc::Names wanted, apoc::names_in(call[0]));
  BRAID_ASSIGN(const auto all, caller->list_transactions());
  // The literals of a statement, and metadata, may be data of any row, branch or scope.
  BRAID_ASSIGN(const bool reads_rows, permit.allows(need::all_rows()));
  BRAID_ASSIGN(const bool reads_branches, permit.allows(need::all_branches()));
  BRAID_ASSIGN(const bool reads_domains, permit.allows(need::domain_read("", "")));
  BRAID_ASSIGN(GraphCore* const core, permit.core({need::checked_by("list_transactions")}));
  const Datum database = text_value(described_server(origin).database);
  for (const ServerTransaction& each : all) {
    if (!call[0].is_null() && std::ranges::count(wanted, each.id) == 0) continue;
    const bool is_shown =
        reads_rows && reads_branches && (reads_domains || !each.may_change_domains);
    const DateTime began{core->env().clock.now_ms() - each.age_ms};
    const temporal::Duration age{.seconds = each.age_ms / 1000,
                                 .nanos = each.age_ms % 1000 * 1'000'000};
    BRAID_TRY(
        call.emit({database, text_value(each.id), text_value(each.request_id), Datum(), Datum(),
                   text_value(each.actor), is_shown ? text_value(each.statement) : Datum(),
                   text_value(columnar::to_text(began)), text_value("Running"),
                   datum::from_temporal(age), is_shown ? metadata_map(each) : Datum()}));
  }
  return Unit{};
}

Status terminate_transactions(apoc::Routine& call, const StatementOrigin& origin) {
  const CallerPointer caller = Permit(origin.graph).caller();
  if (caller == nullptr || !caller->terminate_transaction || !caller->list_transactions)
    return without_transactions("TERMINATE TRANSACTION");
  if (origin.root == nullptr || origin.merged) {  // a write or a check may run several times
    return Error(ErrorCode::unsupported, "TERMINATE TRANSACTION cannot be part of a write")
        .with("remedy", "run it on its own");
  }
  BRAID_ASSIGN(const apoc::Names ids, apoc::names_in(call[0]));
  BRAID_ASSIGN(const auto all, caller->list_transactions());
  for (const std::string& id : ids) {
    const auto found = std::ranges::find(all, id, &ServerTransaction::id);
    BRAID_ASSIGN(const bool is_ended,
                 found == all.end() ? Result<bool>(false) : caller->terminate_transaction(id));
    BRAID_TRY(
        emit_one_row(call, {id, is_ended ? Value(found->actor) : Value(),
                            is_ended ? "Transaction terminated." : "Transaction not found."}));
  }
  return Unit{};
}

}  // namespace

std::string database_name(const StatementOrigin& origin) {
  const bool is_plain = origin.branch.empty() || origin.branch == manifest::kMainBranch;
  return described_server(origin).database + (is_plain ? "" : "/" + origin.branch);
}

bool names_own_database(const StatementOrigin& origin, std::string_view name) {
  const std::size_t slash = name.find('/');
  const std::string graph(name.substr(0, slash));
  const std::string_view branch = slash == std::string_view::npos
                                      ? std::string_view(manifest::kMainBranch)
                                      : name.substr(slash + 1);
  const ServerDescription server = described_server(origin);
  const auto is_own = [&](const ServerDescription::Database& each) {
    return each.name == server.database &&
           (each.name == graph ||
            std::ranges::count(database_aliases(server, each), Value(graph)) > 0);
  };
  return !branch.empty() && branch == origin.branch &&
         std::ranges::any_of(server.databases, is_own);
}

apoc::Procedures server_readers() {
  using datum::Type;
  using Results = std::vector<algebra::ProcedureSignature::Field>;
  Results databases;
  const Value::Object sample = database_row({}, {});
  for (const std::string& name : sample.names) databases.push_back({name});
  const Results user = {{"user", Type::string},
                        {"roles", Type::list},
                        {"passwordChangeRequired", Type::boolean},
                        {"suspended", Type::boolean},
                        {"home", Type::string}};
  const Results flagged = {
      {"username", Type::string}, {"roles", Type::list}, {"flags", Type::list}};
  const Results info = {
      {"id", Type::string}, {"name", Type::string}, {"creationDate", Type::string}};
  const Results settings = {{"name", Type::string},
                            {"description", Type::string},
                            {"value", Type::string},
                            {"dynamic", Type::boolean}};
  Results transactions;
  for (const char* const name :
       {"database", "transactionId", "currentQueryId", "connectionId", "clientAddress", "username",
        "currentQuery", "startTime", "status"})
    transactions.push_back({name, Type::string});
  transactions.push_back({"elapsedTime", Type::duration});
  transactions.push_back({"metaData", Type::map});
  const Results components = {
      {"name", Type::string}, {"versions", Type::list}, {"edition", Type::string}};
  const Results terminated = {
      {"transactionId", Type::string}, {"username", Type::string}, {"message", Type::string}};
  const Results ids = {{"ids", Type::null}};
  return {define_reader({"SHOW TRANSACTIONS", ids, 0, transactions}, yield_transactions),
          define_reader({"TERMINATE TRANSACTIONS", ids, 1, terminated}, terminate_transactions),
          define_reader({"SHOW DATABASES", {}, 0, databases}, yield_databases),
          define_reader({"SHOW CURRENT USER", {}, 0, user}, yield_shown_user),
          define_reader({"USE", {{"name", Type::string}}, 1, {}}, check_used_database),
          define_reader({"db.info", {}, 0, info}, yield_database_info),
          define_reader({"dbms.components", {}, 0, components}, yield_components),
          define_reader({"dbms.info", {}, 0, info}, yield_server_info),
          define_reader({"dbms.showCurrentUser", {}, 0, flagged}, yield_user_with_flags),
          define_reader({"dbms.clientConfig", {}, 0, settings}, yield_client_settings<false>),
          define_reader({"dbms.listConfig", {{"searchString", Type::string}}, 0, settings},
                        yield_client_settings<true>)};
}

}  // namespace braid::engine
