// SPDX-License-Identifier: Apache-2.0
// The input files of an operation and the fields that say how to read them.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph_types.h"
#include "braid/input.h"
#include "braid/rdf_formats.h"
#include "engine/operations/arguments.h"
#include "engine/operations/call.h"

namespace braid::ops {

/// By LoadMode.
inline constexpr std::string_view kLoadModeNames[] = {"append", "merge", "overwrite", "replace",
                                                      "refresh"};

/// --type, --delimiter and the others. Each applies to the files before it, or to all files if it
/// precedes the first one.
std::span<const Field> input_fields();

/// Applies a value of one of those fields; that of a flag is empty. Returns the problem, or "".
std::string apply_input_field(std::string_view name, const std::string& text, InputOptions& input);

/// For Operation::check. `files` is the field that names the files; it has Field::is_file_list.
base::MarkedText check_input_fields(const Arguments& arguments, const Field& files);

struct InputFile {
  /// kStandardInput or the path of one file.
  std::string path;
  InputOptions options = {};
  /// From --input-format or the suffix. Absent unless the file is RDF.
  std::optional<RdfSyntax> rdf_syntax = {};
};

/// The files in the order in which they are loaded, with patterns and directories expanded.
/// `not_found` if one of those has no files.
Result<std::vector<InputFile>> input_files(const Call& call, const Field& files);

/// The results must not outlive `call`.
std::vector<LoadSource> sources_of(Call& call, const std::vector<InputFile>& files);

void warn_of_input(const Call& call, const LoadWarning& warning);

}  // namespace braid::ops
