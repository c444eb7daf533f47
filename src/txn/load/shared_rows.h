// SPDX-License-Identifier: Apache-2.0
// Several sources of one refresh may have a row with the same id. The load takes each id once, so
// the last of those rows gets the values of the others.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstddef>
#include <map>
#include <vector>

#include "txn/history/store.h"
#include "txn/load/planned_rows.h"

namespace braid::write {

class SharedRows {
 public:
  /// Both are ordinals. Call it in the order of `later`.
  void add(std::size_t earlier, std::size_t later) { later_.emplace(earlier, later); }
  /// Sets `is_removed` for the earlier rows. It fails with `key_conflict` if two rows differ in a
  /// property that both have.
  Status combine(PlannedRows& load, history::Charge& memory, std::vector<bool>& is_removed) const;

 private:
  std::map<std::size_t, std::size_t> later_;
};

}  // namespace braid::write
