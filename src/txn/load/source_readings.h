// SPDX-License-Identifier: Apache-2.0
// Finds the stored options of a branch's sources for a load (docs/refresh.md).
//
// The sources follow from the commits since the last refresh. A load reads those only if some
// source has reading options, and a process reads each of them once.
// Layer: load.
// Threads: any.
#pragma once

#include <memory>
#include <string>

#include "formats/input/tabular/mapping/stored_reading.h"
#include "txn/history/branches.h"
#include "txn/load/planned_rows.h"

namespace braid::write {

class Writer;

struct BranchSources {
  /// Null if none has reading options.
  std::shared_ptr<const Suppliers> all = nullptr;
  /// The mark of an earlier load says that some may have them.
  bool is_marked = false;
};

bool has_stored_options(const Source& source);
Result<BranchSources> sources_with_options(const history::Store& store,
                                           const history::CommitView& head);
/// Encodes them as commit::CloneState::sources.
Result<std::string> sources_for_clone(const history::Store& store, const history::CommitView& head);
/// Finds them for the branch of a load, or for the commit from which the load creates it.
Result<BranchSources> sources_for_load(const Writer& writer, const LoadOptions& options);

/// The result is null if `all` is. `refreshed` is null unless the load is a refresh, and then has
/// the source of the inputs that state none.
std::shared_ptr<const tabular::KnownSources> known_sources(std::shared_ptr<const Suppliers> all,
                                                           const std::string& folder,
                                                           const std::string* refreshed);
/// Gives an input of a refresh the stored options that say what its rows are. An input with an
/// origin has them already.
LoadSource with_row_options(LoadSource input, const Suppliers& all, const std::string& folder,
                            const std::string& stated_source);
/// Gives PlannedRows::plan the spellings with which the tables were read, for the steps that
/// compare their text with stored values.
void add_read_spellings(PlannedRows& load);

}  // namespace braid::write
