// SPDX-License-Identifier: Apache-2.0
// Buffers the next bytes of a source, so that they can be examined before they are consumed.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "formats/input/jsonl_reader.h"

namespace braid::tabular {

class Lookahead {
 public:
  explicit Lookahead(load::ByteSource source) : source_(std::move(source)) {}

  /// Reads until text() has at least `size` bytes or the source ends.
  Status fill(std::size_t size);
  std::string_view text() const { return std::string_view(buffer_).substr(begin_); }
  /// Whether text() is all that remains.
  bool ended() const { return ended_; }
  void drop(std::size_t size) { begin_ += size; }
  /// Removes and returns the first bytes. Copies only the remainder.
  std::string take(std::size_t size);
  /// Reads text(), and then directly from the source.
  Result<std::size_t> read(char* out, std::size_t size);
  load::ByteSource into_source() &&;

 private:
  load::ByteSource source_;
  std::string buffer_;
  std::size_t begin_ = 0;
  bool ended_ = false;
};

}  // namespace braid::tabular
