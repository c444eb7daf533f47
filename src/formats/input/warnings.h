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
    return std::any_of(all_.begin(), all_.end(), [&](const Warning& warning) {
      return warning.kind == kind && warning.column == column;
    });
  }
  /// Returns false if the column already has a warning of this kind.
  bool add(Warning warning) {
    if (has(warning.kind, warning.column)) return false;
    all_.push_back(std::move(warning));
    return true;
  }
  const std::vector<Warning>& all() const { return all_; }

 private:
  std::vector<Warning> all_;
};

/// Fails if the warning is a doubt (base/util/warning_codes.h).
Result<LoadWarning> published(Warning warning);

}  // namespace braid::load
