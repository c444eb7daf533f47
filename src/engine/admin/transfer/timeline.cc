// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/timeline.h"

#include <algorithm>
#include <memory>
#include <set>
#include <unordered_map>
#include <vector>

#include "base/env/memory_file_system.h"
#include "storage/archive/entry_file.h"
#include "storage/archive/packing.h"
#include "storage/fragments/fragment_store.h"
#include "storage/state/memory_state.h"
#include "txn/commit/record_time.h"
#include "txn/commit/replay.h"
#include "txn/domain/registry.h"
#include "txn/recovery/heads.h"

namespace braid::engine::transfer {
namespace {

bool is_part_of_heads(std::string_view key) {
  using enum state::KeyFamily;
  const auto family = key.empty() ? std::nullopt : state::key_family_of(key.front());
  return family == branch || family == pin || family == fold || family == intent ||
         family == catalog || family == erasure;
}

class Timeline {
 public:
  explicit Timeline(Source& source) : source_(source), origin_(source.origin()) {}

  Result<NeededFiles> walk(Position last, const std::function<void(const Moment&)>& visit) {
    BRAID_ASSIGN(const bool has_archive, has_all(files_of(origin_, *table::Layers::none())));
    BRAID_ASSIGN(commit::Heads heads, read_image());
    // An archive with erased rows is valid only together with the record of the erasure.
    const Position earliest = std::max(origin_.archive_record, heads.layers->erased_at());
    // Replay tolerates absent fragments. It would read them only for their index entries.
    env::MemoryFileSystem no_files;
    const fragments::FragmentStore no_fragments(no_files, "objects");
    commit::Replay replay(origin_.stamp.graph, std::move(heads), no_fragments,
                          domain::registered());
    LastCommit newest = origin_.last_commit;
    std::optional<std::int64_t> clock_ms;
    BRAID_TRY(source_.read_records(last, [&](const log::Record& record) -> Status {
      if (record.type == state::number_of(state::RecordType::truncation) &&
          record.position > origin_.archive_record) {
        BRAID_ASSIGN(const archive::Manifest later, archive::manifest_of(record));
        if (!archive::base_record_of(later))
          return commit::does_not_follow(record.position, "archive");
      }
      std::vector<state::StateWrite> writes;
      BRAID_TRY(replay.apply(record, writes));
      for (const state::StateWrite& entry : writes) BRAID_TRY(note_blob(entry));
      if (!visit) return Unit{};
      BRAID_TRY(note_layers(replay.heads().layers));
      const bool is_commit = newest.advance(record);
      BRAID_ASSIGN(const auto reading_ms, commit::writer_clock_ms(record));
      if (reading_ms) clock_ms = reading_ms;
      visit({{record.position, record.time_ms, newest.id},
             is_commit,
             newest.is_superseded,
             has_archive && has_layers_ && record.position >= earliest,
             missing_blobs_.empty(),
             has_archive && record.position >= earliest,
             clock_ms.value_or(record.time_ms)});
      return Unit{};
    }));
    NeededFiles needed{files_of(origin_, *replay.heads().layers),
                       {missing_blobs_.begin(), missing_blobs_.end()}};
    for (auto& [name, stored] : blobs_) {
      if (!missing_blobs_.contains(name)) needed.files.merge(stored.chunks);
    }
    return needed;
  }

 private:
  struct BlobVersion {
    Position position;
    FileSet chunks;
  };

  Result<commit::Heads> read_image() {
    const archive::Manifest& archived = origin_.archived;
    if (archived.empty()) return commit::Heads{};
    BRAID_TRY(archive::check_state_format(archived));
    FetchedArchive fetched(source_);
    BRAID_ASSIGN(const auto folder, fetched.fetch(archived.image));
    std::vector<state::StateWrite> entries;
    BRAID_TRY(archive::read_entries(folder, archived.image, [&](state::StateWrite& entry) {
      if (is_part_of_heads(entry.key)) entries.push_back(entry);
      return note_blob(entry);
    }));
    state::MemoryState image(origin_.stamp.graph);
    BRAID_TRY(image.apply(entries, {archived.up_to.last, archived.up_to.hash}));
    return recovery::read_heads(
        image, origin_.stamp.graph, [&](Position at) -> Result<log::Record> {
          log::Record found;
          BRAID_TRY(fetched.read(at, at, [&](const log::Record& record) -> Status {
            found = record;
            return Unit{};
          }));
          return found;
        });
  }

  Result<bool> has_all(const FileSet& files) {
    for (const DataFile& file : files) {
      BRAID_ASSIGN(const bool is_there, source_.has(file));
      if (!is_there) return false;
    }
    return true;
  }

  /// Follows the manifest entries of the blob domain (docs/formats/blobs.md).
  Status note_blob(const state::StateWrite& entry) {
    if (!entry.key.starts_with(blob_prefix_) || !entry.value || entry.value->empty()) return Unit{};
    BRAID_ASSIGN(const auto key, state::decode_domain_entry_key(entry.key));
    if (!key.key.starts_with('m')) return Unit{};
    const BlobName name{key.scope, key.key.substr(1)};
    BlobVersion& version = blobs_[name];
    if (key.position < version.position) return Unit{};
    version = {key.position, {}};
    missing_blobs_.erase(name);
    if (commit::is_domain_tombstone(*entry.value)) return Unit{};
    BRAID_ASSIGN(const auto stored,
                 table::decode_blob_manifest(std::string_view(*entry.value).substr(1)));
    add_chunks(version.chunks, stored.chunks);
    BRAID_ASSIGN(const bool is_whole, has_all(version.chunks));
    if (!is_whole) missing_blobs_.insert(name);
    return Unit{};
  }

  Result<bool> has_fragment(const table::PinnedFragment& pinned) {
    const auto [known, is_new] = fragments_.try_emplace(
        pinned.deletes == nullptr ? pinned.pin->object : pinned.deletes->object, false);
    if (!is_new) return known->second;
    FileSet files = files_of(pinned);
    BRAID_ASSIGN(const bool is_there, has_all(files));
    if (!is_there) return false;
    BRAID_TRY(add_fragment_chunks(source_, files));
    BRAID_ASSIGN(known->second, has_all(files));
    return known->second;
  }

  Status note_layers(const std::shared_ptr<const table::Layers>& layers) {
    if (layers == layers_) return Unit{};
    layers_ = layers;
    has_layers_ = true;
    for (const table::PinnedFragment& pinned : layers->all()) {
      BRAID_ASSIGN(has_layers_, has_fragment(pinned));
      if (!has_layers_) break;
    }
    return Unit{};
  }

  Source& source_;
  const Origin& origin_;
  const std::string blob_prefix_ = state::domain_prefix("blob");
  std::map<BlobName, BlobVersion> blobs_;
  std::set<BlobName> missing_blobs_;
  std::unordered_map<std::string, bool> fragments_;
  std::shared_ptr<const table::Layers> layers_;
  bool has_layers_ = false;
};

}  // namespace

Result<NeededFiles> walk_timeline(Source& source, Position last,
                                  const std::function<void(const Moment&)>& visit) {
  return Timeline(source).walk(last, visit);
}

}  // namespace braid::engine::transfer
