// SPDX-License-Identifier: Apache-2.0
// Finds the *slips* of a policy: names that match nothing where that grants more. A name that may
// come into use later is a slip only if a similar one is in use, and the policy leaves that one
// unrestricted. Each error begins with its place in the file.
// Layer: policy. Threads: any.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "braid/graph.h"
#include "engine/core/row_security/row_names.h"
#include "server/policy/policy.h"

namespace braid::policy {

/// `graphs` has every name of every graph under the policy.
Status check_graph_names(const Policy& bound, const std::vector<std::string>& graphs);
/// For actors, groups, tenants and attributes.
Status check_identity_names(const Policy& bound, const identity::KnownNames& known);
/// For the labels and enum values in the conditions of row rules. A schemaless graph passes.
Status check_conditions(const Policy& bound, std::string_view graph,
                        const schema::Catalog& catalog);

/// Checks the row rules of one graph against its schema or, without one, against its rows.
class RowRuleCheck {
 public:
  /// It covers every commit so far, and reads only those that are new to it.
  Status run(const Policy& bound, std::string_view name, const Graph& graph) BRAID_EXCLUDES(mutex_);

 private:
  struct Finding {
    engine::RowNames names;
    Status verdict = Unit{};
    /// What `names` had when the verdict was reached.
    std::shared_ptr<const schema::Catalog> catalog = {};
    std::size_t found_count = 0;
  };

  env::Mutex mutex_;
  /// By the policy's version.
  std::map<std::string, Finding> findings_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::policy
