// SPDX-License-Identifier: Apache-2.0
// Collects the first warning of each kind in each column.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/references.h"
#include "base/util/warnings.h"
#include "braid/load_types.h"
#include "braid/result.h"

namespace braid::load {

/// A LoadWarning inside the loader. published() makes the one that a caller gets.
struct Warning {
  base::WarningCode kind;
  base::MarkedText message;
  std::string file = {};
  std::uint64_t line = 0;
  std::string column = {};
};

class Warnings {
 public:
  bool has(base::WarningCode kind, std::string_view column) const {
    for (auto at = first_of(column); at != by_column_.end() && all_[*at].column == column; ++at) {
      if (all_[*at].kind == kind) return true;
    }
    return false;
  }
  /// Returns false if the column already has a warning of this kind.
  bool add(Warning warning) {
    if (is_settled(warning.kind) || has(warning.kind, warning.column)) return false;
    by_column_.insert(first_of(warning.column), static_cast<std::uint32_t>(all_.size()));
    all_.push_back(std::move(warning));
    return true;
  }
  /// Records that the input itself answers this doubt, so that it is not raised.
  void settle(base::WarningCode kind);
  bool is_settled(base::WarningCode kind) const { return std::ranges::count(settled_, kind) > 0; }
  /// Adds those of a later part of the input, which `lines` lines precede.
  void merge(const Warnings& other, std::uint64_t lines = 0) {
    for (const base::WarningCode kind : other.settled_) settle(kind);
    for (Warning warning : other.all_) {
      warning.line += lines;
      add(std::move(warning));
    }
  }
  const std::vector<Warning>& all() const { return all_; }

 private:
  using Positions = std::vector<std::uint32_t>;

  Positions::const_iterator first_of(std::string_view column) const {
    return std::ranges::partition_point(by_column_,
                                        [&](std::uint32_t at) { return all_[at].column < column; });
  }

  std::vector<Warning> all_;
  /// The positions in `all_`, sorted by column, because a wide table may have a warning for each.
  Positions by_column_;
  std::vector<base::WarningCode> settled_;
};

/// Fails if the warning is a doubt (base/util/warning_codes.h).
Result<LoadWarning> published(Warning warning);

}  // namespace braid::load
