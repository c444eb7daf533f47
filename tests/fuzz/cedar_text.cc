// SPDX-License-Identifier: Apache-2.0
// The statements of any text follow each other, and each name stands where the outline says.
#include "server/policy/cedar_text.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const braid::policy::CedarOutline outline = braid::policy::outline_of(text);
  std::size_t end = outline.statements.empty() ? size : outline.statements.front().begin;
  for (const auto& statement : outline.statements) {
    if (statement.begin != end) std::abort();
    end += statement.size;
  }
  if (end != size) std::abort();
  end = 0;
  for (const auto& name : outline.names) {
    if (name.offset <= end || text.substr(name.offset, name.text.size()) != name.text) std::abort();
    end = name.offset + name.text.size();
  }
  return 0;
}
