// SPDX-License-Identifier: Apache-2.0
// Finds the rows that a merge would keep twice although they are likely to be one entity. It reads
// the source's new rows, and of the target a number of rows that is in proportion to those.
// Under row rules it uses no estimate or total, because those count hidden rows.
#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include "storage/index/secondary.h"
#include "storage/table/index_definition.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/sort_key.h"
#include "txn/merge/draft.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/new_rows.h"
#include "txn/revise/join.h"
#include "txn/revise/table_sample.h"

namespace braid::merge {
namespace {

constexpr std::uint64_t kDuplicateEntryBytes = 192;
constexpr std::uint64_t kComparedRowsMax = 50'000;
/// Beyond this many new rows, reading the target's costs less than a look-up for each.
constexpr std::uint64_t kLookedUpRowsMax = 1'000;
/// A value that more nodes have is common.
constexpr std::uint64_t kValueHoldersMax = 64;

/// One table of the two sides, and what its search may cost.
class TableSearch {
 public:
  TableSearch(NewRows& searched, const TypeSlot& table, RowPairs& found,
              std::pair<history::Revision, history::Revision> target_and_source)
      : rows(searched),
        slot(table),
        out(found),
        memory(searched.store()),
        heads_(std::move(target_and_source)) {}

  const table::Image& target() const { return rows.image(kOurs); }
  TableId target_table() const { return slot.types[kOurs]->id; }
  bool may_hide() const { return target().may_hide(target_table()); }
  bool is_source_small() const { return source_rows_ <= kLookedUpRowsMax; }
  /// How many rows of the target each step may read.
  std::uint64_t rows_max() const { return std::min(kComparedRowsMax, 256 + (64 * source_rows_)); }

  /// Call it once, first. It may stop early if the target has no new rows.
  Status for_each_of_source(const std::function<Status(table::RowImage&&)>& visit) {
    const auto limited = [&](table::RowImage&& row) -> Result<bool> {
      if (++source_rows_ > kComparedRowsMax) return out.is_complete = false;
      if (source_rows_ == kLookedUpRowsMax + 1) {
        BRAID_ASSIGN(const auto writes, target_writes());
        if (writes && writes->new_rows == 0) return false;
      }
      BRAID_TRY(visit(std::move(row)));
      return true;
    };
    return rows.for_each(slot, kTheirs, limited, /*with_moved=*/true);
  }

  /// Upper bounds on what the target has done to the table since the merge bases.
  struct Writes {
    std::uint64_t rows = 0;
    std::uint64_t new_rows = 0;
  };
  /// Nullopt if that takes too many commits to tell, or if rows may be hidden.
  Result<std::optional<Writes>> target_writes() const {
    if (may_hide()) return std::optional<Writes>();
    const history::Store& store = rows.store();
    BRAID_ASSIGN(const auto found, history::merge_bases(store, heads_.first, heads_.second));
    std::vector<history::Revision> bases(found.begin(), found.end());
    if (bases.empty()) bases.emplace_back();
    Writes writes;
    std::uint64_t commits_left = 32 + source_rows_;
    for (history::Revision& base : bases) {
      for (history::Revision head = heads_.first; head != base;) {
        if (commits_left-- == 0) return std::optional<Writes>();
        BRAID_TRY(store.step_commit());
        const bool is_of_target = head && (!base || base->position < head->position);
        history::Revision& newer = is_of_target ? head : base;
        BRAID_ASSIGN(const auto links, history::links_at(store, newer->position));
        add_writes(links.meta, is_of_target, writes);
        newer = links.first_parent();
      }
    }
    return std::optional(writes);
  }

  NewRows& rows;
  const TypeSlot& slot;
  RowPairs& out;
  history::Charge memory;

 private:
  void add_writes(const manifest::CommitMeta& commit, bool is_of_target, Writes& writes) const {
    for (const manifest::TableCounts& counts : commit.tables) {
      if (counts.table != target_table()) continue;
      writes.rows += counts.inserted + counts.updated + counts.removed;
      writes.new_rows += is_of_target ? counts.inserted : counts.removed;
      if (slot.is_edge) writes.new_rows += counts.updated;  // it may have moved
    }
  }

