// SPDX-License-Identifier: Apache-2.0
// The sorted (key, row ordinal) entries of one secondary index of one fragment, read in place
// (docs/formats/indexes.md). Opening reads only the header and the fences of the summary.
//
// Invariants
//   I6  A block is compared with its checksum whenever it is used. The checksum depends on the
//       fragment, the index and the block's number, so misplaced data is `corrupt` as well.
// Threads: an IndexFile is immutable; a writer or a block belongs to one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "braid/result.h"
#include "storage/index/index_entries.h"
#include "storage/index/index_summary.h"

namespace braid::index {

/// What a file belongs to.
struct IndexIdentity {
  base::Digest fragment{};
  std::uint64_t rows = 0;
  std::uint64_t index = 0;
};

class IndexFileWriter {
 public:
  explicit IndexFileWriter(const IndexIdentity& identity, IndexForm form = IndexForm::kPlain);
  /// Requires: entries ascend by key, then by ordinal.
  void append(std::string_view key, std::uint32_t ordinal);
  /// The same with the key of the previous entry.
  void repeat_key(std::uint32_t ordinal);
  /// Follows the entries of one property or label.
  void end_group() { summary_.end_group(previous_); }
  std::string finish() &&;

 private:
  /// `previous_` is the key, and has `shared` bytes in common with the one before it.
  void add_entry(std::size_t shared, std::uint32_t ordinal, bool is_repeated);
  void end_block();

  const std::uint64_t block_entries_;
  EntryWriter coder_;
  base::ByteWriter out_;
  base::ByteWriter offsets_;
  std::uint64_t seed_ = 0;
  std::size_t block_begin_ = 0;
  std::uint64_t entries_ = 0;
  std::string previous_;
  IndexSummaryWriter summary_;
};

/// The decoded entries of a block.
class IndexBlock {
 public:
  std::size_t size() const { return entries_.size(); }
  std::string_view key(std::size_t at) const {
    return std::string_view(keys_).substr(entries_[at].offset, entries_[at].size);
  }
  std::uint32_t ordinal(std::size_t at) const { return entries_[at].ordinal; }

 private:
  friend class IndexFile;
  struct Entry {
    std::size_t offset = 0;
    std::size_t size = 0;
    std::uint32_t ordinal = 0;
  };
  std::string keys_;
  std::vector<Entry> entries_;
};

/// Errors: `corrupt`, and those of loading a partial file. Copies share the bytes.
class IndexFile {
 public:
  /// `owner` keeps `bytes` alive, and `partial`, if they are those of such a file.
  static Result<IndexFile> open(std::string_view bytes, std::shared_ptr<const void> owner,
                                const IndexIdentity& identity,
                                const env::PartialFile* partial = nullptr);

  std::string_view bytes() const { return bytes_; }
  std::uint64_t entries() const { return entries_; }
  /// Every block but the last has exactly this many entries.
  std::uint64_t block_entries() const { return block_entries_of(form_); }
  bool is_partial() const { return partial_ != nullptr; }
  /// The number of entries whose key is below `key`. The search starts near the entry `from`, if
  /// that is not 0. Requires: all entries before `from` are below `key`.
  Result<std::uint64_t> rank(std::string_view key, std::uint64_t from = 0) const;
  /// False only if the summary shows that no key lies in [begin, end). If only the key `begin` is
  /// of interest, `hash` is its IndexSummary::hash_of().
  bool may_have(std::string_view begin, std::string_view end,
                std::optional<std::uint64_t> hash) const;
  /// Requires: number * block_entries() < entries().
  Status read(std::uint64_t number, IndexBlock& block) const;
  /// Reads every block.
  Status check() const;

 private:
  IndexFile() = default;
  std::uint64_t blocks() const { return (entries_ + block_entries() - 1) / block_entries(); }
  Result<std::string_view> checked_block(std::uint64_t number) const;
  /// Unverified, but within the file. Requires: it is loaded.
  std::size_t offset_of(std::uint64_t block) const;
  /// Loads what the search of blocks [low, high) reads next, which is the first key of `middle`.
  Status load_probe(std::uint64_t low, std::uint64_t middle, std::uint64_t high) const;

  std::shared_ptr<const void> owner_;
  std::string_view bytes_;
  IndexForm form_ = IndexForm::kPlain;
  std::size_t offsets_begin_ = 0;
  std::uint64_t seed_ = 0;
  std::uint64_t entries_ = 0;
  std::uint64_t rows_ = 0;
  /// Null if the file has none.
  std::shared_ptr<const IndexSummary> summary_;
  const env::PartialFile* partial_ = nullptr;
};

}  // namespace braid::index
