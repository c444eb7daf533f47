// SPDX-License-Identifier: Apache-2.0
// Finds the rows that a merge would keep twice although they are likely to be one entity. It reads
// the source's new rows, and of the target a number of rows that is in proportion to those.
// Under row rules it uses no estimate or total, because those count hidden rows.
#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "base/util/quoting.h"
#include "storage/table/row_fields.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/draft.h"
#include "txn/merge/key_holders.h"
#include "txn/merge/lost_identifiers.h"
#include "txn/merge/merge_rules.h"
#include "txn/merge/new_rows.h"
#include "txn/revise/join.h"

namespace braid::merge {
namespace {

constexpr std::uint64_t kDuplicateEntryBytes = 192;
constexpr std::uint64_t kComparedRowsMax = 50'000;
/// Beyond this many new rows, reading the target's costs less than a look-up for each.
constexpr env::Cap kLookedUpRowsMax{1'000, 2, env::Beyond::kSpills};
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
        heads_(std::move(target_and_source)),
        keys_(table::declared_keys(table.types[kOurs])) {
    std::ranges::move(table::declared_keys(table.types[kTheirs]), std::back_inserter(keys_));
  }

  const table::Image& target() const { return rows.image(kOurs); }
  TableId target_table() const { return slot.types[kOurs]->id; }
  bool may_hide() const { return target().may_hide(target_table()); }
  /// The merge itself joins such a row of the source, if it is a duplicate.
  bool has_declared_key(const table::RowImage& row) const {
    return std::ranges::any_of(keys_, [&](const table::DeclaredKey& key) {
      return table::key_values(*slot.types[kTheirs].record, key, row).has_value();
    });
  }
  /// How many rows of the target each step may read.
  std::uint64_t rows_max() const { return std::min(kComparedRowsMax, 256 + (64 * source_rows_)); }

  /// Call it once, first. It may stop early if the target has no new edges.
  Status for_each_of_source(const std::function<Status(table::RowImage&&)>& visit) {
    const auto limited = [&](table::RowImage&& row) -> Result<bool> {
      if (++source_rows_ > kComparedRowsMax) return out.is_complete = false;
      if (slot.is_edge && source_rows_ == kLookedUpRowsMax() + 1) {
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
  std::vector<table::DeclaredKey> keys_;
  std::uint64_t source_rows_ = 0;
};

/// Looks at the target's edges at one endpoint of each new edge of the source.
class DuplicateEdges {
 public:
  explicit DuplicateEdges(TableSearch& search) : search_(search), slot_(search.slot) {}

  Status find() {
    BRAID_TRY(search_.for_each_of_source([&](table::RowImage&& edge) -> Status {
      if (search_.has_declared_key(edge)) return Unit{};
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

/// Looks each new node of the source up in the target, by the properties that name it.
class DuplicateNodes {
 public:
  explicit DuplicateNodes(TableSearch& search)
      : search_(search),
        slot_(search.slot),
        type_(slot_.types[kOurs]),
        holders_(search.rows.store(), search.target()) {}

  Status find() {
    return search_.for_each_of_source([&](const table::RowImage& stored) -> Status {
      if (search_.has_declared_key(stored)) return Unit{};
      const table::RowImage node = in_columns(slot_, kTheirs, kOurs, stored);
      auto labels = type_->is_schemaless ? table::labels_or_type(node) : std::vector{type_->name};
      if (labels.empty()) labels.emplace_back();
      for (const std::string& property : telling_properties(node)) {
        for (const std::string& label : labels) {
          BRAID_ASSIGN(const bool is_found, look_up(node, {label, {property}}));
          if (is_found) return Unit{};
        }
      }
      return Unit{};
    });
  }

 private:
  static constexpr std::array<std::string_view, 3> kNames{"name", "title", "id"};

  /// The texts and integers of a node, without those that are random or have a merge rule.
  std::map<std::string_view, const Value*> telling_values(const table::RowImage& node) const {
    auto values = plain_values(*type_.record, node);
    std::erase_if(values, [](const auto& each) {
      const Value& value = *each.second;
      return value.is<std::string>() ? is_uuid(value) && each.first != "id"
                                     : !is_number(value) || value.is<double>() || value.is<float>();
    });
    return values;
  }

  /// Its names, or without any its first values.
  std::vector<std::string> telling_properties(const table::RowImage& node) const {
    const auto values = telling_values(node);
    std::vector<std::string> names;
    for (const std::string_view name : kNames) {
      if (values.contains(name)) names.emplace_back(name);
    }
    const bool has_name = !names.empty();
    for (const auto& entry : values) {
      if (!has_name && names.size() < kNames.size()) names.emplace_back(entry.first);
    }
    return names;
  }

  /// Two nodes are different if a name or a key differs. Without a name, any value counts.
  bool are_different(const table::RowImage& one, const table::RowImage& other,
                     bool has_name) const {
    const auto others = telling_values(other);
    for (const auto& [name, value] : telling_values(one)) {
      const auto found = others.find(name);
      const bool counts = !has_name || name == "name" || (name == "id" && !is_uuid(*value)) ||
                          (name == "title" && !others.contains("name"));
      if (counts && found != others.end() &&
          table::key_bytes({value, 1}) != table::key_bytes({found->second, 1}))
        return true;
    }
    const table::RowFields first(*type_.record, one);
    const table::RowFields second(*type_.record, other);
    return std::ranges::any_of(first.kinds(search_.target().schema().bindings()),
                               [&](const auto* kind) {
                                 return !first.key(*kind).empty() && !second.key(*kind).empty() &&
                                        first.key(*kind) != second.key(*kind);
                               });
  }

  Result<bool> look_up(const table::RowImage& node, const table::DeclaredKey& key) {
    const std::string& property = key.properties.front();
    const bool has_name = std::ranges::count(kNames, property) > 0;
    const std::vector values{table::property_named(*type_.record, node, property)};
    const std::string sought = key.label + property + table::key_bytes(values);
    if (common_.contains(sought)) return false;
    BRAID_ASSIGN(const auto found, holders_.find(type_, key, values, kValueHoldersMax + 1));
    if (found.size() > kValueHoldersMax && !has_name) {
      common_.insert(sought);
      return false;
    }
    for (const table::RowImage& holder : found) {
      if (holder.id == node.id || are_different(node, holder, has_name)) continue;
      BRAID_ASSIGN(const MaybeRow is_new, search_.rows.find(slot_, kOurs, holder.id));
      BRAID_ASSIGN(const MaybeRow kept,
                   search_.rows.input(kTheirs).brief_row(slot_.types[kTheirs]->id, holder.id));
      if (!is_new && !kept) continue;  // the source has replaced it
      BRAID_TRY(search_.rows.report(slot_, holder.id, node.id, search_.out));
      if (has_name && !key.label.empty()) suggest(key);
      return true;
    }
    return false;
  }

  void suggest(const table::DeclaredKey& key) {
    std::string statement = fmt::format("CREATE CONSTRAINT FOR (n:{}) REQUIRE n.{} MERGES AS KEY",
                                        base::cypher_name(key.label), key.properties.front());
    std::vector<std::string>& all = search_.out.suggested_keys;
    if (search_.out.count <= RowPairs::kListed && std::ranges::count(all, statement) == 0)
      all.push_back(std::move(statement));
  }

  TableSearch& search_;
  const TypeSlot& slot_;
  const schema::TypeRef type_;
  KeyHolders holders_;
  std::set<std::string> common_;
};

}  // namespace

Status find_duplicates(const history::Store& store, const history::CommitView& target,
                       MergeResult& plan) {
  if (plan.outcome == MergeResult::Outcome::kAlreadyUpToDate || !plan.source) return Unit{};
  BRAID_ASSIGN(const auto head, history::find_by_prefix(*target.root, plan.source->to_string()));
  BRAID_ASSIGN(const history::CommitView source, history::view_of(store, *target.root, head));
  NewRows rows(store, target, source);
  BRAID_TRY(rows.find_bases());
  for (const TypeSlot& slot : rows.slots()) {
    if (slot.is_edge && plan.outcome == MergeResult::Outcome::kFastForward) continue;
    TableSearch search(rows, slot, plan.duplicates, {target.branch.head, head});
    Status searched = slot.is_edge ? DuplicateEdges(search).find() : DuplicateNodes(search).find();
    if (searched) continue;
    if (searched.error().code() != ErrorCode::resource_limit) return searched;
    plan.duplicates.is_complete = false;
  }
  return Unit{};
}

}  // namespace braid::merge
