// SPDX-License-Identifier: Apache-2.0
// Errors whose HTTP status is more specific than that of their code.
// Layer: util. Threads: pure; any thread.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "base/util/ascii.h"
#include "braid/error.h"

namespace braid::base {

inline constexpr std::string_view kStatusDetail = "http_status";

inline Error http_error(int status, ErrorCode code, std::string message) {
  return Error(code, std::move(message)).with(std::string(kStatusDetail), std::to_string(status));
}

inline int status_of(const Error& error) {
  const std::string* const status = error.detail(kStatusDetail);
  return status == nullptr ? http_status_of(error.code())
                           : parse_number<int>(*status).value_or(500);
}

}  // namespace braid::base
