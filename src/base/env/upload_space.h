// SPDX-License-Identifier: Apache-2.0
// The bytes of an upload in a temporary file. They count against spill_space() while this lives.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <utility>

#include "base/env/spill_space.h"
#include "braid/result.h"

namespace braid::env {

class UploadSpace {
 public:
  UploadSpace() = default;
  UploadSpace(UploadSpace&& other) noexcept : bytes_(std::exchange(other.bytes_, 0)) {}
  UploadSpace& operator=(UploadSpace&& other) noexcept {
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  ~UploadSpace() {
    if (bytes_ != 0) spill_space().bytes_used -= bytes_;
  }

  /// `resource_limit` if this upload alone exceeds the limit, and `unavailable` if all files do.
  Status grow(std::uint64_t bytes) {
    bytes_ += bytes;
    const std::uint64_t limit = spill_space().bytes_max;
    if (spill_space().bytes_used.fetch_add(bytes) + bytes <= limit) return Unit{};
    const Error error =
        bytes_ > limit
            ? Error(ErrorCode::resource_limit, "the upload exceeds the space for temporary files")
                  .with("remedy", "send less, or see --max-temp-space of braid serve")
            : Error(ErrorCode::unavailable,
                    "other requests are using the space for temporary files; try again later");
    return error.with("resource", "total_query_temporary_bytes").with("limit", limit);
  }

 private:
  std::uint64_t bytes_ = 0;
};

}  // namespace braid::env
