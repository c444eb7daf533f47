// SPDX-License-Identifier: Apache-2.0
// Translates between the vertices of a projection and the nodes of a statement. The id of a node is
// what id() returns in that statement: an integer over Bolt, and otherwise a string.
// Layer: gds. Threads: one.
#pragma once

#include <memory>
#include <string>

#include "query/gds/projection.h"
#include "query/runtime/context.h"

namespace braid::gds {

using datum::Datum;
using datum::Type;
using runtime::Element;

class NodeIds {
 public:
  NodeIds(runtime::Context& context, std::shared_ptr<const NodeSet> nodes);

  /// `type_error` {reason: AmbiguousId} if two of the nodes have the same id.
  Status check_distinct();
  /// Requires: check_distinct() has passed.
  Datum id(Vertex vertex) const;
  /// For messages.
  std::string element_id(Vertex vertex) const;

  /// Of a node, its id or its element id. kNoVertex for null, and if it is not projected.
  Result<Vertex> vertex_of(const Datum& value);
  /// kNoElement if the statement does not see such a node.
  Result<Element> element(Vertex vertex) const;

 private:
  std::size_t position_of(const NodeSet::Table& table) const;
  const NodeSet::IntegerIds& integers();
  Error ambiguous(Vertex first, Vertex second) const;

  runtime::Context& context_;
  std::shared_ptr<const NodeSet> nodes_;
  /// Of each table, under its present name.
  std::vector<std::string> prefixes_;
  std::shared_ptr<const NodeSet::IntegerIds> integers_;
  bool is_checked_ = false;
};

/// The node of the graph with this id or element id. kNoElement if there is none.
Result<Element> node_with_id(runtime::GraphView& graph, const Datum& id);

}  // namespace braid::gds
