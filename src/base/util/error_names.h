// SPDX-License-Identifier: Apache-2.0
// Finds an error code by its name, for an error that another process has sent.
// Threads: pure functions.
#pragma once

#include <string_view>

#include "braid/error.h"

namespace braid::base {

/// Returns `internal` for an unknown name.
inline ErrorCode error_code_named(std::string_view text) {
#define BRAID_MATCH_ERROR_CODE(name, kind, http) \
  if (text == name_of(ErrorCode::name)) return ErrorCode::name;
  BRAID_ERROR_CODES(BRAID_MATCH_ERROR_CODE)
#undef BRAID_MATCH_ERROR_CODE
  return ErrorCode::internal;
}

}  // namespace braid::base
