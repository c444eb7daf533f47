// SPDX-License-Identifier: Apache-2.0
// Compares the beginning of a CSV file with the layout that an earlier file of its table had.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/csv/layout.h"
#include "formats/input/warnings.h"

namespace braid::tabular::csv {

struct PlannedHeader {
  std::size_t offset = 0;
  char delimiter = 0;
};

/// The line that has most names of Reading::header, preferably in the planned place.
std::optional<PlannedHeader> find_planned_header(const Sample& sample, const Input& input);
/// The offset of a line, from 1. Nothing if the sample ends before it.
std::optional<std::size_t> offset_of_line(const Sample& sample, std::uint64_t line);
/// Sets the delimiter and the quoting that the options leave open, if the first line agrees.
void adopt_dialect(std::string_view text, const Reading& planned, CsvOptions& options);
/// Gives the columns of a header the names that replaced it in the earlier file.
void replace_planned_names(const Reading& planned, std::vector<std::string>& names);
load::Warning skipped_lines_warning(const Sample& sample, std::uint64_t lines,
                                    const std::string& file);
/// Whether the first line has most names of the stored `columns`, or of the type's properties.
bool begins_with_names(const Sample& sample, const Input& input);
/// The reader of an edge list finds its layout again.
void note_layout(const Layout& layout, bool is_edge_list, Findings& found);

}  // namespace braid::tabular::csv
