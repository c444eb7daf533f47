// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/refresh.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/assert.h"
#include "braid/refresh.h"
#include "engine/core/sources.h"
#include "engine/data/review/refresh_request.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/groups/merge.h"
#include "engine/operations/inference.h"
#include "engine/operations/refresh_hints.h"
#include "engine/operations/text/text.h"
#include "engine/operations/words.h"
#include "engine/statements/branch_statement.h"
#include "formats/input/tabular/infer/inference.h"
#include "formats/json/json.h"

namespace braid::ops {
namespace {

constexpr Field kRefreshStrategy{
    .name = "strategy",
    .placeholder = "STRATEGY",
    .help =
        "On conflicts of a refresh: fail, ours (the graph wins), theirs (the files win) or manual",
    .default_value = "fail",
    .choices = std::span(kStrategyNames).first(4)};
constexpr Field kPreviousFiles{
    .name = "previous",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help =
        "For <mode refresh>: the copy of a <data> file that was loaded last; one for each, in "
        "the same order"_refs,
    .repeats = true};
constexpr Field kAcceptedVersion{
    .name = "accept",
    .placeholder = "ID",
    .help = "Apply the doubtful version of a refresh whose refusal gave this id"};
constexpr Field kRefreshFields[] = {kRefreshStrategy, kPreviousFiles, kAcceptedVersion};

/// Empty without the field.
Result<decltype(RefreshOptions::previous)> previous_files(Call& call,
                                                          const std::vector<InputFile>& files) {
  if (!call.arguments().has(kPreviousFiles)) return decltype(RefreshOptions::previous)();
  BRAID_ASSIGN(const auto found, call.expand_inputs(call.arguments().texts(kPreviousFiles)));
  const std::vector<std::string>& paths = found.files;
  std::map<std::string, std::size_t> numbers;
  for (const InputFile& file : files)
    numbers.try_emplace(call.stream_input(file.path).name, numbers.size());
  if (paths.size() != numbers.size()) {
    return Error(ErrorCode::bad_request,
                 fmt::format("<previous> names {} files, but <data> names {}"_refs, paths.size(),
                             numbers.size()))
        .with("remedy", "name the earlier copy of each file, in the same order");
  }
  std::vector<LoadSource> sources;
  for (const std::string& path : paths) sources.push_back(call.stream_input(path));
  BRAID_ASSIGN(SourceOpener open, tabular::infer::rereadable(std::move(sources)));
  return decltype(RefreshOptions::previous)(
      [numbers = std::move(numbers), open = std::move(open)](const std::string& name) {
        const auto number = numbers.find(name);
        return number == numbers.end() ? std::nullopt : std::optional(open(number->second));
      });
}

/// Gives each file the stored options that say what its rows are, and tells `hints` its source.
Result<std::vector<InputFile>> with_stored_options(Call& call, const Graph& graph,
                                                   std::vector<InputFile> files,
                                                   const LoadOptions& load, RefreshHints& hints) {
  const std::vector<std::string> previous = call.arguments().texts(kPreviousFiles);
  std::vector<engine::RefreshedInput> inputs;
  for (const InputFile& file : files) {
    engine::RefreshedInput& each =
        inputs.emplace_back(LoadSource{file.path, {}}.with(file.options));
    if (previous.size() != files.size()) continue;
    InputOptions options = file.options;
    const std::string& path = previous[inputs.size() - 1];
    options.origin = {.location = path, .options = origin_of(file).options};
    each.previous = LoadSource{path, {}}.with(std::move(options));
  }
  const auto origins = engine::stored_inputs(graph, engine::refreshed_branch(graph, load), inputs,
                                             is_answered(call, graph, load));
  // The refresh itself reports these, unless it is a retry.
  if (!origins && (origins.error().code() == ErrorCode::denied ||
                   origins.error().code() == ErrorCode::not_found))
    return files;
  BRAID_TRY(origins);
  if (previous.empty()) hints.learn(call, graph, files, *origins);
  for (std::size_t i = 0; i < files.size(); ++i) {
    BRAID_ASSIGN(files[i],
                 input_file(files[i].path, call.arguments().directory, (*origins)[i].origin));
  }
  return files;
}

bool has_files(const engine::SourceInfo& source) {
  return !source.inputs.empty() &&
         std::ranges::none_of(source.inputs, [](const auto& each) { return each.path.empty(); });
}

/// Another writer could name any file of the client, which the client would then load.
Status check_refreshable(const engine::SourceInfo& source) {
  if (has_files(source) && source.is_own) return Unit{};
  return Error(ErrorCode::bad_request,
               fmt::format(R"(the source "{}" {})", source.name,
                           has_files(source) ? "has a location that another actor has stored"
                                             : "has no stored location"))
      .with("source", source.name)
      .with("remedy",
            "give the location with \"<@source set>\", or load the data with <mode refresh>"_refs);
}

}  // namespace

Result<Value::Object> inputs_to_refresh(const Graph& graph, const Arguments& arguments) {
  const WriteOptions who = write_options_of(arguments);
  BRAID_ASSIGN(const std::vector<engine::SourceInfo> sources,
               engine::list_sources(graph, engine::refreshed_branch(graph, who), who.actor));
  const std::vector<std::string> names = arguments.texts(kRefreshedSources);
  for (const std::string& name : names) {
    if (std::ranges::count(sources, name, &engine::SourceInfo::name) == 0)
      return engine::no_source(name);
  }
  Value::List inputs;
  std::vector<std::string> skipped;
  for (const engine::SourceInfo& source : sources) {
    if (names.empty() && !has_files(source)) skipped.push_back(well_formed(source.name));
    if (names.empty() ? !has_files(source) : std::ranges::count(names, source.name) == 0) continue;
    BRAID_TRY(check_refreshable(source));
    for (const engine::SourceInput& input : source.inputs) {
      Value::List options;
      for (const auto& [name, value] : input.row_options)
        options.emplace_back(json::object({{"name", name}, {"value", well_formed(value)}}));
      inputs.emplace_back(
          json::object({{"path", well_formed(input.path)}, {"options", std::move(options)}}));
    }
  }
  if (inputs.empty()) {
    return Error(ErrorCode::not_found, "the branch has no source with a stored location")
        .with("remedy", "load the files with <mode refresh>, which stores their locations"_refs);
  }
  Value::Object result = json::object({{"inputs", std::move(inputs)}});
  if (!skipped.empty()) {
    const Warning note =
        base::note("unknown_source",
                   fmt::format("these sources have no stored location, and stay as they are: {}",
                               fmt::join(skipped, ", ")));
    append_field(result, "note", std::string(note));
  }
  return result;
}

std::span<const Field> refresh_fields() { return kRefreshFields; }

base::MarkedText check_refresh_fields(const Arguments& arguments) {
  if (arguments.text({.name = "mode"}) == "refresh") return {};
  for (const Field& field : kRefreshFields) {
    if (arguments.has(field)) return field.reference() + " requires <mode refresh>"_refs;
  }
  return {};
}

Status run_refresh(Call& call, const std::vector<InputFile>& files, const LoadOptions& load,
                   const LoadFiles& step) {
  const Arguments& arguments = call.arguments();
  RefreshOptions settings{
      enum_named<MergeStrategy>(kStrategyNames, arguments.text(kRefreshStrategy))};
  BRAID_ASSIGN(settings.previous, previous_files(call, files));
  settings.accept = arguments.text(kAcceptedVersion);
  std::optional<RefreshReport> report;
  settings.report = [&](const RefreshReport& made) { report = made; };
  LoadOptions options = load;
  options.refresh = std::make_shared<const RefreshOptions>(std::move(settings));
  RefreshHints hints;
  options.warn = [&](const LoadWarning& warning) { warn_of_input(call, hints.reworded(warning)); };
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const auto inputs, with_stored_options(call, graph, files, load, hints));
    const Result<Receipt> receipt = step(graph, inputs, options);
    if (!receipt && !(report && receipt.error().code() == ErrorCode::merge_conflicts))
      return hints.reworded(call, receipt.error());
    BRAID_ASSERT(report.has_value());
    for (Warning& warning : report->merge.warnings) warning = hints.reworded(warning);
    Value::Object head =
        columnar::make_fields({{"outcome", engine::merge_outcome_name(report->merge.outcome)}});
    if (load.dry_run) append_field(head, "dry_run", true);
    if (report->request != 0) {
      append_fields(
          head, columnar::make_fields({{"request", report->request}, {"branch", report->branch}}));
    }
    Value::List rows;
    std::string listing;
    for (const RowDiff& row : report->rows) {
      rows.emplace_back(row_diff_object(row));
      listing += row_diff_text(row, shown_vectors(arguments));
    }
    if (load.dry_run && wants_json(arguments)) append_field(head, "changed_rows", std::move(rows));
    BRAID_TRY(
        merge_group::reply_result(call, std::move(head), report->merge, /*has_commits=*/false));
    if (!wants_json(arguments) && !listing.empty()) BRAID_TRY(call.reply_bytes('\n' + listing));
    if (receipt) return Unit{};
    BRAID_TRY(call.flush());
    return receipt.error();
  });
}

}  // namespace braid::ops
