// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/remote_files.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/env/worker.h"

namespace braid::shared {
namespace {

constexpr std::string_view kProjectionsFolder = "projections/";
constexpr std::int64_t kListingLifeNs = 1'000'000'000;
constexpr std::size_t kChunkCopiesPage = 64;

bool is_chunk(std::string_view name) {
  return name.starts_with("objects/blobs/") && std::ranges::count(name, '/') == 3;
}

std::string name_of_key(const std::string& key) {
  return is_chunk(key) ? key.substr(0, key.rfind('.')) : key;
}

FileSizes with_prefix(const FileSizes& files, const std::string& prefix) {
  return {files.lower_bound(prefix), files.lower_bound(prefix + '\x7f')};
}

}  // namespace

std::string RemoteFiles::key_of(const std::string& name) const {
  return is_chunk(name) ? fmt::format("{}.{:010}", name, takeover_count_) : name;
}

Result<std::vector<store::ObjectInfo>> RemoteFiles::copies_of_chunk(const std::string& name) {
  BRAID_ASSIGN(auto copies, objects_.list({env::parent_of(name) + '/', name, kChunkCopiesPage}));
  std::erase_if(copies, [&](const auto& copy) { return !copy.key.starts_with(name + '.'); });
  return copies;
}

void RemoteFiles::note_change(const std::string& name, std::optional<std::uint64_t> size_bytes) {
  Index& index = name.starts_with(kProjectionsFolder) ? projections_ : last_folder_;
  const env::Lock lock(index.mutex);
  if (clock_.steady_ns() >= index.expires_ns) {
    index.files.clear();
  } else if (!size_bytes) {
    index.files.erase(name);
  } else if (name.starts_with(index.folder)) {
    index.files[name] = *size_bytes;
  }
}

Status RemoteFiles::put(const std::string& name, std::string_view bytes) {
  BRAID_TRY(objects_.put(key_of(name), bytes));
  note_change(name, bytes.size());
  return Unit{};
}

Result<bool> RemoteFiles::download(const std::string& name, env::File& to) {
  if (name.starts_with(kProjectionsFolder)) {
    BRAID_ASSIGN(const auto listed, size(name));
    if (!listed) return false;
  }
  BRAID_ASSIGN(const bool is_found, objects_.download(key_of(name), to));
  if (is_found || !is_chunk(name)) return is_found;
  BRAID_ASSIGN(const auto copies, copies_of_chunk(name));
  if (copies.empty()) return false;
  return objects_.download(copies.back().key, to);
}

Result<std::optional<std::uint64_t>> RemoteFiles::size(const std::string& name) {
  if (name.starts_with(kProjectionsFolder)) {
    BRAID_ASSIGN(const FileSizes files, projection_files(name));
    return files.contains(name) ? std::optional(files.at(name)) : std::nullopt;
  }
  BRAID_ASSIGN(const auto found, objects_.size(key_of(name)));
  if (found || !is_chunk(name)) return found;
  BRAID_ASSIGN(const auto copies, copies_of_chunk(name));
  return copies.empty() ? std::nullopt : std::optional(copies.back().size_bytes);
}

bool RemoteFiles::is_reusable(const std::string& name) {
  const auto found = objects_.size(key_of(name));
  return found && found->has_value();
}

Status RemoteFiles::remove(const std::string& name) {
  const std::string own_key = key_of(name);
  if (is_chunk(name) && takeover_count_ > 0) {
    BRAID_ASSIGN(const auto copies, copies_of_chunk(name));
    for (const store::ObjectInfo& copy : copies) {
      if (copy.key <= own_key) BRAID_TRY(objects_.remove(copy.key));
    }
  } else {
    BRAID_TRY(objects_.remove(own_key));
  }
  note_change(name, std::nullopt);
  return Unit{};
}

Result<std::vector<store::ObjectInfo>> RemoteFiles::objects_of(std::span<const std::string> names) {
  std::vector<store::ObjectInfo> found;
  const std::string& first = names.front();
  store::Listing listing{first.substr(0, first.find('/') + 1), first.substr(0, first.size() - 1),
                         store::kRemoveBatchKeys};
  for (;;) {
    BRAID_ASSIGN(const auto page, objects_.list(listing));
    for (const store::ObjectInfo& object : page) {
      const std::string name = name_of_key(object.key);
      if (std::ranges::binary_search(names, name) && object.key <= key_of(name))
        found.push_back(object);
    }
    if (page.size() < listing.count_max || page.back().key >= key_of(names.back())) return found;
    listing.start_after = page.back().key;
  }
}

Status RemoteFiles::remove_objects(const std::vector<store::ObjectInfo>& objects) {
  std::vector<std::string> keys;
  keys.reserve(objects.size());
  for (const store::ObjectInfo& object : objects) keys.push_back(object.key);
  BRAID_TRY(objects_.remove_all(keys));
  for (const std::string& key : keys) note_change(name_of_key(key), std::nullopt);
  return Unit{};
}

Result<std::map<std::string, store::ObjectInfo>> RemoteFiles::inventory() {
  std::map<std::string, store::ObjectInfo> files;
  for (const char* const folder : {"archive/", "objects/"}) {
    BRAID_ASSIGN(const auto objects, objects_.list({.prefix = folder, .with_fingerprints = true}));
    // Of the copies of a chunk, the last is the one that readers get.
    for (const store::ObjectInfo& object : objects) files[name_of_key(object.key)] = object;
  }
  return files;
}

Result<FileSizes> RemoteFiles::fetch_listing(const std::string& folder) {
  BRAID_ASSIGN(const auto objects, objects_.list({.prefix = folder}));
  FileSizes files;
  for (const auto& [key, size_bytes, fingerprint] : objects) {
    // Such a key is not ours, and as a path it would lead out of the cache directory.
    if (key.find("/.") != std::string::npos || key.find("//") != std::string::npos ||
        key.ends_with('/'))
      continue;
    files[name_of_key(key)] = size_bytes;
  }
  return files;
}

Result<FileSizes> RemoteFiles::projection_files(const std::string& prefix) {
  const env::Lock lock(projections_.mutex);
  if (clock_.steady_ns() >= projections_.expires_ns) {
    BRAID_ASSIGN(projections_.files, fetch_listing(std::string(kProjectionsFolder)));
    projections_.expires_ns = is_writer_ ? env::kNever : clock_.steady_ns() + kListingLifeNs;
  }
  return with_prefix(projections_.files, prefix);
}

Result<FileSizes> RemoteFiles::list(const std::string& folder) {
  if (folder.starts_with(kProjectionsFolder)) return projection_files(folder);
  if (folder.starts_with("objects/")) {
    const env::Lock lock(last_folder_.mutex);
    if (std::ranges::count(folder, '/') == 2) {
      BRAID_ASSIGN(last_folder_.files, fetch_listing(folder));
      last_folder_.folder = folder;
      last_folder_.expires_ns = clock_.steady_ns() + kListingLifeNs;
    }
    if (clock_.steady_ns() < last_folder_.expires_ns && folder.starts_with(last_folder_.folder))
      return with_prefix(last_folder_.files, folder);
  }
  return fetch_listing(folder);
}

}  // namespace braid::shared
