// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/graph/text_scanner.h"

#include <algorithm>

#include "base/util/utf8.h"
#include "formats/input/tabular/encoding.h"

namespace braid::tabular::graph {

Result<bool> TextScanner::extend() {
  constexpr std::size_t kBlockBytes = std::size_t{64} << 10U;
  const Input& input = builder_.input();
  const std::size_t size = window().size();
  const std::size_t limit = std::min<std::uint64_t>(input.record_bytes_max, input.memory_bytes);
  if (size > limit) {
    return builder_
        .error(place_, "a value or line is too large",
               "check that its quotes and brackets are closed", ErrorCode::resource_limit)
        .with("limit", limit);
  }
  BRAID_TRY(in_.fill(std::min(2 * size, limit) + kBlockBytes));
  return window().size() > size;
}

std::string_view TextScanner::take(std::size_t size) {
  const std::string_view text = window().substr(0, size);
  for (const char c : text) {
    if (c == '\r' || (c == '\n' && !follows_cr_)) ++place_.line;
    follows_cr_ = c == '\r';
  }
  place_.byte += text.size();
  in_.drop(text.size());
  return text;
}

Result<std::string_view> TextScanner::take_until(std::string_view stops) {
  for (;;) {
    const std::size_t end = window().find_first_of(stops);
    if (end != std::string_view::npos) return take(end);
    BRAID_ASSIGN(const bool has_more, extend());
    if (!has_more) return take(end);
  }
}

Status TextScanner::skip_space() {
  for (;;) {
    if (place_.byte == 0 && window().starts_with(base::kByteOrderMark))
      take(base::kByteOrderMark.size());
    take(window().find_first_not_of(" \t\r\n"));
    if (!window().empty()) return Unit{};
    BRAID_ASSIGN(const bool has_more, extend());
    if (!has_more) return Unit{};
  }
}

}  // namespace braid::tabular::graph
