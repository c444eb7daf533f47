// SPDX-License-Identifier: Apache-2.0
#include "txn/history/feed.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/env/cap.h"
#include "storage/table/conversion_point.h"
#include "storage/table/large_values.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/committed_rows.h"
#include "txn/history/history.h"
#include "txn/history/row_writers.h"
#include "txn/history/shown_rows.h"
#include "txn/history/visible_history.h"

namespace braid::history {
namespace {

// Records are read in slices of this many, so that a page does not read the log to its end.
constexpr env::Cap kFeedSliceRecords{256, 2, env::Beyond::kSpills};
// A page ends after the commit that brings it to this many rows.
constexpr std::size_t kFeedPageRows = 100'000;

Error feed_gap(std::string message, const std::string& cursor) {
  return Error(ErrorCode::feed_gap, std::move(message))
      .with("cursor", cursor)
      .with("remedy", "start again from a baseline");
}

Result<Revision> cursor_commit(const Store& store, const manifest::Root& root,
                               const manifest::Branch& branch, const FeedOptions& options) {
  if (options.cursor == kFeedBeginning) return Revision();
  BRAID_ASSIGN(const Revision commit, resolve(store, root, options.cursor, options.branch));
  if (!commit) return commit;
  BRAID_ASSIGN(const CommitLinks links, links_at(store, commit->position));
  if (is_in_history(branch, links.meta, commit->position)) return commit;
  return feed_gap("the cursor is not in the history of this branch", options.cursor)
      .with("branch", branch.name);
}

/// Up to `limit` commits of the branch after a position, oldest first.
Result<std::vector<manifest::CommitRef>> commits_after(const Store& store,
                                                       const manifest::Branch& branch,
                                                       Position after, std::uint64_t limit) {
  std::vector<manifest::CommitRef> commits;
  while (branch.head && after < branch.head->position && commits.size() < limit) {
    const Position last =
        std::min(Position{after.value + kFeedSliceRecords()}, branch.head->position);
    BRAID_TRY(store.poll());
    BRAID_TRY(store.log.read(after.next(), last, [&](const log::Record& record) -> Status {
      BRAID_ASSIGN(const bool is_commit, commit::changes_rows(record));
      if (!is_commit || commits.size() == limit) return Unit{};
      BRAID_ASSIGN(const CommitLinks links, links_of(record));
      if (is_in_history(branch, links.meta, record.position))
        commits.push_back({links.meta.id, record.position});
      return Unit{};
    }));
    after = last;
  }
  return commits;
}

/// What one commit wrote to the row.
struct RowVersion {
  CommitInfo commit;
  schema::TypeRef type;
  table::RowChange change;
  /// The type in the parent commit, if it has one.
  schema::TypeRef earlier_type;

