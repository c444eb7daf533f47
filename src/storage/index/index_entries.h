// SPDX-License-Identifier: Apache-2.0
// The two encodings of the entries in a block of an index file (docs/formats/indexes.md).
// Layer: index. Threads: one for each object.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/util/coding.h"

namespace braid::index {

enum class IndexForm : std::uint8_t {
  kPlain,
  /// An entry that repeats a key mostly takes one byte, or none if its row follows the last one.
  kCompact
};

/// Every block but the last has exactly so many entries.
constexpr std::uint64_t block_entries_of(IndexForm form) {
  return form == IndexForm::kPlain ? 32 : 128;
}

/// An entry's key is the first `shared` bytes of the previous one, followed by `rest`.
struct CodedEntry {
  std::uint64_t shared = 0;
  std::string_view rest;
  std::uint64_t ordinal = 0;
};

class EntryWriter {
 public:
  explicit EntryWriter(IndexForm form) : form_(form) {}
  void append(const CodedEntry& entry, base::ByteWriter& out);
  void end_block(base::ByteWriter& out);

 private:
  void end_run(base::ByteWriter& out);

  const IndexForm form_;
  bool is_first_ = true;
  // Of the previous entry.
  std::uint64_t key_size_ = 0;
  std::uint64_t ordinal_ = 0;
  /// The entries of consecutive rows with the previous key that are not written yet.
  std::uint64_t run_ = 0;
};

/// Reads one block. If that is malformed, failed() tells, and the entries mean nothing.
class EntryReader {
 public:
  EntryReader(IndexForm form, std::string_view block) : form_(form), in_(block) {}
  const CodedEntry& next();
  bool failed() const { return in_.failed(); }
  bool is_at_end() const { return !in_.failed() && in_.remaining() == 0 && run_ == 0; }

 private:
  void read_compact(std::uint64_t key_size);

  const IndexForm form_;
  base::ByteReader in_;
  CodedEntry entry_;
  std::uint64_t run_ = 0;
};

}  // namespace braid::index
