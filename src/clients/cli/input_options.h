// SPDX-License-Identifier: Apache-2.0
// The input files of a command and the options that say how to read them.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "braid/input.h"
#include "braid/rdf_formats.h"
#include "clients/cli/command.h"
#include "clients/cli/context.h"

namespace braid::cli {

/// --type, --delimiter and the others. Each applies to the files before it, or to all files if it
/// precedes the first one.
std::span<const Option> input_options();

/// For Command::check. `files` is the option that names the files; it has Option::is_file_list.
std::string check_input_options(const Arguments& arguments, const Option& files);

struct InputFile {
  /// kStandardInput or the path of one file.
  std::string path;
  InputOptions options = {};
  /// From --input-format or the suffix. Absent unless the file is RDF.
  std::optional<RdfSyntax> rdf_syntax = {};
};

/// The files in the order in which they are loaded, with patterns and directories expanded.
/// `not_found` if one of those has no files.
Result<std::vector<InputFile>> input_files(const Context& context, const Option& files);

/// The results must not outlive `context`.
std::vector<LoadSource> sources_of(Context& context, const std::vector<InputFile>& files);

/// Prints "warning: ..." on standard error, or one line of JSON.
void print_warning(const Context& context, const LoadWarning& warning);

}  // namespace braid::cli
