// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/past_writes.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <unordered_set>
#include <utility>
#include <vector>

#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "storage/table/effects.h"
#include "txn/commit/change_source.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/conditions.h"
#include "txn/commit/fragment_uniques.h"
#include "txn/commit/own_rows.h"
#include "txn/commit/predicate_check.h"
#include "txn/commit/record.h"
#include "txn/commit/replay.h"
#include "txn/commit/written_keys.h"

namespace braid::commit {
namespace {

using state::RecordType;

// Damage of the log and of fragments stays; whatever else it is, may pass, and is no answer.
bool is_lost(const Error& error) {
  return error.code() == ErrorCode::corrupt || error.code() == ErrorCode::history_reclaimed;
}

// C2. Not for errors of the state: that can be made again.
Result<std::string> touched_if_lost(Error error) {
  if (is_lost(error)) return std::string(kForgottenHistory);
  return error;
}

using Tables = std::set<std::pair<TableId, BranchIncarnation>>;

Tables tables_of(const std::vector<std::string>& keys) {
  Tables tables;
  for (const std::string& key : keys) {
    if (const auto table = state::table_of_versioned_key(key)) tables.insert(*table);
  }
  return tables;
}

// As GroupDecision notes what it decides.
class PastWrites {
 public:
  PastWrites(const PreparedChange& change, const manifest::Root& root, const log::CommitLog& log,
             const table::FragmentSource& fragments)
      : catalogs_(*root.catalogs),
        schema_(catalogs_.at(change.token.catalog)->schema()),
        log_(log),
        fragments_(fragments),
        keyed_tables_(tables_of(change.built.footprint.keys)),
        recent_(change.token.based_on) {}

  const RecentWrites& recent() const { return recent_; }

  Status note(const log::Record& record) {
    BRAID_ASSIGN(const bool has_rows, changes_rows(record));
    if (has_rows) return note_commit(record);
    if (state::record_type_of(record.type) == RecordType::floor_raised) {
      BRAID_ASSIGN(const LayersChange change, decode_layers_change(record));
      for (const table::Floor& floor : change.floors) recent_.forget_before(floor.position);
    }
    return Unit{};
  }

 private:
  Status note_commit(const log::Record& record) {
    BRAID_ASSIGN(const CommitRecord commit, decode_commit(record, log_.graph()));
    const schema::Schema& schema = catalogs_.schema_at(commit.meta->catalog);  // of its own branch
    BRAID_ASSIGN(const table::ChangeSet changes, inline_rows_of(record, schema));
    std::vector<state::StateWrite> writes;
    append_commit_effects({commit.batch.batch_id, &*commit.meta, commit.pins}, record.position,
                          changes, table::encode(changes, schema), schema, writes);
    if (commit.transaction) {
      append_moved_edges(commit.transaction->revision.moved_edges,
                         {commit.meta->branch, record.position}, writes);
    }
    std::vector<TableId> tables;
    for (const manifest::TableCounts& counts : commit.meta->tables) tables.push_back(counts.table);
    std::vector<std::uint64_t> rows;
    bool is_readable = true;
    for (const table::Pin& pin : commit.pins) {
      if (!keyed_tables_.contains({pin.table, commit.meta->branch})) continue;
      const table::RecordPlace place{commit.meta->branch, record.position};
      const Status noted = note_rows(pin, place, rows);
      if (!noted && !is_lost(noted.error())) return noted;
      is_readable = is_readable && noted.ok();
    }
    recent_.add(record.position, writes, tables, commit.meta->branch);
    if (commit.pins.empty()) return Unit{};
    const bool is_known = is_readable && rows.size() <= RecentWrites::kStagedRowsMax;
    recent_.add_staged(record.position,
                       is_known ? std::make_shared<const KeySet>(std::move(rows)) : nullptr, tables,
                       commit.meta->branch);
    return Unit{};
  }

  Status note_rows(const table::Pin& pin, table::RecordPlace place,
                   std::vector<std::uint64_t>& rows) {
    BRAID_ASSIGN(const auto fragment, open_pinned(pin, schema_, fragments_));
    const schema::RecordType* const type = table::type_of(*schema_, pin.table);
    table::FragmentCursor cursor(fragment);
    BRAID_TRY(cursor.seek(""));
    while (cursor.valid() && rows.size() <= RecentWrites::kStagedRowsMax) {
      rows.push_back(
          KeySet::hash_of(state::row_version_prefix(pin.table, place.branch, cursor.id())));
      BRAID_TRY(cursor.next());
    }
    if (cursor.valid() || !table::has_index_effects(*type)) return Unit{};
    return FragmentUniques(fragment, *type, place.branch).scan([&](const auto& entry) -> Status {
      rows.push_back(KeySet::hash_of(entry.version_prefix));
      return Unit{};
    });
  }

  const manifest::Catalogs& catalogs_;
  const std::shared_ptr<const schema::Schema> schema_;
  const log::CommitLog& log_;
  const table::FragmentSource& fragments_;
  /// Of no others are rows asked for: their files are not opened.
  const Tables keyed_tables_;
  RecentWrites recent_;
};

// Keeps the error of a read, which a predicate only counts as a match.
class WatchedChanges final : public table::ChangeSource {
 public:
  WatchedChanges(const log::CommitLog& log, std::optional<Error>& failure)
      : changes_(log), failure_(failure) {}

