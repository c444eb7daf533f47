// SPDX-License-Identifier: Apache-2.0
// Reads the nodes, relationships and paths that a Cypher statement returns
// (docs/user/interfaces/cpp.md). The results are copies, and do not refer to the value or to the
// graph. Layer: datum. Threads: any.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "braid/value.h"

namespace braid {

using PropertyMap = std::map<std::string, Value, std::less<>>;

struct NodeValue {
  std::string id;
  std::vector<std::string> labels;
  PropertyMap properties;
};

struct EdgeValue {
  std::string id;
  std::string type;
  /// The ids of its source and target node.
  std::string from;
  std::string to;
  PropertyMap properties;
};

/// `edges[i]` joins `nodes[i]` and `nodes[i + 1]`, in either direction.
struct PathValue {
  std::vector<NodeValue> nodes;
  std::vector<EdgeValue> edges;
};

// Each returns nullopt for a value of another type, including a map with the same members.
std::optional<NodeValue> as_node(const Value& value);
std::optional<EdgeValue> as_edge(const Value& value);
std::optional<PathValue> as_path(const Value& value);

}  // namespace braid
