// SPDX-License-Identifier: Apache-2.0
// Relates sets of edge tables to the node types at their ends. All sets are ascending. Internal to
// the layer.
// Layer: gq. Threads: pure functions.
#pragma once

#include "query/lang/gq/ir/variables.h"

namespace braid::gq {

ir::Tables united(const ir::Tables& a, const ir::Tables& b);
ir::Tables intersected(const ir::Tables& a, const ir::Tables& b);
inline bool overlap(const ir::Tables& a, const ir::Tables& b) { return !intersected(a, b).empty(); }

/// Edge tables that a traversal follows in one direction.
class EdgeSet {
 public:
  /// The schema must outlive it.
  EdgeSet(const schema::Schema& schema, ir::Tables tables, bool has_several_hops);

  const ir::Tables& tables() const { return tables_; }
  const ir::Tables& sources() const { return sources_; }
  const ir::Tables& targets() const { return targets_; }
  /// The types that may be reached from these, along the edges or against them.
  ir::Tables reached(const ir::Tables& from, bool is_along) const;
  bool joins(const ir::Tables& from, const ir::Tables& to) const {
    return overlap(reached(from, true), to);
  }

 private:
  const schema::Schema* schema_;
  ir::Tables tables_;
  ir::Tables sources_;
  ir::Tables targets_;
  bool has_several_hops_;
};

}  // namespace braid::gq
