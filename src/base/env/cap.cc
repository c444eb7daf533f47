// SPDX-License-Identifier: Apache-2.0
#include "base/env/cap.h"

#include <cstdlib>
#include <cstring>

namespace braid::env {
namespace {

bool wants_tiny_caps() noexcept {
  const char* const value = ::secure_getenv("BRAID_TINY_CAPS");
  return value != nullptr && std::strcmp(value, "1") == 0;
}

}  // namespace

const bool kHasTinyCaps = wants_tiny_caps();

}  // namespace braid::env
