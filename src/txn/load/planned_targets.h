// SPDX-License-Identifier: Apache-2.0
// Finds the node that some columns name, among the loaded nodes and the stored ones.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <string>
#include <vector>

#include "txn/load/planned_rows.h"

namespace braid::write {

class TargetColumn {
 public:
  /// The kind and the finder outlive it. `columns` are those of the kind's nodes.
  TargetColumn(const NodeKind& kind, schema::KeyColumns columns, table::NodeFinder& stored,
               const StepLimits& limits)
      : kind_(kind),
        columns_(std::move(columns)),
        stored_(stored),
        map_(limits.seed, limits.map_bytes / 4) {}

  const schema::KeyColumns& columns() const { return columns_; }
  /// Returns whether the node is new, or may get another value.
  Result<bool> add_loaded(const RowFields& node, const std::string& id, table::WriteMode mode);

  /// The ids of the nodes that have this value before the load.
  Result<std::vector<std::string>> ids_before(const std::string& value) const {
    return stored_.find(columns_, value);
  }
  /// The id of the node that has it afterwards, or an empty one. `kept` are those of ids_before()
  /// that an overwrite leaves. Errors: `constraint_violation` if several nodes have it.
  Result<std::string> id_after(const std::string& value, std::vector<std::string> kept) const;

 private:
  enum Space : std::uint8_t { kLoaded, kOtherId, kRestated };
  /// What kLoaded says about the id of the node with a value. Most ids need no text.
  enum Holder : std::uint8_t { kNone, kValue, kPrefixedValue, kOther, kSeveral };

  const NodeKind& kind_;
  schema::KeyColumns columns_;
  table::NodeFinder& stored_;
  table::SpillMap map_;
};

/// The one of several stored nodes with a key that a load has given it. Writers before format 15
/// could add the others. Errors: `constraint_violation` if there is no such node.
Result<std::string> first_holder(const NodeKind& kind, const schema::KeyColumns& columns,
                                 const std::string& key, std::vector<std::string> ids);

}  // namespace braid::write
