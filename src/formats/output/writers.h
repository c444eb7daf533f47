// SPDX-License-Identifier: Apache-2.0
// The writers of the export formats.
// Threads: any.
#pragma once

#include <string>
#include <vector>

#include "braid/warning.h"
#include "formats/output/export_table.h"

namespace braid::output {

Status write_arrow(const ExportTable& rows, const ExportSink& sink);
Status write_parquet(const ExportTable& rows, const ExportSink& sink);
Status write_csv(const ExportTable& rows, bool for_excel, const ExportSink& sink,
                 std::vector<Warning>& warnings);
/// Also writes the endpoints of the selected edges, whatever their types. Unless the export is
/// lossy, a character that XML cannot hold is `unsupported`, before any row is written.
Status write_graphml(const table::Image& image, const ExportOptions& options,
                     const ExportSink& sink);

}  // namespace braid::output
