// SPDX-License-Identifier: Apache-2.0
// Raises the warnings of the table in warning_codes.h.
// Layer: util. Threads: pure functions.
#pragma once

#include <string_view>

#include "base/util/references.h"
#include "braid/result.h"

namespace braid::base {

/// Succeeds if a warning with this code may accompany a result. A doubt gives `bad_request`.
Status admit_warning(std::string_view code, MarkedView message);

}  // namespace braid::base
