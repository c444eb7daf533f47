// SPDX-License-Identifier: Apache-2.0
// Files of archived log records (docs/formats/archive.md).
// Threads: a RecordWriter belongs to one thread; a RecordCache may be used by any.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/cache.h"
#include "storage/archive/block_file.h"

namespace braid::archive {

class RecordWriter {
 public:
  RecordWriter(const Folder& folder, Position first)
      : file_(folder, folder.new_name(first, "records")), first_(first) {}

  /// Requires: consecutive records, starting at `first`.
  Status add(const log::Record& record);
  std::uint64_t size_bytes() const { return file_.size_bytes(); }
  /// Requires: at least one record.
  Result<RecordFile> finish();

 private:
  Status end_block();

  BlockWriter file_;
  const Position first_;
  base::ByteWriter block_;
  Position block_first_;
  log::LogTail last_;
};

/// Computes the section digests and the chain, and compares that with the block's last hash.
Result<std::vector<log::Record>> decode_records(std::string_view block, Position first);

/// Reads the whole file and checks its digest, its positions and its chain, which must start at
/// `previous`. Returns the last hash.
Result<base::Digest> check_records(const Folder& folder, const RecordFile& part,
                                   base::Digest previous);

/// Keeps recently used files open, and recently used blocks decoded.
class RecordCache {
 public:
  using Records = std::shared_ptr<const std::vector<log::Record>>;

  /// The block with the position. Requires: the manifest covers it, and is the same in each call.
  Result<Records> block_at(const Folder& folder, const Manifest& manifest, Position position);

 private:
  Records find(Position position);
  Result<std::shared_ptr<const BlockFile>> open(const Folder& folder, const FileRef& file);

  static constexpr std::size_t kOpenFilesMax = 16;
  env::Cache<std::string, std::shared_ptr<const BlockFile>> files_{{.entries_max = kOpenFilesMax}};
  /// By their last position.
  env::Cache<Position, Records> blocks_{{.bytes_max = env::CachePool::of_process().stream_bytes()}};
};

}  // namespace braid::archive
