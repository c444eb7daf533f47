// SPDX-License-Identifier: Apache-2.0
// Finds the node that stands for one that was absorbed or joined (docs/formats/marks.md).
// Layer: history. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "txn/history/reach.h"

namespace braid::history {

class Successors {
 public:
  using Exists = std::function<Result<bool>(const std::string& id)>;

  /// It follows the marks of the commits that `lineage` contains, unless `reach`, which outlives
  /// it, has reverted them.
  Successors(const Reach& reach, Lineage lineage) : reach_(reach), lineage_(std::move(lineage)) {}

  /// The first successor that exists. `row` is the hash of an id, or table::alias_hash(). The first
  /// mark must be of a commit that `since` lacks.
  Result<std::optional<std::string>> find(TableId table, std::uint64_t row, const Exists& exists,
                                          const Lineage& since = {});
  /// Whether the row has had any.
  Result<bool> has_any(TableId table, std::uint64_t row);

 private:
  Result<std::optional<std::string>> next(TableId table, std::uint64_t row, const Lineage& since);

  const Reach& reach_;
  Lineage lineage_;
  std::optional<Omissions> omitted_;
};

}  // namespace braid::history
