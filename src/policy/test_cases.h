// SPDX-License-Identifier: Apache-2.0
// Runs a file of expected decisions against a policy.
// Layer: policy. Threads: any.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "policy/policy.h"

namespace braid::policy {

struct CaseResult {
  std::string id;
  bool expects_allow = false;
  Decision decision;
};

/// Fails for an invalid file, not for an unexpected decision.
Result<std::vector<CaseResult>> run_cases(const Policy& tested, std::string_view text,
                                          const std::string& file);

}  // namespace braid::policy
