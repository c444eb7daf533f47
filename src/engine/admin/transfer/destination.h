// SPDX-License-Identifier: Apache-2.0
// Creates a graph from a Source, on any back end.
// Threads: one.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "engine/admin/transfer/source.h"

namespace braid::engine::transfer {

/// What a new graph gets from a source.
struct Selection {
  HistoryPoint point;
  FileSet files;
  LooseFiles loose;
};

/// Whether `inner` is below `outer`. Each is a directory, which need not exist, or a storage URL.
bool is_inside(std::string_view inner, std::string_view outer);

/// Reports the usual reasons for which fill_graph() would refuse the location, and leaves nothing.
Status check_destination(const std::string& location, const CopyOptions& options);

/// Makes the directory of a new graph, no more open than `original`. Errors: those of
/// check_destination() and env::prepare_directory_for_copy().
Status prepare_directory(const std::string& original, const std::string& path);

/// As copy_graph(), for a graph that was filled from `original`.
Result<CopyReport> copy_graph_as(const Graph& source, const std::optional<std::string>& original,
                                 std::string_view destination, const CopyOptions& options);

/// Checks every digest and the hash chain. The graph exists only if this succeeds.
Result<CopyReport> fill_graph(Source& source, const Selection& selection,
                              std::string_view destination, const CopyOptions& options);

/// Opens a graph without background work, which could add records to its log.
Result<std::shared_ptr<GraphCore>> open_idle(std::string_view location, const OpenOptions& options);
/// Writes the index files and projections that a graph lacks. Requires: it is open for writing.
Status build_derived_files(GraphCore& core);
/// Gives a filled graph its derived files, and rolls back its unfinished bulk writes.
Status prepare_graph(std::string_view location, const CopyOptions& options);

}  // namespace braid::engine::transfer
