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
/// The same for an operation that has no files.
std::vector<Field> single_input_fields();

inline constexpr Field kSourceName{
    .name = "source",
    .placeholder = "NAME",
    .help = "The source that the files belong to (default: the one at their location)"};

/// For Operation::check. `files` is the field that names the files; it has Field::is_file_list.
base::MarkedText check_input_fields(const Arguments& arguments, const Field& files);

struct InputFile {
  /// kStandardInput or the path of one file.
  std::string path;
  InputOptions options = {};
  /// From --input-format or the suffix. Absent unless the file is RDF.
  std::optional<RdfSyntax> rdf_syntax = {};
  /// InputOptions::type is the name of a table, which gives a type as the name of a file would.
  bool is_table_name = false;
  /// If set, the load reads this instead of opening the file.
  std::optional<LoadSource> begun = {};
};

/// The file with the options of its origin. `bad_request` if one of those is not valid.
Result<InputFile> input_file(std::string path, const std::string& directory, InputOrigin origin);
InputOrigin origin_of(const InputFile& file);
/// The files in the order in which they are loaded, with patterns and directories expanded.
/// `not_found` if one of those has no files.
Result<std::vector<InputFile>> input_files(const Call& call, const Field& files);

/// The results of these two must not outlive `call`.
LoadSource source_of(Call& call, const InputFile& file);
std::vector<LoadSource> sources_of(Call& call, const std::vector<InputFile>& files);
/// Moves the type into the name, as in "export.csv/customers.csv".
LoadSource under_table_name(LoadSource source);

void warn_of_input(const Call& call, const LoadWarning& warning);

}  // namespace braid::ops
