// SPDX-License-Identifier: Apache-2.0
// Chooses the properties of a search that its caller does not name (docs/user/queries/search.md).
// A typed graph declares them. In a schemaless one, its indexes or else its nodes show them.
// Layer: operations. Threads: any.
#pragma once

#include <string>
#include <vector>

#include "braid/graph.h"
#include "engine/statements/label_properties.h"

namespace braid::ops::search_group {

class SearchProperties {
 public:
  using Names = std::vector<std::string>;

  /// The snapshot outlives it. `options` apply to the queries that examine the nodes.
  SearchProperties(const Snapshot& snapshot, std::string label, QueryOptions options);

  // All results are sorted.
  /// Those with a full-text index; without any, all that hold text.
  Result<Names> texts() const;
  /// Those that hold vectors. It prefers the ones with an index, and then those of this length.
  Result<Names> vectors(std::size_t length) const;
  /// The vectors that Braid computes, if it has an endpoint to embed a question with.
  Names embeddings() const;
  /// False for an unknown type, and in a schemaless graph if no visible node has the label.
  Result<bool> has_label() const;

 private:
  /// Of a schemaless graph.
  Result<Names> keys_with(bool engine::LabelProperty::* content) const;
  /// The length of the first list of numbers among the first values; 0 if there is none.
  Result<std::size_t> vector_length(const std::string& property) const;
  Result<QueryResult> query_nodes(const std::string& clauses) const;

  const Snapshot& snapshot_;
  const std::string label_;
  QueryOptions options_;
};

}  // namespace braid::ops::search_group
