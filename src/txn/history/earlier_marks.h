// SPDX-License-Identifier: Apache-2.0
// Derives the marks of the merges and joins that earlier releases committed. A merge does so in
// memory for the part of the log that it needs. A cleanup stores them, before history expires.
// Threads: as AncestryIndex.
#pragma once

#include <functional>
#include <vector>

#include "txn/history/ancestry.h"
#include "txn/history/ancestry_index.h"

namespace braid::history {

/// Receives the marks of one commit.
using MarkSink = std::function<Status(const std::vector<table::Mark>&)>;

/// Adds to the index all that it lacks after a position.
Status index_commits_after(AncestryIndex& index, Position after, const MarkSink& sink = {});

/// Adds what the index lacks about the commits that only one of the two heads contains.
Status index_unshared_commits(AncestryIndex& index, const manifest::Branch& one,
                              const manifest::Branch& other);

}  // namespace braid::history
