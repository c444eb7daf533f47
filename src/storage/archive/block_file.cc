// SPDX-License-Identifier: Apache-2.0
#include "storage/archive/block_file.h"

#include <fmt/format.h>
#include <zstd.h>

#include "base/env/caching_file_system.h"
#include "base/env/random.h"
#include "base/util/references.h"

namespace braid::archive {
namespace {

constexpr std::string_view kMagic = "BRAIDAR1";
constexpr std::size_t kTrailerBytes = 8 + 4 + kMagic.size();
constexpr int kCompressionLevel = 3;
constexpr std::uint64_t kRawBytesMax = std::uint64_t{256} << 20;

Error missing_as_damage(const Error& error, const std::string& path) {
  return error.code() == ErrorCode::not_found ? damaged(path, "is missing") : error;
}

/// In shared storage, replaces a cached copy that was already damaged when it was downloaded.
Status refresh_cached_copy(const Folder& folder, const FileRef& file) {
  env::CachingFileSystem* const cache = env::cache_of(folder.env.files);
  if (cache == nullptr) return Unit{};
  const std::string path = folder.path_of(file.name);
  const auto copy = cache->map_expected({path, file.size_bytes, file.digest});
  return copy ? Status(Unit{}) : Status(missing_as_damage(copy.error(), path));
}

}  // namespace

Error damaged(const std::string& path, std::string_view what) {
  return Error(ErrorCode::corrupt, fmt::format("an archive file {}", what))
      .with("file", path)
      .with("remedy", path.ends_with(".keys") ? "run \"<@repair>\" to rebuild this index"_refs
                                              : "restore this file from a backup");
}

std::string Folder::new_name(Position position, std::string_view kind) const {
  return fmt::format("{:020}-{}.{}", position.value,
                     env::make_ulid(env.clock, env.random).to_string(), kind);
}

Result<std::vector<std::string>> Folder::list() const {
  auto names = env.files.list(path);
  if (!names && names.error().code() == ErrorCode::not_found) return std::vector<std::string>();
  return names;
}

Status Folder::check(const FileRef& file) const {
  BRAID_TRY(refresh_cached_copy(*this, file));
  base::Sha256 sum;
  const std::string place = path_of(file.name);
  const Status read =
      env::read_pieces(env.files, place, [&](std::uint64_t, std::string_view piece) -> Status {
        sum.update(piece);
        return Unit{};
      });
  if (!read) return missing_as_damage(read.error(), place);
  if (sum.finish() != file.digest) return damaged(place, "does not match its digest in the log");
  return Unit{};
}

BlockWriter::~BlockWriter() {
  // The next cleanup deletes a file that remains.
  if (file_ != nullptr) static_cast<void>(folder_.env.files.remove(temporary_path()).ok());
}

Status BlockWriter::append(std::string_view bytes) {
  if (file_ == nullptr) {
    BRAID_TRY(env::ensure_directory(folder_.env.files, folder_.path));
    BRAID_TRY(folder_.env.files.sync_directory(env::parent_of(folder_.path)));
    BRAID_ASSIGN(file_, folder_.env.files.open(temporary_path(), env::OpenMode::kCreateNew));
  }
  BRAID_TRY(file_->write_at(size_bytes_, bytes));
  digest_.update(bytes);
  size_bytes_ += bytes.size();
  return Unit{};
}

Status BlockWriter::add(std::uint64_t key, std::string_view raw) {
  std::string packed(ZSTD_compressBound(raw.size()), 0);
  const std::size_t size =
      ZSTD_compress(packed.data(), packed.size(), raw.data(), raw.size(), kCompressionLevel);
  if (ZSTD_isError(size) != 0 || raw.size() > kRawBytesMax)
    return Error(ErrorCode::resource_limit, "an archive block is too large to compress")
        .with("bytes", raw.size());
  packed.resize(size);
  index_.u64(key);
  index_.u32(static_cast<std::uint32_t>(size));
  index_.u32(base::crc32c(packed));
  return append(packed);
}

Result<FileRef> BlockWriter::finish() {
  const std::uint32_t checksum = base::crc32c(index_.view());
  index_.u64(size_bytes_);
  index_.u32(checksum);
  index_.raw(kMagic);
  BRAID_TRY(append(index_.view()));
  BRAID_TRY(file_->sync());
  BRAID_TRY(folder_.env.files.rename(temporary_path(), folder_.path_of(name_)));
  file_.reset();
  BRAID_TRY(folder_.env.files.sync_directory(folder_.path));
  return FileRef{name_, size_bytes_, digest_.finish()};
}

Result<std::shared_ptr<const BlockFile>> BlockFile::open(const Folder& folder,
                                                         const FileRef& file) {
  BRAID_TRY(refresh_cached_copy(folder, file));
  auto out = std::make_shared<BlockFile>();
  const std::string& place = out->path_ = folder.path_of(file.name);
  auto opened = folder.env.files.open(place, env::OpenMode::kRead);
  if (!opened) return missing_as_damage(opened.error(), place);
  out->file_ = *std::move(opened);
  BRAID_ASSIGN(const std::uint64_t size, out->file_->size());
  if (size != file.size_bytes || size < kTrailerBytes) return damaged(place, "has the wrong size");
  const std::uint64_t end = size - kTrailerBytes;
  BRAID_ASSIGN(const std::string last, env::read_exactly(*out->file_, place, end, kTrailerBytes));
  base::ByteReader trailer(last);
  const std::uint64_t start = trailer.u64();
  if (start > end || !last.ends_with(kMagic)) return damaged(place, "has a damaged trailer");
  BRAID_ASSIGN(const std::string index, env::read_exactly(*out->file_, place, start, end - start));
  base::ByteReader reader(index);
  if (base::crc32c(index) != trailer.u32()) reader.fail();
  std::uint64_t offset = 0;
  while (reader.remaining() > 0) {
    const Block block{reader.u64(), offset, reader.u32(), reader.u32()};
    if (!out->blocks_.empty() && block.key < out->blocks_.back().key) reader.fail();
    out->blocks_.push_back(block);
    offset += block.size_bytes;
  }
  if (reader.failed() || offset != start) return damaged(place, "has a damaged index");
  return std::shared_ptr<const BlockFile>(std::move(out));
}

Result<std::string> BlockFile::read(const Block& block) const {
  BRAID_ASSIGN(const std::string packed,
               env::read_exactly(*file_, path_, block.offset, block.size_bytes));
  const std::uint64_t size = ZSTD_getFrameContentSize(packed.data(), packed.size());
  if (base::crc32c(packed) == block.checksum && size <= kRawBytesMax) {
    std::string raw(size, 0);
    if (ZSTD_decompress(raw.data(), raw.size(), packed.data(), packed.size()) == size) return raw;
  }
  return damaged(path_, "has a damaged block").with("offset", block.offset);
}

}  // namespace braid::archive
