// SPDX-License-Identifier: Apache-2.0
// Operations: source list, set, drop, inputs.
#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/quoting.h"
#include "engine/core/sources.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/field_values.h"
#include "engine/operations/input_options.h"
#include "engine/operations/refresh.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "storage/schema/catalog.h"
#include "storage/schema/load_declaration.h"

namespace braid::ops::source_group {
namespace {

using engine::SourceInfo;

constexpr Field kName = argument_field("name", "The name of the source");
constexpr Field kLocation{.name = "location",
                          .placeholder = "PATH",
                          .help = "The file, directory or pattern that later refreshes read"};
constexpr std::string_view kAllowances[] = {"rows", "none"};
constexpr Field kAllow{.name = "allow",
                       .placeholder = "LOSS",
                       .help = "rows: a version may lose any number of rows without a doubt",
                       .choices = kAllowances};
constexpr Field kReset = flag_field("reset", "Forget the stored options of the files");

std::vector<std::string> key_of(const schema::Schema& schema, const std::string& type) {
  for (const bool is_edge : {false, true}) {
    const auto* const plan = schema::find_plan(schema.document().named, is_edge, type);
    for (const std::string_view word : {"key", "match"}) {
      if (const auto columns = schema::arguments_of(plan, word); !columns.empty())
        return {columns.begin(), columns.end()};
    }
  }
  const schema::RecordType* record = schema.node_type(type);
  if (record == nullptr) record = schema.edge_type(type);
  std::vector<std::string> names;
  for (std::size_t i = 0; record != nullptr && i < record->properties.size(); ++i) {
    if (record->is_key_member(i)) names.push_back(record->properties[i].name);
  }
  return names;
}

Value text_or_null(const std::string& text) { return text.empty() ? Value() : well_formed(text); }

Value joined_or_null(const std::vector<std::string>& texts, std::string_view separator = ", ") {
  return texts.empty() ? Value() : well_formed(fmt::to_string(fmt::join(texts, separator)));
}

std::vector<Value> source_row(const SourceInfo& source, const schema::Schema& schema) {
  std::vector<std::string> files;
  std::vector<std::string> options;
  const auto add = [](std::vector<std::string>& list, std::string text) {
    if (!text.empty() && std::ranges::count(list, text) == 0) list.push_back(std::move(text));
  };
  for (const engine::SourceInput& input : source.inputs) {
    add(files, input.location);
    for (const auto& [name, value] : input.options) {
      if (name != "type" && name != "table_name" && !is_switched_off(name, value))
        add(options,
            Field{.name = name}.spelled() + (value.empty() ? "" : ' ' + base::shell_word(value)));
    }
  }
  if (source.allows_loss) options.push_back(kAllow.spelled() + " rows");
  return {well_formed(source.name),
          joined_or_null(files),
          joined_or_null(source.types),
          source.types.size() == 1 ? joined_or_null(key_of(schema, source.types.front())) : Value(),
          source.rows,
          joined_or_null(options, " "),
          source.read_ms == 0 ? Value() : Value(DateTime{source.read_ms}),
          text_or_null(source.read_by),
          text_or_null(source.changes),
          text_or_null(source.refusal)};
}

Status run_list(Call& call) {
  const std::string branch = call.arguments().text(kBranch);
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const std::vector<SourceInfo> sources, engine::list_sources(graph, branch, {}));
  BRAID_ASSIGN(const Snapshot head, graph.read(branch));
  BRAID_ASSIGN(const auto catalog, schema::make_catalog(head.schema()));
  QueryResult rows{{"name", "files", "type", "key", "rows", "options", "read_at", "read_by",
                    "changes", "refusal"},
                   {}};
  for (const SourceInfo& source : sources)
    rows.rows.push_back(source_row(source, catalog.schema()));
  return call.reply_rows(rows);
}

Status reply_change(Call& call, const engine::SourceChange& change) {
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const Receipt receipt,
                 engine::change_source(graph, change, write_options_of(call.arguments())));
    return call.reply_receipt(receipt, "the source already has these settings");
  });
}

Status run_set(Call& call) {
  const Arguments& arguments = call.arguments();
  engine::SourceChange change{.name = arguments.text(kName),
                              .location = arguments.text(kLocation),
                              .directory = arguments.directory,
                              .resets = arguments.has(kReset)};
  if (arguments.has(kAllow)) change.allows_loss = arguments.text(kAllow) == "rows";
  for (const Field& field : single_input_fields()) {
    if (!arguments.has(field)) continue;
    for (std::string& value :
         field.is_flag() ? std::vector{arguments.text(field)} : arguments.texts(field))
      change.options.emplace_back(field.name, std::move(value));
  }
  return reply_change(call, change);
}

Status run_drop(Call& call) {
  return reply_change(call, {.name = call.arguments().text(kName), .drops = true});
}

Status run_inputs(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(Value::Object inputs, inputs_to_refresh(graph, call.arguments()));
  return call.reply(std::move(inputs));
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  constexpr std::string_view kForClients = "it concerns the files of a client";
  constexpr std::string_view kInternal = "only the clients' refresh sends it";
  const Access changes{{kChange, kRead}, {"load", "create_branch", "delete_branch"}};
  table.push_back({.name = "source",
                   .summary = "Manage the sources that loads have read",
                   .examples = {"braid source list shop.braid"},
                   .not_in = {.cypher = kForClients}});
  table.push_back({.name = "source list",
                   .summary = "List sources, and how each was last read",
                   .examples = {"braid source list shop.braid"},
                   .fields = fields(kGraph, kBranch, kRowFields),
                   .access = reads_graph(),
                   .run = run_list});
  table.push_back({.name = "source set",
                   .summary = "Change the location or the options of a source",
                   .examples = {"braid source set shop.braid people --rename mail=email",
                                "braid source set shop.braid alerts --allow rows"},
                   .fields = fields(kGraph, kName, kLocation, kAllow, kReset, single_input_fields(),
                                    kBranchWriteFields, kWriteFields),
                   .access = changes,
                   .run = run_set,
                   .not_in = {.mcp = kForClients}});
  table.push_back({.name = "source drop",
                   .summary = "Forget a source, and keep its rows",
                   .examples = {"braid source drop shop.braid people"},
                   .fields = fields(kGraph, kName, kBranchWriteFields, kWriteFields),
                   .access = changes,
                   .run = run_drop,
                   .not_in = {.mcp = kForClients}});
  table.push_back({.name = "source inputs",
                   .summary = "List the files that a client must read to refresh sources",
                   .fields = fields(kGraph, kRefreshedSources, kBranch, kActor),
                   .access = reads_graph(),
                   .run = run_inputs,
                   .not_in = {.command_line = kInternal, .mcp = kInternal}});
}

}  // namespace braid::ops::source_group
