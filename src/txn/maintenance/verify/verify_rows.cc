// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify_rows.h"

#include <algorithm>

#include <fmt/format.h>

#include "storage/table/label_counts.h"
#include "storage/table/large_values.h"
#include "txn/maintenance/verify/verify_heads.h"

namespace braid::verify {
namespace {

/// Gives each reference of a row the value of the row that it replaces.
Status take_values(const schema::RecordType& type, const std::optional<table::RowImage>& replaced,
                   table::RowImage& row) {
  return table::for_each_large(
      type, row, [&](const table::LargeCell& cell, Value& value) -> Status {
        if (!columnar::is_reference(value)) return Unit{};
        const Value* const earlier = replaced ? table::value_in(type, *replaced, cell) : nullptr;
        if (earlier == nullptr || !columnar::stands_for(value, *earlier))
          return table::unplaced_reference();
        value = *earlier;
        return Unit{};
      });
}

std::string to_text(const table::FragmentSummary& summary) {
  return fmt::format("{} rows, {} to {}", summary.rows, summary.first_id, summary.last_id);
}

std::string to_bytes(const base::Hash128& hash) {
  base::ByteWriter out;
  out.u64(hash.low);
  out.u64(hash.high);
  return std::move(out).take();
}

Error wrong_row_counts(Position position) {
  return Error(ErrorCode::corrupt, "a commit's row counts are not those of its rows")
      .with("position", position.value);
}

}  // namespace

VerifiedRows::VerifiedRows(std::uint64_t salt, const table::Layers& live,
                           const fragments::FragmentStore& fragments,
                           const std::shared_ptr<Scratch>& scratch, Note note)
    : salt_(salt),
      fragments_(fragments),
      scratch_(scratch),
      note_(std::move(note)),
      rows_(fragments, scratch),
      folds_(rows_, fragments, scratch, note_),
      branches_(scratch),
      hashes_(scratch) {
  for (const table::PinnedFragment& fragment : live.all()) {
    live_.try_emplace(fragment.pin->object, fragment.pin);
    if (fragment.deletes != nullptr) live_.try_emplace(fragment.deletes->object);
  }
}

manifest::Branch VerifiedRows::branch_of(BranchIncarnation incarnation) {
  if (const auto bytes = branches_.get(state::branch_key(incarnation))) {
    auto stored = manifest::decode_branch(*bytes);
    if (stored) return std::move(stored->branch);
    note_(stored.error());
  }
  manifest::Branch main;  // no record creates it
  main.incarnation = incarnation;
  main.name = manifest::kMainBranch;
  return main;
}

void VerifiedRows::branch(Position position, const commit::BranchChange& change) {
  const manifest::Branch& branch = change.branch;
  if (change.kind == commit::BranchChange::Kind::deleted) return;
  branches_.put(state::branch_key(branch.incarnation), manifest::encode(branch, {}));
  if (branch.forks.empty()) return;
  const manifest::Fork& from = branch.forks.front();
  const auto hash = hashes_.get(with_numbers({}, {from.position.value, from.branch.value}));
  if (hash.value_or(to_bytes({})) == to_bytes(branch.content_hash)) return;
  note_(Error(ErrorCode::corrupt, "a branch has another content hash than where it begins")
            .with("position", position.value)
            .with("branch", branch.name));
}

Status VerifiedRows::check_parent(Position position, const manifest::CommitMeta& meta,
                                  const table::ChangeSet& changes) {
  manifest::Branch branch = branch_of(meta.branch);
  if (branch.head && (meta.parents.empty() || meta.parents.front() != *branch.head))
    return commit::does_not_follow(position, "parent");  // M2
  if (meta.version <= branch.version) return commit::does_not_follow(position, "version");
  if (meta.committed_ms < branch.committed_ms) return commit::does_not_follow(position, "time");
  if (meta.catalog != position && meta.catalog != branch.catalog)
    return commit::does_not_follow(position, "schema");
  branch.content_hash += changes.hash_delta();
  if (meta.content_hash == branch.content_hash) return Unit{};
  return commit::does_not_follow(position, "content hash");
}

Lineage VerifiedRows::advance(Position position, const manifest::CommitMeta& meta) {
  hashes_.put(with_numbers({}, {position.value, meta.branch.value}), to_bytes(meta.content_hash));
  manifest::Branch branch = branch_of(meta.branch);
  branch.head = manifest::CommitRef{meta.id, position};
  branch.version = meta.version;
  branch.catalog = meta.catalog;
  branch.content_hash = meta.content_hash;
  branch.committed_ms = meta.committed_ms;
  branches_.put(state::branch_key(meta.branch), manifest::encode(branch, {}));
  return lineage_of(branch, position);
}

// Rows follow on what was there, and the content hash is what their values make it.
void VerifiedRows::commit(Position position, const commit::CommitRecord& commit,
                          const table::ChangeSet& changes, const table::SchemaVersion& version) {
  const std::shared_ptr<const schema::Catalog>& catalog = version.catalog;
  const schema::Schema& schema = catalog->schema();
  const Lineage lineage = advance(position, *commit.meta);
  table::RowHash hash(salt_);
  std::map<TableId, manifest::TableCounts> counts;
  for (const manifest::TableCounts& of : commit::counts_of(changes)) counts[of.table] = of;
  bool is_known = version.position != position || drop_values(lineage, version, hash);
  const auto follow = [&](TableId table, std::shared_ptr<const table::Pin> pin, const auto& read) {
    const schema::RecordType* const type = table::type_of(schema, table);
    if (type == nullptr) return note_(commit::does_not_follow(position, "pin"));
    const std::size_t source =
        rows_.number_of({std::move(pin), {catalog, type}, schema.edge_type(table) != nullptr});
    if (const Status done = read(Scope{lineage, source, *type, hash}); !done) {
      note_(done.error());
      rows_.set_unknown(table, lineage, true);
    }
    is_known = is_known && !rows_.is_unknown(table, lineage);
  };
  for (const table::TableChanges& table : changes.tables) {
    follow(table.table, nullptr, [&](const Scope& scope) -> Status {
      for (const table::RowChange& change : table.rows) BRAID_TRY(change_row(change, scope));
      return Unit{};
    });
  }
  for (const table::Pin& pin : commit.pins) {
    if (!is_live(pin.object)) {
      rows_.set_unknown(pin.table, lineage, true);
      is_known = false;
      continue;
    }
    follow(pin.table, std::make_shared<const table::Pin>(pin),
           [&](const Scope& scope) { return read_fragment(pin, scope, counts[pin.table]); });
  }
  if (!is_known) return;
  // Of a commit that lost rows, only the sum of the hash parts is left. If that is zero, the commit
  // changed no value, so its remaining rows must not change one either.
  const bool has_same_hash = position != with_erased_rows_
                                 ? hash.parts() == changes.hash_parts
                                 : !changes.hash_delta().is_zero() ||
                                       table::ChangeSet{{}, hash.parts()}.hash_delta().is_zero();
  if (!has_same_hash) {
    note_(Error(ErrorCode::corrupt, "a commit's content hash is not that of its rows")
              .with("position", position.value)
              .with("commit", commit.meta->id.to_string()));
  }
  check_counts(position, *commit.meta, std::move(counts));
}

void VerifiedRows::check_counts(Position position, const manifest::CommitMeta& meta,
                                std::map<TableId, manifest::TableCounts> counts) {
  const bool has_same_counts =
      std::equal(counts.begin(), counts.end(), meta.tables.begin(), meta.tables.end(),
                 [](const auto& counted, const auto& stated) { return counted.second == stated; });
  if (has_same_counts) return;
  if (position != with_erased_rows_) return note_(wrong_row_counts(position));
  std::uint64_t lacking = 0;
  for (const manifest::TableCounts& stated : meta.tables) {
    const manifest::TableCounts counted = counts[stated.table];
    counts.erase(stated.table);
    if (counted.inserted > stated.inserted || counted.updated > stated.updated ||
        counted.removed > stated.removed)
      return note_(wrong_row_counts(position));
    lacking += (stated.inserted - counted.inserted) + (stated.updated - counted.updated) +
               (stated.removed - counted.removed);
  }
  if (!counts.empty()) return note_(wrong_row_counts(position));
  if (lacking <= lacking_rows_) return;
  lacking_commit_ = position;
  lacking_rows_ = lacking;
}

void VerifiedRows::add_erasure(const commit::Erasure& erasure) {
  erased_hash_ += erasure.hash_of_rows;
  has_erasure_ = true;
  lacking_rows_ -= std::min(lacking_rows_, erasure.nodes + erasure.edges);
  if (!erasure.principal.empty()) return;
  // A salvage wrote this record in place of a lost one, whose numbers are unknown.
  knows_erased_hash_ = false;
  lacking_rows_ = 0;
}

void VerifiedRows::skip(Position position, const manifest::CommitMeta& meta) {
  const Lineage lineage = advance(position, meta);
  for (const manifest::TableCounts& counts : meta.tables)
    rows_.set_unknown(counts.table, lineage, true);
}

bool VerifiedRows::drop_values(const Lineage& lineage, const table::SchemaVersion& version,
                               table::RowHash& hash) {
  bool is_known = true;
  const auto drop = [&](const schema::RecordType& before, bool is_edge) {
    const schema::RecordType* const after = table::type_of(version.catalog->schema(), before.id);
    if (!table::drops_values(before, after)) return;
    is_known = is_known && !rows_.is_unknown(before.id, lineage);
    const std::string prefix = RowVersions::key_of(before.id);
    for (auto at = rows_.scan(before.id); is_known && at.starts_with(prefix);) {
      const std::string key = RowVersions::row_key_at(at);
      while (at.starts_with(key)) at.next();
      const RowVersion shown = rows_.find(key, lineage);
      if (!shown.is_live()) continue;
      const auto row = rows_.read(shown, before);
      is_known = row.ok();
      if (!row) return note_(row.error());
      hash.drop(before, is_edge, *row, after);
    }
  };
  const schema::Schema& before = version.previous->catalog->schema();
  for (const schema::NodeType& type : before.node_types()) drop(type, false);
  for (const schema::EdgeType& type : before.edge_types()) drop(type, true);
  return is_known;
}

Status VerifiedRows::read_fragment(const table::Pin& pin, const Scope& scope,
                                   manifest::TableCounts& counts) {
  const RowVersions::Source& file = rows_.source(scope.source);
  BRAID_TRY(folds_.check_file(file));
  BRAID_ASSIGN(const auto fragment, fragments_.uncached_fragment(pin, file.type, file.is_edge));
  folds_.add_pinned(scope.source, scope.lineage.front());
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
    BRAID_TRY(change_row({kind, row.previous, std::move(row.row)}, scope, cursor.ordinal()));
    BRAID_TRY(cursor.next());
  }
  if (pin.summary.label_bits != 0 && fragment->label_counts() != nullptr)
    summary.label_bits = fragment->label_counts()->bits();
  if (summary != pin.summary) {  // T10
    note_(Error(ErrorCode::corrupt, "a pin says other rows of a fragment than these are")
              .with("position", scope.lineage.front().position.value)
              .with("object", pin.object)
              .with("expected", to_text(pin.summary))
              .with("actual", to_text(summary)));
  }
  return Unit{};
}

