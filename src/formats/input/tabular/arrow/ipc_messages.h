// SPDX-License-Identifier: Apache-2.0
// The messages of an Arrow stream in order, from memory or as its bytes arrive.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>

#include "base/columns/arrow/ipc_frame.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular::arrow {

/// Maps the input's file, or a temporary copy of its bytes.
Result<columnar::arrow::Buffer> mapped_bytes(env::Env& env, const Input& input);

/// `bytes_before` is the part of the input that precedes `bytes`, for the error.
Result<columnar::arrow::MessageView> message_at(const columnar::arrow::Buffer& bytes,
                                                std::uint64_t offset,
                                                std::uint64_t bytes_before = 0);

class IpcMessages {
 public:
  explicit IpcMessages(columnar::arrow::Buffer bytes) : bytes_(std::move(bytes)) {}
  /// If a message and the dictionaries before it exceed `memory_bytes`, the rest of the stream is
  /// copied to a temporary file.
  IpcMessages(env::Env& env, Lookahead source, std::uint64_t memory_bytes)
      : env_(&env), source_(std::move(source)), memory_bytes_(memory_bytes) {}

  /// The result has no message at the end.
  Result<columnar::arrow::MessageView> next();

 private:
  /// Returns whether `bytes_` has unread bytes.
  Result<bool> refill();

  env::Env* env_ = nullptr;
  /// What follows `bytes_`.
  std::optional<Lookahead> source_;
  std::uint64_t memory_bytes_ = 0;
  columnar::arrow::Buffer bytes_;
  std::uint64_t position_ = 0;
  std::uint64_t bytes_before_ = 0;
};

}  // namespace braid::tabular::arrow
