// SPDX-License-Identifier: Apache-2.0
// Turns the exceptions of the standard library into errors at the public API.
// Threads: any.
#pragma once

#include <new>
#include <system_error>

#include "braid/result.h"

namespace braid::engine {

template <class Work>
auto guarded(const Work& work) -> decltype(work()) {
  try {
    return work();
  } catch (const std::bad_alloc&) {
    return Error(ErrorCode::resource_limit, "there is no more memory").with("resource", "memory");
  } catch (const std::system_error& error) {
    return Error(ErrorCode::resource_limit, "the system has no more threads to give")
        .with("resource", "threads")
        .with("cause", error.what());
  }
}

}  // namespace braid::engine
