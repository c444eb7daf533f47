// SPDX-License-Identifier: Apache-2.0
#include "storage/archive/block_file.h"

#include <algorithm>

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
/// The appendix is a Zstandard frame within a skippable frame.
constexpr std::uint32_t kSkippableMagic = ZSTD_MAGIC_SKIPPABLE_START;
constexpr std::size_t kSkippableHeaderBytes = 8;
/// The index and the appendix together take less than this share of most files.
constexpr std::uint64_t kIndexShare = 64;
constexpr std::uint64_t kIndexGuessBytesMax = std::uint64_t{256} << 10;
/// After this many blocks, the rest of a file of up to this size is downloaded at once.
constexpr int kMissedBlocksMax = 3;
constexpr std::uint64_t kScatteredFileBytesMax = std::uint64_t{2} << 20;

Error missing_as_damage(const Error& error, const std::string& path) {
  if (error.code() == ErrorCode::corrupt && error.detail("remedy") == nullptr)
    return damaged(path, "cannot be read whole").with("cause", error.message());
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

Result<std::string> compress_block(std::string_view raw) {
  std::string packed(ZSTD_compressBound(raw.size()), 0);
  const std::size_t size =
      ZSTD_compress(packed.data(), packed.size(), raw.data(), raw.size(), kCompressionLevel);
  if (ZSTD_isError(size) != 0 || raw.size() > kRawBytesMax)
    return Error(ErrorCode::resource_limit, "an archive block is too large to compress")
        .with("bytes", raw.size());
  packed.resize(size);
  return packed;
}

std::optional<std::string> decompress_block(std::string_view packed) {
  const std::uint64_t size = ZSTD_getFrameContentSize(packed.data(), packed.size());
  if (size > kRawBytesMax) return std::nullopt;
  std::string raw(size, 0);
  if (ZSTD_decompress(raw.data(), raw.size(), packed.data(), packed.size()) != size)
    return std::nullopt;
  return raw;
}

Status loss_as_damage(const Status& loaded, const std::string& path) {
  if (loaded || loaded.error().code() != ErrorCode::corrupt) return loaded;
  return damaged(path, "is missing or has the wrong size");
}

}  // namespace

bool is_packed_image(std::string_view name) {
  return name.ends_with(".image") &&
         name.substr(name.rfind('/') + 1).find(".base-") != std::string_view::npos;
}

