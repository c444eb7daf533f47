// SPDX-License-Identifier: Apache-2.0
// In a table without a key, an edited row looks like one that has left and another that is new.
// This finds out whether that matters, and which columns could serve as a key.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "txn/load/set_aside.h"
#include "txn/load/version_doubts.h"

namespace braid::write {

/// The stored rows that one table without a key has lost.
struct LostRows {
  /// The files of its source that have no key.
  std::vector<std::size_t> files = {};
  const schema::RecordType* type = nullptr;
  std::string label = {};
  std::vector<std::string> ids = {};
  /// They would stay, because the version has rows that cannot be read.
  bool are_kept = false;
};

/// The result is set if the table also has new rows, and taking them for other rows could lose a
/// change of the `target` or double a row. `source` has the last version.
Result<std::optional<Doubt>> keyless_doubt(PlannedRows& load, const table::Image& source,
                                           const table::Image& target, const LostRows& lost,
                                           const RowTest& is_new);

}  // namespace braid::write