  Result<std::shared_ptr<const std::string>> changes_at(Position position) const override {
    auto read = changes_.changes_at(position);
    if (!read) failure_ = read.error();
    return read;
  }

 private:
  LogChangeSource changes_;
  std::optional<Error>& failure_;
};

Result<std::string> touched_keys(const PreparedChange& change, const log::CommitLog& log,
                                 const manifest::Root& root,
                                 const table::FragmentSource& fragments) {
  const Position since = change.token.based_on;
  const auto schema = root.catalogs->at(change.token.catalog)->schema();
  PastWrites past(change, root, log, fragments);
  const Status read = log.read(since.next(), root.position,
                               [&](const log::Record& record) { return past.note(record); });
  if (!read) return touched_if_lost(read.error());
  const state::StateView view = root.view();
  std::optional<Error> failure;
  const auto confirm = [&](std::string_view key) {
    const Result<bool> is_written = was_written(view, key, since, root.position);
    if (!is_written) failure = is_written.error();
    return !is_written || *is_written;
  };
  const auto in_files = [&](std::string_view key) {
    return change.built.footprint.keys.size() > kKeysInFilesMax ||
           may_be_pinned_after(since, key, *root.layers, schema, fragments);
  };
  std::string member =
      past.recent().touched(change.built.footprint, since, confirm, change.token.branch, in_files);
  if (failure) return *failure;
  if (!member.empty()) return member;
  const WatchedChanges changes(log, failure);
  member = met_predicate(past.recent(), change.built.footprint, change.token.branch,
                         {since, root.position}, changes, *schema);
  return failure ? touched_if_lost(*failure) : member;
}

}  // namespace

bool is_told_by_own_rows(const PreparedChange& change) {
  const table::Footprint& footprint = change.built.footprint;
  return change.reliance != Reliance::kAnyRow && !footprint.tables.empty() &&
         footprint.keys.empty() && std::ranges::all_of(footprint.predicates, [](const auto& each) {
           return each.may_mean != nullptr;
         });
}

bool is_forgotten_history(const Error& refusal) {
  const std::string* const member = refusal.detail("member");
  return refusal.code() == ErrorCode::read_set_changed && member != nullptr &&
         *member == kForgottenHistory;
}

Result<std::string> touched_since(const PreparedChange& change, const log::CommitLog& log,
                                  const manifest::Root& root,
                                  const table::FragmentSource& fragments) {
  if (has_stale_schema(change, root.branches, *root.catalogs) ||
      change.token.based_on < root.layers->erased_at())
    return std::string(kSchemaMember);
  if (root.position <= change.token.based_on) return std::string();
  if (!is_told_by_own_rows(change)) return touched_keys(change, log, root, fragments);
  const Result<std::string> member = touched_own_row(change, log, root, fragments);
  return member ? member : touched_if_lost(member.error());
}

std::uint64_t size_of_change(const PreparedChange& change) {
  const table::RowCounts& counts = change.built.counts;
  return change.built.footprint.keys.size() + counts.nodes_inserted + counts.edges_inserted;
}

bool is_untouched(const PreparedChange& change, const RecentWrites& recent,
                  const log::CommitLog& log, const manifest::Root& root,
                  const table::FragmentSource& fragments) {
  const Position since = change.token.based_on;
  const BranchIncarnation branch = change.token.branch;
  if (since < root.layers->erased_at() || has_stale_schema(change, root.branches, *root.catalogs))
    return false;
  std::set<TableId> tables;
  std::unordered_set<std::string_view> doubtful;
  const auto in_files = [&](std::string_view key) {
    if (!state::table_of_row_key(key) && !state::endpoint_prefix_of(key)) return true;
    tables.insert(state::table_of_versioned_key(key)->first);
    doubtful.insert(key);
    return false;
  };
  const auto view = [&] { return root.view(); };
  const table::Footprint& footprint = change.built.footprint;
  if (!touched_part(recent, footprint, branch, since, root.position, view, in_files).empty())
    return false;
  std::vector<const table::Predicate*> predicates;
  for (const table::Predicate& each : footprint.predicates) {
    const auto writes = recent.writes_to(each.table, branch, since);
    if ((writes && writes->empty()) || !recent.may_concern(each, branch, since)) continue;
    if (!each.may_mean) return false;
    tables.insert(predicates.emplace_back(&each)->table);
  }
  if (tables.empty()) return true;
  constexpr std::uint64_t kRowsForEachOwn = 16;
  std::uint64_t rows_left = kLookStepsMin + (kRowsForEachOwn * size_of_change(change));
  const auto is_apart = [&](TableId table, const table::RowImage& row, bool is_removed) {
    const auto has_end = [&](state::Direction direction, const std::string& node) {
      return doubtful.contains(state::adjacency_endpoint_prefix(direction, table, branch, node));
    };
    if (!doubtful.empty() &&
        (doubtful.contains(state::row_version_prefix(table, branch, row.id)) ||
         has_end(state::Direction::kOut, row.src) || has_end(state::Direction::kIn, row.dst)))
      return false;
    return --rows_left > 0 && std::ranges::none_of(predicates, [&](const table::Predicate* each) {
      return !is_removed && each->table == table && each->may_mean({&row, 1});
    });
  };
  const auto are_apart = visit_rows_since(since, branch, tables, root, log, fragments, is_apart);
  return are_apart && *are_apart;
}

}  // namespace braid::commit
