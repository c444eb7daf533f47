// SPDX-License-Identifier: Apache-2.0
// Any pattern is translated or refused, and a quoted text matches itself.
#include "query/datum/functions/java_pattern.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/util/utf8.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using braid::functions::JavaPattern;
  const std::string text(reinterpret_cast<const char*>(data), size);
  if (size > 256 || braid::base::utf8_end(text) != size) return 0;
  if (const auto pattern = JavaPattern::compile(text))
    static_cast<void>(pattern->matches(text).ok());
  if (text.find('\\') != std::string::npos) return 0;
  const auto quoted = JavaPattern::compile("\\Q" + text + "\\E");
  if (!quoted || !*quoted->matches(text)) std::abort();
  return 0;
}