Error damaged(const std::string& path, std::string_view what) {
  return Error(ErrorCode::corrupt, fmt::format("an archive file {}", what))
      .with("file", path)
      .with("remedy", path.ends_with(".keys") || is_packed_image(path)
                          ? "run \"<@repair>\" to rebuild this index"_refs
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

Status BlockWriter::append_block(std::uint64_t key, std::string_view frame) {
  index_.u64(key);
  index_.u32(static_cast<std::uint32_t>(frame.size()));
  index_.u32(base::crc32c(frame));
  return append(frame);
}

Status BlockWriter::add(std::uint64_t key, std::string_view raw) {
  BRAID_ASSIGN(const std::string packed, compress_block(raw));
  return append_block(key, packed);
}

Status BlockWriter::add_appendix(std::string_view raw) {
  BRAID_ASSIGN(const std::string packed, compress_block(raw));
  base::ByteWriter frame;
  frame.u32(kSkippableMagic);
  frame.u32(static_cast<std::uint32_t>(packed.size()));
  frame.raw(packed);
  return append_block(0, frame.view());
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
  if (size != file.size_bytes) return damaged(place, "has the wrong size");
  BRAID_TRY(out->read_index(size));
  return std::shared_ptr<const BlockFile>(std::move(out));
}

Result<std::shared_ptr<const BlockFile>> BlockFile::open_partly(const Folder& folder,
                                                                const FileRef& file) {
  env::CachingFileSystem* const cache = env::cache_of(folder.env.files);
  if (cache == nullptr || file.size_bytes <= kWholeFileBytesMax) return open(folder, file);
  const env::ExpectedFile expected{folder.path_of(file.name), file.size_bytes, file.digest};
  const auto mapped = cache->map_partly(expected.path, &expected);
  if (!mapped) return missing_as_damage(mapped.error(), expected.path);
  auto out = std::make_shared<BlockFile>();
  out->path_ = expected.path;
  out->partial_ = env::partial_of(*mapped);
  if (out->partial_ == nullptr || out->partial_->bytes().size() != file.size_bytes)
    return open(folder, file);
  const std::uint64_t guess_bytes = std::min(file.size_bytes / kIndexShare, kIndexGuessBytesMax);
  BRAID_TRY(loss_as_damage(
      out->partial_->load(out->partial_->bytes().substr(file.size_bytes - guess_bytes)),
      out->path_));
  const Status read = out->read_index(file.size_bytes);
  if (read) return std::shared_ptr<const BlockFile>(std::move(out));
  if (read.error().code() != ErrorCode::corrupt) return read.error();
  out->partial_->discard();
  return open(folder, file);
}

Status BlockFile::read_index(std::uint64_t size_bytes) {
  if (size_bytes < kTrailerBytes) return damaged(path_, "has the wrong size");
  const std::uint64_t end = size_bytes - kTrailerBytes;
  BRAID_ASSIGN(const std::string last, bytes_at(end, kTrailerBytes));
  base::ByteReader trailer(last);
  const std::uint64_t start = trailer.u64();
  if (start > end || !last.ends_with(kMagic)) return damaged(path_, "has a damaged trailer");
  BRAID_ASSIGN(const std::string index, bytes_at(start, end - start));
  base::ByteReader reader(index);
  if (base::crc32c(index) != trailer.u32()) reader.fail();
  std::uint64_t offset = 0;
  while (reader.remaining() > 0) {
    const Block block{reader.u64(), offset, reader.u32(), reader.u32()};
    if (!blocks_.empty() && block.key < blocks_.back().key) reader.fail();
    blocks_.push_back(block);
    offset += block.size_bytes;
  }
  if (reader.failed() || offset != start) return damaged(path_, "has a damaged index");
  return Unit{};
}

Result<std::string> BlockFile::bytes_at(std::uint64_t offset, std::uint64_t size_bytes) const {
  if (partial_ == nullptr) return env::read_exactly(*file_, path_, offset, size_bytes);
  const std::string_view range = partial_->bytes().substr(offset, size_bytes);
  BRAID_TRY(loss_as_damage(partial_->load_ahead(range), path_));
  return std::string(range);
}

Status BlockFile::load(const Block& first, const Block& last) const {
  if (partial_ == nullptr) return Unit{};
  const std::uint64_t size_bytes = last.offset + last.size_bytes - first.offset;
  return loss_as_damage(partial_->load(partial_->bytes().substr(first.offset, size_bytes)), path_);
}

Result<std::string> BlockFile::frame_of(const Block& block) const {
  for (bool may_repair = partial_ != nullptr;; may_repair = false) {
    BRAID_ASSIGN(std::string frame, bytes_at(block.offset, block.size_bytes));
    if (base::crc32c(frame) == block.checksum) return frame;
    const Result<bool> is_repaired = may_repair ? partial_->repair() : Result<bool>(false);
    if (!is_repaired) return missing_as_damage(is_repaired.error(), path_);
    if (!*is_repaired) return damaged(path_, "has a damaged block").with("offset", block.offset);
  }
}

Result<std::string> BlockFile::read(const Block& block) const {
  // Rows are read in the order of their keys, which is no order of the blocks.
  if (partial_ != nullptr && partial_->bytes().size() <= kScatteredFileBytesMax &&
      !partial_->has(partial_->bytes().substr(block.offset, block.size_bytes)) &&
      ++missed_blocks_ > kMissedBlocksMax)
    BRAID_TRY(load(blocks_.front(), blocks_.back()));
  BRAID_ASSIGN(const std::string frame, frame_of(block));
  if (auto raw = decompress_block(frame)) return *std::move(raw);
  return damaged(path_, "has a damaged block").with("offset", block.offset);
}

Result<std::optional<std::string>> BlockFile::read_appendix() const {
  if (blocks_.empty()) return std::optional<std::string>();
  BRAID_ASSIGN(const std::string frame, frame_of(blocks_.back()));
  if (frame.size() < kSkippableHeaderBytes || base::ByteReader(frame).u32() != kSkippableMagic)
    return std::optional<std::string>();
  auto raw = decompress_block(std::string_view(frame).substr(kSkippableHeaderBytes));
  if (!raw) return damaged(path_, "has a damaged block").with("offset", blocks_.back().offset);
  return raw;
}

}  // namespace braid::archive
