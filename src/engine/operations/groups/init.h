// SPDX-License-Identifier: Apache-2.0
// The operation `init`, for an adapter that can create a graph in a further kind of place.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <functional>
#include <string>

#include "engine/operations/inference.h"

namespace braid::ops::init_group {

/// Both return the members of the result.
struct Creator {
  std::function<Result<Value::Object>(const std::string& schema, bool if_not_exists)> empty;
  std::function<Result<Value::Object>(const Inference&)> loaded;
};

Status run_with(Call& call, const Creator& create);

}  // namespace braid::ops::init_group
