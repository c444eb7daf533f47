// SPDX-License-Identifier: Apache-2.0
// The summary of an index file (docs/formats/indexes.md), which spares a lookup most of the pieces
// of a table, and most of the reads in the others. It has two parts. *Fences* are some of the
// entries with their ranks, so a key between two fences has a rank between theirs. The *filter* is
// a blocked Bloom filter of all keys.
// Layer: index. Threads: a summary is immutable; a writer belongs to one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/partial_file.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "braid/result.h"

namespace braid::index {

class IndexSummaryWriter {
 public:
  /// Each entry, in order. `is_repeated`: the previous one has the same key.
  void add(std::string_view key, bool is_repeated = false);
  /// The entries since the last call are those of one property or label, and `last_key` is that of
  /// the last. If they are many, both ends become fences.
  void end_group(std::string_view last_key);
  /// Appends nothing for a small file.
  void finish(std::string_view last_key, std::uint64_t seed, base::ByteWriter& out);

 private:
  struct Fence {
    std::uint64_t rank = 0;
    std::string key;
  };

  std::vector<Fence> chosen_fences(std::string_view last_key);

  std::uint64_t entries_ = 0;
  std::vector<std::uint64_t> hashes_;
  std::vector<Fence> regular_;
  std::vector<Fence> of_groups_;
  Fence group_begin_;
};

class IndexSummary {
 public:
  /// So many bytes at its end usually hold the fences.
  static constexpr std::size_t kFencesGuessBytes = 3072;

  /// `bytes`: those of the file before its offsets. Nothing if they do not end with an intact
  /// summary. `partial` may be null.
  static Result<std::optional<IndexSummary>> open(std::string_view bytes, std::uint64_t entries,
                                                  std::uint64_t seed,
                                                  const env::PartialFile* partial);
  static std::uint64_t hash_of(std::string_view key) { return base::xxh3_128(key).low; }

  /// Inclusive bounds of the number of entries below a key.
  struct Ranks {
    std::uint64_t least = 0;
    std::uint64_t most = 0;
  };
  Ranks ranks_of(std::string_view key) const;
  /// False only if no key has this hash. True also if the filter is damaged or cannot be loaded.
  bool may_have(std::uint64_t hash) const;

  /// The summary without the zeros before it.
  std::string_view bytes() const { return bytes_; }
  /// Requires: it is loaded.
  bool is_filter_intact() const;

 private:
  struct Fence {
    std::uint64_t rank = 0;
    std::string_view key;
  };

  bool is_block_intact(std::size_t number) const;

  std::string_view bytes_;
  std::string_view filter_;
  std::vector<Fence> fences_;
  std::uint64_t entries_ = 0;
  std::uint64_t seed_ = 0;
  const env::PartialFile* partial_ = nullptr;
};

}  // namespace braid::index
