// SPDX-License-Identifier: Apache-2.0
#include "storage/archive/entry_file.h"

#include "storage/state/keys.h"

namespace braid::archive {

Status EntryWriter::add(const state::StateWrite& entry) {
  block_.bytes(entry.key);
  block_.varint(entry.value ? entry.value->size() + 1 : 0);
  if (entry.value) block_.raw(*entry.value);
  if (block_.size() < kRawBlockBytes) return Unit{};
  return file_.add(0, std::exchange(block_, {}).view());
}

Result<FileRef> EntryWriter::finish() {
  if (block_.size() > 0) BRAID_TRY(file_.add(0, block_.view()));
  return file_.finish();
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
