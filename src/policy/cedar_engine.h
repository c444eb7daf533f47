// SPDX-License-Identifier: Apache-2.0
// One policy set in an instance of Cedar.
// Layer: policy. Threads: any; calls run one at a time.
#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "braid/value.h"
#include "env/cedar_api.h"
#include "env/mutex.h"

namespace braid::policy {

struct CedarAnswer {
  /// False if any policy failed, although Cedar itself would skip that policy.
  bool is_allowed = false;
  /// The positions of the determining policies in the text, counted from 0.
  std::vector<std::size_t> policies;
  std::vector<std::string> errors;
};

/// Strict validation. `bad_request` {line}; errors of CedarInstance::call().
Status validate_cedar(const std::string& policies, const std::string& schema);

class CedarEngine {
 public:
  explicit CedarEngine(std::string policies) : policies_(std::move(policies)) {}

  const std::string& text() const { return policies_; }
  Result<CedarAnswer> decide(Value::Object request) BRAID_EXCLUDES(mutex_);

 private:
  const std::string policies_;
  env::Mutex mutex_;
  env::CedarInstance instance_ BRAID_GUARDED_BY(mutex_);
  bool is_parsed_ BRAID_GUARDED_BY(mutex_) = false;
};

}  // namespace braid::policy
