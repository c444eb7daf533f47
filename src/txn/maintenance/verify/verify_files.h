// SPDX-License-Identifier: Apache-2.0
// Checks the files that replaying the log does not reach.
// Threads: one; the graph may be written to meanwhile.
#pragma once

#include <string>

#include "braid/graph_types.h"
#include "txn/history/store.h"
#include "txn/maintenance/verify/scratch.h"

namespace braid::verify {

/// Adds a warning unless the report already has many.
void add_warning(VerifyReport& report, const Error& error);

/// For a graph in a local directory: adjacency files, the end mark, a state store that a reader
/// could not use, and the data files of a last commit group that readers do not see yet.
void verify_directory(const history::Store& store, const manifest::Root& root,
                      const std::string& path, VerifyReport& report);

/// Warns of each actor whose name is missing although it was not erased.
void verify_names_exist(const history::Store& store, const manifest::Root& root, Scratch& scratch,
                        VerifyReport& report);

}  // namespace braid::verify
