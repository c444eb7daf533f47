// SPDX-License-Identifier: Apache-2.0
// Assertions that a Result or a Status is a success. A failure prints the error.
#pragma once

#include <string>

#include <gtest/gtest.h>

#include "braid/result.h"

namespace braid::test_support {

/// Says what went wrong, if something did.
template <class T>
std::string text_of(const Result<T>& result) {
  return result ? "success" : to_string(result.error());
}

}  // namespace braid::test_support

#define EXPECT_GOOD(expression)                                                   \
  do {                                                                            \
    const auto& good_result = (expression);                                       \
    EXPECT_TRUE(good_result.ok()) << ::braid::test_support::text_of(good_result); \
  } while (false)
#define ASSERT_GOOD(expression)                                                   \
  do {                                                                            \
    const auto& good_result = (expression);                                       \
    ASSERT_TRUE(good_result.ok()) << ::braid::test_support::text_of(good_result); \
  } while (false)
