// SPDX-License-Identifier: Apache-2.0
// What a test leaves to the extended tier. Only BRAID_TIER=first makes a test smaller.
#pragma once

#include <cstdlib>
#include <string_view>

namespace braid::test_support {

inline bool is_first_tier() {
  const char* const tier = std::getenv("BRAID_TIER");
  return tier != nullptr && std::string_view(tier) == "first";
}

/// Chooses a size or a number of seeds. Both values cross the same thresholds.
template <class T>
T sized(T first, T full) {
  return is_first_tier() ? first : full;
}

}  // namespace braid::test_support

/// Begins a test that the first tier omits.
#define BRAID_EXTENDED_ONLY() \
  if (::braid::test_support::is_first_tier()) GTEST_SKIP() << "this test is in the extended tier"
