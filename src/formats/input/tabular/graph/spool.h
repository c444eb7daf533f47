// SPDX-License-Identifier: Apache-2.0
// Bytes that are appended and read again later. All but the last MiB are in a temporary file.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/env/file_handle.h"

namespace braid::tabular::graph {

class Spool {
 public:
  Status append(std::string_view bytes);
  std::uint64_t size() const { return written_bytes_ + tail_.size(); }
  /// Returns fewer bytes only at the end. Requires: `offset` is at most size().
  Result<std::string> read_at(std::uint64_t offset, std::size_t size_bytes) const;

 private:
  std::optional<env::FileHandle> file_;
  std::uint64_t written_bytes_ = 0;
  std::string tail_;
};

}  // namespace braid::tabular::graph