  std::pair<history::Revision, history::Revision> heads_;
  std::uint64_t source_rows_ = 0;
};

/// Looks at the target's edges at one endpoint of each new edge of the source.
class DuplicateEdges {
 public:
  explicit DuplicateEdges(TableSearch& search) : search_(search), slot_(search.slot) {}

  Status find() {
    BRAID_TRY(search_.for_each_of_source([&](table::RowImage&& edge) {
      Sides<std::vector<table::RowImage>>& edges = places_[place_of(slot_, edge)];
      return keep(std::move(edge), edges[kTheirs]);
    }));
    entries_left_ = 16 * search_.rows_max();
    if (dynamic_cast<const CommitInput*>(&search_.rows.input(kOurs)) == nullptr) {
      BRAID_TRY(read_renamed_edges());
    } else {
      for (const auto& [place, edges] : places_) BRAID_TRY(choose_end(place[0], place[1]));
      for (const auto& [end, others] : ends_) BRAID_TRY(read_target_edges(end, others));
    }
    for (auto& [place, edges] : places_) BRAID_TRY(pair_up(edges[kOurs], edges[kTheirs]));
    return Unit{};
  }

 private:
  using End = std::pair<std::string, state::Direction>;

  Status keep(table::RowImage&& edge, std::vector<table::RowImage>& edges) {
    return search_.memory.grow(kDuplicateEntryBytes +
                               memory_of(edges.emplace_back(std::move(edge))));
  }

  /// At most `limit`.
  Result<std::uint64_t> degree_of(const End& end, std::uint64_t limit) {
    const table::Image& image = search_.target();
    if (!search_.may_hide())
      return image.estimate_degree(search_.target_table(), end.first, end.second, limit);
    const auto [known, is_new] = visible_degrees_.try_emplace(end);
    if (is_new) {
      BRAID_ASSIGN(known->second, image.degree(search_.target_table(), end.first, end.second));
    }
    return std::min(known->second, limit);
  }

  /// Chooses an endpoint that has few edges in the target, without counting those of a hub.
  Status choose_end(const std::string& from, const std::string& to) {
    const std::array<std::pair<End, std::string>, 2> choices{
        {{{from, state::Direction::kOut}, to}, {{to, state::Direction::kIn}, from}}};
    for (const auto& [end, other] : choices) {
      const auto chosen = ends_.find(end);
      if (chosen == ends_.end()) continue;
      chosen->second.insert(other);
      return Unit{};
    }
    for (std::uint64_t limit = 8; limit <= entries_left_; limit *= 8) {
      for (const auto& [end, other] : choices) {
        BRAID_TRY(search_.rows.store().step_row());
        BRAID_ASSIGN(const std::uint64_t degree, degree_of(end, limit));
        if (degree == limit) continue;
        if (degree > 0) ends_[end].insert(other);
        entries_left_ -= degree;
        return Unit{};
      }
    }
    entries_left_ -= entries_left_ / 8;  // so that many pairs of hubs do not multiply the cost
    search_.out.is_complete = false;
    return Unit{};
  }

  Status read_target_edges(const End& end, const std::set<std::string, std::less<>>& others) {
    const auto visit = [&](const table::AdjacentEdge& edge) -> Status {
      if (!edge.other.empty() && !others.contains(edge.other))
        return search_.rows.store().step_row();
      return add_target_edge(std::string(edge.id));
    };
    return search_.target().edges(search_.target_table(), end.first, end.second, visit);
  }

  /// The stored edges do not have the ids that joins give to the target's rows.
  Status read_renamed_edges() {
    std::set<std::string_view> sources;
    for (const auto& [place, edges] : places_) {
      if (!sources.insert(place[0]).second) continue;
      BRAID_ASSIGN(const auto ids,
                   search_.rows.input(kOurs).edges_from(search_.target_table(), place[0]));
      if (ids.size() > entries_left_) {
        search_.out.is_complete = false;
        break;
      }
      entries_left_ -= ids.size();
      for (const std::string& id : ids) BRAID_TRY(add_target_edge(id));
    }
    return Unit{};
  }

