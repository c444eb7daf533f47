// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/refresh.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "braid/refresh.h"
#include "engine/operations/call.h"
#include "engine/operations/groups/merge.h"
#include "engine/operations/words.h"
#include "engine/statements/branch_statement.h"
#include "formats/input/tabular/infer/inference.h"

namespace braid::ops {
namespace {

constexpr Field kRefreshStrategy = merge_group::kAutomaticStrategy.with_help(
    "On conflicts of <mode refresh>: fail, ours (the graph wins) or theirs (the files win)"_refs);
constexpr Field kPreviousFiles{
    .name = "previous",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help =
        "For <mode refresh>: the copy of a <data> file that was loaded last; one for each, in "
        "the same order"_refs,
    .repeats = true};
constexpr Field kSourceName{
    .name = "source",
    .placeholder = "NAME",
    .help = "For <mode refresh>: a lasting name for files whose own names change"_refs};
constexpr Field kRefreshFields[] = {kRefreshStrategy, kPreviousFiles, kSourceName};

/// Empty without the field.
Result<decltype(RefreshOptions::previous)> previous_files(Call& call,
                                                          const std::vector<InputFile>& files) {
  if (!call.arguments().has(kPreviousFiles)) return decltype(RefreshOptions::previous)();
  BRAID_ASSIGN(const auto paths, call.expand_inputs(call.arguments().texts(kPreviousFiles)));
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
        const auto found = numbers.find(name);
        return found == numbers.end() ? std::nullopt : std::optional(open(found->second));
      });
}

}  // namespace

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
      enum_named<MergeStrategy>(kStrategyNames, arguments.text(kRefreshStrategy)),
      arguments.text(kSourceName)};
  BRAID_ASSIGN(settings.previous, previous_files(call, files));
  settings.confirm = [&](std::uint64_t rows) {
    call.show_progress({});
    return call.confirm(fmt::format("{} row{} left the files, and will be deleted", rows,
                                    rows == 1 ? " has" : "s have"));
  };
  std::optional<RefreshReport> report;
  settings.report = [&](const RefreshReport& made) { report = made; };
  LoadOptions options = load;
  options.refresh = std::make_shared<const RefreshOptions>(std::move(settings));
  return call.write_graph([&](Graph& graph) -> Status {
    const Result<Receipt> receipt = step(graph, files, options);
    if (!receipt && !(report && receipt.error().code() == ErrorCode::merge_conflicts))
      return receipt.error();
    BRAID_ASSERT(report.has_value());
    Value::Object head =
        columnar::make_fields({{"outcome", engine::merge_outcome_name(report->merge.outcome)}});
    if (load.dry_run) append_field(head, "dry_run", true);
    if (report->request != 0) {
      append_fields(
          head, columnar::make_fields({{"request", report->request}, {"branch", report->branch}}));
    }
    BRAID_TRY(
        merge_group::reply_result(call, std::move(head), report->merge, /*has_commits=*/false));
    if (receipt) return Unit{};
    BRAID_TRY(call.flush());
    return receipt.error();
  });
}

}  // namespace braid::ops
