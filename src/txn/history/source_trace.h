// SPDX-License-Identifier: Apache-2.0
// The `trace_id` of a load names its sources for the log (docs/formats/marks.md).
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace braid::history {

inline constexpr std::string_view kSourceTracePrefix = "sources=";

/// `facts` is one line. The result has as many of the names as a batch can hold.
std::string source_trace(std::string_view facts, const std::vector<std::string>& names);
std::vector<std::string> traced_sources(std::string_view trace);

}  // namespace braid::history
