// SPDX-License-Identifier: Apache-2.0
#include "txn/history/outlines.h"

#include <algorithm>

#include "base/env/cap.h"
#include "base/util/hash.h"
#include "storage/archive/archived_log.h"
#include "storage/table/row_marker.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/marks_record.h"
#include "txn/commit/replay.h"
#include "txn/history/reach.h"

namespace braid::history {
namespace {

/// For a larger commit, reading the record again costs little beside the work for its rows.
constexpr env::Cap kListedRowsMax{64, 2, env::Beyond::kSpills};

Status add_marks(const std::vector<table::Mark>& marks, CommitOutline& commit) {
  for (const table::Mark& mark : marks) {
    if (mark.kind == table::MarkKind::kMerged) commit.is_clean = MergeFacts::of(mark).is_clean;
    if (mark.kind == table::MarkKind::kOverruled) commit.overruled.push_back(mark);
    if (commit.is_merge()) continue;
    if (mark.kind == table::MarkKind::kFootprint && !mark.origin) {
      BRAID_ASSIGN(commit.footprint, table::decode_footprint(mark.detail));
    }
    if (mark.kind == table::MarkKind::kReplayed) {
      for (const table::Replay& replay : table::replays_in(mark.detail)) {
        if (replay.is_revert && replay.commit) commit.inverts.insert(replay.commit.position);
      }
    }
    if (mark.kind != table::MarkKind::kOmitted) continue;
    BRAID_ASSIGN(commit.omits.emplace_back(), span_of_omission(mark));
  }
  if (commit.is_undo()) commit.inverts.clear();
  return Unit{};
}

/// Requires: the outline has its counts and the size of its files.
Status list_rows(const manifest::Root& root, const log::Record& record,
                 const std::vector<table::Mark>& marks, CommitOutline& commit) {
  std::uint64_t count = 0;
  for (const manifest::TableCounts& each : commit.counts)
    count += each.inserted + each.updated + each.removed;
  const auto names_row = [](const table::Mark& mark) { return !mark.id.empty(); };
  if (count > kListedRowsMax() || commit.file_bytes > 0 ||
      commit::is_reduced(record, state::SectionTag::changes) ||
      commit::is_reduced(record, state::SectionTag::marks) ||
      std::ranges::any_of(record.sections, &log::Section::replaced) ||
      std::ranges::any_of(marks, names_row))
    return Unit{};
  BRAID_ASSIGN(table::ChangeSet changes,
               commit::inline_rows_of(record, root.catalogs->schema_at(commit.catalog)));
  ListedRows& rows = commit.rows.emplace();
  rows.ids.reserve(count);
  for (table::TableChanges& table : changes.tables) {
    for (table::RowChange& change : table.rows)
      rows.ids.emplace_back(table.table, std::move(change.row.id));
  }
  rows.hash_parts = std::move(changes.hash_parts);
  return Unit{};
}

std::uint64_t bytes_of_outline(const CommitOutline& commit) {
  constexpr std::uint64_t kEntryBytes = 256;  // in a cache or a map
  std::uint64_t bytes = kEntryBytes + sizeof(commit) + commit.principal.size() +
                        (commit.counts.size() * 2 * sizeof(manifest::TableCounts)) +
                        ((commit.omits.size() + (2 * commit.inverts.size())) * sizeof(CommitSpan)) +
                        (commit.joined.size() * 2 * sizeof(commit::JoinedRow)) +
                        (commit.overruled.size() * sizeof(table::Mark));
  for (const table::UsedRows& group : commit.footprint.rows)
    bytes += (2 * sizeof(group)) + (group.rows.size() * sizeof(std::uint64_t));
  for (const table::PatternReads& pattern : commit.footprint.patterns)
    bytes += (4 * sizeof(pattern)) + (pattern.keys.size() * sizeof(std::uint64_t));
  if (!commit.rows) return bytes;
  for (const auto& row : commit.rows->ids) bytes += sizeof(row) + row.second.size();
  return bytes + (commit.rows->hash_parts.size() * sizeof(table::HashPart));
}

Result<CommitOutline> outline_of(const Store& store, const manifest::Root& root,
                                 const log::Record& record) {
  BRAID_ASSIGN(CommitLinks links, links_of(record));
  const manifest::CommitMeta& meta = links.meta;
  CommitOutline commit{meta.id, record.position, meta.branch, meta.catalog,
                       meta.parents.empty() ? Position{} : meta.parents.front().position};
  if (links.parents.size() > (meta.parents.empty() ? 0 : 1))
    commit.source = links.parents.back().position;
  commit.counts = std::move(links.meta.tables);
  for (const manifest::TableCounts& counts : commit.counts) {
    commit.tables.push_back(counts.table);
    commit.has_removals = commit.has_removals || counts.removed > 0;
  }
  if (commit.catalog == commit.position) commit.tables.emplace_back();
  if (record.section(state::number_of(state::SectionTag::pins)) != nullptr) {
    BRAID_ASSIGN(const commit::CommitRecord whole, commit::decode_commit(record, store.graph));
    for (const table::Pin& pin : whole.pins) commit.file_bytes += pin.size_bytes;
  }
  BRAID_ASSIGN(commit::MutationBatch batch, commit::batch_of(record, store.graph));
  const std::string purpose = std::move(batch.context.purpose).value_or("");
  commit.principal = std::move(batch.context.principal);
  commit.purpose = hash_of_purpose(purpose);
  commit.finder = table::finder_of(commit.principal, purpose);
  BRAID_ASSIGN(const std::vector<table::Mark> marks, commit::marks_of(record));
  BRAID_TRY(add_marks(marks, commit));
  BRAID_ASSIGN(commit.joined, commit::joined_rows_of(record));
  BRAID_TRY(list_rows(root, record, marks, commit));
  commit.bytes = bytes_of_outline(commit);
  return commit;
}

}  // namespace

std::uint64_t hash_of_purpose(std::string_view purpose) { return base::xxh3_128(purpose).low; }

table::RowUse CommitOutline::use_of(TableId table, std::uint64_t row) const {
  table::RowUse use;
  for (const table::UsedRows& group : footprint.rows) {
    if (group.table != table) continue;
    if (std::ranges::binary_search(group.rows, row)) return group.use;
    if (!group.rows.empty()) continue;
    use = group.use;
    use.flags &= static_cast<std::uint16_t>(~unsigned{table::RowUse::kAsserted});
  }
  return use;
}

Position generation_of(const log::CommitLog& log) {
  const archive::ArchivedLog* const archived = archive::archive_of(log);
  return archived == nullptr ? Position{} : archived->generation()->record;
}

Result<CommitLinks> links_at(const Store& store, Position position) {
  constexpr std::uint64_t kLinksBytes = 512;
  const Position generation = generation_of(store.log);
  if (store.outlines != nullptr) {
    auto known = store.outlines->links_.get(position);
    if (known.part && known.generation == generation) return *std::move(known.part);
  }
  BRAID_ASSIGN(const log::Record record, log::read_one(store.log, position));
  BRAID_ASSIGN(CommitLinks links, links_of(record));
  if (store.outlines != nullptr) {
    store.outlines->links_.put(
        position, {generation, links},
        kLinksBytes + (links.meta.tables.size() * sizeof(manifest::TableCounts)));
  }
  return links;
}

Result<OutlinePointer> Outlines::at(Position position) {
  BRAID_TRY(store_.step_row());
  const std::uint64_t number = position.value / block_.size();
  if (std::exchange(block_number_, number) != number) {
    block_ = {};
    if (store_.outlines != nullptr) {
      auto known = store_.outlines->blocks_.get(number);
      if (known.generation == generation_) block_ = std::move(known.part);
    }
  }
  OutlinePointer& outline = block_.at(position.value % block_.size());
  if (outline != nullptr) return outline;
  BRAID_TRY(store_.step_commit());
  BRAID_TRY(store_.log.read(position, position, [&](const log::Record& record) -> Status {
    BRAID_ASSIGN(CommitOutline read, outline_of(store_, root_, record));
    outline = std::make_shared<const CommitOutline>(std::move(read));
    return Unit{};
  }));
  if (outline == nullptr) return commit::does_not_follow(position, "parent");
  if (store_.outlines != nullptr) keep(outline);
  return outline;
}

void Outlines::keep(const OutlinePointer& outline) {
  auto blocks = store_.outlines->blocks_.access();
  auto place = blocks.find(block_number_);
  if (place != blocks.end() && place->value.generation != generation_) {
    blocks.erase(place);
    place = blocks.end();
  }
  if (place == blocks.end()) place = blocks.add(block_number_, {generation_, {}});
  OutlineCache::Block& block = blocks.use(place).part;
  OutlinePointer& kept = block.at(outline->position.value % block.size());
  if (kept != nullptr) return;
  kept = outline;
  blocks.set_cost(place, {std::max(place->cost.bytes, 2 * sizeof(block)) + outline->bytes});
}

}  // namespace braid::history