Status VerifiedRows::change_row(const table::RowChange& change, const Scope& scope,
                                std::uint32_t ordinal) {
  const manifest::Fork& commit = scope.lineage.front();
  const RowVersions::Source& source = rows_.source(scope.source);
  const bool is_inline = source.pin == nullptr;
  std::string key = RowVersions::key_of(scope.type.id, change.row.id);
  const RowVersion before = rows_.find(key, scope.lineage);
  if (before.stamp != change.previous && !rows_.is_unknown(scope.type.id, scope.lineage)) {
    note_(Error(ErrorCode::corrupt, "a row does not follow on the row that was there")
              .with("position", commit.position.value)
              .with("type", scope.type.name)
              .with("id", change.row.id)
              .with("expected", before.stamp.value)
              .with("actual", change.previous.value));
  }
  const bool removed = change.kind == table::ChangeKind::remove;
  std::optional<table::RowImage> was;
  if (before.is_live()) {
    using enum RowVersions::Access;
    BRAID_ASSIGN(was, rows_.read(before, scope.type, is_inline ? kPoint : kScan));
  }
  const table::RowImage* is = removed ? nullptr : &change.row;
  table::RowImage whole;
  if (table::has_references(change.row)) {
    whole = change.row;
    const Status taken = take_values(scope.type, was, whole);
    if (!taken && !rows_.is_unknown(scope.type.id, scope.lineage))
      return taken.error().with("position", commit.position.value).with("id", change.row.id);
    if (!taken) return Unit{};
    is = &whole;
  }
  if (was || !removed) scope.hash.replace(scope.type, source.is_edge, was ? &*was : nullptr, is);
  RowVersion after{commit.branch, commit.position, removed ? Position{} : commit.position,
                   scope.source, ordinal};
  if (is_inline && !removed) rows_.copy(*is, after);
  if (is_inline || removed || before.is_live())
    folds_.add_changed(scope.type.id, commit, change.row.id);
  rows_.put(std::move(key), after);
  return scratch_->status();
}