  Status add_target_edge(const std::string& id) {
    BRAID_TRY(search_.rows.store().step_row());
    BRAID_ASSIGN(MaybeRow edge, search_.rows.find(slot_, kOurs, id, /*with_moved=*/true));
    const auto place = edge ? places_.find(place_of(slot_, *edge)) : places_.end();
    if (place == places_.end() || !read_.insert(id).second) return Unit{};
    return keep(*std::move(edge), place->second[kOurs]);
  }

  Status pair_up(std::vector<table::RowImage>& ours, const std::vector<table::RowImage>& theirs) {
    const bool are_alone = ours.size() == 1 && theirs.size() == 1;
    for (const table::RowImage& own : theirs) {
      BRAID_TRY(search_.rows.store().step_commit());
      constexpr std::ptrdiff_t kComparedMax = 100;
      const auto end = ours.rbegin() + std::min(kComparedMax, std::ssize(ours));
      const auto twin = std::find_if(ours.rbegin(), end, [&](const table::RowImage& edge) {
        return are_alone || values_agree(slot_, edge, own);
      });
      if (twin == end) {
        if (end != ours.rend()) search_.out.is_complete = false;
        continue;
      }
      BRAID_TRY(search_.rows.report(slot_, twin->id, own.id, search_.out));
      ours.erase(std::next(twin).base());
    }
    return Unit{};
  }

  TableSearch& search_;
  const TypeSlot& slot_;
  EdgesByPlace places_;
  /// The endpoints whose edges are read, each with the other endpoints that matter.
  std::map<End, std::set<std::string, std::less<>>> ends_;
  std::set<std::string> read_;
  std::map<End, std::uint64_t> visible_degrees_;
  std::uint64_t entries_left_ = 0;
};

/// Pairs the new nodes that share a label and a string or integer value, which no third node has.
class DuplicateNodes {
 public:
  explicit DuplicateNodes(TableSearch& search)
      : search_(search), slot_(search.slot), type_(*slot_.types[kOurs].record) {}

  Status find() {
    BRAID_TRY(search_.for_each_of_source([&](const table::RowImage& node) {
      return add_of_source(in_columns(slot_, kTheirs, kOurs, node));
    }));
    if (!search_.is_source_small()) lookups_.clear();
    for (const auto& [key, lookup] : lookups_) BRAID_TRY(look_up(lookup));
    if (std::ranges::any_of(holders_, [](const auto& each) { return each.second.is_open(); }))
      BRAID_TRY(search_without_index());
    return report_pairs();
  }

 private:
  /// The nodes with one label and value.
  struct Holders {
    Sides<std::string> ids;
    bool has_third = false;
    bool is_looked_up = false;

    bool is_open() const { return !has_third && !is_looked_up; }
  };
  struct ValueLookup {
    std::string property;
    Value value;
    /// In `holders_`.
    std::set<std::size_t> hashes = {};
  };

  /// Calls `visit(hash, key, name, value)` for each label with each string or integer property.
  template <class Visit>
  void for_each_value(const table::RowImage& node, const Visit& visit) const {
    auto labels = type_.is_schemaless ? table::labels_or_type(node) : std::vector<std::string>();
    if (labels.empty()) labels.emplace_back();
    for (const auto& [name, value] : plain_values(type_, node)) {
      const bool is_integer =
          is_number(*value) && !value->template is<double>() && !value->template is<float>();
      if (!is_integer && !value->template is<std::string>()) continue;
      std::string key;
      table::append_text_key(key, name);
      table::append_sort_key(key, *value);
      for (const std::string& label : labels)
        visit(std::hash<std::string>()(key + label), key, name, *value);
    }
  }

