// SPDX-License-Identifier: Apache-2.0
// Translates rules to Cedar policies, and requests to Cedar's JSON.
// Layer: policy. Threads: pure functions.
#pragma once

#include <string>
#include <vector>

#include "server/policy/policy.h"
#include "server/policy/policy_file.h"

namespace braid::policy {

/// The entities, actions and context that hand-written policies can use.
std::string cedar_schema();
/// One policy for each rule, in order, followed by the hand-written policies.
std::string cedar_policies(const PolicyFile& file);
/// Makes each rule and each Cedar comparison that names one of `aliases` name `graph` too. False if
/// there is none. The result is right only for that graph.
bool resolve_aliases(PolicyFile& file, const std::string& graph,
                     const std::vector<std::string>& aliases);
/// The principal, action, resource, context and entities. `bad_request` for an unknown action.
Result<Value::Object> cedar_request(const PolicyFile& file, const identity::Identity& who,
                                    const Question& question);

}  // namespace braid::policy
