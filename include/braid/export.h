// SPDX-License-Identifier: Apache-2.0
// Writes a snapshot in the file formats of other tools (docs/user/data/exporting.md).
//
//   braid::export_file(snapshot, braid::ExportFormat::kCsv, {{"Person"}}, "people.csv");
//
// Layer: admin.
// Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/warning.h"

namespace braid {

enum class ExportFormat : std::uint8_t {
  kJsonl,
  kCsv,
  kCsvExcel,  ///< CSV in which no text runs as a spreadsheet formula
  kArrow,
  kParquet,
  kGraphml,
};

/// Whether a file of this format holds the rows of only one type.
constexpr bool is_table_format(ExportFormat format) {
  return format != ExportFormat::kJsonl && format != ExportFormat::kGraphml;
}

struct ExportReport {
  /// The paths of the files that were written.
  std::vector<std::string> files;
  /// Facts that the user should know, such as characters that the format cannot hold.
  std::vector<Warning> warnings;
};

/// Sends one file to the sink. `bad_request` for an unknown type, or for a table format unless the
/// options name exactly one type.
Result<ExportReport> export_stream(const Snapshot& snapshot, ExportFormat format,
                                   const ExportOptions& options, const ExportSink& sink);

/// As export_stream(). An existing file is replaced only when the new one is complete.
Result<ExportReport> export_file(const Snapshot& snapshot, ExportFormat format,
                                 const ExportOptions& options, std::string_view path);

/// Writes one file for each type, or a single file if the format is not a table format. Creates the
/// directory if necessary. Existing files are replaced only when all new ones are complete.
Result<ExportReport> export_directory(const Snapshot& snapshot, ExportFormat format,
                                      const ExportOptions& options, std::string_view directory);

/// As Snapshot::query_arrow(), but writes a Parquet file.
Status query_parquet(const Snapshot& snapshot, std::string_view text, const Parameters& parameters,
                     const QueryOptions& options, const ExportSink& sink);

}  // namespace braid
