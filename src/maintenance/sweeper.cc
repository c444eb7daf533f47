// SPDX-License-Identifier: Apache-2.0
#include "maintenance/sweeper.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "base/coding.h"
#include "base/hash.h"
#include "domain/blob/blob_domain.h"
#include "fragments/chunk_store.h"

namespace braid::maintenance {
namespace {

constexpr std::uint64_t kPendingDeletesBytesMax = std::uint64_t{256} << 20;

std::vector<std::shared_ptr<const table::Layers>> layers_of_roots(const Roots& roots) {
  std::vector<std::shared_ptr<const table::Layers>> layers;
  for (const auto& root : roots) layers.push_back(root->layers);
  return layers;
}

}  // namespace

std::string encode_pending_deletes(const PendingDeletes& pending) {
  base::ByteWriter writer;
  writer.varint(pending.size());
  for (const auto& [object, position] : pending) {
    writer.bytes(object);
    writer.u64(position.value);
  }
  const std::string body = std::move(writer).take();
  return body + base::hex_of(base::sha256(body));
}

PendingDeletes decode_pending_deletes(std::string_view bytes) {
  base::ByteReader reader(bytes);
  PendingDeletes pending;
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    const std::string object(reader.bytes());
    pending[object] = Position{reader.u64()};
  }
  if (encode_pending_deletes(pending) != bytes) pending.clear();
  return pending;
}

Sweeper::Sweeper(fragments::FragmentStore& store, env::FileSystem& files,
                 const std::string& directory, OldestReader oldest_reader)
    : store_(store),
      files_(files),
      pending_path_(directory.empty() ? "" : env::join(directory, "PENDING_DELETES")),
      oldest_reader_(std::move(oldest_reader)) {}

Status Sweeper::spare_for_readers(fragments::FragmentStore::ObjectNames& dead, Position present,
                                  CleanupReport& report) {
  if (dead.empty() || pending_path_.empty()) return Unit{};
  BRAID_ASSIGN(const auto oldest, oldest_reader_());
  if (!pending_) {
    const auto stored = env::read_file(files_, pending_path_, kPendingDeletesBytesMax);
    pending_ = stored ? decode_pending_deletes(*stored) : PendingDeletes{};
  }
  PendingDeletes spared;
  for (const std::string& object : dead) {
    const auto known = pending_->find(object);
    const Position since = known == pending_->end() ? present : std::min(present, known->second);
    if (oldest && *oldest < since) spared.emplace(object, since);
  }
  for (const auto& entry : spared) dead.erase(entry.first);
  if (!spared.empty()) report.kept_for_reader = oldest;
  if (spared == *pending_) return Unit{};
  const Status saved =
      spared.empty() ? files_.remove(pending_path_)
                     : env::replace_file(files_, pending_path_, encode_pending_deletes(spared));
  static_cast<void>(saved.ok());  // without the file, the next process keeps the objects longer
  pending_ = std::move(spared);
  return Unit{};
}

Status Sweeper::sweep_fragments(const Readable& readable, CleanupReport& report) {
  Position present;
  const auto live = [&]() -> fragments::FragmentStore::LiveLayers::result_type {
    BRAID_ASSIGN(const Roots roots, readable());
    present = roots.back()->position;
    return layers_of_roots(roots);
  };
  const auto spare = [&](auto& dead) { return spare_for_readers(dead, present, report); };
  BRAID_ASSIGN(const auto swept, store_.sweep(live, spare));
  report.files_removed += swept.files;
  report.bytes_removed += swept.bytes;
  return Unit{};
}

Status Sweeper::sweep_chunks(const Readable& readable, CleanupReport& report) {
  const auto erase_reachable = [&](fragments::ChunkNames& names) -> Status {
    const auto keep = [&](const table::BlobManifest& blob) {
      fragments::erase_chunks(names, blob);
    };
    BRAID_ASSIGN(const Roots roots, readable());
    for (const auto& root : roots) {
      if (names.empty()) return Unit{};
      BRAID_TRY(domain::for_each_blob(*root, keep));
    }
    // This includes the chunks of fragments that were spared for readers.
    BRAID_TRY(store_.erase_named_chunks(names, layers_of_roots(roots)));
    if (names.empty()) return Unit{};
    BRAID_ASSIGN(const auto oldest, oldest_reader_());
    if (!oldest) return Unit{};
    const std::size_t unreachable = names.size();
    BRAID_TRY(domain::for_each_blob_since(*roots.back(), *oldest, keep));
    if (names.size() < unreachable) report.kept_for_reader = oldest;
    return Unit{};
  };
  BRAID_ASSIGN(const auto swept, store_.chunks().sweep(erase_reachable));
  report.files_removed += swept.files;
  report.bytes_removed += swept.bytes;
  return Unit{};
}

}  // namespace braid::maintenance
