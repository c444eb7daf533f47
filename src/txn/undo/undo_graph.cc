// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_graph.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/table/row_hash.h"
#include "storage/table/row_marker.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/marks_record.h"
#include "txn/write/working_memory.h"

namespace braid::merge::undo {
namespace {

history::Store with_memory_limit(history::Store store) {
  struct Limited {
    std::shared_ptr<base::Budget> parent;
    base::Budget budget;
    Limited(std::shared_ptr<base::Budget> outer, std::uint64_t bytes)
        : parent(std::move(outer)), budget(*parent, Cancellation(), bytes) {}
  };
  if (store.budget == nullptr) {
    store.budget = std::make_shared<base::Budget>(store.env.clock,
                                                  base::request_limits(store.env.clock, nullptr));
  }
  if (store.budget->bytes_max() <= env::memory_bytes()) return store;
  const auto limited = std::make_shared<Limited>(store.budget, write::working_bytes(store) / 2);
  store.budget = {limited, &limited->budget};
  return store;
}

Status read_marks(const log::Record& record, Commit& commit) {
  BRAID_ASSIGN(const std::vector<table::Mark> marks, commit::marks_of(record));
  for (const table::Mark& mark : marks) {
    if (mark.kind == table::MarkKind::kMerged)
      commit.is_clean = history::MergeFacts::of(mark).is_clean;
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
    BRAID_ASSIGN(commit.omits.emplace_back(), history::span_of_omission(mark));
  }
  if (commit.is_undo()) commit.inverts.clear();
  return Unit{};
}

/// The commits that a walk has still to visit, with the sides that lead to each.
class Frontier {
 public:
  static constexpr unsigned kFirst = 1;
  static constexpr unsigned kSecond = 2;
  static constexpr unsigned kBoth = kFirst | kSecond;
  /// An ancestor of a merge base.
  static constexpr unsigned kBelowBase = 4;

  void add(Position commit, unsigned sides) {
    if (commit == Position{}) return;
    unsigned& own = sides_[commit];
    count(own, -1);
    own |= sides;
    count(own, 1);
  }
  bool has_more(Position floor) const {
    return of_second_ > 0 || (of_first_ > 0 && sides_.rbegin()->first >= floor);
  }
  std::pair<Position, unsigned> pop() {
    const auto newest = sides_.extract(std::prev(sides_.end()));
    count(newest.mapped(), -1);
    return {newest.key(), newest.mapped()};
  }

 private:
  void count(unsigned sides, int change) {
    if (sides == kFirst) of_first_ += change;
    if (sides == kSecond || sides == kBoth) of_second_ += change;
  }

