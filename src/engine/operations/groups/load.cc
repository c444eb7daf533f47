// SPDX-License-Identifier: Apache-2.0
// Operations: load.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "braid/rdf.h"
#include "engine/core/refresh.h"
#include "engine/core/vector_warnings.h"
#include "engine/operations/call.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/inference.h"
#include "engine/operations/input_options.h"
#include "engine/operations/load_decision.h"
#include "engine/operations/load_report.h"
#include "engine/operations/refresh.h"
#include "engine/operations/reports.h"
#include "engine/operations/vector_fields.h"
#include "engine/operations/words.h"

namespace braid::ops::load_group {
namespace {

std::string check_load_memory(std::string_view value) {
  return check_memory_size_from(kLoadMemoryBytesMin, value);
}

constexpr Field kData{
    .name = "data",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help =
        "Data files (CSV, JSON, Parquet, Arrow, xlsx, SQLite, graph formats or RDF), a directory, "
        "a pattern, or - for standard input; repeatable. The options from <type> to "
        "<list_delimiter> apply to the <data> before them, or to all files if they come first"_refs,
    .is_required = true,
    .repeats = true,
    .is_file_list = true};
constexpr std::string_view kModes[] = {"append", "merge", "replace", "overwrite", "refresh"};
constexpr Field kMode{.name = "mode",
                      .placeholder = "MODE",
                      .help =
                          "append: reject existing ids; merge: update existing ids; "
                          "replace: replace the whole row of existing ids; "
                          "overwrite: replace all rows of the types in the files; "
                          "refresh: apply what has changed in the files, and keep other changes",
                      .default_value = "append",
                      .choices = kModes};
constexpr Field kFrom{.name = "from",
                      .placeholder = "BRANCH|COMMIT",
                      .help = "If the branch does not exist, create it from this branch or commit",
                      .needs = "branch"};
constexpr Field kMemory{.name = "memory",
                        .placeholder = "SIZE",
                        .help = "Approximate memory limit; further rows spill to files",
                        .default_value = "1G",
                        .check = check_load_memory};
constexpr Field kDryRun = flag_field("dry_run", "Check the rows and commit nothing");
constexpr Field kAllowEmpty =
    flag_field("allow_empty", "With <mode overwrite>, let a table without rows delete rows"_refs);
constexpr Field kBase{
    .name = "base", .placeholder = "IRI", .help = "Resolves the relative IRIs of RDF files"};
constexpr Field kRdfGraph{
    .name = "rdf_graph", .placeholder = "IRI", .help = "Load RDF triples into this named graph"};

base::MarkedText check_load(const Arguments& arguments) {
  if (arguments.has(kRejects) && arguments.text(kMode) == "overwrite" && !arguments.has(kDryRun)) {
    return "<mode overwrite> with <rejects> would delete the stored versions of the bad rows; add "
           "<dry_run> to collect them, or use <mode replace>"_refs;
  }
  const base::MarkedText problem = check_refresh_fields(arguments);
  return problem.empty() ? check_input_fields(arguments, kData) : problem;
}

LoadOptions load_options_of(const Arguments& arguments) {
  LoadOptions load{write_options_of(arguments)};
  load.mode = enum_named<LoadMode>(kLoadModeNames, arguments.text(kMode));
  load.from = arguments.text(kFrom);
  load.memory_bytes = memory_of(arguments.text(kMemory)).value_or(load.memory_bytes);
  load.skip_bad_rows = arguments.has(kRejects);
  load.given_vectors = arguments.has(kGivenVectors);
  load.dry_run = arguments.has(kDryRun);
  load.allow_empty = arguments.has(kAllowEmpty);
  return load;
}

/// `plan` has the members that inference adds to a result in JSON.
Status reply_outcome(Call& call, const Receipt& receipt, const Value::Object& plan = {}) {
  const Arguments& arguments = call.arguments();
  if (!arguments.has(kRejects) && !arguments.has(kDryRun) && plan.names.empty())
    return call.reply_receipt(receipt, "the input has no rows, or all already had these values");
  Value::Object object = call.report_receipt(receipt);
  if (arguments.has(kDryRun)) append_field(object, "dry_run", true);
  append_fields(object, plan);
  if (receipt.replayed && plan.names.empty())
    call.note("replayed",
              "this load was committed earlier; its rows were not checked or saved again");
  return receipt.commit ? call.reply_committed(object) : call.reply(object);
}

Status load_rdf_files(Call& call, const std::vector<InputFile>& files, const LoadOptions& load) {
  const Arguments& arguments = call.arguments();
  std::string unusable = load.mode == LoadMode::kReplace ? "<mode replace>"_refs : "";
  if (load.mode == LoadMode::kRefresh) unusable = "<mode refresh>"_refs;
  for (const Field& field : fields(input_fields(), kRejects, kFrom, kAllowEmpty, kSourceName)) {
    if (arguments.has(field) && field.name != "input_format") unusable = field.reference();
  }
  if (call.host().staging()) unusable = "a transaction";
  if (!unusable.empty())
    return Error(ErrorCode::unsupported, unusable + " cannot be used with RDF files");
  RdfLoadOptions settings{{write_options_of(arguments)},
                          arguments.text(kRdfGraph),
                          load.mode == LoadMode::kOverwrite,
                          load.dry_run};
  if (arguments.has(kMemory)) settings.memory_bytes_max = load.memory_bytes;
  settings.cancellation = arguments.cancellation;
  return call.write_graph([&](Graph& graph) -> Status {
    std::vector<RdfSource> sources;
    for (const InputFile& file : files) {
      if (!file.rdf_syntax) {
        return Error(ErrorCode::bad_request,
                     "an RDF load takes only .ttl, .nt, .nq and .trig files")
            .with("file", file.path)
            .with("remedy",
                  "load this file separately, or give its syntax with <input_format>"_refs);
      }
      sources.push_back({call.stream_input(file.path), *file.rdf_syntax, arguments.text(kBase)});
    }
    BRAID_ASSIGN(const RdfLoadResult result, load_rdf(graph, std::move(sources), settings));
    for (const Warning& warning : engine::vector_warnings(result.receipt)) call.warn(warning);
    return reply_outcome(call, result.receipt);
  });
}

/// Everything up to the receipt. `plan`: see reply_outcome().
Result<Receipt> load_step(Call& call, Graph& graph, std::vector<InputFile> files, LoadOptions load,
                          Value::Object& plan) {
  if (decide_inference(call, graph, load, files)) {
    const Result<Inference> inference = Inference::for_graph(call, files, graph, load);
    if (!inference && load.mode == LoadMode::kRefresh && !call.host().staging()) {
      std::vector<LoadSource> inputs;
      inputs.reserve(files.size());
      for (const InputFile& file : files)
        inputs.push_back(LoadSource{file.path, {}}.with(file.options));
      static_cast<void>(engine::record_refusal(graph, inputs, load, inference.error()).ok());
    }
    BRAID_TRY(inference);
    BRAID_ASSIGN(Receipt receipt, inference->load(call, graph, load));
    inference->add_plan(call, plan);
    return receipt;
  }
  BRAID_ASSIGN(const std::unique_ptr<Rejects> rejects, open_rejects(call, paths_of(files), load));
  BRAID_ASSIGN(Receipt receipt, load_and_report(call, graph, sources_of(call, files), load));
  if (rejects != nullptr && !receipt.replayed) rejects->finish(call);
  return receipt;
}

Status run_load(Call& call) {
  const LoadOptions load = load_options_of(call.arguments());
  BRAID_ASSIGN(const std::vector<InputFile> files, input_files(call, kData));
  const bool is_rdf =
      call.arguments().has(kBase) || call.arguments().has(kRdfGraph) ||
      std::ranges::any_of(files, [](const InputFile& file) { return file.rdf_syntax.has_value(); });
  if (load.mode == LoadMode::kOverwrite && !load.dry_run) {
    BRAID_TRY(call.confirm(
        is_rdf ? "all triples of the loaded RDF graphs that are not in the files will be deleted"
               : "rows of the loaded types that are not in the files will be deleted"));
  }
  if (is_rdf) return load_rdf_files(call, files, load);
  if (call.arguments().has(kSourceName) && call.host().staging()) {
    return Error(ErrorCode::unsupported, "a load in a transaction belongs to no source")
        .with("field", "source");
  }
  if (load.mode == LoadMode::kRefresh) {
    const auto step = [&](Graph& graph, const std::vector<InputFile>& inputs,
                          const LoadOptions& options) {
      Value::Object unused;
      return load_step(call, graph, inputs, options, unused);
    };
    return run_refresh(call, files, load, step);
  }
  return call.write_graph([&](Graph& graph) -> Status {
    Value::Object plan;
    BRAID_ASSIGN(const Receipt receipt, load_step(call, graph, files, load, plan));
    return reply_outcome(call, receipt, plan);
  });
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "load",
       .summary = "Load nodes and edges in one commit",
       .examples =
           {"braid load shop.braid --data people.jsonl --data orders.jsonl --key import-7",
            "braid load shop.braid --data people.csv --type Person --rejects bad.csv",
            "braid load shop.braid --data knows.csv --type Knows --from-column a --to-column b"},
       .fields =
           fields(kGraph, kData, kInfer, kNoInfer, input_fields(), kBase, kRdfGraph, kMode,
                  kAllowEmpty, kGivenVectors, kDryRun, kRejects, kFrom, kMemory, kSourceName,
                  refresh_fields(), kYes.with_help("Allow <mode overwrite> to delete rows"_refs),
                  kBranchWriteFields, kWriteFields),
       .access = {{kChange, kRead, kBranchCreate, kBranchDelete, kSchemaApply},
                  {"load", "create_branch", "delete_branch", "apply_schema", "review"}},
       .check = check_load,
       .run = run_load,
       .not_in = {.cypher = "it reads files; Cypher has LOAD CSV"}});
}

}  // namespace braid::ops::load_group
