// SPDX-License-Identifier: Apache-2.0
// Bytes that are appended and read again. They overflow from a buffer into an unnamed file.
// Threads: the const methods from any, while no other method runs. A SpaceCharge: any.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "base/env/file_handle.h"
#include "base/env/spill_space.h"

namespace braid::env {

/// The part of spill_space() that one or more spools use. The destructor releases it.
class SpaceCharge {
 public:
  /// `refusal` is the error at the limit. The default is that of an upload: `resource_limit` if
  /// this charge alone exceeds the limit, and `unavailable` otherwise.
  explicit SpaceCharge(std::optional<Error> refusal = {}) : refusal_(std::move(refusal)) {}
  ~SpaceCharge() { spill_space().bytes_used -= bytes_; }

  Status grow(std::uint64_t bytes);

 private:
  std::optional<Error> refusal_;
  std::atomic<std::uint64_t> bytes_ = 0;
};

class Spool {
 public:
  /// Returns 0 at the end.
  using Source = std::function<Result<std::size_t>(char* out, std::size_t size)>;

  Spool() = default;
  /// Without `space`, the file is not counted. `directory` is used unless $TMPDIR is set.
  explicit Spool(std::size_t buffer_bytes_max, std::shared_ptr<SpaceCharge> space = nullptr,
                 const char* directory = kTemporaryDirectory)
      : buffer_bytes_max_(buffer_bytes_max), space_(std::move(space)), directory_(directory) {}
  static Result<FileHandle> copy_to_file(const Source& source,
                                         std::shared_ptr<SpaceCharge> space = nullptr);

  Status append(std::string_view bytes);
  Status append_all(const Source& source);
  /// Writes the buffer, and frees it even after an error. Creates the file if there is none.
  Status flush() { return write(std::exchange(buffer_, {})); }

  std::uint64_t size() const { return file_bytes_ + buffer_.size(); }
  const std::string& buffer() const { return buffer_; }
  const std::optional<FileHandle>& file() const { return file_; }
  // These return fewer bytes only at the end. Require: `offset` is at most size().
  Result<std::string> read_at(std::uint64_t offset, std::size_t size_bytes) const;
  /// Advances `offset`.
  Result<std::size_t> read(std::uint64_t& offset, char* out, std::size_t size_bytes) const;

 private:
  Status write(std::string_view bytes);

  std::size_t buffer_bytes_max_ = 0;
  std::shared_ptr<SpaceCharge> space_;
  const char* directory_ = kTemporaryDirectory;
  std::optional<FileHandle> file_;
  std::uint64_t file_bytes_ = 0;
  /// Continues the file.
  std::string buffer_;
};

}  // namespace braid::env
