// SPDX-License-Identifier: Apache-2.0
#include "txn/history/source_trace.h"

#include <algorithm>

#include "base/util/utf8.h"
#include "txn/commit/batch.h"

namespace braid::history {

std::string source_trace(std::string_view facts, const std::vector<std::string>& names) {
  std::string trace = std::string(kSourceTracePrefix).append(facts);
  for (const std::string& name : names) {
    std::string line = base::well_formed(name);
    std::ranges::replace(line, '\n', ' ');
    if (trace.size() + 1 + line.size() > commit::kBatchTextBytesMax) break;
    trace += '\n' + line;
  }
  return trace;
}

std::vector<std::string> traced_sources(std::string_view trace) {
  std::vector<std::string> names;
  if (!trace.starts_with(kSourceTracePrefix)) return names;
  for (std::size_t end = trace.find('\n'); end != std::string_view::npos;) {
    const std::size_t begin = end + 1;
    end = trace.find('\n', begin);
    names.emplace_back(trace.substr(begin, end - begin));
  }
  return names;
}

}  // namespace braid::history
