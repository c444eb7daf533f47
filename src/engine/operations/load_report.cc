// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/load_report.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/input_options.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/text/text.h"
#include "formats/input/warnings.h"

namespace braid::ops {
namespace {

/// The size of the input, if the bytes that a load has read show how far it is.
std::optional<std::uint64_t> total_input_bytes(const std::vector<LoadSource>& sources,
                                               env::FileSystem& files) {
  std::uint64_t bytes = 0;
  for (const LoadSource& source : sources) {
    const std::string& path = source.path;
    if (path.empty()) return {};
    for (const std::string_view suffix :
         {".gz", ".zst", ".bz2", ".xz", ".parquet", ".xlsx", ".db", ".sqlite", ".sqlite3"}) {
      if (path.ends_with(suffix)) return {};
    }
    const auto info = files.stat(path);
    if (!info) return {};
    bytes += info->size_bytes;
  }
  return bytes;
}

/// Adds a detail `warning` for each of the first few. One of them often names the remedy.
Error with_warnings(Error error, std::span<const LoadWarning> warnings) {
  constexpr std::size_t kWarningsMax = 20;
  for (const LoadWarning& each : warnings.first(std::min(warnings.size(), kWarningsMax))) {
    std::string text = each.file.empty() ? "" : fmt::format("\"{}\": ", each.file);
    if (!each.column.empty()) text += fmt::format("column \"{}\": ", each.column);
    error = error.with("warning", well_formed(text) + load::published(each).marked);
  }
  return error;
}

}  // namespace

Result<Receipt> load_and_report(Call& call, Graph& graph, std::vector<LoadSource> sources,
                                LoadOptions load, std::span<const LoadWarning> reported,
                                std::vector<LoadSource> requested) {
  using enum Progress::Measure;
  const std::uint64_t total_bytes = total_input_bytes(sources, call.files()).value_or(0);
  ProgressMeter meter(call);
  bool is_reading = true;
  const ProgressFunction stages = [&](const Progress& progress) {
    is_reading = false;
    meter.show(progress);
  };
  load.progress = [&, also = std::move(load.progress)](const LoadProgress& progress) {
    // Some formats are read in full before their first row, and others not as a stream at all.
    const bool counts_bytes =
        progress.bytes_read > 0 && (progress.rows_parsed == 0 || progress.bytes_read < total_bytes);
    if (is_reading) {
      meter.show(counts_bytes ? Progress{"reading", kBytes, progress.bytes_read, total_bytes}
                              : Progress{"reading", kRows, progress.rows_parsed});
    }
    if (also) also(progress);
  };
  // With --json, the standard error of a failed operation is one object, so warnings wait for
  // the outcome.
  std::vector<LoadWarning> deferred;
  load.warn = [&](const LoadWarning& warning) {
    for (const LoadWarning& known : reported) {
      if (known.kind == warning.kind && known.file == warning.file &&
          known.column == warning.column)
        return;
    }
    if (wants_json(call.arguments())) {
      deferred.push_back(warning);
    } else {
      meter.clear();
      warn_of_input(call, warning);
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
  for (const LoadWarning& warning : deferred) warn_of_input(call, warning);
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

std::string failed_load_text(const Error& error, std::span<const Error> bad_rows, bool json,
                             const TextOptions& style) {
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
                                           constraint != nullptr && *constraint == "endpoint"
                                       ? "hint: <create_nodes> creates the missing nodes\n"_refs
                                       : "";
  if (bad_rows.size() < 2) return base::plain(text + of_endpoints);
  text += fmt::format("nothing was loaded; {}{} rows are bad:\n",
                      bad_rows.size() == kBadRowsReported ? "at least " : "", bad_rows.size());
  for (const Error& row : bad_rows) text += fmt::format("  {}\n", bad_row_text(row));
  return base::plain(text + of_endpoints +
                     "hint: <rejects FILE> loads the good rows and saves the others\n"_refs);
}

}  // namespace braid::ops
