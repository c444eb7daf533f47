// SPDX-License-Identifier: Apache-2.0
// Gives a procedure the Graph handle of its statement, with the caller's permissions and row rules.
// What it reads through the handle is current, and is not part of a transaction's read set.
// Threads: any.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "engine/core/access/permit.h"
#include "query/runtime/source.h"

namespace braid {

struct StatementOrigin {
  Graph graph;
  GraphId graph_id;
  /// Empty for a past version.
  std::string branch;
  /// That of the statement's snapshot. Null if the statement is part of a write.
  std::shared_ptr<const manifest::Root> root = nullptr;
  /// With `root`: the commit that the statement reads.
  std::optional<manifest::CommitRef> head = std::nullopt;
  /// If set, the statement reads the uncommitted result of merging this commit into `head`.
  std::optional<manifest::CommitRef> merged = std::nullopt;
};

namespace engine {

/// The branch of an image and its last position, without the rows that a transaction has staged.
table::LineageStep committed_step(const table::Image& image, const manifest::Root& root);
/// Source::successor_of for a write that runs on `image`, also in the sequencer.
Result<std::optional<std::string>> successor_in(GraphCore& core, const table::Image& image,
                                                TableId table, std::uint64_t alias);
/// Source::origin for a statement that runs on `image` without a SnapshotCore.
Result<StatementOrigin> origin_of(GraphCore& core, const CallerPointer& caller,
                                  const table::Image& image, bool is_in_sequencer);

}  // namespace engine
}  // namespace braid
