// SPDX-License-Identifier: Apache-2.0
// An open file of the real file system, for libraries that take paths.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "braid/result.h"

namespace braid::env {

inline constexpr const char* kTemporaryDirectory = "/tmp";

bool is_pipe(const std::string& path);

class FileHandle {
 public:
  /// Opens a file for reading.
  static Result<FileHandle> open(const std::string& path);
  /// Creates a file without a name in $TMPDIR or `fallback`. The system deletes it when it is
  /// closed, even if the process is killed.
  static Result<FileHandle> temporary(const char* fallback = kTemporaryDirectory);

  FileHandle(FileHandle&& other) noexcept
      : descriptor_(std::exchange(other.descriptor_, -1)), name_(std::move(other.name_)) {}
  FileHandle& operator=(FileHandle&& other) noexcept;
  ~FileHandle();

  int descriptor() const { return descriptor_; }
  /// A path in /proc, which has no character that a library could interpret.
  std::string path() const;
  Result<std::uint64_t> size() const;
  /// Changes when the file is written.
  Result<std::uint64_t> modified_ns() const;
  /// Returns fewer bytes only at the end of the file.
  Result<std::string> read_at(std::uint64_t offset, std::size_t size_bytes) const;
  Result<std::size_t> read_at(std::uint64_t offset, char* out, std::size_t size_bytes) const;
  /// Reads the next bytes, also of a pipe. Returns 0 at the end.
  Result<std::size_t> read(char* out, std::size_t size_bytes) const;
  /// Requires: a temporary file.
  Status write_at(std::uint64_t offset, std::string_view bytes) const;

 private:
  FileHandle(int descriptor, std::string name) : descriptor_(descriptor), name_(std::move(name)) {}

  int descriptor_;
  /// For errors. Of a temporary file, its directory.
  std::string name_;
};

}  // namespace braid::env
