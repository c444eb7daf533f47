// SPDX-License-Identifier: Apache-2.0
// Runs a file of expected decisions against a policy.
// Layer: policy. Threads: any.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "server/policy/policy.h"

namespace braid::policy {

struct CaseResult {
  std::string id;
  bool expects_allow = false;
  Decision decision;
  /// Empty unless the case names something that does not exist.
  std::string warning = {};
};

/// Gives the policy as it applies to the graph of this name.
using PolicyOfGraph = std::function<std::shared_ptr<const Policy>(const std::string&)>;

/// Fails for an invalid file, not for an unexpected decision.
Result<std::vector<CaseResult>> run_cases(const PolicyOfGraph& policy_of, std::string_view text,
                                          const std::string& file);

}  // namespace braid::policy
