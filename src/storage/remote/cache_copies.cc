// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/cache_copies.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/remote/cache_directory.h"

namespace braid::shared {
namespace {

constexpr std::string_view kChecksumNote = "sum";
constexpr std::string_view kLastCopyNote = "last";
constexpr std::size_t kDetachedCopiesMax = 128;

std::string note_path(const std::string& root, std::string_view name, std::string_view kind) {
  const base::Hash128 hash = base::xxh3_128(name);
  return fmt::format("{}{}/{:016x}{:016x}.{}", root, kCacheNotesFolder, hash.high, hash.low, kind);
}

/// Not synced. A note that is lost or torn counts as absent.
void write_note(env::FileSystem& files, const std::string& path, std::string_view bytes) {
  auto file = files.open(path, env::OpenMode::kCreateNew);
  if (!file) {
    std::ignore = files.remove(path);
    std::ignore = files.create_directory(env::parent_of(path));
    file = files.open(path, env::OpenMode::kCreateNew);
  }
  if (file) std::ignore = (*file)->write_at(0, bytes);
}

std::string encode_checksum(CacheCopies::Checksum sum) {
  base::ByteWriter out;
  out.u32(sum.crc);
  out.u8(sum.is_verified ? 1 : 0);
  out.u32(base::crc32c(out.view()));
  return std::move(out).take();
}

}  // namespace

bool is_shared_name(std::string_view name) {
  return std::ranges::count(kSharedFolders, name.substr(0, name.find('/'))) > 0 &&
         !name.starts_with("objects/runs") && !name.ends_with(".tmp") && !name.ends_with(".new");
}

bool is_essential(std::string_view name) {
  if (name.ends_with(kPartialSuffix)) return false;
  return name.starts_with("archive/") ||
         (name.starts_with("objects/") && !name.starts_with("objects/index/"));
}

bool is_replaceable(std::string_view name) {
  return name.starts_with("names/") || name.ends_with(".closure") || name.ends_with(".index");
}

void mark_last_copy(env::FileSystem& files, const std::string& root, std::string_view name,
                    bool is_last) {
  const std::string path = note_path(root, name, kLastCopyNote);
  if (is_last) {
    write_note(files, path, "");
  } else {
    std::ignore = files.remove(path);
  }
}

CacheCopies::CacheCopies(env::FileSystem& files, std::string root, std::uint64_t bytes_max)
    : files_(files), root_(std::move(root)), budget_(files, bytes_max) {
  for (const std::string_view folder : kSharedFolders) adopt(std::string(folder));
}

void CacheCopies::adopt(const std::string& folder) {
  const auto children = files_.list(root_ + folder);
  if (!children) return;
  for (const std::string& child : *children) {
    const std::string name = env::join(folder, child);
    const std::string path = root_ + name;
    const auto is_linked = files_.is_link(path);
    const auto info = files_.stat(path);
    if (!info || !is_linked || *is_linked || !is_shared_name(name) || is_replaceable(name)) {
      std::ignore = env::remove_tree(files_, path);
    } else if (info->is_directory) {
      adopt(name);
    } else if (name.ends_with(kPartialSuffix)) {
      const auto sizes = PartialCopy::sizes_of(files_, path);
      budget_.record(path, sizes ? sizes->loaded_bytes : info->size_bytes);
    } else {
      budget_.record(path, info->size_bytes);
    }
  }
}

std::optional<CacheCopies::Known> CacheCopies::find(const std::string& name) {
  {
    const env::Lock lock(mutex_);
    if (const auto found = known_.find(name); found != known_.end()) return found->second;
  }
  const auto note = env::read_file(files_, note_path(root_, name, kChecksumNote), 64);
  if (!note) return std::nullopt;
  base::ByteReader in(*note);
  const Checksum sum{in.u32(), in.u8() == 1};
  if (encode_checksum(sum) != *note) return std::nullopt;
  const env::Lock lock(mutex_);
  return known_.try_emplace(name, Known{sum}).first->second;
}

CacheCopies::State CacheCopies::check(const std::string& name) {
  if (!budget_.use(root_ + name)) return State::kAbsent;
  const std::optional<Known> known = find(name);
  if (!known) return State::kUnverified;
  if (!known->is_trusted) {
    const auto file = files_.map(root_ + name);
    if (!file) return State::kAbsent;
    if (base::crc32c((*file)->bytes()) != known->sum.crc) return State::kDamaged;
    const env::Lock lock(mutex_);
    if (const auto found = known_.find(name); found != known_.end())
      found->second.is_trusted = !is_essential(name) && !is_replaceable(name);
  }
  return known->sum.is_verified ? State::kVerified : State::kUnverified;
}

void CacheCopies::add(const std::string& name, std::uint64_t size_bytes, Checksum sum,
                      std::int64_t now_ns) {
  if (!is_replaceable(name))
    write_note(files_, note_path(root_, name, kChecksumNote), encode_checksum(sum));
  {
    const env::Lock lock(mutex_);
    known_[name] = {sum, now_ns};
  }
  budget_.record(root_ + name, size_bytes);
  if (const std::string part = name + std::string(kPartialSuffix); has(part)) drop(part);
}

std::optional<std::int64_t> CacheCopies::added_ns(const std::string& name) {
  const env::Lock lock(mutex_);
  const auto found = known_.find(name);
  return found == known_.end() ? std::nullopt : found->second.added_ns;
}

Result<std::shared_ptr<PartialCopy>> CacheCopies::partial(
    const std::string& name, const std::function<Result<std::shared_ptr<PartialCopy>>()>& open) {
  const env::Lock lock(partial_mutex_);
  std::ignore = has(name);
  if (const auto found = partial_.find(name); found != partial_.end()) {
    if (auto copy = found->second.lock(); copy != nullptr && copy->is_in_cache()) return copy;
  }
  BRAID_ASSIGN(std::shared_ptr<PartialCopy> copy, open());
  if (copy == nullptr) return copy;
  partial_[name] = copy;
  if (!has(name)) budget_.record(root_ + name, PartialCopy::kBlockBytes);
  return copy;
}

void CacheCopies::note_growth(const std::string& name, std::uint64_t size_bytes) {
  if (has(name)) budget_.record(root_ + name, size_bytes);
}

bool CacheCopies::evict_partial(const std::string& name) {
  {
    const env::Lock lock(partial_mutex_);
    std::erase_if(detached_, [](const auto& copy) { return copy.expired(); });
    const auto found = partial_.find(name);
    if (detached_.size() >= kDetachedCopiesMax && found != partial_.end() &&
        !found->second.expired()) {
      exempt(name);
      return false;
    }
  }
  drop(name);
  return true;
}

void CacheCopies::drop(const std::string& name) {
  if (name.ends_with(kPartialSuffix)) {
    const env::Lock lock(partial_mutex_);
    const auto entry = partial_.extract(name);
    if (const auto copy = entry.empty() ? nullptr : entry.mapped().lock()) {
      copy->detach();
      detached_.push_back(copy);
    }
    budget_.remove(root_ + name);
    return;
  }
  if (const std::string part = name + std::string(kPartialSuffix); has(part)) drop(part);
  budget_.remove(root_ + name);
  std::ignore = files_.remove(note_path(root_, name, kChecksumNote));
  mark_last_copy(files_, root_, name, false);
  const env::Lock lock(mutex_);
  known_.erase(name);
}

void CacheCopies::drop_if(const std::function<bool(const std::string&)>& is_dropped) {
  for (const std::string& path : budget_.paths()) {
    const std::string name = path.substr(root_.size());
    const std::size_t suffix_bytes = name.ends_with(kPartialSuffix) ? kPartialSuffix.size() : 0;
    if (is_dropped(name.substr(0, name.size() - suffix_bytes))) drop(name);
  }
}

std::map<std::string, std::uint64_t> CacheCopies::by_name(
    const std::map<std::string, std::uint64_t>& by_path) const {
  std::map<std::string, std::uint64_t> names;
  for (const auto& [path, size_bytes] : by_path)
    names.emplace(path.substr(root_.size()), size_bytes);
  return names;
}

bool CacheCopies::is_last_copy(const std::string& name) const {
  return files_.stat(note_path(root_, name, kLastCopyNote)).ok();
}

}  // namespace braid::shared
