// SPDX-License-Identifier: Apache-2.0
// Puts the writes of a clone, or the difference between two commits, into a stream.
// Layer: clone. Threads: any.
#pragma once

#include <cstdint>
#include <vector>

#include "txn/clone/stream.h"
#include "txn/history/branches.h"

namespace braid::clones {

enum class Contents : std::uint8_t {
  kRows,
  kRowsAndSuccessors,  ///< for a clone that writes
  kIds,
};

/// Adds one write that takes a copy of `from` to `to`. Without `from`, the write is whole.
Status send_download(const history::Store& store, const history::CommitView* from,
                     const history::CommitView& to, Contents contents, StreamWriter& out);

/// Whether `to` lacks a row of `from` that `seen` lacks too, or lacks one of its tables. `seen` is
/// the commit of `from` as the caller sees it today, so such a row has become hidden.
Result<bool> has_hidden_rows(const history::Store& store, const history::CommitView& from,
                             const table::Image& seen, const history::CommitView& to);

struct OwnWrite {
  Position position;
  /// The commit of main that has this work. It is absent for an idle write.
  std::optional<CommitId> id = {};
  /// The origin gets the commit under this id instead of its own.
  std::optional<CommitId> sent_id = {};
};
/// Returns the commits and idle writes of main after `after`, without downloads.
Result<std::vector<OwnWrite>> own_writes(const history::Store& store, const manifest::Root& root,
                                         Position after);

/// Adds a commit or an idle write. Requires: it and its parent are readable.
Status send_write(const history::Store& store, const manifest::Root& root, const OwnWrite& own,
                  StreamWriter& out);

}  // namespace braid::clones
