// SPDX-License-Identifier: Apache-2.0
// An instance of the Cedar policy engine, whose library (tools/cedar_host.c) is loaded on first
// use. Layer: env. Threads: one at a time for each instance.
#pragma once

#include <cstdint>
#include <string>

#include "braid/result.h"

namespace braid::env {

class CedarInstance {
 public:
  /// Cedar's validate, preparsePolicySet (with the id "p") and statefulIsAuthorized.
  enum class Function : std::uint8_t { kValidate, kPreparse, kAuthorize };

  CedarInstance() = default;
  CedarInstance(const CedarInstance&) = delete;
  CedarInstance& operator=(const CedarInstance&) = delete;
  ~CedarInstance();

  /// Takes and returns JSON. `unsupported` without the library; `resource_limit` if the engine
  /// aborts, which discards the preparsed policies.
  Result<std::string> call(Function function, const std::string& request);

 private:
  void* handle_ = nullptr;
  void (*free_)(void*) = nullptr;
};

}  // namespace braid::env