  TypedRow typed() const {
    return {type, change.kind == table::ChangeKind::remove ? nullptr : &change.row};
  }
};

/// `history_reclaimed` if a file that may hold the row is gone.
Result<std::optional<table::RowChange>> change_in(const Store& store, const manifest::Root& root,
                                                  const ReadCommit& read, TableId table,
                                                  const std::string& id) {
  const auto schema = root.catalogs->at(read.commit.meta->catalog)->schema();
  for (const table::Pin& pin : read.commit.pins) {
    if (pin.table != table || !pin.may_have(id)) continue;
    if (!root.layers->names(pin.object))
      return Error(ErrorCode::history_reclaimed, "cleanup has removed the file");
    BRAID_ASSIGN(const auto fragment, commit::open_pinned(pin, schema, store.fragments));
    BRAID_ASSIGN(const auto place, fragment->find(id));
    if (!place) continue;
    BRAID_ASSIGN(table::FragmentRow row, fragment->read(*place));
    const table::ChangeKind kind = table::kind_of(row);
    return std::optional(table::RowChange{kind, row.previous, std::move(row.row)});
  }
  BRAID_ASSIGN(table::ChangeSet changes, commit::inline_rows_of(read.record, *schema));
  for (table::TableChanges& written : changes.tables) {
    for (table::RowChange& change : written.rows) {
      if (written.table != table || change.row.id != id) continue;
      BRAID_TRY(load_values_of(store, root, read, table, change.row));
      return std::optional(std::move(change));
    }
  }
  return std::optional<table::RowChange>();
}

/// `older` is null if `newer` is the first version that is known.
Status add_entry(const Store& store, RowHistory& history, const RowVersion& newer,
                 const RowVersion* older) {
  TypedRow before;
  table::RowImage converted;  // without the values that schema changes have dropped since
  schema::Pairing properties;
  if (older != nullptr && older->typed().row != nullptr && newer.earlier_type) {
    converted =
        table::convert_row(older->change.row, *older->type.record, *newer.earlier_type.record);
    before = {newer.earlier_type, &converted};
    properties = schema::pair_properties(*newer.earlier_type.record, *newer.type.record);
  }
  std::optional<RowDiff> diff = compare_rows(before, newer.typed(), properties);
  if (older == nullptr && newer.change.kind == table::ChangeKind::remove) {
    diff = RowDiff{RowChange::Kind::kDeleted,
                   table::shown_type_name(*newer.type.record, newer.change.row), newer.type.is_edge,
                   newer.change.row.id};
  }
  if (!diff) return Unit{};
  if (newer.change.kind == table::ChangeKind::update) diff->kind = RowChange::Kind::kUpdated;
  history.entries.push_back({newer.commit, *std::move(diff)});
  return store.keep(memory_of(newer.commit) + memory_of(history.entries.back().change));
}

Result<RowHistory> history_in_table(const Store& store, const manifest::Root& root, Revision at,
                                    TableId table, const RowName& row,
                                    const HistoryOptions& options) {
  if (store.rows != nullptr) return visible_row_history(store, root, at, table, row, options.limit);
  RowHistory history;
  std::optional<RowVersion> newer;
  const auto is_full = [&] {
    return options.limit != 0 && history.entries.size() == options.limit;
  };
  RowWriters writers(store, root, table, row.id);
  for (Position next = at ? at->position : Position{}; next != Position{} && !is_full();) {
    BRAID_TRY(store.step_commit());
    BRAID_ASSIGN(const ReadCommit read, read_commit(store, next));
    BRAID_ASSIGN(const CommitLinks links, links_of(read.record));
    BRAID_ASSIGN(next, writers.before(links, next));
    const schema::TypeRef type{table::type_of(root.catalogs->schema_at(links.meta.catalog), table),
                               row.is_edge};
    if (!type) break;
    if (std::ranges::count(links.meta.tables, table, &manifest::TableCounts::table) == 0) continue;
    auto change = change_in(store, root, read, table, row.id);
    history.is_truncated = !change && change.error().code() == ErrorCode::history_reclaimed;
    if (history.is_truncated) break;
    if (!change) return std::move(change).error();
    if (!*change) continue;
    RowVersion version{to_info(store, root, read), type, **std::move(change), type};
    if (links.meta.catalog == read.record.position) {
      const schema::Catalog& earlier = *root.catalogs->at(links.meta.catalog)->previous->catalog;
      version.earlier_type.record = table::type_of(earlier.schema(), table);
    }
    if (newer) BRAID_TRY(add_entry(store, history, *newer, &version));
    newer = std::move(version);
  }
  if (newer && !is_full()) BRAID_TRY(add_entry(store, history, *newer, nullptr));
  return history;
}

}  // namespace

Result<std::string> visit_feed(const Store& store, const manifest::Root& root,
                               const FeedOptions& options, DiffSelection selection,
                               const FeedVisitor& visit) {
  if (options.limit == 0) {
    return Error(ErrorCode::bad_request, "the limit must be at least 1").with("field", "limit");
  }
  BRAID_ASSIGN(const manifest::Branch* const branch, find_branch(root, options.branch));
  BRAID_ASSIGN(Revision last, cursor_commit(store, root, *branch, options));
  BRAID_ASSIGN(const auto commits,
               commits_after(store, *branch, last ? last->position : Position{}, options.limit));
  std::string cursor = last ? last->id.to_string() : kFeedBeginning;
  selection.deletes_withheld_rows = true;
  bool goes_on = true;
  for (auto commit = commits.begin(); goes_on && commit != commits.end(); ++commit) {
    const Status done =
        DiffCursor::read(store, root, last, *commit, selection, [&](DiffCursor& changes) -> Status {
          BRAID_ASSIGN(const ReadCommit read, read_commit(store, commit->position));
          BRAID_ASSIGN(goes_on, visit(to_info(store, root, read), changes));
          return Unit{};
        });
    if (!done && done.error().code() == ErrorCode::history_reclaimed) {
      return feed_gap("cleanup has removed the history after the cursor", cursor)
          .with("commit", commit->id.to_string());
    }
    BRAID_TRY(done);
    selection.position.clear();
    cursor = commit->id.to_string();
    last = *commit;
  }
  return cursor;
}

Result<FeedPage> read_feed(const Store& store, const manifest::Root& root,
                           const FeedOptions& options) {
  FeedPage page;
  std::size_t rows = 0;
  const auto add = [&](const CommitInfo& commit, DiffCursor& cursor) -> Result<bool> {
    BRAID_ASSIGN(Diff changes, cursor.rest());
    BRAID_TRY(store.keep(memory_of(commit)));
    rows += changes.rows.size();
    FeedPage::Entry& entry = page.entries.emplace_back(FeedPage::Entry{commit, std::move(changes)});
    if (store.rows != nullptr) entry.commit.changes = entry.changes.totals;
    return rows < kFeedPageRows;
  };
  const Result<std::string> cursor = visit_feed(store, root, options, {}, add);
  // The page ends before a commit that is gone or does not fit, and the next page reports it.
  const auto ends_page = {ErrorCode::feed_gap, ErrorCode::resource_limit, ErrorCode::unavailable};
  if (!cursor &&
      (page.entries.empty() || std::ranges::count(ends_page, cursor.error().code()) == 0))
    return cursor.error();
  page.cursor = cursor ? *cursor : page.entries.back().commit.id.to_string();
  return page;
}

Result<std::vector<TableId>> tables_named(const schema::Schema& schema, const RowName& row) {
  std::vector<TableId> tables;
  for (const schema::TypeRef type : schema::types_of(schema)) {
    if ((type->is_schemaless || type->name == row.type) && type.is_edge == row.is_edge)
      tables.push_back(type->id);
  }
  if (!tables.empty()) return tables;
  return Error(ErrorCode::bad_request, row.is_edge ? "the schema has no edge type with this name"
                                                   : "the schema has no node type with this name")
      .with("type", row.type);
}

Result<RowHistory> row_history(const Store& store, const manifest::Root& root, const RowName& row,
                               const HistoryOptions& options) {
  BRAID_ASSIGN(const Revision at, start_of(store, root, options));
  Position catalog = manifest::kFirstCatalog;
  if (at) {
    BRAID_ASSIGN(const CommitLinks links, links_at(store, at->position));
    catalog = links.meta.catalog;
  }
  const schema::Schema& schema = root.catalogs->schema_at(catalog);
  BRAID_ASSIGN(const std::vector<TableId> tables, tables_named(schema, row));
  RowHistory history;
  for (const TableId table : tables) {
    BRAID_ASSIGN(RowHistory part, history_in_table(store, root, at, table, row, options));
    history.is_truncated = history.is_truncated || part.is_truncated;
    for (RowHistory::Entry& entry : part.entries) {
      set_endpoint_types(schema, table, entry.change);
      history.entries.push_back(std::move(entry));
    }
  }
  std::ranges::stable_sort(history.entries, std::greater<>(),
                           [](const RowHistory::Entry& entry) { return entry.commit.position; });
  const table::SchemaVersion* const conversion = table::conversion_of(*root.catalogs->at(catalog));
  if (conversion != nullptr && !history.entries.empty() &&
      history.entries.back().commit.position == conversion->position) {
    BRAID_ASSIGN(const CommitLinks links, links_at(store, conversion->position));
    BRAID_ASSIGN(RowHistory earlier,
                 history_in_table(store, root, links.first_parent(),
                                  table::table_before(*conversion, row.is_edge), row, options));
    history.is_truncated = history.is_truncated || earlier.is_truncated;
    for (RowHistory::Entry& entry : earlier.entries) history.entries.push_back(std::move(entry));
  }
  if (options.limit != 0 && history.entries.size() > options.limit)
    history.entries.resize(options.limit);
  return history;
}

}  // namespace braid::history