  std::map<Position, unsigned> sides_;
  std::ptrdiff_t of_first_ = 0;
  std::ptrdiff_t of_second_ = 0;
};

}  // namespace

std::uint64_t hash_of_purpose(std::string_view purpose) { return base::xxh3_128(purpose).low; }

table::RowUse Commit::use_of(TableId table, std::uint64_t row) const {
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

CommitGraph::CommitGraph(const history::Store& store, const manifest::Root& root)
    : store_(with_memory_limit(store)),
      root_(root),
      index_(store_, root),
      salt_(table::content_hash_salt(store.graph)),
      memory_(store_) {}

Result<const Commit*> CommitGraph::at(Position position) {
  if (const auto known = commits_.find(position); known != commits_.end()) return &known->second;
  BRAID_TRY(store_.step_commit());
  BRAID_ASSIGN(const log::Record record, log::read_one(store_.log, position));
  BRAID_ASSIGN(const history::CommitLinks links, history::links_of(record));
  const manifest::CommitMeta& meta = links.meta;
  Commit commit{meta.id, position, meta.branch, meta.catalog,
                meta.parents.empty() ? Position{} : meta.parents.front().position};
  if (links.parents.size() > (meta.parents.empty() ? 0 : 1))
    commit.source = links.parents.back().position;
  for (const manifest::TableCounts& counts : meta.tables) {
    commit.tables.push_back(counts.table);
    commit.has_removals = commit.has_removals || counts.removed > 0;
  }
  if (meta.catalog == position) commit.tables.push_back(kDeclarations);
  BRAID_ASSIGN(const commit::MutationBatch batch, commit::batch_of(record, store_.graph));
  commit.principal = batch.context.principal;
  commit.purpose = hash_of_purpose(batch.context.purpose.value_or(""));
  commit.finder = table::finder_of(commit.principal, batch.context.purpose.value_or(""));
  BRAID_TRY(read_marks(record, commit));
  for (const table::UsedRows& group : commit.footprint.rows)
    BRAID_TRY(memory_.grow((2 * sizeof(group)) + (group.rows.size() * sizeof(std::uint64_t))));
  for (const table::PatternReads& pattern : commit.footprint.patterns)
    BRAID_TRY(memory_.grow((4 * sizeof(pattern)) + (pattern.keys.size() * sizeof(std::uint64_t))));
  BRAID_ASSIGN(commit.joined, commit::joined_rows_of(record));
  BRAID_TRY(memory_.grow(2 * sizeof(Commit) + commit.omits.size() * sizeof(history::CommitSpan) +
                         commit.joined.size() * 2 * sizeof(commit::JoinedRow)));
  return &commits_.emplace(position, std::move(commit)).first->second;
}

Result<Divergence> CommitGraph::diverge(const Commits& first, Position second, Position floor) {
  Frontier frontier;
  for (const Position start : first) frontier.add(start, Frontier::kFirst);
  frontier.add(second, Frontier::kSecond);
  Divergence found;
  while (frontier.has_more(floor)) {
    BRAID_TRY(store_.step_row());
    auto [position, sides] = frontier.pop();
    if (sides == Frontier::kFirst) found.own.push_back(position);
    if (sides == Frontier::kSecond) found.brought.push_back(position);
    if (sides == Frontier::kBoth) {
      found.bases.push_back(position);
      sides |= Frontier::kBelowBase;
    }
    BRAID_ASSIGN(const Commit* const commit, at(position));
    frontier.add(commit->parent, sides);
    frontier.add(commit->source, sides);
  }
  return found;
}

Status CommitGraph::add_changed_names(const Commit& commit, std::size_t tag,
                                      history::IdMerge& ids) const {
  const table::SchemaVersion& version = *root_.catalogs->at(commit.catalog);
  const schema::Schema& before = version.previous->catalog->schema();
  const schema::Schema& after = version.catalog->schema();
  const auto names = std::make_shared<history::ChargedIds>(store_);
  const auto add = [&](const std::string& name) -> Status {
    const schema::NamedDeclaration* const was = before.named(name);
    const schema::NamedDeclaration* const is = after.named(name);
    return was != nullptr && is != nullptr && *was == *is ? Unit{} : names->insert(name);
  };
  const auto difference = before.document().named.difference_to(after.document().named);
  for (const std::size_t i : difference.erased) BRAID_TRY(add(before.document().named[i].name));
  for (std::size_t i = difference.kept; i < after.document().named.size(); ++i)
    BRAID_TRY(add(after.document().named[i].name));
  ids.add(tag, names);
  return Unit{};
}

Result<bool> CommitGraph::add_written(const Commit& commit, std::size_t tag,
                                      IdsByTable& ids) const {
  if (commit.catalog == commit.position && ids.contains(kDeclarations))
    BRAID_TRY(add_changed_names(commit, tag, ids.at(kDeclarations)));
  const auto is_wanted = [&](TableId table) {
    return table != kDeclarations && ids.contains(table);
  };
  if (std::ranges::none_of(commit.tables, is_wanted)) return true;
  BRAID_TRY(store_.step_commit());
  BRAID_ASSIGN(const log::Record record, log::read_one(store_.log, commit.position));
  if (commit::is_reduced(record, state::SectionTag::changes)) return false;
  const auto schema = root_.catalogs->at(commit.catalog)->schema();
  BRAID_ASSIGN(const table::ChangeSet changes, commit::inline_rows_of(record, *schema));
  for (const table::TableChanges& table : changes.tables) {
    if (!is_wanted(table.table)) continue;
    const auto written = std::make_shared<history::ChargedIds>(store_);
    for (const table::RowChange& change : table.rows) BRAID_TRY(written->insert(change.row.id));
    ids.at(table.table).add(tag, written);
  }
  BRAID_ASSIGN(const commit::CommitRecord decoded, commit::decode_commit(record, store_.graph));
  for (const table::Pin& pin : decoded.pins) {
    if (!is_wanted(pin.table)) continue;
    if (!root_.layers->names(pin.object)) return false;
    BRAID_ASSIGN(auto fragment, commit::open_pinned(pin, schema, store_.fragments));
    BRAID_TRY(ids.at(pin.table).add(tag, std::move(fragment)));
  }
  return true;
}

}  // namespace braid::merge::undo
