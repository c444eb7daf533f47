// SPDX-License-Identifier: Apache-2.0
// Diffs, the changes of a commit and the feed, read through cursors under the authorisation, row
// rules and budget of a handle. A cursor ends with the call of its visitor, whose error is
// returned. Threads: any.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "braid/graph.h"
#include "txn/history/feed.h"

namespace braid::engine {

using history::DiffCursor;
using history::DiffSelection;

/// Two revisions, as Graph::diff() and DiffOptions name them.
struct DiffRange {
  std::string from;
  std::string to;
  std::string branch = "main";
  bool from_merge_base = false;
  /// The empty graph takes the place of `from`.
  bool from_empty = false;
};

Status read_diff(const Graph& graph, const DiffRange& range, const DiffSelection& selection,
                 const DiffCursor::Visitor& visit);

/// One commit against its first parent, or the empty graph. `branch`: what `HEAD` refers to. Under
/// row rules, CommitInfo::changes is empty. `not_found` for a branch without commits.
Status read_commit_diff(const Graph& graph, std::string_view revision, std::string_view branch,
                        const DiffSelection& selection,
                        const std::function<Status(const CommitInfo&, DiffCursor&)>& visit);

/// Graph::show(), as history::visit_commit(). Only the result has its operations filtered.
Result<CommitDetail> read_commit(const Graph& graph, std::string_view commit,
                                 const history::ShownRowVisitor& visit);

/// See history::visit_feed().
Result<std::string> read_feed(const Graph& graph, const FeedOptions& options,
                              const DiffSelection& selection, const history::FeedVisitor& visit);

}  // namespace braid::engine
