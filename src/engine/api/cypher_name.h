// SPDX-License-Identifier: Apache-2.0
// Quotes a name for a Cypher statement that a route builds.
// Layer: api. Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace braid::api {

inline std::string cypher_name(std::string_view name) {
  std::string out = "`";
  for (const char c : name) out.append(c == '`' ? 2 : 1, c);
  return out + '`';
}

}  // namespace braid::api
