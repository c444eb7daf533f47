// SPDX-License-Identifier: Apache-2.0
// Tells a graph the row rules of all its actors. A Caller has only its own, but merges and the
// merge queue act for others.
// Threads: any.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "braid/caller.h"
#include "braid/graph.h"

namespace braid::engine {

struct RowAuthority {
  using Policies = std::vector<std::shared_ptr<const RowPolicy>>;

  /// It changes whenever `rules` do.
  std::string version;
  std::vector<RowPolicy::Rule> rules;
  /// The rules of each identity with which the actor could come now, or null for an exempt one.
  /// `identity` is what Caller::describe_identity() gave, or empty. No identity: it is unknown.
  /// A process without identities has no such function, and only adds to the recorded names.
  std::function<Result<Policies>(std::string_view actor, std::string_view identity)> policies_of;
};

/// Whether set_row_authority() was last called with this version.
bool has_row_authority(const Graph& graph, std::string_view version);

/// Also records in the graph which names the rules read, if that has changed. Null: this process
/// does not know the rules, and the record stays. The authority is set even if the write fails.
Status set_row_authority(const Graph& graph, std::shared_ptr<const RowAuthority> authority);

}  // namespace braid::engine
