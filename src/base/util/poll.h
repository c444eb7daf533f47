// SPDX-License-Identifier: Apache-2.0
// The callback with which long work learns that it must end.
// Layer: util. Threads: each function that takes a Poll says which threads call it.
#pragma once

#include <functional>

#include "braid/result.h"

namespace braid::base {

/// Called now and then during long work or a wait. An error ends the work and is returned.
using Poll = std::function<Status()>;

}  // namespace braid::base
