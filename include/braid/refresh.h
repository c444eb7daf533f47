// SPDX-License-Identifier: Apache-2.0
// The options and the result of a load with LoadMode::kRefresh (docs/user/data/refreshing.md).
//
// Layer: value.
// Threads: values.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "braid/history.h"
#include "braid/merge.h"

namespace braid {

struct RefreshReport {
  /// *Ours* is the graph, and *theirs* the sources. It has no base and no source.
  MergeResult merge = {};
  /// If the branch is protected, the merge request that has the change, and its source.
  std::uint64_t request = 0;
  std::string branch = {};
  /// Of a dry run, the first kListedRows rows that the sources have changed since their last
  /// versions.
  std::vector<RowDiff> rows = {};

  static constexpr std::uint64_t kListedRows = 100;
};

struct RefreshOptions {
  /// Any but kWholeRows. With an unresolved conflict the load fails with `merge_conflicts`. After
  /// kManual, answer each with Graph::resolve_conflicts(), and repeat the refresh.
  MergeStrategy strategy = MergeStrategy::kFail;
  /// The name of the source that all inputs replace. If it is empty, their locations decide.
  std::string source = {};
  /// Opens the copy of the named source that the graph has already loaded. It takes the place of
  /// what Braid remembers. It may be called several times for one name.
  std::function<std::optional<LoadSource>(const std::string& name)> previous = {};
  /// A version that looks damaged fails with `precondition_failed` {reason: "doubtful_version",
  /// accept}. That id applies it.
  std::string accept = {};
  /// Called before the load returns its receipt or `merge_conflicts`.
  std::function<void(const RefreshReport&)> report = {};
};

}  // namespace braid
