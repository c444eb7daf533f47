// SPDX-License-Identifier: Apache-2.0
// Damage to a real file.
#pragma once

#include <cstdint>
#include <fstream>
#include <string>

namespace braid::graph_test {

/// One bit of the byte; a second call mends it.
inline void flip(const std::string& path, std::uintmax_t offset) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  file.seekg(static_cast<std::streamoff>(offset));
  const int byte = file.get();
  file.seekp(static_cast<std::streamoff>(offset));
  file.put(static_cast<char>(byte ^ 0x10));
}

}  // namespace braid::graph_test
