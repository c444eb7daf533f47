// SPDX-License-Identifier: Apache-2.0
// What `doctor` shares with `clone`, `pull` and `push`.
// Layer: operations. Threads: any.
#pragma once

#include "braid/clone.h"

namespace braid::ops::clone_group {

Value::Object status_object(const CloneStatus& status);

}  // namespace braid::ops::clone_group
