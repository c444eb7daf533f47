// SPDX-License-Identifier: Apache-2.0
// Collects the first warning of each kind in each column.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/references.h"
#include "braid/load_types.h"

namespace braid::load {

class Warnings {
 public:
  bool has(std::string_view kind, std::string_view column) const {
    return std::any_of(all_.begin(), all_.end(), [&](const LoadWarning& warning) {
      return warning.kind == kind && warning.column == column;
    });
  }
  /// Returns false if the column already has a warning of this kind.
  bool add(LoadWarning warning) {
    if (has(warning.kind, warning.column)) return false;
    all_.push_back(std::move(warning));
    return true;
  }
  const std::vector<LoadWarning>& all() const { return all_; }

 private:
  std::vector<LoadWarning> all_;
};

/// The loader writes messages as marked text. This is the warning as its caller gets it.
inline LoadWarning published(LoadWarning warning) {
  if (warning.marked.empty())
    warning.marked = std::exchange(warning.message, base::plain(warning.message));
  return warning;
}

}  // namespace braid::load
