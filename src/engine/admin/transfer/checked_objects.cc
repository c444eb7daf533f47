// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/checked_objects.h"

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid::engine::transfer {
namespace {

/// Reading a backup also finds damage that the store has not noticed, so that is done if cheap.
bool is_cheap_to_read(const BackupManifest& backup) {
  constexpr std::size_t kObjectsMax = 32;
  constexpr std::uint64_t kBytesMax = std::uint64_t{256} << 10U;
  const auto objects = backup.objects();
  std::uint64_t bytes = 0;
  for (const auto& [key, object] : objects) bytes += object.size_bytes;
  return objects.size() <= kObjectsMax && bytes <= kBytesMax;
}

std::uint64_t note_of_object(const store::ObjectInfo& object) {
  return base::xxh3_128(fmt::format("{} {}", object.key, object.fingerprint), object.size_bytes)
      .low;
}

}  // namespace

Result<std::map<std::string, store::ObjectInfo>> CheckedObjects::list_objects() const {
  BRAID_ASSIGN(const auto found, objects_.list({.prefix = "data/", .with_fingerprints = true}));
  std::map<std::string, store::ObjectInfo> by_key;
  for (const store::ObjectInfo& object : found) by_key.emplace(object.key, object);
  return by_key;
}

Status CheckedObjects::load(const BackupManifest& previous) {
  if (is_cheap_to_read(previous)) return Unit{};
  BRAID_ASSIGN(listed_, list_objects());
  const auto bytes = objects_.get(kCheckedObjectsKey);
  if (!bytes || !*bytes) return Unit{};
  for (base::ByteReader in(**bytes); in.remaining() >= sizeof(std::uint64_t);)
    notes_.insert(in.u64());
  return Unit{};
}

bool CheckedObjects::is_unchanged(const ObjectRef& object) const {
  const auto found = listed_.find(object.key());
  return found != listed_.end() && found->second.size_bytes == object.size_bytes &&
         notes_.contains(note_of_object(found->second));
}

Status CheckedObjects::save(const BackupManifest& backup) {
  if (is_cheap_to_read(backup)) return Unit{};
  std::map<std::string, store::ObjectInfo> later;
  std::set<std::uint64_t> notes;
  for (const auto& [key, object] : backup.objects()) {
    // The earlier listing counts for a shared object, so that a change since then shows.
    const bool is_shared = object.backup != backup.number && listed_.contains(key);
    if (!is_shared && later.empty()) {
      BRAID_ASSIGN(later, list_objects());
    }
    const auto& listing = is_shared ? listed_ : later;
    if (const auto found = listing.find(key); found != listing.end())
      notes.insert(note_of_object(found->second));
  }
  if (notes == notes_) return Unit{};
  base::ByteWriter out;
  for (const std::uint64_t note : notes) out.u64(note);
  return objects_.put(kCheckedObjectsKey, out.view());
}

}  // namespace braid::engine::transfer
