// SPDX-License-Identifier: Apache-2.0
// Removes copies from the cache: for its size limit, for a full disk, and because their data has
// expired or been erased. None of these removes the copy of a needed file that the back end is
// known to lack.
#include <tuple>
#include <utility>

#include "base/env/crew.h"
#include "base/util/ascii.h"
#include "storage/remote/cache_directory.h"
#include "storage/remote/shared_files.h"
#include "storage/remote/store/requests.h"

namespace braid::shared {
namespace {

constexpr std::int64_t kPruneIntervalNs = 1'000'000'000;
constexpr std::size_t kSizeThreads = 8;
/// For more files, a listing takes fewer requests.
constexpr std::size_t kSizeRequestsMax = 256;
/// Holds the generation before which the directory has no deleted data.
constexpr std::string_view kPrunedName = "PRUNED";

std::uint64_t pruned_generation(env::FileSystem& files, const std::string& root) {
  const auto text = env::read_file(files, root + std::string(kPrunedName), 32);
  return text ? base::parse_number<std::uint64_t>(*text).value_or(0) : 0;
}

void note_pruned(env::FileSystem& files, const std::string& root, std::uint64_t generation) {
  std::ignore =
      env::replace_file(files, root + std::string(kPrunedName), std::to_string(generation));
}

}  // namespace

void SharedFiles::set_users(std::unique_ptr<FileUsers> users) {
  owned_users_ = std::move(users);
  users_ = owned_users_.get();
  prune();
}

Result<FileSizes> SharedFiles::stored_sizes(const std::vector<std::string>& names) {
  FileSizes sizes;
  if (names.size() > kSizeRequestsMax) {
    BRAID_ASSIGN(const auto inventory, remote_.inventory());
    for (const auto& [name, object] : inventory) sizes[name] = object.size_bytes;
    return sizes;
  }
  using Size = std::optional<std::uint64_t>;
  std::vector<Result<Size>> replies(names.size(), Size());
  std::atomic<bool> has_failed = false;
  env::Crew(workers_, kSizeThreads).run(names.size(), [&](std::size_t i) {
    if (!has_failed) replies[i] = remote_.size(names[i]);
    if (!replies[i]) has_failed = true;
  });
  for (std::size_t i = 0; i < names.size(); ++i) {
    BRAID_ASSIGN(const Size size, replies[i]);
    if (size) sizes[names[i]] = *size;
  }
  return sizes;
}

std::shared_ptr<const void> SharedFiles::pause_eviction() {
  ++eviction_pauses_;
  return {nullptr, [this](const void*) { --eviction_pauses_; }};
}

void SharedFiles::evict_partial_copies() {
  for (const auto& [name, size_bytes] : copies_.excess()) {
    if (name.ends_with(kPartialSuffix)) copies_.evict_partial(name);
  }
}

void SharedFiles::evict() {
  if (!copies_.is_over_limit()) return;
  // Asking whether a file is needed may read other files, and so come here again.
  const auto pause = pause_eviction();
  if (eviction_pauses_ > 1) return;
  FileUsers* const users = users_;
  evict_copies(copies_.excess(), users == nullptr ? nullptr : users->needed_files());
}

// It does not ask whether a file is needed, because that may write to the full disk.
bool SharedFiles::evict_for_room() {
  const auto pause = pause_eviction();
  for (const bool wants_all : {false, true}) {
    FileSizes oldest = copies_.oldest(wants_all);
    if (eviction_pauses_ > 1)
      std::erase_if(oldest, [](const auto& copy) { return is_essential(copy.first); });
    if (evict_copies(oldest, nullptr)) return true;
  }
  return false;
}

bool SharedFiles::evict_copies(const FileSizes& victims, const FileUsers::IsNeeded& is_needed) {
  std::vector<std::string> essential;
  bool has_evicted = false;
  for (const auto& [name, size_bytes] : victims) {
    if (is_essential(name)) {
      essential.push_back(name);
    } else if (name.ends_with(kPartialSuffix)) {
      has_evicted = copies_.evict_partial(name) || has_evicted;
    } else {
      copies_.drop(name);
      has_evicted = true;
    }
  }
  const auto stored = stored_sizes(essential);
  if (!stored) return has_evicted;
  for (const std::string& name : essential) {
    const auto found = stored->find(name);
    const bool is_stored =
        found != stored->end() && found->second == victims.at(name) && !copies_.is_last_copy(name);
    const Result<bool> is_kept =
        is_stored || !is_needed ? Result<bool>(!is_stored) : is_needed(name);
    if (is_kept && !*is_kept) {
      copies_.drop(name);
      has_evicted = true;
    } else {
      copies_.exempt(name);
    }
  }
  return has_evicted;
}

bool SharedFiles::drop_unneeded(CacheCopies& copies) {
  bool is_complete = true;
  const FileUsers::IsNeeded needed = users_.load()->needed_files();
  copies.drop_if([&](const std::string& name) {
    const Result<bool> is_needed = needed(name);
    is_complete = is_complete && is_needed.ok();
    return is_needed && !*is_needed;
  });
  return is_complete;
}

void SharedFiles::prune_idle(const std::string& root, std::uint64_t generation) {
  const auto actors = local_.list(root + "names");  // left by a process that was killed
  const bool is_outdated = pruned_generation(local_, root) < generation;
  if (!is_outdated && (!actors || actors->empty())) return;
  const auto lock = local_.try_lock(root + std::string(kCacheLockName), "braid");
  const auto children = local_.list(root);
  if (!lock || !children) return;
  std::ignore = env::remove_tree(local_, root + "names");
  if (pruned_generation(local_, root) >= generation) return;
  CacheCopies copies(local_, root, UINT64_MAX);
  bool is_complete = drop_unneeded(copies);
  for (const std::string& child : *children) {
    const bool has_no_rows = child == kCacheLockName || child == "ID" || child == kCheckedName ||
                             child == kCacheNotesFolder;
    if (!has_no_rows && !is_shared_name(child) && !env::remove_tree(local_, root + child))
      is_complete = false;
  }
  if (is_complete) note_pruned(local_, root, generation);
}

void SharedFiles::prune() {
  FileUsers* const users = users_;
  if (users == nullptr) return;
  const env::Lock lock(prune_mutex_);
  const std::uint64_t generation = users->generation();
  seen_generation_ = generation;
  prune_at_ns_ = clock_.steady_ns() + kPruneIntervalNs;
  if (pruned_generation(local_, root_) < generation) {
    // An older snapshot may download its files again, so this is repeated until it has ended.
    const bool is_final = !users->has_older_data(generation);
    if (drop_unneeded(copies_) && is_final) note_pruned(local_, root_, generation);
  }
  // The erasure of an actor's name starts no generation.
  if (const auto actors = local_.list(root_ + "names"); actors && !is_writer_) {
    for (const std::string& actor : *actors) copies_.drop("names/" + actor);
  }
  for (const std::string& root : cache_roots()) {
    if (root != root_) prune_idle(root, generation);
  }
}

void SharedFiles::prune_if_due() {
  FileUsers* const users = users_;
  if (users == nullptr) return;
  if (clock_.steady_ns() >= prune_at_ns_ || users->generation() != seen_generation_) prune();
}

void SharedFiles::drop_derived_copies() {
  copies_.drop_if([](const std::string& name) { return !is_essential(name); });
}

}  // namespace braid::shared
