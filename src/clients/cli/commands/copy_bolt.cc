// SPDX-License-Identifier: Apache-2.0
// braid copy bolt://...
// This is not in the table of operations, so no request to a server can make it connect anywhere.
#include <fmt/format.h>

#include "base/env/terminal.h"
#include "base/value/fields.h"
#include "braid/schemaless.h"
#include "clients/cli/bolt/source_declarations.h"
#include "clients/cli/bolt/source_rows.h"
#include "clients/cli/groups.h"
#include "engine/admin/transfer/staged_graph.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/groups/backup.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "formats/json/json.h"

namespace braid::cli::copy_bolt_group {
namespace {

constexpr std::uint32_t kDefaultTimeoutMs = 120'000;
constexpr Field kTimeout = ops::seconds_field(
    "timeout", "Fail if a Bolt source sends nothing for this time (default: 120)");

struct Copied {
  CopiedRows rows;
  std::uint64_t constraints = 0;
  std::uint64_t indexes = 0;
  std::vector<Omission> omissions;
};

const Command& copy_of_graph() { return *ops::find_operation(ops::all_operations(), {"copy"}); }

base::MarkedText check_copy(const Arguments& arguments) {
  if (arguments.has(kTimeout) && !BoltUrl::has_scheme(ops::graph_of(arguments)))
    return "--timeout requires a bolt:// or neo4j:// source";
  return copy_of_graph().check(arguments);
}

/// It has its own connection, because a refusal of the call would end the copy's transaction.
Result<std::string> read_schema_text(const BoltUrl& url, std::uint32_t timeout_ms) {
  BRAID_ASSIGN(BoltClient source, BoltClient::open(url, timeout_ms));
  BRAID_ASSIGN(const auto rows,
               source.all_rows("CALL braid.schema.show() YIELD value RETURN value.schema AS text"));
  BRAID_TRY(source.finish());
  if (rows.empty()) return unexpected_response("a schema without text");
  return std::string(json::text_in(rows.front(), "text"));
}

Status copy_database(ops::Call& call, const BoltUrl& url, Graph& graph, Copied& copied) {
  const auto timeout_ms =
      ops::milliseconds_of(call.arguments(), kTimeout).value_or(kDefaultTimeoutMs);
  BRAID_ASSIGN(BoltClient source, BoltClient::open(url, timeout_ms));
  BRAID_ASSIGN(auto constraints, source.all_rows("SHOW CONSTRAINTS YIELD *"));
  const Result<std::string> schema =
      source.is_braid() ? read_schema_text(url, timeout_ms) : std::string();
  if (schema) remove_planned_keys(*schema, constraints);
  BRAID_ASSIGN(const auto indexes, source.all_rows("SHOW INDEXES YIELD *"));
  WriteOptions write;
  write.actor = call.arguments().text(ops::kActor);
  write.purpose = "copy of " + url.printable();
  // A unique constraint that is declared later would hold all its rows in memory.
  BRAID_ASSIGN(copied.constraints, copy_constraints(constraints, graph, write, copied.omissions));
  BRAID_ASSIGN(copied.rows, copy_source_rows(call, source, graph, write));
  BRAID_ASSIGN(copied.indexes, copy_indexes(indexes, graph, write, copied.omissions));
  if (source.is_braid()) {
    const Status plans = schema ? copy_load_plans(*schema, graph, write) : schema.error();
    if (!plans) copied.omissions.push_back({"plan", url.printable(), plans.error().message()});
    copied.omissions.push_back(
        {"schema", url.printable(),
         "if this Braid graph is typed, the copy lacks its types and annotations, such as @key and "
         "@unique; copy its directory or storage URL to keep them and its history"});
  }
  return Unit{};
}

Status report_copy(ops::Call& call, const CopyReport& report, const Copied& copied) {
  Value::Object object = columnar::make_fields({{"graph", report.graph.to_string()},
                                                {"commit", ops::commit_value(report.point.commit)},
                                                {"nodes", copied.rows.nodes},
                                                {"edges", copied.rows.edges},
                                                {"constraints", copied.constraints},
                                                {"indexes", copied.indexes}});
  const bool is_json = ops::wants_json(call.arguments());
  Value::List omissions;
  for (const auto& [kind, name, reason] : copied.omissions) {
    omissions.emplace_back(
        columnar::make_fields({{"kind", kind}, {"name", name}, {"reason", reason}}));
    if (!is_json)
      call.note("not_copied",
                ops::printable(fmt::format("{} not copied: {}: {}", kind, name, reason)));
    if (kind == "constraint") call.set_failure(ErrorCode::unsupported);
  }
  if (is_json) ops::append_field(object, "not_copied", std::move(omissions));
  BRAID_TRY(call.reply(std::move(object)));
  if (call.failure())
    call.note("not_copied", "the graph was created with all rows, but lacks constraints");
  return Unit{};
}

Status run_copy(ops::Call& call) {
  const Arguments& arguments = call.arguments();
  if (!BoltUrl::has_scheme(ops::graph_of(arguments))) return copy_of_graph().run(call);
  call.set_begun();  // the source has no state store to rebuild for a second run
  BRAID_ASSIGN(BoltUrl url, BoltUrl::parse(ops::graph_of(arguments)));
  if (!url.user) url.user = env::environment_variable("NEO4J_USERNAME");
  if (!url.password) url.password = env::environment_variable("NEO4J_PASSWORD");
  CopyOptions options = ops::backup_group::copy_options(call);
  options.open.process_name = "braid copy from Bolt";
  Copied copied;
  BRAID_ASSIGN(
      const CopyReport report,
      engine::transfer::create_staged_graph(
          arguments.text(ops::backup_group::kDestination), kSchemaless, arguments.text(ops::kActor),
          options, [&](Graph& graph) { return copy_database(call, url, graph, copied); }));
  return report_copy(call, report, copied);
}

}  // namespace

void declare(Commands& commands) {
  Command& copy = *position_of(commands, "copy");
  copy.summary = "Copy a graph with its history, or a Bolt database, to a new graph";
  copy.examples.emplace_back("braid copy bolt://localhost:7687/neo4j movies.braid");
  copy.fields.push_back(kTimeout);
  copy.check = check_copy;
  copy.run = run_copy;
}

}  // namespace braid::cli::copy_bolt_group
