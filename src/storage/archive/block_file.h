// SPDX-License-Identifier: Apache-2.0
// The container of all archive files: compressed blocks with checksums, followed by an index.
// Threads: a writer belongs to one thread; a BlockFile may be read by any.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/env.h"
#include "base/env/partial_file.h"
#include "base/util/coding.h"
#include "storage/archive/manifest.h"

namespace braid::archive {

/// A block ends with the item that brings it to this size, before compression.
inline constexpr std::size_t kRawBlockBytes = std::size_t{32} << 10;
/// In shared storage, a larger file is downloaded in ranges.
inline constexpr std::uint64_t kWholeFileBytesMax = std::uint64_t{256} << 10;

/// An archive directory. `env` outlives it.
struct Folder {
  env::Env& env;
  std::string path;

  std::string path_of(std::string_view name) const { return env::join(path, name); }
  /// A name that was never used: POSITION-ULID.KIND.
  std::string new_name(Position position, std::string_view kind) const;
  /// Empty if the directory does not exist.
  Result<std::vector<std::string>> list() const;
  /// Reads the whole file. `corrupt` {file} if it is missing or has another digest.
  Status check(const FileRef& file) const;
};

/// Whether the name or path is that of a packing's image (packing.h).
bool is_packed_image(std::string_view name);
/// `corrupt` {file, remedy}.
Error damaged(const std::string& path, std::string_view what);

/// Writes one file under a temporary name, and deletes it unless finish() succeeds.
class BlockWriter {
 public:
  BlockWriter(Folder folder, std::string name)
      : folder_(std::move(folder)), name_(std::move(name)) {}
  ~BlockWriter();
  BlockWriter(const BlockWriter&) = delete;
  BlockWriter& operator=(const BlockWriter&) = delete;

  /// `key` is stored in the index, and must not descend.
  Status add(std::uint64_t key, std::string_view raw);
  /// Adds a last block that reads as empty, except through BlockFile::read_appendix().
  Status add_appendix(std::string_view raw);
  std::uint64_t size_bytes() const { return size_bytes_; }
  /// Makes the file durable under its name.
  Result<FileRef> finish();

 private:
  Status append(std::string_view bytes);
  Status append_block(std::uint64_t key, std::string_view frame);
  std::string temporary_path() const { return folder_.path_of(name_ + ".tmp"); }

  const Folder folder_;
  const std::string name_;
  std::unique_ptr<env::File> file_;
  std::uint64_t size_bytes_ = 0;
  base::Sha256 digest_;
  base::ByteWriter index_;
};

class BlockFile {
 public:
  struct Block {
    std::uint64_t key = 0;
    std::uint64_t offset = 0;
    std::uint32_t size_bytes = 0;
    std::uint32_t checksum = 0;
  };

  /// `corrupt` {file} if the file is missing or its index is damaged.
  static Result<std::shared_ptr<const BlockFile>> open(const Folder& folder, const FileRef& file);
  /// The same, but in shared storage only the blocks that are read are downloaded.
  static Result<std::shared_ptr<const BlockFile>> open_partly(const Folder& folder,
                                                              const FileRef& file);

  const std::string& path() const { return path_; }
  const std::vector<Block>& blocks() const { return blocks_; }
  Result<std::string> read(const Block& block) const;
  /// Downloads the blocks from `first` to `last` together.
  Status load(const Block& first, const Block& last) const;
  /// Nothing if the last block is no appendix.
  Result<std::optional<std::string>> read_appendix() const;

 private:
  Status read_index(std::uint64_t size_bytes);
  Result<std::string> bytes_at(std::uint64_t offset, std::uint64_t size_bytes) const;
  /// The block as it is stored, with a correct checksum.
  Result<std::string> frame_of(const Block& block) const;

  std::string path_;
  /// One of the two is set.
  std::unique_ptr<env::File> file_;
  std::shared_ptr<const env::PartialFile> partial_;
  mutable std::atomic<int> missed_blocks_{0};
  std::vector<Block> blocks_;
};

}  // namespace braid::archive
