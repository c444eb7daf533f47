// SPDX-License-Identifier: Apache-2.0
// Changes to nodes and edges without a query language: the arguments of Graph::apply() and
// Graph::replace(). See docs/user/interfaces/cpp.md.
// Layer: value.
// Threads: values.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "braid/value.h"

namespace braid {

/// Property values by name. A null value removes the property.
using PropertyValues = std::map<std::string, Value, std::less<>>;

struct NodeId {
  std::string id;
  /// The node's type. A typed graph needs it only if nodes of several types have this id.
  std::string type = {};
};

/// Creates a node. If the node exists, sets the given properties and adds the labels.
struct AddNode {
  /// In a typed graph, exactly one: the node's type.
  std::vector<std::string> labels = {};
  PropertyValues properties = {};
  /// If empty, it is derived from the type's `@key`, or generated if there is none.
  std::string id = {};
};

/// Removes a node and its edges. A node that does not exist is ignored.
struct RemoveNode {
  NodeId node;
};

/// Creates an edge. If an edge with this id or `@key` exists, sets the given properties.
struct AddEdge {
  std::string type;
  NodeId from;
  NodeId to;
  PropertyValues properties = {};
  /// As in AddNode.
  std::string id = {};
};

/// Removes every edge that matches all fields that are set. Set `id`, or both `from` and `to`.
struct RemoveEdge {
  std::string type = {};
  NodeId from = {};
  NodeId to = {};
  std::string id = {};
};

/// Removes all nodes and edges of the branch. The schema and the history stay.
struct ClearGraph {};

using GraphOperation = std::variant<AddNode, RemoveNode, AddEdge, RemoveEdge, ClearGraph>;

/// All nodes and edges of a branch.
struct GraphContent {
  std::vector<AddNode> nodes = {};
  std::vector<AddEdge> edges = {};
};

}  // namespace braid
