// SPDX-License-Identifier: Apache-2.0
// The list of archive files that a truncation record stores (docs/formats/archive.md).
// Threads: values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "storage/log/log.h"

namespace braid::archive {

/// The archive's folder in a graph's directory.
inline constexpr std::string_view kFolder = "archive";

struct FileRef {
  std::string name;
  std::uint64_t size_bytes = 0;
  /// SHA-256 of the file.
  base::Digest digest{};

  friend bool operator==(const FileRef&, const FileRef&) = default;
};

struct RecordFile {
  FileRef file;
  Position first;
  Position last;
  /// Records that still hold data which can expire. If none of these can be reduced further, no
  /// record of the file can.
  std::vector<Position> witnesses = {};
};

struct Manifest {
  /// The last archived record, which is also the position of the image. 0: there is no archive.
  log::LogTail up_to;
  /// The kStateFormat of the entries in `keys` and `image`.
  std::uint32_t state_format = 0;
  /// They cover the positions from 1 to `up_to`, in order.
  std::vector<RecordFile> records;
  /// The state entries of commit ids and idempotency keys, in log order.
  std::vector<FileRef> keys;
  /// All other state entries, sorted.
  FileRef image;

  bool empty() const { return records.empty(); }
  std::vector<FileRef> files() const;
};

std::string encode(const Manifest& manifest);
Result<Manifest> decode_manifest(std::string_view bytes);

log::RecordDraft make_record(const Manifest& manifest, env::Random& random);
/// `corrupt` unless it is a truncation record of earlier positions.
Result<Manifest> manifest_of(const log::Record& record);

}  // namespace braid::archive
