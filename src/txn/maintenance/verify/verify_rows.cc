// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify_rows.h"

#include <algorithm>
#include <tuple>
#include <unordered_map>

#include <fmt/format.h>

#include "storage/index/index_store.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/table/effects.h"
#include "storage/table/named_constraints.h"
#include "txn/commit/replay.h"

namespace braid::verify {
namespace {

std::string to_text(const table::FragmentSummary& summary) {
  return fmt::format("{} rows, {} to {}", summary.rows, summary.first_id, summary.last_id);
}

}  // namespace

VerifiedRows::VerifiedRows(std::uint64_t salt, const table::Layers& live,
                           const fragments::FragmentStore& fragments, Note note)
    : salt_(salt), fragments_(fragments), note_(std::move(note)) {
  for (const table::PinnedFragment& fragment : live.all()) {
    live_.insert(fragment.pin->object);
    if (fragment.deletes != nullptr) live_.insert(fragment.deletes->object);
  }
}

std::shared_ptr<const schema::RecordType> VerifiedRows::type_of(
    TableId table, const std::shared_ptr<const schema::Catalog>& catalog) const {
  return {catalog, table::type_of(catalog->schema(), table)};
}

Status VerifiedRows::check_file(const table::Pin& pin,
                                const std::shared_ptr<const schema::RecordType>& type,
                                bool is_edge) {
  if (!checked_.insert(pin.object).second) return Unit{};
  BRAID_TRY(fragments_.verify(pin, type, is_edge));
  BRAID_ASSIGN(const auto rows, fragments_.fragment(pin, type, is_edge));
  const Status secondary = fragments_.indexes().verify(pin, *rows, *type);
  if (!secondary) note_(secondary.error());
  if (!is_edge) return Unit{};
  const Status index = fragments_.verify_index(pin, type);  // G5
  if (!index) note_(index.error());
  return Unit{};
}

void VerifiedRows::expect_forks(const manifest::Branch& branch) {
  for (const manifest::Fork& fork : branch.forks) fork_points_[fork.branch][fork.position] = {};
}

void VerifiedRows::branch(Position position, const commit::BranchChange& change) {
  const manifest::Branch& branch = change.branch;
  if (change.kind == commit::BranchChange::Kind::deleted) return;
  forks_[branch.incarnation] = branch.forks;
  if (branch.forks.empty()) return;
  const manifest::Fork& from = branch.forks.front();
  if (fork_points_.at(from.branch).at(from.position) == branch.content_hash) return;
  note_(Error(ErrorCode::corrupt, "a branch has another content hash than where it begins")
            .with("position", position.value)
            .with("branch", branch.name));
}

bool VerifiedRows::is_unknown(const Table& table) const {
  if (unknown_.contains(table)) return true;
  const auto forks = forks_.find(table.first);
  if (forks == forks_.end() || is_whole(table, table::kNoLimit)) return false;
  for (const manifest::Fork& fork : forks->second) {
    const Table parent{fork.branch, table.second};
    if (was_unknown(parent, fork.position)) return true;
    if (is_whole(parent, fork.position)) return false;
  }
  return false;
}

bool VerifiedRows::is_whole(const Table& table, Position at) const {
  const auto from = whole_.find(table);
  return from != whole_.end() && from->second <= at;
}

bool VerifiedRows::was_unknown(const Table& table, Position at) const {
  const auto since = unknown_.find(table);
  if (since != unknown_.end() && since->second <= at) return true;
  const auto once = once_unknown_.find(table);
  return once != once_unknown_.end() &&
         std::any_of(once->second.begin(), once->second.end(),
                     [&](const auto& range) { return range.first <= at && at < range.second; });
}

std::optional<const VerifiedRows::LiveRow*> VerifiedRows::find_own(const RowKey& key,
                                                                   Position at) const {
  if (const auto row = rows_.find(key); row != rows_.end() && row->second.stamp <= at) {
    return &row->second;
  }
  if (const auto gone = removed_.find(key); gone != removed_.end() && gone->second <= at) {
    return nullptr;
  }
  const auto older = older_.find(key);
  if (older == older_.end()) return std::nullopt;
  for (const OlderRow& row : older->second) {
    if (row.from <= at && at < row.until) return row.row ? &*row.row : nullptr;
  }
  return std::nullopt;
}

const VerifiedRows::LiveRow* VerifiedRows::find(const RowKey& key) const {
  if (const auto own = find_own(key, table::kNoLimit)) return *own;
  const auto forks = forks_.find(key.table.first);
  if (forks == forks_.end() || is_whole(key.table, table::kNoLimit)) return nullptr;
  for (const manifest::Fork& fork : forks->second) {
    const Table parent{fork.branch, key.table.second};
    if (const auto row = find_own({parent, key.id}, fork.position)) return *row;
    if (is_whole(parent, fork.position)) return nullptr;
  }
  return nullptr;
}

void VerifiedRows::keep_older(const RowKey& key, OlderRow older) {
  const auto points = fork_points_.find(key.table.first);
  if (points == fork_points_.end()) return;
  const auto needed = points->second.lower_bound(older.from);
  if (needed == points->second.end() || needed->first >= older.until) return;
  older_[key].push_back(std::move(older));
}

Position VerifiedRows::replaced_after(const RowKey& key, Position at) const {
  Position first = table::kNoLimit;
  const auto note = [&](Position from) {
    if (from > at) first = std::min(first, from);
  };
  if (const auto row = rows_.find(key); row != rows_.end()) note(row->second.stamp);
  if (const auto gone = removed_.find(key); gone != removed_.end()) note(gone->second);
  if (const auto older = older_.find(key); older != older_.end()) {
    for (const OlderRow& row : older->second) note(row.from);
  }
  return first;
}

void VerifiedRows::end_older(const Table& table, Position up_to) {
  for (auto at = older_.lower_bound({table, {}}); at != older_.end() && at->first.table == table;
       ++at) {
    for (OlderRow& row : at->second) {
      if (row.from <= up_to) row.until = std::min(row.until, up_to);
    }
  }
}

// Rows follow on what was there, and the content hash is what their values make it.
void VerifiedRows::commit(Position position, const commit::CommitRecord& commit,
                          const table::ChangeSet& changes, const table::SchemaVersion& version) {
  const std::shared_ptr<const schema::Catalog>& catalog = version.catalog;
  const schema::Schema& schema = catalog->schema();
  if (const auto points = fork_points_.find(commit.meta->branch); points != fork_points_.end()) {
    const auto point = points->second.find(position);
    if (point != points->second.end()) point->second = commit.meta->content_hash;
  }
  table::RowHash hash(salt_);
  std::map<TableId, manifest::TableCounts> counts;
  for (const manifest::TableCounts& of : commit::counts_of(changes)) counts[of.table] = of;
  bool is_known = version.position != position || drop_values(commit.meta->branch, version, hash);
  for (const table::TableChanges& table : changes.tables) {
    const auto type = type_of(table.table, catalog);
    const bool is_edge = schema.edge_type(table.table) != nullptr;
    const Scope scope{position, {commit.meta->branch, table.table}, *type, is_edge, hash};
    is_known = is_known && !is_unknown(scope.table);
    for (const table::RowChange& change : table.rows) change_row(change, scope);
  }
  for (const table::Pin& pin : commit.pins) {
    const auto type = type_of(pin.table, catalog);
    const bool is_edge = schema.edge_type(pin.table) != nullptr;
    const Scope scope{position, {commit.meta->branch, pin.table}, *type, is_edge, hash};
    if (!is_live(pin.object)) {
      unknown_.try_emplace(scope.table, position);
      last_unknown_[scope.table] = position;
    }
    is_known = is_known && !is_unknown(scope.table);
    if (!is_live(pin.object)) continue;
    auto counted = read_fragment(pin, scope, type);
    if (!counted) {
      note_(counted.error());
      unknown_.try_emplace(scope.table, position);
      is_known = false;
      continue;
    }
    manifest::TableCounts& sum = counts[pin.table];
    sum.table = pin.table;
    sum.inserted += counted->inserted;
    sum.updated += counted->updated;
    sum.removed += counted->removed;
  }
  if (!is_known || position == with_erased_rows_) return;
  if (hash.parts() != changes.hash_parts) {
    note_(Error(ErrorCode::corrupt, "a commit's content hash is not that of its rows")
              .with("position", position.value)
              .with("commit", commit.meta->id.to_string()));
  }
  const bool same_counts = std::equal(
      counts.begin(), counts.end(), commit.meta->tables.begin(), commit.meta->tables.end(),
      [](const auto& counted, const auto& stated) { return counted.second == stated; });
  if (!same_counts) {
    note_(Error(ErrorCode::corrupt, "a commit's row counts are not those of its rows")
              .with("position", position.value));
  }
}

void VerifiedRows::skip(Position position, const manifest::CommitMeta& meta) {
  if (const auto points = fork_points_.find(meta.branch); points != fork_points_.end()) {
    if (points->second.contains(position)) points->second[position] = meta.content_hash;
  }
  for (const manifest::TableCounts& counts : meta.tables) {
    unknown_.try_emplace({meta.branch, counts.table}, position);
    last_unknown_[{meta.branch, counts.table}] = position;
  }
}

bool VerifiedRows::drop_values(BranchIncarnation branch, const table::SchemaVersion& version,
                               table::RowHash& hash) {
  bool is_known = true;
  const auto drop = [&](const schema::RecordType& before, bool is_edge) {
    const schema::RecordType* const after = table::type_of(version.catalog->schema(), before.id);
    if (!table::drops_values(before, after)) return;
    is_known = is_known && !is_unknown({branch, before.id});
    for (const LiveRow* const row : shown({branch, before.id}))
      hash.drop(before, is_edge, row->as(before), after);
  };
  const schema::Schema& before = version.previous->catalog->schema();
  for (const schema::NodeType& type : before.node_types()) drop(type, false);
  for (const schema::EdgeType& type : before.edge_types()) drop(type, true);
  return is_known;
}

Result<manifest::TableCounts> VerifiedRows::read_fragment(
    const table::Pin& pin, const Scope& scope,
    const std::shared_ptr<const schema::RecordType>& type) {
  BRAID_TRY(check_file(pin, type, scope.is_edge));
  BRAID_ASSIGN(const auto fragment, fragments_.fragment(pin, type, scope.is_edge));
  manifest::TableCounts counts;
  counts.table = pin.table;
  table::FragmentSummary summary;
  table::FragmentCursor cursor(fragment);
  BRAID_TRY(cursor.seek(""));
  while (cursor.valid()) {
    BRAID_ASSIGN(table::FragmentRow row, cursor.row());
    if (summary.rows++ == 0) summary.first_id = row.row.id;
    summary.last_id = row.row.id;
    const table::ChangeKind kind = table::kind_of(row);
    switch (kind) {
      case table::ChangeKind::insert: counts.inserted += 1; break;
      case table::ChangeKind::update: counts.updated += 1; break;
      case table::ChangeKind::remove: counts.removed += 1; break;
    }
    change_row({kind, row.previous, std::move(row.row)}, scope);
    BRAID_TRY(cursor.next());
  }
  if (summary != pin.summary) {  // T10
    note_(Error(ErrorCode::corrupt, "a pin says other rows of a fragment than these are")
              .with("position", scope.position.value)
              .with("object", pin.object)
              .with("expected", to_text(pin.summary))
              .with("actual", to_text(summary)));
  }
  return counts;
}

void VerifiedRows::change_row(const table::RowChange& change, const Scope& scope) {
  const RowKey key{scope.table, change.row.id};
  const LiveRow* const before = find(key);
  const Position stamp = before == nullptr ? Position{} : before->stamp;
  if (stamp != change.previous && !is_unknown(scope.table)) {
    note_(Error(ErrorCode::corrupt, "a row does not follow on the row that was there")
              .with("position", scope.position.value)
              .with("type", scope.type.name)
              .with("id", change.row.id)
              .with("expected", stamp.value)
              .with("actual", change.previous.value));
  }
  const bool removed = change.kind == table::ChangeKind::remove;
  const std::optional<table::RowImage> converted =
      before == nullptr ? std::nullopt : std::optional(before->as(scope.type));
  const table::RowImage* const was = converted ? &*converted : nullptr;
  const table::RowImage* const is = removed ? nullptr : &change.row;
  // Of an unknown table, what was there is not known either.
  if (was != nullptr || is != nullptr) scope.hash.replace(scope.type, scope.is_edge, was, is);
  replace(key, scope.position,
          removed ? std::nullopt : std::optional(LiveRow{scope.position, change.row, &scope.type}));
}

void VerifiedRows::replace(const RowKey& key, Position position, std::optional<LiveRow> row) {
  if (const auto was = rows_.find(key); was != rows_.end()) {
    keep_older(key, {was->second.stamp, position, std::move(was->second)});
  } else if (const auto gone = removed_.find(key); gone != removed_.end()) {
    keep_older(key, {gone->second, position, {}});
  }
  if (row) {
    removed_.erase(key);
    rows_[key] = *std::move(row);
  } else {
    removed_[key] = position;
    rows_.erase(key);
  }
}

void VerifiedRows::fold(Position position, const table::Fold& fold,
                        const std::shared_ptr<const schema::Catalog>& catalog) {
  for (const table::PinnedFragment& fragment : fold.fragments) {
    const bool is_there = is_live(fragment.pin->object) &&
                          (fragment.deletes == nullptr || is_live(fragment.deletes->object));
    if (!is_there) return;  // given up since
  }
  if (fold.up_to < last_unknown_[{fold.branch, fold.table}]) return;
  const auto type = type_of(fold.table, catalog);
  if (type == nullptr && fold.fragments.empty()) {  // it ends the history of a dropped table
    unknown_.try_emplace({fold.branch, fold.table}, fold.up_to);
    return compare(position, fold, {});
  }
  if (type == nullptr) {
    return note_(Error(ErrorCode::corrupt, "a fold names a table that is not there")
                     .with("position", position.value));
  }
  std::map<std::string, LiveRow> folded;
  const bool is_edge = catalog->schema().edge_type(fold.table) != nullptr;
  if (const Status read = read_fold(fold, type, is_edge, folded); !read) {
    note_(read.error());
    return;
  }
  compare(position, fold, std::move(folded));
}

Status VerifiedRows::read_fold(const table::Fold& fold,
                               const std::shared_ptr<const schema::RecordType>& type, bool is_edge,
                               std::map<std::string, LiveRow>& out) {
  for (const table::PinnedFragment& pinned : fold.fragments) {
    BRAID_TRY(check_file(*pinned.pin, type, is_edge));
    BRAID_ASSIGN(const auto fragment, fragments_.fragment(*pinned.pin, type, is_edge));
    std::shared_ptr<const table::DeletionVector> deletes;
    if (pinned.deletes != nullptr) {
      if (checked_.insert(pinned.deletes->object).second) {
        BRAID_TRY(fragments_.verify_deletes(pinned));
      }
      BRAID_ASSIGN(deletes, fragments_.deletes(pinned));
    }
    table::FragmentCursor cursor(fragment);
    BRAID_TRY(cursor.seek(""));
    for (; cursor.valid();) {
      if (deletes == nullptr || !deletes->contains(cursor.ordinal())) {
        BRAID_ASSIGN(table::FragmentRow row, cursor.row());
        const Position stamp = row.stamp.value_or(pinned.position);
        std::string id = row.row.id;
        if (!out.try_emplace(std::move(id), LiveRow{stamp, std::move(row.row), type.get()})
                 .second) {
          note_(Error(ErrorCode::corrupt, "a fold has a row twice")
                    .with("object", pinned.pin->object)
                    .with("id", std::string(cursor.id())));
        }
      }
      BRAID_TRY(cursor.next());
    }
  }
  return Unit{};
}

std::vector<std::string> VerifiedRows::ids_of(const Table& table) const {
  std::vector<std::string> ids;
  const auto add = [&](const auto& rows, const Table& of) {
    for (auto at = rows.lower_bound({of, {}}); at != rows.end() && at->first.table == of; ++at) {
      ids.push_back(at->first.id);
    }
  };
  add(rows_, table);
  const auto forks = forks_.find(table.first);
  if (forks == forks_.end() || forks->second.empty()) return ids;
  for (const manifest::Fork& fork : forks->second) {
    add(rows_, {fork.branch, table.second});
    add(older_, {fork.branch, table.second});
  }
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

// T15. Rows that changed after the fold's position need not be in it.
void VerifiedRows::compare(Position position, const table::Fold& fold,
                           std::map<std::string, LiveRow> folded) {
  const Table table{fold.branch, fold.table};
  const bool was_unknown = is_unknown(table);
  const auto report = [&](std::string_view what, const std::string& id) {
    note_(Error(ErrorCode::corrupt, std::string(what))
              .with("position", position.value)
              .with("table", fold.table.value)
              .with("id", id));
  };
  for (const std::string& id : ids_of(table)) {
    const RowKey key{table, id};
    const LiveRow* const row = find(key);
    if (row == nullptr || row->stamp > fold.up_to) continue;
    const auto found = folded.find(id);
    const bool is_there = found != folded.end();
    if (was_unknown && (!is_there || found->second.stamp > row->stamp)) {
      // By a commit whose fragments are gone.
      replace(key, is_there ? found->second.stamp : fold.up_to,
              is_there ? std::optional(std::move(found->second)) : std::nullopt);
    } else if (!is_there) {
      report("a fold lacks a row", id);
    } else if (found->second.stamp != row->stamp ||
               found->second.row != row->as(*found->second.type)) {
      report("a fold has another row than was committed", id);
    }
  }
  if (was_unknown) end_older(table, fold.up_to);
  for (auto& [id, row] : folded) {
    const RowKey key{table, id};
    const auto removed = removed_.find(key);
    const bool is_gone = removed != removed_.end() && removed->second > fold.up_to;
    if (row.stamp > fold.up_to) report("a fold has a row that is younger than it is", id);
    const Position until = was_unknown ? replaced_after(key, fold.up_to) : table::kNoLimit;
    if (until != table::kNoLimit) keep_older(key, {fold.up_to, until, std::move(row)});
    if (is_gone || (was_unknown ? rows_.contains(key) : find(key) != nullptr)) continue;
    if (!was_unknown) report("a fold has a row that is not there", id);
    const Position stamp = row.stamp;
    replace(key, stamp, std::move(row));  // an earlier fork point may have it as removed
  }
  if (!was_unknown) return;
  whole_.try_emplace(table, fold.up_to);
  if (const auto since = unknown_.extract(table); !since.empty()) {
    once_unknown_[table].emplace_back(since.mapped(), fold.up_to);
  }
}

void VerifiedRows::count_rows(const Table& table) {
  for (const LiveRow* const row : shown(table))
    counted_[{table.second, row->stamp}].insert(row->row.id);
}

std::uint64_t VerifiedRows::count() const {
  std::uint64_t rows = 0;
  for (const auto& [written, ids] : counted_) rows += ids.size();
  return rows;
}

std::vector<const VerifiedRows::LiveRow*> VerifiedRows::shown(const Table& table) const {
  std::vector<const LiveRow*> rows;
  for (std::string& id : ids_of(table)) {
    if (const LiveRow* const row = find({table, std::move(id)})) rows.push_back(row);
  }
  return rows;
}

bool VerifiedRows::can_be_checked(const Table& table) const {
  const auto has_any = [&](const auto& rows) {
    const auto first = rows.lower_bound({table, {}});
    return first != rows.end() && first->first.table == table;
  };
  return (has_any(rows_) || has_any(removed_)) && !is_unknown(table);
}

void VerifiedRows::finish(const manifest::Branch& branch, const schema::Schema& schema) {
  if (branch.forks.empty()) check_hash(branch, schema);
  for (const schema::NodeType& type : schema.node_types()) check_constraints(branch, type);
  for (const schema::EdgeType& type : schema.edge_types()) {
    check_constraints(branch, type);
    check_ends(branch, type, schema);
  }
  if (manifest::is_hidden(branch.name)) return;
  for (const schema::NodeType& type : schema.node_types())
    count_rows({branch.incarnation, type.id});
  for (const schema::EdgeType& type : schema.edge_types())
    count_rows({branch.incarnation, type.id});
}

void VerifiedRows::check_constraints(const manifest::Branch& branch,
                                     const schema::RecordType& type) {
  const Table table{branch.incarnation, type.id};
  if ((type.uniques.empty() && !type.has_named_value_constraints) || !can_be_checked(table)) return;
  const std::vector<const LiveRow*> rows = shown(table);
  for (std::size_t i = 0; type.has_named_value_constraints && i < rows.size(); ++i) {
    const table::RowChange change{table::ChangeKind::insert, {}, rows[i]->as(type)};
    const Status valid = table::validate_named({type, change, table::kNoOrdinal});
    if (valid) continue;
    note_(Error(ErrorCode::corrupt, "a row breaks a constraint: " + valid.error().message(),
                valid.error().details())
              .with("branch", branch.name));
  }
  for (const std::vector<schema::Member>& members : type.uniques) {
    std::unordered_map<std::string, const LiveRow*> holders;
    for (const LiveRow* const row : rows) {
      auto tuple = table::unique_tuple(type, members, row->as(type));
      if (!tuple) continue;
      const auto [holder, is_first] = holders.emplace(*std::move(tuple), row);
      if (is_first) continue;
      note_(Error(ErrorCode::corrupt, "two rows have the same values where these must be unique")
                .with("branch", branch.name)
                .with("type", type.name)
                .with("id", row->row.id)
                .with("holder", holder->second->row.id));
    }
  }
}

void VerifiedRows::check_ends(const manifest::Branch& branch, const schema::EdgeType& type,
                              const schema::Schema& schema) {
  const Table edges{branch.incarnation, type.id};
  const Table from{branch.incarnation, schema.from_type(type).id};
  const Table to{branch.incarnation, schema.to_type(type).id};
  if (is_unknown(edges) || is_unknown(from) || is_unknown(to)) return;
  // What a fork has not touched is as its parent's.
  if (!can_be_checked(edges) && !can_be_checked(from) && !can_be_checked(to)) return;
  for (const LiveRow* const row : shown(edges)) {
    const table::RowImage& edge = row->row;
    for (const auto& [nodes, node, field] :
         {std::tuple(&from, &edge.src, "from"), std::tuple(&to, &edge.dst, "to")}) {
      if (find({*nodes, *node}) != nullptr) continue;
      note_(Error(ErrorCode::corrupt, "an edge ends at a node that is not there")
                .with("branch", branch.name)
                .with("type", type.name)
                .with("id", edge.id)
                .with("field", field)
                .with("value", *node));
    }
  }
}

void VerifiedRows::check_hash(const manifest::Branch& branch, const schema::Schema& schema) {
  for (const auto& [table, since] : unknown_) {
    if (table.first == branch.incarnation) return;
  }
  table::RowHash hash(salt_);
  for (const auto& [key, row] : rows_) {
    if (key.table.first != branch.incarnation) continue;
    const schema::RecordType* type = table::type_of(schema, key.table.second);
    if (type == nullptr) continue;
    const table::RowImage current = row.as(*type);
    hash.replace(*type, schema.edge_type(key.table.second) != nullptr, nullptr, &current);
  }
  table::ChangeSet all;
  all.hash_parts = hash.parts();
  base::Hash128 actual = all.hash_delta();
  actual += erased_hash_;
  // An erasure logs the sum for main only. Another branch has no forks if main was still empty.
  if (branch.name != manifest::kMainBranch && has_erasure_) return;
  if (!knows_erased_hash_ || actual == branch.content_hash) return;
  note_(Error(ErrorCode::corrupt, "the content hash of a branch is not that of its rows")
            .with("branch", branch.name));
}

}  // namespace braid::verify
