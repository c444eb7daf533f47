// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/sweeper.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/archive/archived_log.h"
#include "storage/archive/packing.h"
#include "storage/fragments/chunk_store.h"
#include "txn/domain/blob/blob_domain.h"
#include "txn/maintenance/replaced_files.h"

namespace braid::maintenance {
namespace {

constexpr std::uint64_t kPendingDeletesBytesMax = std::uint64_t{256} << 20;
constexpr std::size_t kIntactFilesMax = 1'000'000;
constexpr std::size_t kEarlierLayersMax = 8;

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
      directory_(directory),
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

Sweeper::Cleanup::Cleanup(Sweeper& sweeper, std::shared_ptr<const table::Layers> before)
    : sweeper_(sweeper) {
  sweeper_.remember(before);
  sweeper_.cleanup_ = RunningCleanup{std::move(before)};
}

Sweeper::Cleanup::~Cleanup() { sweeper_.cleanup_.reset(); }

void Sweeper::remember(std::shared_ptr<const table::Layers> layers) {
  if (std::ranges::count(earlier_, layers) > 0) return;
  if (earlier_.size() == kEarlierLayersMax) earlier_.erase(earlier_.begin());
  earlier_.push_back(std::move(layers));
}

void Sweeper::note_original(const table::Pin& pin) {
  if (cleanup_) cleanup_->originals.insert(pin.object);
}

bool Sweeper::is_just_uploaded(std::string_view path) {
  if (!cleanup_ || !(path.ends_with(".arrow") || path.ends_with(".dv"))) return false;
  if (!cleanup_->old_objects) {
    std::set<std::string_view>& objects = cleanup_->old_objects.emplace();
    for (const table::PinnedFragment& file : cleanup_->before->all()) {
      objects.insert(file.pin->object);
      if (file.deletes != nullptr) objects.insert(file.deletes->object);
    }
  }
  return !cleanup_->old_objects->contains(path.substr(path.rfind('/') + 1));
}

Status Sweeper::ensure_local(const env::ExpectedFile& file, env::Recheck recheck) {
  const auto found = files_.stat(file.path);
  const bool is_trusted = recheck == env::Recheck::kIfSuspect ||
                          (recheck == env::Recheck::kIfChanged && intact_.contains(file.path));
  if (is_trusted && found && found->size_bytes == file.size_bytes) return Unit{};
  if (intact_.size() > kIntactFilesMax) intact_.clear();
  intact_.erase(file.path);
  BRAID_TRY(env::check_file(files_, file));
  intact_.insert(file.path);
  return Unit{};
}

Status Sweeper::ensure_files(const ExpectedFiles& files, env::Recheck recheck) {
  if (directory_.empty()) return Unit{};
  const bool reads = recheck != env::Recheck::kIfSuspect;
  ExpectedFiles stored;
  ExpectedFiles uploaded;
  for (const env::ExpectedFile& file : files) {
    if (reads && cleanup_ && cleanup_->checked_paths.contains(file.path)) continue;
    if (env::cache_of(files_) == nullptr) {
      BRAID_TRY(ensure_local(file, recheck));
    } else {
      // The cached copy has the bytes that the back end has acknowledged.
      const bool is_known = reads && is_just_uploaded(file.path) && env::check_file(files_, file);
      (is_known ? uploaded : stored).push_back(file);
    }
  }
  if (!uploaded.empty()) BRAID_TRY(env::ensure_stored(files_, uploaded, env::Recheck::kIfSuspect));
  if (!stored.empty()) BRAID_TRY(env::ensure_stored(files_, stored, recheck));
  if (!reads || !cleanup_) return Unit{};
  for (const env::ExpectedFile& file : files) cleanup_->checked_paths.insert(file.path);
  return Unit{};
}

Status Sweeper::ensure_fragments(std::span<const table::PinnedFragment> fragments,
                                 env::Recheck recheck) {
  if (directory_.empty() || fragments.empty()) return Unit{};
  BRAID_TRY(ensure_files(data_files(directory_, fragments), recheck));
  BRAID_ASSIGN(const ExpectedFiles chunks, value_chunks(files_, directory_, fragments));
  return ensure_files(chunks, recheck);
}

Status Sweeper::ensure_back_end(const manifest::Root& root) {
  if (env::cache_of(files_) == nullptr) return Unit{};
  return check_graph_files(files_, directory_, root, nullptr, [this](const ExpectedFiles& files) {
    return ensure_files(files, env::Recheck::kIfSuspect);
  });
}

Status Sweeper::ensure_flushed(const manifest::Root& root, const log::CommitLog& log) {
  const archive::ArchivedLog* const archived = archive::archive_of(log);
  if (env::cache_of(files_) == nullptr || archived == nullptr) return Unit{};
  BRAID_ASSIGN(const auto truncated, archive::replay_base(*archived));
  std::vector<table::PinnedFragment> flushed;
  for (const auto& [key, files] : root.layers->tables()) {
    for (const table::Gap& gap : files->expired()) {
      const auto fold = files->fold_at(gap.until);
      if (fold == nullptr) continue;
      for (const table::PinnedFragment& file : fold->fragments) {
        if (file.position > truncated->manifest.up_to.last &&
            !(cleanup_ && cleanup_->originals.contains(file.pin->object)))
          flushed.push_back(file);
      }
    }
  }
  return ensure_fragments(flushed, env::Recheck::kIfChanged);
}

// A compaction or an erasure replaces files without raising a floor.
Status Sweeper::ensure_replacements(const manifest::Root& root,
                                    const fragments::FragmentStore::ObjectNames& dead) {
  BRAID_TRY(ensure_fragments(possible_replacements(*root.layers, earlier_, dead),
                             env::Recheck::kIfChanged));
  return ensure_back_end(root);
}

Status Sweeper::sweep_fragments(const Readable& readable, CleanupReport& report) {
  manifest::Root present;  // a copy, which does not count as held
  std::vector<std::shared_ptr<const table::Layers>> held;
  bool is_all_deleted = false;
  const auto live = [&]() -> fragments::FragmentStore::LiveLayers::result_type {
    BRAID_ASSIGN(const Roots roots, readable());
    present = *roots.back();
    held = layers_of_roots(roots);
    return held;
  };
  const auto spare = [&](fragments::FragmentStore::ObjectNames& dead) -> Status {
    const std::size_t unreachable = dead.size();
    BRAID_TRY(spare_for_readers(dead, present.position, report));
    is_all_deleted = dead.size() == unreachable;
    return dead.empty() ? Status(Unit{}) : ensure_replacements(present, dead);
  };
  BRAID_ASSIGN(const auto swept, store_.sweep(live, spare));
  if (is_all_deleted) earlier_.clear();
  for (auto& layers : held) remember(std::move(layers));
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
    const std::size_t unreachable = names.size();
    if (oldest) BRAID_TRY(domain::for_each_blob_since(*roots.back(), *oldest, keep));
    if (names.size() < unreachable) report.kept_for_reader = oldest;
    return names.empty() ? Status(Unit{}) : ensure_back_end(*roots.back());
  };
  BRAID_ASSIGN(const auto swept, store_.chunks().sweep(erase_reachable));
  report.files_removed += swept.files;
  report.bytes_removed += swept.bytes;
  return Unit{};
}

}  // namespace braid::maintenance
