// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/inference.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "base/util/ascii.h"
#include "engine/core/handles.h"
#include "engine/core/sources.h"
#include "engine/data/review/refresh_request.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/load_report.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "formats/input/warnings.h"
#include "formats/json/json.h"
#include "storage/schema/bindings.h"
#include "storage/schema/catalog.h"

namespace braid::ops {
namespace {

using tabular::infer::StoredTypes;

/// The queries for the label of each node, and for the text by which files name it.
std::vector<std::string> queries_for_keys(const schema::Schema& schema) {
  std::vector<std::string> queries{"MATCH (n) RETURN coalesce(labels(n)[0], 'Node'), id(n)"};
  for (const auto& [label, kind] : schema.bindings().kinds()) {
    const auto* const plan = schema::find_plan(schema.document().named, false, label);
    if (kind.key.size() != 1 || schema::find_clause(plan, "former_key") == nullptr) continue;
    queries.push_back(
        fmt::format("MATCH (n:{0}) WHERE n.{1} IS NOT NULL RETURN labels(n)[0], toString(n.{1})",
                    base::in_backticks(label), base::in_backticks(kind.key.front())));
  }
  return queries;
}

Result<StoredTypes> stored_types(const Call& call, Graph& graph, const Snapshot& head,
                                 const LoadOptions& load, const schema::Schema& schema) {
  StoredTypes stored;
  const auto add = [&](const std::vector<std::vector<Value>>& rows) {
    for (const std::vector<Value>& row : rows)
      stored.add(*row[0].as<std::string>(), *row[1].as<std::string>(), schema.is_schemaless());
    stored.limit(load.memory_bytes / 8);
    return !rows.empty();
  };
  const QueryOptions options{
      .name = {}, .language = Language::kCypher, .cancellation = call.arguments().cancellation};
  for (const std::string& query : queries_for_keys(schema)) {
    if (const auto& staging = call.host().staging()) {
      BRAID_ASSIGN(const QueryResult nodes, staging->peek(graph, query));
      add(nodes.rows);
      continue;
    }
    BRAID_ASSIGN(QueryCursor cursor, head.stream(query, {}, options));
    for (bool has_more = true; has_more;) {
      BRAID_TRY(call.host().hold(0));
      BRAID_ASSIGN(const auto rows, cursor.next());
      has_more = add(rows);
    }
  }
  return stored;
}

std::string query_for_value(const schema::RecordType& type, bool is_edge, std::size_t property) {
  const std::string name = base::in_backticks(type.name);
  return fmt::format("MATCH {} WHERE x.{} IS NOT NULL RETURN 1 LIMIT 1",
                     is_edge ? "()-[x:" + name + "]->()" : "(x:" + name + ")",
                     base::in_backticks(type.properties[property].name));
}

void drop_undeclared_foreign_keys(const schema::Schema& schema, const std::vector<InputFile>& files,
                                  SchemaProposal& proposal) {
  std::erase_if(proposal.plan, [&](const LoadStep& step) {
    const InputOptions& options = step.options;
    if (step.role != LoadStep::Role::kForeignKey || files[step.source].options.foreign_key ||
        tabular::find_edge_table(schema, options.type, options.from_type, options.to_type) !=
            nullptr)
      return false;
    proposal.warnings.push_back(*load::published(
        {"not_a_foreign_key",
         "the column gives no edges, because the schema lacks \"edge " + options.type + ": " +
             options.from_type + " -> " + options.to_type + '"',
         step.name, 0, options.to_column}));
    return true;
  });
}

}  // namespace

bool is_answered(const Call& call, const Graph& graph, const LoadOptions& load) {
  if (load.key.empty() || call.host().staging()) return false;
  const Result<std::optional<KeyUse>> use = graph.find_key(load.key, load.actor);
  return use && use->has_value() && !(*use)->operation;
}

std::string check_infer_memory(std::string_view value) {
  return check_memory_size_from(kLoadMemoryBytesMin, value);
}

Result<Snapshot> target_of_load(const Graph& graph, const LoadOptions& load) {
  Result<Snapshot> head = graph.read(load.branch);
  if (head || head.error().code() != ErrorCode::not_found || load.from.empty()) return head;
  ReadAt start;
  start.revision = load.from;
  return graph.read(start);
}

std::vector<std::string> paths_of(const std::vector<InputFile>& files) {
  std::vector<std::string> paths(files.size());
  std::ranges::transform(files, paths.begin(), &InputFile::path);
  return paths;
}

Result<std::unique_ptr<Rejects>> open_rejects(Call& call, const std::vector<std::string>& paths,
                                              LoadOptions& load) {
  if (!call.arguments().has(kRejects)) return std::unique_ptr<Rejects>();
  BRAID_ASSIGN(std::unique_ptr<Rejects> rejects,
               call.open_rejects(call.arguments().text(kRejects), paths));
  load.skip_bad_rows = true;
  load.bad_row = [saved = rejects.get()](const BadRow& row) { return saved->add(row); };
  // The load reports progress once more between the last bad row and the commit.
  load.progress = [saved = rejects.get()](const LoadProgress&) { saved->sync(); };
  return rejects;
}

Result<Inference> Inference::of_files(Call& call, const std::vector<InputFile>& files,
                                      bool is_schemaless, tabular::infer::Context context) {
  const Arguments& arguments = call.arguments();
  Inference inference;
  inference.paths_ = paths_of(files);
  std::vector<LoadSource> sources = sources_of(call, files);
  const std::uint64_t total_bytes = total_input_bytes(call, sources);
  BRAID_ASSIGN(inference.open_, tabular::infer::rereadable(std::move(sources)));
  InferOptions options{.skip_bad_rows = arguments.has(kRejects), .is_schemaless = is_schemaless};
  options.memory_bytes = memory_of(arguments.text(kInferMemory)).value_or(options.memory_bytes);
  ProgressMeter meter(call);
  options.progress = [&](const LoadProgress& progress) -> Status {
    if (arguments.cancellation && arguments.cancellation->is_cancelled())
      return Error(ErrorCode::cancelled, "the inference was cancelled");
    meter.show(reading_progress("examining", progress, total_bytes));
    return call.host().hold(0);
  };
  context.hold = call.host().holder();
  context.crew = env::Crew(env::real_env().workers, 0);
  const SourceOpener open = [&](std::size_t i) {
    const std::string& table = files[i].options.type;
    const bool is_renamed = files[i].is_table_name && tabular::type_name_of(table) != table;
    return is_renamed ? under_table_name(inference.open_(i)) : inference.open_(i);
  };
  Result<SchemaProposal> proposal = infer_plan(files.size(), open, options, std::move(context));
  meter.clear();
  BRAID_ASSIGN(inference.proposal_, std::move(proposal));
  return inference;
}

Result<Inference> Inference::for_graph(Call& call, const std::vector<InputFile>& files,
                                       Graph& graph, const LoadOptions& load) {
  if (is_answered(call, graph, load)) {
    Inference retry;
    retry.paths_ = paths_of(files);
    BRAID_ASSIGN(retry.open_, tabular::infer::rereadable(sources_of(call, files)));
    return retry;
  }
  BRAID_ASSIGN(const Snapshot head, target_of_load(graph, load));
  BRAID_ASSIGN(const auto catalog, schema::make_catalog(head.schema()));
  const bool is_schemaless = catalog.schema().is_schemaless();
  tabular::infer::Context context;
  context.may_skip_rows = may_skip_rows(call.arguments());
  BRAID_ASSIGN(context.stored, stored_types(call, graph, head, load, catalog.schema()));
  context.plan = {&catalog.schema(), schema::plan_of(catalog.schema())};
  context.is_for_load = true;
  LoadOptions target = load;
  if (load.mode == LoadMode::kRefresh) target.branch = engine::refreshed_branch(graph, load);
  // The load reports a refusal in its own words.
  const auto sources = engine::sources_for_inference(graph, target);
  if (!sources && sources.error().code() != ErrorCode::denied) return sources.error();
  if (sources) context.plan.sources = *sources;
  const auto read = [&](const std::string& query) {
    const QueryOptions options{
        .name = {}, .language = Language::kCypher, .cancellation = call.arguments().cancellation};
    const auto& staging = call.host().staging();
    return staging ? staging->peek(graph, query) : head.query(query, {}, options);
  };
  context.has_values = [&](const auto&... property) -> Result<bool> {
    BRAID_ASSIGN(const QueryResult found, read(query_for_value(property...)));
    return !found.rows.empty();
  };
  if (is_schemaless) {
    BRAID_ASSIGN(const QueryResult types,
                 read("MATCH ()-[e]->() RETURN DISTINCT type(e) AS name ORDER BY name"));
    for (const auto& row : types.rows)
      context.stored.edge_types.push_back(*row[0].as<std::string>());
  }
  BRAID_ASSIGN(Inference inference, of_files(call, files, is_schemaless, std::move(context)));
  inference.grown_schema_ = inference.proposal_.schema;
  BRAID_ASSIGN(const auto grown, inference.grown_schema_.empty()
                                     ? catalog
                                     : schema::make_catalog(inference.grown_schema_));
  std::erase_if(inference.proposal_.warnings,
                [](const LoadWarning& each) { return each.kind == "schemaless"; });
  if (!is_schemaless) drop_undeclared_foreign_keys(grown.schema(), files, inference.proposal_);
  for (const LoadStep& step : inference.proposal_.plan) {
    const std::string& type = step.options.type;
    if (is_schemaless || type.empty() || !tabular::find_types(grown.schema(), type).empty())
      continue;
    return Error(ErrorCode::type_error, "the schema has no type " + type + " for these rows")
        .with("file", step.name)
        .with("remedy", "add it with \"<@schema apply>\", or name another with <type>"_refs);
  }
  return inference;
}

void Inference::report(const Call& call, const LoadOptions& load) const {
  const std::vector<LoadWarning>& warnings = proposal_.warnings;
  const auto warn = [&](const LoadWarning& each) {
    load.warn ? load.warn(each) : warn_of_input(call, each);
  };
  if (wants_json(call.arguments())) {
    for (const LoadWarning& warning : warnings) warn(warning);
    return;
  }
  for (const LoadStep& step : proposal_.plan) call.notify({.text = printable(step.summary) + '\n'});
  // Files that get the same warning share its line.
  std::vector<LoadWarning> joined;
  std::map<std::tuple<std::string_view, std::string_view, std::uint64_t>, std::size_t> positions;
  for (const LoadWarning& warning : warnings) {
    const auto [same, is_new] =
        positions.try_emplace({warning.message, warning.column, warning.line}, joined.size());
    if (is_new) {
      joined.push_back(warning);
    } else {
      joined[same->second].file += ", " + warning.file;
    }
  }
  for (const LoadWarning& warning : joined) warn(warning);
}

void Inference::add_plan(const Call& call, Value::Object& result) const {
  constexpr const char* kRoles[] = {"nodes", "edges", "nodes_and_edges", "foreign_key"};
  if (!wants_json(call.arguments())) return;
  Value::List steps;
  for (const LoadStep& step : proposal_.plan) {
    Value::List types;
    for (const std::string& type : step.types) types.emplace_back(well_formed(type));
    steps.emplace_back(json::object({{"file", well_formed(step.name)},
                                     {"role", kRoles[static_cast<std::size_t>(step.role)]},
                                     {"types", std::move(types)},
                                     {"rows", step.rows},
                                     {"summary", well_formed(step.summary)}}));
  }
  append_field(result, "plan", std::move(steps));
}

std::vector<LoadSource> Inference::planned_sources(LoadMode mode,
                                                   std::vector<std::string>& paths) const {
  std::vector<LoadSource> sources;
  for (const LoadStep& step : proposal_.plan) {
    const LoadSource source = open_(step.source);
    // The declarations give the edges of inferred foreign keys.
    if (step.role == LoadStep::Role::kForeignKey && !source.options->foreign_key) continue;
    paths.push_back(paths_[step.source]);
    InputOptions input = step.options;
    input.directory = source.options->directory;
    // Inference may have read the table under another name, and has added to its options.
    input.origin = source.options->origin;
    if (input.origin && step.options.origin) input.origin->options = step.options.origin->options;
    // The plan asks for it, in the modes that allow it.
    if (mode > LoadMode::kMerge && mode != LoadMode::kRefresh)
      input.create_nodes = source.options->create_nodes;
    sources.push_back(source.with(std::move(input)));
  }
  return sources;
}

Status Inference::check_rows(Call& call, LoadOptions options) const {
  BRAID_ASSIGN(Graph trial, engine::graph_in_memory(proposal_.schema, {}));
  options.dry_run = true;
  options.skip_bad_rows = call.arguments().has(kRejects);
  options.plan = proposal_.declarations;
  std::vector<std::string> paths;
  BRAID_TRY(trial.load(planned_sources(options.mode, paths), options));
  return Unit{};
}

Result<Receipt> Inference::load(Call& call, Graph& graph, LoadOptions options) const {
  // With --json, the standard error of a failed command is one object.
  const bool reports_first = !wants_json(call.arguments());
  if (reports_first) report(call, options);
  std::vector<std::string> paths;
  std::vector<LoadSource> sources = planned_sources(options.mode, paths);
  options.plan = proposal_.declarations;
  if (!grown_schema_.empty()) options.schema = grown_schema_;
  BRAID_ASSIGN(const std::unique_ptr<Rejects> rejects, open_rejects(call, paths, options));
  std::vector<LoadSource> requested;
  for (std::size_t i = 0; i < paths_.size(); ++i) requested.push_back(open_(i));
  BRAID_ASSIGN(Receipt receipt, load_and_report(call, graph, std::move(sources), options,
                                                proposal_.warnings, std::move(requested)));
  if (!reports_first) report(call, options);
  if (rejects != nullptr && !receipt.replayed) rejects->finish(call);
  return receipt;
}

}  // namespace braid::ops
