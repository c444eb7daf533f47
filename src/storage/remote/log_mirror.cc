// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/log_mirror.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/caching_file_system.h"
#include "base/util/coding.h"

namespace braid::shared {
namespace {

/// Before each entry: u64 position, u32 step, u32 record count, u32 size.
constexpr std::size_t kPlaceBytes = 20;
constexpr std::size_t kOpenBlocksMax = 64;
/// In a cache directory: the first position of the log (u64), as last seen.
constexpr std::string_view kFirstName = "FIRST";

Position noted_first(env::FileSystem& files, const std::string& cache_path) {
  const auto bytes = env::read_file(files, env::join(cache_path, kFirstName), 8);
  return bytes && bytes->size() == 8 ? Position{base::ByteReader(*bytes).u64()} : Position{};
}

}  // namespace

LogMirror::LogMirror(env::FileSystem& files, std::string directory, std::uint64_t bytes_max,
                     CacheSpace* space)
    : files_(files), directory_(std::move(directory)), space_(space), budget_(files, bytes_max) {
  std::ignore = with_room([this] { return files_.create_directory(directory_); });
  const auto names = files_.list(directory_);
  if (!names) return;
  for (const std::string& name : *names) {
    const std::string path = env::join(directory_, name);
    if (const auto info = files_.stat(path)) budget_.add(path, info->size_bytes);
  }
}

std::string LogMirror::path_of(std::uint64_t position) const {
  return fmt::format("{}/{:016}", directory_, position / kEntryRecordsMax);
}

// A commit waits for this, and must not outlast its writer's lease by waiting for other handles.
Status LogMirror::with_room(const std::function<Status()>& write) {
  Status written = space_ == nullptr || is_disk_full_
                       ? write()
                       : space_->with_room(write, CacheSpace::Others::kLeftAlone);
  is_disk_full_ = env::lacks_space(written);
  return written;
}

LogMirror::Block* LogMirror::block_at(const std::string& path) {
  if (!budget_.use(path)) {
    open_.erase(path);
    return nullptr;
  }
  if (const auto found = open_.find(path); found != open_.end()) return &found->second;
  auto file = files_.open(path, env::OpenMode::kReadWrite);
  const auto size = file ? (*file)->size() : Result<std::uint64_t>(file.error());
  if (!size) {
    discard(path);
    return nullptr;
  }
  // Closing an evicted file frees its space.
  std::erase_if(open_, [this](const auto& other) { return !files_.stat(other.first); });
  if (open_.size() >= kOpenBlocksMax) open_.erase(open_.begin());
  Block& block = open_[path];
  block.file = *std::move(file);
  while (const auto bytes = env::read_exactly(*block.file, path, block.end, kPlaceBytes)) {
    base::ByteReader in(*bytes);
    const std::uint64_t position = in.u64();
    const Place place{in.u32(), in.u32(), in.u32(), block.end + kPlaceBytes};
    if (place.size_bytes == 0 || place.offset + place.size_bytes > *size) break;
    block.places[position] = place;
    block.end = place.offset + place.size_bytes;
  }
  if (block.end < *size) std::ignore = block.file->truncate(block.end);
  return &block;
}

void LogMirror::discard(const std::string& path) {
  open_.erase(path);
  budget_.remove(path);
}

void LogMirror::add(const EntryHeader& header, std::string_view bytes) {
  std::ignore = with_room([&]() -> Status {
    const env::Lock lock(mutex_);
    if (header.record_count == 0 || header.slot.position < first_.value) return Unit{};
    return append_entry(header.slot, header.record_count, bytes);
  });
}

Status LogMirror::append_entry(store::Slot slot, std::uint32_t record_count,
                               std::string_view bytes) {
  const std::string path = path_of(slot.position);
  if (!budget_.use(path)) {
    open_.erase(path);
    std::ignore = files_.remove(path);
    BRAID_TRY(files_.open(path, env::OpenMode::kCreateNew));
    budget_.record(path, 0);
  }
  Block* const block = block_at(path);
  if (block == nullptr || block->places.contains(slot.position)) return Unit{};
  const Place place{slot.step, record_count, static_cast<std::uint32_t>(bytes.size()),
                    block->end + kPlaceBytes};
  base::ByteWriter out;
  out.u64(slot.position);
  out.u32(place.step);
  out.u32(place.record_count);
  out.u32(place.size_bytes);
  out.raw(bytes);
  if (Status written = block->file->write_at(block->end, out.view()); !written) {
    if (block->end == 0 || !block->file->truncate(block->end)) discard(path);
    return written;
  }
  block->places[slot.position] = place;
  block->end += out.size();
  budget_.add(path, block->end);
  return Unit{};
}

std::optional<store::SlotEntry> LogMirror::find_in(const std::string& path,
                                                   std::uint64_t position) {
  const Block* const block = block_at(path);
  if (block == nullptr) return std::nullopt;
  auto after = block->places.upper_bound(position);
  if (after == block->places.begin()) return std::nullopt;
  const auto& [first, place] = *--after;
  if (position - first >= place.record_count) return std::nullopt;
  const store::Slot slot{first, place.step};
  if (auto bytes = env::read_exactly(*block->file, path, place.offset, place.size_bytes)) {
    const auto header = decode_entry_header(slot, *bytes);
    if (header && header->record_count == place.record_count)
      return store::SlotEntry{slot, *std::move(bytes)};
  }
  discard(path);
  return std::nullopt;
}

std::optional<store::SlotEntry> LogMirror::find(Position position) {
  const env::Lock lock(mutex_);
  auto found = find_in(path_of(position.value), position.value);
  if (found || position.value < kEntryRecordsMax) return found;
  return find_in(path_of(position.value - kEntryRecordsMax), position.value);
}

std::optional<store::SlotEntry> LogMirror::newest() {
  const env::Lock lock(mutex_);
  const std::vector<std::string> paths = budget_.paths();
  const Block* const block = paths.empty() ? nullptr : block_at(paths.back());
  if (block == nullptr || block->places.empty()) return std::nullopt;
  return find_in(paths.back(), block->places.rbegin()->first);
}

std::uint64_t LogMirror::size_bytes() {
  const env::Lock lock(mutex_);
  std::uint64_t bytes = 0;
  for (const std::string& path : budget_.paths()) {
    if (const auto info = files_.stat(path)) bytes += info->size_bytes;
  }
  return bytes;
}

bool LogMirror::evict() {
  const env::Lock lock(mutex_);
  const std::vector<std::string> paths = budget_.paths();
  for (std::size_t i = 0; i < paths.size() / 2; ++i) discard(paths[i]);
  return paths.size() > 1 && !files_.stat(paths.front());
}

Status LogMirror::note_first(Position first) {
  const env::Lock lock(mutex_);
  const std::string cache_path = env::parent_of(directory_);
  if (first <= std::max(Position{1}, noted_first(files_, cache_path))) return Unit{};
  base::ByteWriter out;
  out.u64(first.value);
  return env::replace_file(files_, env::join(cache_path, kFirstName), out.view());
}

void LogMirror::remove_before(Position first) {
  std::ignore = with_room([&] { return note_first(first); });
  const env::Lock lock(mutex_);
  if (first < first_) return;  // a concurrent refresh has seen a later truncation
  first_ = first;
  const std::string boundary = path_of(first.value);
  for (const std::string& path : budget_.paths()) {
    if (path < boundary) discard(path);
  }
  const Block* const block = block_at(boundary);
  if (block == nullptr || block->places.empty() || block->places.begin()->first >= first.value)
    return;
  // A salvage needs the later entries, which include the record of the truncation.
  const std::unique_ptr<env::File> old = std::move(open_[boundary].file);
  const std::map<std::uint64_t, Place> kept(block->places.lower_bound(first.value),
                                            block->places.end());
  discard(boundary);
  for (const auto& [position, place] : kept) {
    if (const auto bytes = env::read_exactly(*old, boundary, place.offset, place.size_bytes))
      std::ignore = append_entry({position, place.step}, place.record_count, *bytes);
  }
}

Position LogMirror::newest_truncation() const {
  const std::string graph_path = env::parent_of(env::parent_of(directory_));
  const auto numbers = files_.list(graph_path);
  Position newest;
  for (const std::string& number : numbers ? *numbers : std::vector<std::string>())
    newest = std::max(newest, noted_first(files_, env::join(graph_path, number)));
  return newest;
}

}  // namespace braid::shared
