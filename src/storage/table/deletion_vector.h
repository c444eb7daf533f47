// SPDX-License-Identifier: Apache-2.0
// Which rows of a fragment do not count any more: a compressed set of row ordinals, made by folds
// and compaction only, in a file of its own (docs/formats/deletes.md). Immutable, as all objects.
//
// Errors: of reading, `corrupt`.
// Threads: immutable; any thread may read.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::table {

class DeletionVector {
  struct Token {
    explicit Token() = default;
  };
  struct Bits;

 public:
  /// Requires: `ordinals` ascend strictly, at least one.
  static std::shared_ptr<const DeletionVector> of(std::span<const std::uint32_t> ordinals);
  /// `corrupt` unless it is exactly what encode() makes, with all ordinals below `rows`.
  static Result<std::shared_ptr<const DeletionVector>> decode(std::string_view bytes,
                                                              std::uint64_t rows);
  std::string encode() const;

  bool contains(std::uint32_t ordinal) const;
  std::uint64_t count() const;
  std::vector<std::uint32_t> ordinals() const;

  DeletionVector(Token, std::unique_ptr<const Bits> bits);
  ~DeletionVector();
  DeletionVector(const DeletionVector&) = delete;
  DeletionVector& operator=(const DeletionVector&) = delete;

 private:
  std::unique_ptr<const Bits> bits_;
};

}  // namespace braid::table
