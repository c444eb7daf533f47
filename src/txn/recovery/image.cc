// SPDX-License-Identifier: Apache-2.0
#include "txn/recovery/image.h"

#include <vector>

#include "storage/archive/entry_file.h"
#include "storage/state/memory_state.h"
#include "storage/table/effects.h"
#include "storage/table/marks.h"
#include "storage/table/row_hash.h"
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
  const bool is_mark = state::key_family_of(key.front()) == state::KeyFamily::mark;
  if (is_mark && table->first == TableId{} && table->second == manifest::kMainIncarnation) {
    BRAID_ASSIGN(const state::MarkKey mark, state::decode_mark_key(key));
    const auto kind = static_cast<table::MarkKind>(mark.kind);
    return (kind == table::MarkKind::kFootprint || kind == table::MarkKind::kIdle) &&
           written <= shared_history();
  }
  if (!gap) return false;
  if (is_mark) return is_obsolete_mark(key, value, *gap);
  if (state::key_family_of(key.front()) != state::KeyFamily::unique) return true;
  // Each version of a row has its own unique entries.
  const auto fold = layers.fold_at(gap->until);
  if (fold == nullptr) return false;
  return is_superseded(*fold, key, value, written);
}

Position ObsoleteEntries::shared_history() const {
  if (shared_history_) return *shared_history_;
  Position floor;
  for (const auto& [key, layers] : root_.layers->tables()) {
    if (!has_one_history_ || key.second != manifest::kMainIncarnation) continue;
    for (const table::Gap& gap : layers->expired()) {
      if (gap.after == Position{}) floor = std::max(floor, gap.until);
    }
  }
  shared_history_ = floor;
  return floor;
}

// A mark is needed until every readable commit contains it. Joins stay. Finders, and the
// rules of a writer, stay as long as their row.
Result<bool> ObsoleteEntries::is_obsolete_mark(std::string_view key, std::string_view value,
                                               const table::Gap& gap) {
  BRAID_ASSIGN(const state::MarkKey mark, state::decode_mark_key(key));
  const auto kind = static_cast<table::MarkKind>(mark.kind);
  if (!has_one_history_ || mark.branch != manifest::kMainIncarnation || gap.after != Position{} ||
      kind == table::MarkKind::kJoined)
    return false;
  if (kind != table::MarkKind::kFinding && kind != table::MarkKind::kRuled) return true;
  return is_obsolete_finding(mark, value, gap.until);
}

Result<bool> ObsoleteEntries::is_obsolete_finding(const state::MarkKey& mark,
                                                  std::string_view value, Position floor) {
  if (live_rows_.first != mark.table) {
    live_rows_ = {mark.table, {}};
    const std::uint64_t salt = table::content_hash_salt(log_.graph());
    const auto fold = root_.layers->of(mark.table, mark.branch).fold_at(floor);
    for (std::size_t i = 0; fold != nullptr && i < fold->fragments.size(); ++i) {
      BRAID_TRY(read_schema(*fold));
      BRAID_ASSIGN(auto fragment, commit::open_pinned(*fold->fragments[i].pin,
                                                      schemas_[fold->up_to].first, fragments_));
      table::FragmentCursor cursor(std::move(fragment));
      BRAID_TRY(cursor.seek(""));
      while (cursor.valid()) {
        live_rows_.second.push_back(table::row_mark_hash(salt, cursor.id()));
        BRAID_TRY(cursor.next());
      }
    }
    std::ranges::sort(live_rows_.second);
  }
  if (mark.row != 0 && !std::ranges::binary_search(live_rows_.second, mark.row)) return true;
  if (static_cast<table::MarkKind>(mark.kind) == table::MarkKind::kRuled) return false;
  // The newest entries stand for the repetitions of their finders.
  constexpr int kNewestCompared = 16;
  const std::string row =
      table::mark_version_prefix(mark.table, mark.branch, table::MarkKind::kFinding, mark.row);
  BRAID_ASSIGN(auto own, table::marks_of_entry(row + state::version_suffix(mark.position), value));
  int compared = 0;
  const auto compare = [&](std::string_view key, std::string_view bytes) {
    const auto newer = table::marks_of_entry(key, bytes);
    if (!newer || newer->front().place.position <= mark.position) return false;
    for (const table::Mark& each : *newer)
      std::erase_if(own, [&](const table::Mark& same) { return same.detail == each.detail; });
    return !own.empty() && ++compared < kNewestCompared;
  };
  BRAID_TRY(root_.view().scan(row + state::version_suffix(floor), row, compare));
  return own.empty();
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

Status ObsoleteEntries::read_schema(const table::Fold& fold) {
  auto& [schema, changed_at] = schemas_[fold.up_to];
  if (schema == nullptr) {
    BRAID_ASSIGN(const log::Record record, log::read_one(log_, fold.up_to));
    BRAID_ASSIGN(const commit::CommitRecord commit, commit::decode_commit(record, log_.graph()));
    if (!commit.meta) return commit::does_not_follow(fold.up_to, "fold");
    schema = root_.catalogs->at(commit.meta->catalog)->schema();
    changed_at = commit.meta->catalog;
  }
  return Unit{};
}

Result<bool> ObsoleteEntries::seems_superseded(const table::Fold& fold, std::string_view key,
                                               std::string_view id, Position written) {
  BRAID_TRY(read_schema(fold));
  const auto& [schema, changed_at] = schemas_[fold.up_to];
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
