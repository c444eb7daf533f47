// SPDX-License-Identifier: Apache-2.0
// Finds the nodes that a foreign key names by a unique property other than their key.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <string>

#include "txn/load/planned_rows.h"

namespace braid::write {

class TargetColumn {
 public:
  TargetColumn(const NodeKind& kind, const std::string& column, const StepLimits& limits);

  /// Errors of both: `key_conflict` if the load leaves one of its values on two nodes.
  Status add_loaded(const RowFields& node, const std::string& id, table::WriteMode mode);
  /// Call it once, after the loaded nodes.
  Status add_stored(const table::Image& image, bool is_overwritten);

  /// The id of the node that has this value before the load, and after it. Empty if none has.
  Result<std::string> id_before(const std::string& value) const;
  Result<std::string> id_after(const std::string& value) const;

 private:
  enum Space : std::uint8_t { kLoaded, kRestated, kBefore, kKept };

  Result<std::string> id_in(Space space, const std::string& value) const;
  Status check_unique(const std::string& value, const std::string& id) const;

  const NodeKind& kind_;
  std::string property_;
  const StepLimits& limits_;
  table::SpillMap map_;
};

}  // namespace braid::write
