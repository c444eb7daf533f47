// SPDX-License-Identifier: Apache-2.0
// A projection file that holds its cursor together with its data (docs/formats/projections.md).
// Threads: pure functions and values.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/hash.h"
#include "txn/projection/folder.h"

namespace braid::projection {

/// The last log record that a file reflects, and the graph's counters there.
struct Watermark {
  GraphId graph = {};
  Position position = {};
  /// The record's chain hash, which identifies its batch and all records before it.
  base::Digest hash = {};
  Sequence sequence = {};
  Version version = {};
};

struct FileFormat {
  std::string_view projection;
  std::uint32_t version = 0;
};

struct SnapshotFile {
  Watermark watermark;
  /// The part of the projection that the file holds; the projection defines the number.
  std::uint64_t part = 0;
  /// It carries its own checksums, so that a reader checks only what it reads.
  std::string_view body;
  /// Keeps `body` alive.
  std::shared_ptr<const env::MappedFile> mapping = nullptr;
};

std::string encode_snapshot(const FileFormat& format, const SnapshotFile& file);
/// `format_mismatch` for another version; `corrupt` for anything else that is wrong.
Result<SnapshotFile> decode_snapshot(const FileFormat& format, std::string_view bytes);

/// Maps a file and checks that it was made from this graph's log. Nullopt if it does not exist, or
/// if it covers records that this reader cannot see yet. Errors: Folder::unusable().
Result<std::optional<SnapshotFile>> open_snapshot(const Folder& folder, std::uint32_t version,
                                                  std::string_view name);

/// `corrupt` if `next` has no graph version, a lower one, or another batch at the same version.
Status check_replacement(const Watermark& stored, const Watermark& next);

/// Appends `bytes` and their checksum.
void append_checked(std::string& out, std::string_view bytes);
/// The bytes that append_checked() was given; `corrupt` if the checksum differs.
Result<std::string_view> read_checked(std::string_view block);
inline constexpr std::size_t kChecksumBytes = 4;

}  // namespace braid::projection