  /// Whether one value of the property is found without reading all unflushed rows.
  bool has_index(std::string_view property) const {
    if (type_.is_schemaless) return true;
    const std::size_t column = *type_.property_index(property);
    const std::vector<schema::Member> alone{{schema::Member::Kind::property, column}};
    const auto starts_with_it = [&](const std::vector<schema::Member>& members) {
      return members.front() == alone.front();
    };
    return std::ranges::count(type_.uniques, alone) > 0 ||
           std::ranges::any_of(type_.indexes, starts_with_it);
  }

  Status add_of_source(const table::RowImage& node) {
    std::uint64_t bytes = 0;
    for_each_value(node, [&](std::size_t hash, const std::string& key, std::string_view name,
                             const Value& value) {
      const auto [holders, is_new] = holders_.try_emplace(hash);
      holders->second.has_third = !is_new;
      if (!is_new) return;
      holders->second.ids[kTheirs] = node.id;
      bytes += kDuplicateEntryBytes;
      if (!search_.is_source_small() || !has_index(name)) return;
      lookups_.try_emplace(key, ValueLookup{std::string(name), value})
          .first->second.hashes.insert(hash);
      bytes += kDuplicateEntryBytes + (2 * key.size());
    });
    return search_.memory.grow(bytes);
  }

  Status add_of_target(const table::RowImage& node) {
    for_each_value(node, [&](std::size_t hash, const auto&...) {
      const auto found = holders_.find(hash);
      if (found == holders_.end()) return;
      std::string& id = found->second.ids[kOurs];
      if (!id.empty() && id != node.id) found->second.has_third = true;
      id = node.id;
    });
    return search_.rows.store().step_row();
  }

  Status look_up(const ValueLookup& wanted) {
    const auto is_settled = [&] {
      return std::ranges::all_of(wanted.hashes,
                                 [&](std::size_t hash) { return holders_.at(hash).has_third; });
    };
    if (is_settled()) return Unit{};
    BRAID_TRY(search_.rows.store().step_commit());
    const index::Lookup lookup{search_.target_table(), false, {wanted.property}, {wanted.value}};
    BRAID_ASSIGN(const std::uint64_t estimate, count_holders(lookup));
    // The index has only the start of a long text, which different texts may share.
    const auto* const text = wanted.value.as<std::string>();
    const bool is_cut =
        text != nullptr && wanted.property.size() + text->size() + 8 > table::kIndexKeyBytesMax;
    if (estimate > kValueHoldersMax && is_cut) return Unit{};
    for (const std::size_t hash : wanted.hashes) {
      holders_.at(hash).is_looked_up = true;
      if (estimate > kValueHoldersMax) holders_.at(hash).has_third = true;  // whatever their labels
    }
    if (estimate == 0 || estimate > kValueHoldersMax) return Unit{};
    return for_each_holder(lookup, [&](const table::RowImage& node) -> Result<bool> {
      BRAID_TRY(add_of_target(node));
      return !is_settled();
    });
  }

  /// Visits the visible nodes of the target until `visit` returns false.
  Status for_each_holder(const index::Lookup& lookup,
                         const std::function<Result<bool>(const table::RowImage&)>& visit) const {
    const table::Image& image = search_.target();
    const history::Store& store = search_.rows.store();
    BRAID_ASSIGN(const auto cursor, index::open(image.whole(), lookup, store.fragments.indexes()));
    for (bool goes_on = true; goes_on;) {
      BRAID_TRY(store.step_row());
      BRAID_ASSIGN(const auto match, cursor->next());
      if (!match) break;
      BRAID_ASSIGN(const auto node, image.whole().read(search_.target_table(), match->pointer));
      BRAID_ASSIGN(const bool is_visible, image.is_visible(search_.target_table(), node.row));
      if (!is_visible) continue;
      BRAID_ASSIGN(goes_on, visit(node.row));
    }
    return Unit{};
  }

