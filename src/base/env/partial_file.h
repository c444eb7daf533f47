// SPDX-License-Identifier: Apache-2.0
// A mapped file whose bytes are downloaded as they are needed. A reader loads a range, verifies it
// with a checksum of the file's format, and only then uses it. A range that is not loaded has any
// content. A range that is loaded changes only in repair().
// Threads: any.
#pragma once

#include <memory>
#include <string_view>

#include "base/env/file_system.h"

namespace braid::env {

/// Each range is a part of bytes().
class PartialFile : public MappedFile {
 public:
  virtual bool has(std::string_view range) const = 0;
  /// `corrupt` if the stored file is missing or has another size, and the errors of the back end.
  virtual Status load(std::string_view range) const = 0;
  /// The same for a reader that may be moving through the file. If the range continues a loaded
  /// one in either direction, a request also fetches what follows.
  virtual Status load_ahead(std::string_view range) const = 0;
  /// For a reader that has found damage: replaces all bytes by those of a whole download. False if
  /// the log has no digest of the file, or if the download does not match it. Then the copy is
  /// discarded.
  virtual Result<bool> repair() const = 0;
  /// Takes a damaged copy out of the cache.
  virtual void discard() const = 0;
};

/// Null if all bytes are there.
inline std::shared_ptr<const PartialFile> partial_of(
    const std::shared_ptr<const MappedFile>& file) {
  return std::dynamic_pointer_cast<const PartialFile>(file);
}

/// Does nothing if `file` is null.
inline Status load_range(const PartialFile* file, std::string_view range) {
  return file == nullptr ? Status(Unit{}) : file->load(range);
}

/// Whether a derived file that gave this error should be made again. While the back end is
/// unavailable, the file may well be intact.
inline bool calls_for_rebuild(const Error& error) { return error.code() != ErrorCode::unavailable; }

}  // namespace braid::env
