// SPDX-License-Identifier: Apache-2.0
#include "txn/recovery/image.h"

#include <vector>

#include "storage/archive/entry_file.h"
#include "storage/state/memory_state.h"
#include "storage/table/effects.h"
#include "storage/table/marks.h"
#include "txn/commit/committed_rows.h"

namespace braid::recovery {

Result<commit::Heads> heads_of_image(const archive::Folder& folder,
                                     const archive::Manifest& manifest, const log::CommitLog& log) {
  if (manifest.empty()) return commit::Heads{};
  BRAID_TRY(archive::check_state_format(manifest));
  std::vector<state::StateWrite> entries;
  BRAID_TRY(archive::read_entries(folder, manifest.image, [&](state::StateWrite& entry) -> Status {
    const bool is_event = state::key_family_of(entry.key.front()) == state::KeyFamily::event;
    if (!is_event && !state::version_prefix_of(entry.key)) entries.push_back(std::move(entry));
    return Unit{};
  }));
  state::MemoryState heads(log.graph());
  BRAID_TRY(heads.apply(entries, {manifest.up_to.last, manifest.up_to.hash}));
  return heads_of_state(heads, log);
}

Result<bool> ObsoleteEntries::contains(std::string_view key, std::string_view value) {
  const auto table = state::table_of_versioned_key(key);
  const auto versions = state::version_prefix_of(key);
  if (!table || !versions) return false;
  const Position written = state::position_of_suffix(key.substr(versions->size()));
  if (written > root_.position) return false;
  const auto reader = readers_.find(table->second);
  if (reader == readers_.end() || written > reader->second) return true;
  const table::Layers::Table& layers = root_.layers->of(table->first, table->second);
  const std::optional<table::Gap> gap = layers.expiry_of(written);
  if (!gap) return false;
  if (state::key_family_of(key.front()) == state::KeyFamily::mark) {
    // A mark is needed until every readable commit contains it. Joins stay.
    BRAID_ASSIGN(const state::MarkKey mark, state::decode_mark_key(key));
    return has_one_history_ && mark.branch == manifest::kMainIncarnation &&
           gap->after == Position{} &&
           mark.kind != static_cast<std::uint8_t>(table::MarkKind::kJoined);
  }
  if (state::key_family_of(key.front()) != state::KeyFamily::unique) return true;
  // Each version of a row has its own unique entries.
  const auto fold = layers.fold_at(gap->until);
  if (fold == nullptr) return false;
  return is_superseded(*fold, key, value, written);
}

Result<bool> ObsoleteEntries::is_superseded(const table::Fold& fold, std::string_view key,
                                            std::string_view id, Position written) {
  BRAID_ASSIGN(const bool is_dropped, seems_superseded(fold, key, id, written));
  if (!is_dropped) return false;
  // Damage must not look like a deletion.
  for (const table::PinnedFragment& pinned : fold.fragments) {
    if (pinned.pin->may_have(id)) BRAID_TRY(fragments_.check_whole(*pinned.pin));
  }
  return true;
}

Result<bool> ObsoleteEntries::seems_superseded(const table::Fold& fold, std::string_view key,
                                               std::string_view id, Position written) {
  auto& [schema, changed_at] = schemas_[fold.up_to];
  if (schema == nullptr) {
    BRAID_ASSIGN(const log::Record record, log::read_one(log_, fold.up_to));
    BRAID_ASSIGN(const commit::CommitRecord commit, commit::decode_commit(record, log_.graph()));
    if (!commit.meta) return commit::does_not_follow(fold.up_to, "fold");
    schema = root_.catalogs->at(commit.meta->catalog)->schema();
    changed_at = commit.meta->catalog;
  }
  for (const table::PinnedFragment& pinned : fold.fragments) {
    if (!pinned.pin->may_have(id)) continue;
    BRAID_ASSIGN(const auto fragment, commit::open_pinned(*pinned.pin, schema, fragments_));
    BRAID_ASSIGN(const auto place, fragment->find(id));
    if (!place) continue;
    if (pinned.deletes != nullptr) {
      BRAID_ASSIGN(const auto deletes, fragments_.deletes(pinned));
      BRAID_ASSIGN(const std::uint32_t ordinal, fragment->ordinal_of(*place));
      if (deletes->contains(ordinal)) continue;
    }
    BRAID_ASSIGN(const auto stamp, fragment->stamp(*place));
    if (stamp.value_or(pinned.position) > written) return true;
    if (changed_at <= written) return false;
    // The constraint may have been dropped, and another may have its ordinal.
    BRAID_ASSIGN(const state::UniqueKey entry, state::decode_unique_key(key));
    const schema::RecordType& type = *table::type_of(*schema, entry.table);
    if (entry.constraint >= type.uniques.size()) return true;
    BRAID_ASSIGN(const table::FragmentRow holder, fragment->read(*place));
    return table::unique_tuple(type, type.uniques[entry.constraint], holder.row) != entry.tuple;
  }
  return true;
}

}  // namespace braid::recovery
