// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/load_report.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/warnings.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/input_options.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/text/text.h"
#include "formats/input/warnings.h"

namespace braid::ops {
namespace {

/// Adds a detail `warning` for each of the first few. One of them often names the remedy.
Error with_warnings(Error error, std::span<const LoadWarning> warnings) {
  constexpr std::size_t kWarningsMax = 20;
  for (const LoadWarning& each : warnings.first(std::min(warnings.size(), kWarningsMax))) {
    std::string text = each.file.empty() ? "" : fmt::format("\"{}\": ", each.file);
    if (!each.column.empty()) text += fmt::format("column \"{}\": ", each.column);
    error = error.with("warning", well_formed(text) + each.marked +
                                      base::warning_label(each.warning_class, each.kind));
  }
  return error;
}

}  // namespace

std::uint64_t total_input_bytes(const Call& call, const std::vector<LoadSource>& sources) {
  // The inputs of a request are not in its file system, which is empty.
  env::FileSystem& files = call.holds_graph() ? env::real_env().files : call.files();
  std::uint64_t bytes = 0;
  for (const LoadSource& source : sources) {
    if (source.path.empty()) return 0;
    for (const std::string_view suffix :
         {".gz", ".zst", ".bz2", ".xz", ".parquet", ".xlsx", ".db", ".sqlite", ".sqlite3"}) {
      if (source.path.ends_with(suffix) || source.name.ends_with(suffix)) return 0;
    }
    const auto info = files.stat(source.path);
    if (!info) return 0;
    bytes += info->size_bytes;
  }
  return bytes;
}

Progress reading_progress(std::string_view stage, const LoadProgress& read,
                          std::uint64_t total_bytes) {
  // Some formats are read in full before their first row, and others not as a stream at all.
  if (read.bytes_read > 0 && (read.rows_parsed == 0 || read.bytes_read < total_bytes))
    return {stage, Progress::Measure::kBytes, read.bytes_read, total_bytes};
  return {stage, Progress::Measure::kRows, read.rows_parsed};
}

Result<Receipt> load_and_report(Call& call, Graph& graph, std::vector<LoadSource> sources,
                                LoadOptions load, std::span<const LoadWarning> reported,
                                std::vector<LoadSource> requested) {
  const std::uint64_t total_bytes = total_input_bytes(call, sources);
  ProgressMeter meter(call);
  bool is_reading = true;
  const ProgressFunction stages = [&](const Progress& progress) {
    is_reading = false;
    meter.show(progress);
  };
  load.progress = [&, also = std::move(load.progress)](const LoadProgress& progress) {
    if (is_reading) meter.show(reading_progress("reading", progress, total_bytes));
    if (also) also(progress);
  };
  std::set<std::tuple<std::string_view, std::string_view, std::string_view>> known;
  for (const LoadWarning& each : reported) known.emplace(each.kind, each.file, each.column);
  // With --json, the standard error of a failed operation is one object, so warnings wait for
  // the outcome.
  std::vector<LoadWarning> deferred;
  const auto show = [&call, own = std::move(load.warn)](const LoadWarning& warning) {
    own ? own(warning) : warn_of_input(call, warning);
  };
  load.warn = [&](const LoadWarning& warning) {
    if (known.contains({warning.kind, warning.file, warning.column})) return;
    if (wants_json(call.arguments())) {
      deferred.push_back(warning);
    } else {
      meter.clear();
      show(warning);
    }
  };
  std::vector<Error> bad_rows;
  if (!load.skip_bad_rows) {
    load.bad_row = [&](const BadRow& row) -> Status {
      bad_rows.push_back(row.error);
      return Unit{};
    };
  }
  Result<Receipt> receipt =
      call.host().load(graph, std::move(sources), load, stages, std::move(requested));
  meter.clear();
  call.set_bad_rows(std::move(bad_rows));
  // A refresh with conflicts has a result.
  if (!receipt && receipt.error().code() != ErrorCode::merge_conflicts &&
      wants_json(call.arguments()))
    return with_warnings(with_warnings(receipt.error(), reported), deferred);
  for (const LoadWarning& warning : deferred) show(warning);
  return receipt;
}

std::string bad_row_text(const Error& error) {
  const auto detail = [&](std::string_view name) {
    const std::string* const text = error.detail(name);
    return text == nullptr ? std::string() : *text;
  };
  std::string text = fmt::format("{}:{}: ", detail("file"), detail("line"));
  std::string_view reason = error.message();
  if (reason.starts_with(text)) reason.remove_prefix(text.size());
  const std::string value = detail("value");
  if (!detail("field").empty())
    text += fmt::format("column {}{} ", detail("field"), value.empty() ? ':' : ',');
  if (!value.empty()) text += fmt::format("value {}: ", value);
  return printable(text.append(reason));
}

bool may_skip_rows(const Arguments& arguments) {
  const Operation& operation = arguments.operation();
  if (operation.name != "load" || arguments.has(operation.named("dry_run"))) return true;
  return arguments.text(operation.named("mode")) != "overwrite";
}

std::string failed_load_text(const Error& error, std::span<const Error> bad_rows, bool json,
                             const TextOptions& style, bool suggests_skipping) {
  if (json) {
    Value::List rows;
    for (const Error& row : bad_rows) rows.push_back(error_value(row));
    const Value first = error_value(with_hint(error));
    Value::Object object = *first.as<Value::Object>();
    append_field(object, "bad_rows", std::move(rows));
    return json_line(std::move(object));
  }
  std::string text = error_text(error, nullptr, style);
  const std::string* const constraint = error.detail("constraint");
  const char* const of_endpoints = error.code() == ErrorCode::constraint_violation &&
                                           constraint != nullptr && *constraint == "endpoint" &&
                                           error.detail("create_nodes") == nullptr
                                       ? "hint: <create_nodes> creates the missing nodes\n"_refs
                                       : "";
  if (bad_rows.size() < 2) return base::plain(text + of_endpoints);
  text += fmt::format("nothing was loaded; {}{} rows are bad:\n",
                      bad_rows.size() == kBadRowsReported ? "at least " : "", bad_rows.size());
  for (const Error& row : bad_rows) text += fmt::format("  {}\n", bad_row_text(row));
  const char* const hint =
      suggests_skipping ? "hint: <rejects FILE> loads the good rows and saves the others\n"_refs
                        : "hint: correct the rows; <dry_run> with <rejects FILE> saves them\n"_refs;
  return base::plain(text + of_endpoints + hint);
}

}  // namespace braid::ops
