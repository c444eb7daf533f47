// SPDX-License-Identifier: Apache-2.0
// Calls functions that the caller of the library gave: sources, sinks, progress, authorise. They
// may run in threads of ours, where an exception would end the process.
// Layer: write.
// Threads: those of the function.
#pragma once

#include <exception>
#include <string>
#include <string_view>

#include "braid/graph_types.h"

namespace braid::write {

/// What `call` returns, a Result; `cancelled` {function, cause} for what it throws.
template <class Call>
auto call_out(std::string_view function, const Call& call) -> decltype(call()) {
  const auto thrown = [&](std::string_view cause) {
    return Error(ErrorCode::cancelled, "a function that was given to this call threw an exception")
        .with("function", std::string(function))
        .with("cause", std::string(cause));
  };
  try {
    return call();
  } catch (const std::exception& exception) {
    return thrown(exception.what());
  } catch (...) {
    return thrown("unknown");
  }
}

/// `sink` outlives the result.
inline ExportSink catching(const ExportSink& sink) {
  return [&sink](std::string_view piece) { return call_out("sink", [&] { return sink(piece); }); };
}

}  // namespace braid::write
