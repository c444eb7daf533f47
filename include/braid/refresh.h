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

#include "braid/merge.h"

namespace braid {

struct RefreshReport {
  /// *Ours* is the graph, and *theirs* the sources. It has no base and no source.
  MergeResult merge = {};
  /// If the branch is protected, the merge request that has the change, and its source.
  std::uint64_t request = 0;
  std::string branch = {};
};

struct RefreshOptions {
  /// kFail, kOurs or kTheirs. With an unresolved conflict the load fails with `merge_conflicts`.
  MergeStrategy strategy = MergeStrategy::kFail;
  /// Identifies the sources from one refresh to the next. Empty: each is known by its name.
  std::string source = {};
  /// Opens the copy of the named source that the graph has already loaded. It takes the place of
  /// what Braid remembers. It may be called several times for one name.
  std::function<std::optional<LoadSource>(const std::string& name)> previous = {};
  /// Asked before rows that have left the sources are deleted. Its error ends the load. It must not
  /// use the graph.
  std::function<Status(std::uint64_t rows)> confirm = {};
  /// Called before the load returns its receipt or `merge_conflicts`.
  std::function<void(const RefreshReport&)> report = {};
};

}  // namespace braid
