// SPDX-License-Identifier: Apache-2.0
// Any text is classified or refused, and positions stay inside it.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "query/lang/sql/statement_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (!braid::sql::is_write(text)) return 0;
  const braid::SourceSpan span = braid::sql::span_at(text, size / 2);
  if (span.byte + span.length > size) std::abort();
  return 0;
}
