// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_graph.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "storage/table/row_hash.h"
#include "txn/commit/committed_rows.h"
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
    unsigned& own = place_of(commit);
    count(own, -1);
    own |= sides;
    count(own, 1);
  }
  bool has_more(Position floor) const {
    return of_second_ > 0 || (of_first_ > 0 && sides_.rbegin()->first >= floor);
  }
  std::pair<Position, unsigned> pop() {
    spare_ = sides_.extract(std::prev(sides_.end()));
    count(spare_.mapped(), -1);
    return {spare_.key(), spare_.mapped()};
  }

 private:
  unsigned& place_of(Position commit) {
    if (spare_.empty() || sides_.contains(commit)) return sides_[commit];
    spare_.key() = commit;
    spare_.mapped() = 0;
    return sides_.insert(std::move(spare_)).position->second;
  }
  void count(unsigned sides, int change) {
    if (sides == kFirst) of_first_ += change;
    if (sides == kSecond || sides == kBoth) of_second_ += change;
  }

  std::map<Position, unsigned> sides_;
  /// The entry that was taken last, which the next commit uses again.
  std::map<Position, unsigned>::node_type spare_;
  std::ptrdiff_t of_first_ = 0;
  std::ptrdiff_t of_second_ = 0;
};

}  // namespace

CommitGraph::CommitGraph(const history::Store& store, const manifest::Root& root)
    : store_(with_memory_limit(store)),
      root_(root),
      index_(store_, root),
      outlines_(store_, root),
      salt_(table::content_hash_salt(store.graph)),
      memory_(store_) {}

Result<const Commit*> CommitGraph::at(Position position) {
  history::OutlinePointer& commit =
      commits_[position.value / kRunPositions].at(position.value % kRunPositions);
  if (commit == nullptr) {
    BRAID_ASSIGN(commit, outlines_.at(position));
    BRAID_TRY(memory_.grow(commit->bytes));
  }
  return commit.get();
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
  if (ids.empty()) return true;
  BRAID_ASSIGN(const std::vector<Absorption>* const found, absorptions(commit));
  std::map<TableId, std::shared_ptr<history::ChargedIds>> survivors;
  for (const Absorption& each : *found) {
    if (!ids.contains(each.survivor.table)) continue;
    std::shared_ptr<history::ChargedIds>& own = survivors[each.survivor.table];
    if (own == nullptr) own = std::make_shared<history::ChargedIds>(store_);
    BRAID_TRY(own->insert(each.survivor.id));
  }
  for (auto& [table, set] : survivors) ids.at(table).add(tag, std::move(set));
  return add_changed(commit, tag, ids);
}

Result<bool> CommitGraph::add_changed(const Commit& commit, std::size_t tag,
                                      IdsByTable& ids) const {
  if (commit.catalog == commit.position && ids.contains(kDeclarations))
    BRAID_TRY(add_changed_names(commit, tag, ids.at(kDeclarations)));
  const auto is_wanted = [&](TableId table) {
    return table != kDeclarations && ids.contains(table);
  };
  if (std::ranges::none_of(commit.tables, is_wanted)) return true;
  if (commit.rows) {
    std::map<TableId, std::shared_ptr<history::ChargedIds>> written;
    for (const auto& [table, id] : commit.rows->ids) {
      if (!is_wanted(table)) continue;
      if (written[table] == nullptr) written[table] = std::make_shared<history::ChargedIds>(store_);
      BRAID_TRY(written[table]->insert(id));
    }
    for (auto& [table, set] : written) ids.at(table).add(tag, std::move(set));
    return true;
  }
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
