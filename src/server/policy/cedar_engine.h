// SPDX-License-Identifier: Apache-2.0
// One policy set in an instance of Cedar.
// Layer: policy. Threads: any; calls run one at a time.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/env/cedar_api.h"
#include "base/env/mutex.h"
#include "braid/value.h"

namespace braid::policy {

struct CedarAnswer {
  /// False if any policy failed, although Cedar itself would skip that policy.
  bool is_allowed = false;
  /// The positions of the determining policies in the text, counted from 0.
  std::vector<std::size_t> policies = {};
  std::vector<std::string> errors = {};
};

/// Strict validation. `bad_request` {line}; errors of CedarInstance::call().
Status validate_cedar(const std::string& policies, const std::string& schema);

class CedarEngine {
 public:
  /// Loads Cedar and parses the policies, unless they are those of the previous call.
  Status prepare(const std::string& policies) BRAID_EXCLUDES(mutex_);
  Result<CedarAnswer> decide(const std::string& policies, Value::Object request)
      BRAID_EXCLUDES(mutex_);

 private:
  Status parse(const std::string& policies) BRAID_REQUIRES(mutex_);

  env::Mutex mutex_;
  env::CedarInstance instance_ BRAID_GUARDED_BY(mutex_);
  std::optional<std::string> parsed_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::policy