  /// Roughly, or any number above kValueHoldersMax.
  Result<std::uint64_t> count_holders(const index::Lookup& lookup) const {
    if (!search_.may_hide()) {
      return index::estimate(search_.target().whole(), lookup,
                             search_.rows.store().fragments.indexes());
    }
    std::uint64_t count = 0;
    BRAID_TRY(for_each_holder(lookup, [&](const table::RowImage&) -> Result<bool> {
      return ++count <= kValueHoldersMax;
    }));
    return count;
  }

  /// Reads the target's new rows if they are few. A sample of the table then shows which values
  /// are common, or, if it is the whole table, makes up for the new rows.
  Status search_without_index() {
    BRAID_ASSIGN(const auto writes, search_.target_writes());
    if (writes && writes->new_rows == 0) return Unit{};
    bool reads_new_rows = writes ? writes->rows <= search_.rows_max() : search_.may_hide();
    if (reads_new_rows) {
      std::uint64_t count = 0;
      BRAID_TRY(search_.rows.for_each(slot_, kOurs, [&](table::RowImage&& node) -> Result<bool> {
        BRAID_TRY(add_of_target(node));
        return reads_new_rows = ++count <= search_.rows_max();
      }));
      const auto may_pair = [](const auto& each) {
        return each.second.is_open() && !each.second.ids[kOurs].empty();
      };
      if (reads_new_rows && std::ranges::none_of(holders_, may_pair)) return Unit{};
    }
    BRAID_ASSIGN(const bool is_whole,
                 visit_sample(search_.target(), search_.target_table(), search_.rows_max(),
                              [&](const table::RowImage& node) { return add_of_target(node); }));
    if (!is_whole && !reads_new_rows) search_.out.is_complete = false;
    return Unit{};
  }

  /// Those that share the most values first.
  Status report_pairs() {
    std::map<Sides<std::string>, int> scores;
    for (const auto& [hash, holders] : holders_) {
      if (!holders.has_third && !holders.ids[kOurs].empty()) ++scores[holders.ids];
    }
    std::multimap<int, const Sides<std::string>*, std::greater<>> ranked;
    for (const auto& [ids, score] : scores) ranked.emplace(score, &ids);
    std::set<std::string_view> listed;
    for (const auto& [score, ids] : ranked) {
      const std::string& ours = (*ids)[kOurs];
      const std::string& theirs = (*ids)[kTheirs];
      if (listed.contains(ours) || listed.contains(theirs)) continue;
      BRAID_TRY(search_.rows.store().step_row());
      BRAID_ASSIGN(const MaybeRow new_row, search_.rows.find(slot_, kOurs, ours));
      if (!new_row) continue;
      listed.insert({ours, theirs});
      BRAID_TRY(search_.rows.report(slot_, ours, theirs, search_.out));
    }
    return Unit{};
  }

  TableSearch& search_;
  const TypeSlot& slot_;
  const schema::RecordType& type_;
  /// By a hash of the label, the property and the value.
  std::unordered_map<std::size_t, Holders> holders_;
  /// By the property and the value.
  std::map<std::string, ValueLookup> lookups_;
};

}  // namespace

Status find_duplicates(const history::Store& store, const history::CommitView& target,
                       MergeResult& plan) {
  if (plan.outcome < MergeResult::Outcome::kMerged || !plan.source) return Unit{};
  BRAID_ASSIGN(const auto head, history::find_by_prefix(*target.root, plan.source->to_string()));
  BRAID_ASSIGN(const history::CommitView source, history::view_of(store, *target.root, head));
  NewRows rows(store, target, source);
  BRAID_TRY(rows.find_bases());
  for (const TypeSlot& slot : rows.slots()) {
    TableSearch search(rows, slot, plan.duplicates, {target.branch.head, head});
    Status searched = slot.is_edge ? DuplicateEdges(search).find() : DuplicateNodes(search).find();
    if (searched) continue;
    if (searched.error().code() != ErrorCode::resource_limit) return searched;
    plan.duplicates.is_complete = false;
  }
  return Unit{};
}

}  // namespace braid::merge
