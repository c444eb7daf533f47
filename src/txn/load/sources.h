// SPDX-License-Identifier: Apache-2.0
// Decides which source an input belongs to. Names and locations decide that, and rows never do
// (docs/refresh.md).
// Layer: load.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "braid/load_types.h"
#include "formats/input/tabular/stored_options.h"
#include "txn/load/suppliers.h"

namespace braid::write {

/// What the caller of a load says about one input.
struct StatedInput {
  /// The name of its source, if the caller gives one.
  std::string source = {};
  Reading reading = {};
  /// The location of the file itself, which may be one of those at `reading.location`.
  std::string file = {};
  /// What the source stores about one table of the input, once that is read.
  tabular::LearnedReading learned = {};
  /// BranchSources::is_marked.
  bool finds_options = false;
};

/// `folder` holds the graph. It is empty unless the graph is a directory.
StatedInput stated_input(const LoadSource& input, const std::string& folder);
StatedInput stated_input(InputOrigin origin, const std::string& directory,
                         const std::string& folder);
/// `directory` is where a relative path begins. It may be empty.
Reading reading_at(const std::string& path, const std::string& directory,
                   const std::string& folder);
/// The path at which the client finds the files.
std::string path_of(const Reading& reading, const std::string& folder);
bool is_inside(std::string_view file, std::string_view directory);

using tabular::option_in;
/// The stored options for an input of the source. They are empty if they are not clear.
tabular::StoredOptions options_of(const Source& source, const Reading& input);
/// The options of the input that say what its rows are, and those of the source that they do not
/// replace.
SourceOptions row_options_for(const Source& source, const Reading& input);

/// The name of a source of an earlier release follows from its id.
std::string name_of(std::uint64_t id, const Supplier& supplier);
std::optional<std::uint64_t> source_named(const Suppliers& all, std::string_view name);
/// `input` has its stated name and readings. Its types may be unknown. A frame that is refreshed
/// also finds a source of files that has its name.
std::optional<std::uint64_t> find_source(const Suppliers& all, const Source& input,
                                         bool is_refresh);
/// Whether both have rows of one type.
bool share_a_type(const Supplier& one, const Supplier& other);

/// Gives the input a new source without rows.
std::uint64_t add_source(Suppliers& all, std::uint64_t salt, const Source& input);
/// Records what the input says. If it is not the `whole` source, the earlier readings stay.
void update_source(Suppliers& all, std::uint64_t id, const Source& input, bool is_whole);
/// Two branches may have given one name to different sources.
void make_names_unique(Suppliers& all);

}  // namespace braid::write