void VerifiedRows::expect_fold(Position position, table::Fold fold) {
  for (table::PinnedFragment& fragment : fold.fragments) {
    const bool is_there = is_live(fragment.pin->object) &&
                          (fragment.deletes == nullptr || is_live(fragment.deletes->object));
    if (!is_there) return;  // given up since
    const auto& shared = live_[fragment.pin->object];
    if (shared != nullptr && *shared == *fragment.pin) fragment.pin = shared;
  }
  // The head of a branch without commits is older than the branch.
  const std::pair key(std::max(fold.up_to, Position{fold.branch.value}), fold.branch);
  due_.emplace(key, std::pair(position, std::move(fold)));
}

void VerifiedRows::check_folds(Position position, const manifest::Catalogs& catalogs) {
  for (; !due_.empty() && due_.begin()->first.first <= position; due_.erase(due_.begin())) {
    const auto& [record, fold] = due_.begin()->second;
    const manifest::Branch branch = branch_of(fold.branch);
    const Status compared = catalogs.has(branch.catalog)
                                ? folds_.compare(record, fold, lineage_of(branch, fold.up_to),
                                                 catalogs.at(branch.catalog)->catalog)
                                : commit::does_not_follow(record, "schema");
    if (!compared) note_(compared.error());
  }
}

Result<std::uint64_t> VerifiedRows::finish(const commit::Heads& heads) {
  if (lacking_rows_ > 0) note_(wrong_row_counts(lacking_commit_));
  BRAID_ASSIGN(HeadTotals totals, verify_heads(heads, rows_, salt_, scratch_, note_));
  for (auto& [name, actual] : totals.content_hashes) {
    actual += erased_hash_;
    // An erasure logs the sum for main only. Another branch has no forks if main was still empty.
    if (name != manifest::kMainBranch && has_erasure_) continue;
    if (!knows_erased_hash_ || actual == heads.branches.find(name)->content_hash) continue;
    note_(Error(ErrorCode::corrupt, "the content hash of a branch is not that of its rows")
              .with("branch", name));
  }
  return totals.rows;
}

}  // namespace braid::verify
