// SPDX-License-Identifier: Apache-2.0
// The statements of a script lie within it in order, and do not depend on how its lines arrive.
#include "engine/operations/cypher_script.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto statements = braid::ops::split_script(text);
  if (!statements) return 0;
  std::uint64_t end = 0;
  for (const braid::SourceSpan& statement : *statements) {
    if (statement.length == 0 || statement.byte < end) std::abort();
    end = statement.byte + statement.length;
  }
  braid::ops::ScriptScanner scanner;
  for (std::size_t i = 0; i < size; ++i) {
    if (text[i] == '\n' || i + 1 == size) scanner.scan(text.substr(0, i + 1));
  }
  if (end > size || scanner.statements() != *statements) std::abort();
  return 0;
}
