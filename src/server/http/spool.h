// SPDX-License-Identifier: Apache-2.0
// Holds a request body: a small one in memory, and a large one in an unnamed temporary file.
// Layer: http. Threads: one at a time.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/env/upload_space.h"
#include "server/http/socket.h"

namespace braid::net {

class Spool {
 public:
  /// Requires: no read() yet.
  Status append(std::string_view bytes);
  /// The next bytes; 0 at the end.
  Result<std::size_t> read(char* out, std::size_t size);
  void rewind() { offset_ = 0; }
  std::size_t size_bytes() const { return size_bytes_; }

 private:
  /// The first bytes. The file has the rest.
  std::string memory_;
  Descriptor file_;
  env::UploadSpace space_;
  std::size_t offset_ = 0;
  std::size_t size_bytes_ = 0;
};

}  // namespace braid::net
