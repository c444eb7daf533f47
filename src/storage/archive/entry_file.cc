// SPDX-License-Identifier: Apache-2.0
#include "storage/archive/entry_file.h"

#include <algorithm>

#include "storage/state/keys.h"

namespace braid::archive {

Status EntryWriter::add(const state::StateWrite& entry) {
  if (block_.size() == 0) first_keys_.bytes(entry.key);
  block_.bytes(entry.key);
  block_.varint(entry.value ? entry.value->size() + 1 : 0);
  if (entry.value) block_.raw(*entry.value);
  return block_.size() < kRawBlockBytes ? Status(Unit{}) : end_block();
}

Status EntryWriter::end_block() {
  return block_.size() == 0 ? Status(Unit{}) : file_.add(0, std::exchange(block_, {}).view());
}

Result<FileRef> EntryWriter::finish() {
  BRAID_TRY(end_block());
  return file_.finish();
}

Result<FileRef> EntryWriter::finish_sorted() {
  BRAID_TRY(end_block());
  if (file_.size_bytes() > kWholeFileBytesMax) BRAID_TRY(file_.add_appendix(first_keys_.view()));
  return file_.finish();
}

Result<ImageParts> ImageParts::open(const Folder& folder, const FileRef& image) {
  ImageParts parts;
  BRAID_ASSIGN(parts.file_, BlockFile::open_partly(folder, image));
  BRAID_ASSIGN(const auto appendix, parts.file_->read_appendix());
  if (!appendix) {
    BRAID_TRY(folder.check(image));
    BRAID_ASSIGN(parts.file_, BlockFile::open(folder, image));
    parts.begins_.emplace_back();
    return parts;
  }
  base::ByteReader reader(*appendix);
  while (reader.remaining() > 0) parts.begins_.emplace_back(reader.bytes());
  if (reader.failed() || parts.begins_.empty() || !std::ranges::is_sorted(parts.begins_) ||
      parts.begins_.size() + 1 != parts.file_->blocks().size())
    return damaged(parts.file_->path(), "has a damaged list of keys");
  parts.begins_.front().clear();
  return parts;
}

std::size_t ImageParts::part_of(std::string_view key) const {
  const auto after = std::ranges::upper_bound(begins_, key, std::less<>());
  return static_cast<std::size_t>(after - begins_.begin()) - 1;
}

Status ImageParts::read(std::size_t first, std::size_t last,
                        const std::function<Status(state::StateWrite&)>& visit) const {
  const std::vector<BlockFile::Block>& blocks = file_->blocks();
  const std::size_t end = count() == 1 ? blocks.size() : last + 1;
  if (first < end) BRAID_TRY(file_->load(blocks[first], blocks[end - 1]));
  for (std::size_t i = first; i < end; ++i) {
    BRAID_ASSIGN(const std::string block, file_->read(blocks[i]));
    auto entries = decode_entries(block);
    if (!entries) return damaged(file_->path(), "has a malformed entry");
    for (state::StateWrite& entry : *entries) BRAID_TRY(visit(entry));
  }
  return Unit{};
}

Result<std::vector<state::StateWrite>> decode_entries(std::string_view block) {
  base::ByteReader reader(block);
  std::vector<state::StateWrite> entries;
  while (reader.remaining() > 0) {
    state::StateWrite& entry = entries.emplace_back();
    entry.key = reader.bytes();
    if (const std::uint64_t size = reader.varint(); size > 0) entry.value = reader.raw(size - 1);
    if (entry.key.empty() || state::is_meta_key(entry.key)) reader.fail();
  }
  BRAID_TRY(reader.finish("a block of archived entries"));
  return entries;
}

Result<EntryReader> EntryReader::open(const Folder& folder, const FileRef& file) {
  EntryReader reader;
  BRAID_ASSIGN(reader.file_, BlockFile::open(folder, file));
  BRAID_TRY(folder.check(file));
  return reader;
}

Result<std::optional<state::StateWrite>> EntryReader::next() {
  while (next_entry_ == entries_.size()) {
    if (next_block_ == file_->blocks().size()) return std::optional<state::StateWrite>();
    BRAID_ASSIGN(const std::string block, file_->read(file_->blocks()[next_block_++]));
    auto entries = decode_entries(block);
    if (!entries) return damaged(file_->path(), "has a malformed entry");
    entries_ = *std::move(entries);
    next_entry_ = 0;
  }
  return std::optional(std::move(entries_[next_entry_++]));
}

Status read_entries(const Folder& folder, const FileRef& file, const EntrySink& visit) {
  BRAID_ASSIGN(EntryReader reader, EntryReader::open(folder, file));
  for (;;) {
    BRAID_ASSIGN(auto entry, reader.next());
    if (!entry) return Unit{};
    BRAID_TRY(visit(*entry));
  }
}

Status check_state_format(const Manifest& manifest) {
  static_assert(state::kStateFormat == 8,
                "convert the entries of older images: see docs/formats/archive.md");
  if (manifest.state_format == state::kStateFormat) return Unit{};
  return Error(ErrorCode::format_mismatch, "a newer version of Braid wrote the archive's image")
      .with("found", manifest.state_format)
      .with("supported", state::kStateFormat);
}

Status load_image(const Folder& folder, const Manifest& manifest, state::State& state,
                  const KeyFileReader& read_keys) {
  constexpr std::size_t kBatchBytes = std::size_t{1} << 20;
  BRAID_TRY(check_state_format(manifest));
  std::vector<state::StateWrite> batch;
  std::size_t bytes = 0;
  const auto add = [&](state::StateWrite& entry) -> Status {
    bytes += entry.key.size() + (entry.value ? entry.value->size() : 0);
    batch.push_back(std::move(entry));
    if (bytes < kBatchBytes) return Unit{};
    bytes = 0;
    return state.apply(std::exchange(batch, {}), state::kLoading);
  };
  BRAID_TRY(read_entries(folder, manifest.image, add));
  for (const FileRef& file : manifest.keys)
    BRAID_TRY(read_keys ? read_keys(file, add) : read_entries(folder, file, add));
  return state.apply(batch, {manifest.up_to.last, manifest.up_to.hash});
}

}  // namespace braid::archive
