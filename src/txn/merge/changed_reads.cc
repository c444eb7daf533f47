// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/changed_reads.h"

#include <algorithm>
#include <numeric>
#include <set>

#include "base/env/cap.h"
#include "storage/table/row_hash.h"

namespace braid::merge {
namespace {

using table::PatternPart;
using table::PatternShape;

/// The ends of an edge at which the node before it may be.
std::vector<state::Direction> near_ends(const PatternPart& edge) {
  std::vector<state::Direction> ends;
  if ((edge.flags & PatternPart::kOutgoing) != 0) ends.push_back(state::Direction::kOut);
  if ((edge.flags & PatternPart::kIncoming) != 0) ends.push_back(state::Direction::kIn);
  return ends;
}

bool is_repeated_part(const PatternPart& edge) {
  return (edge.flags & PatternPart::kRepeated) != 0;
}

std::uint64_t lookup_digest(const PatternPart& part, std::uint64_t key) {
  const auto mix = [](std::uint64_t hash, std::uint64_t more) {
    constexpr std::uint64_t kOdd = 0x9E3779B97F4A7C15U;
    return ((hash ^ (hash >> 32U)) + more) * kOdd;
  };
  return std::accumulate(part.labels.begin(), part.labels.end(), mix(1, key), mix) | 1U;
}

}  // namespace

/// Finds the look-ups of one shape that reach one version of a row. The parts before the row must
/// fit, and so must the far node of an edge. What follows is of no concern, because the statement
/// would have gone on from there.
class ChangedReads::Walk {
 public:
  Walk(const ChangedReads& reads, const PatternShape& shape, Lookups& lookups, bool is_after)
      : reads_(reads),
        shape_(shape),
        lookups_(lookups),
        version_(is_after ? reads.after_ : reads.before_),
        is_after_(is_after) {}

  Result<std::set<std::size_t>> writes_at(std::size_t part, TableId table,
                                          const table::RowImage& row) && {
    Keys keys(shape_.parts.size());
    if (!fits(part, table, row, keys)) return std::move(writes_);
    if (part % 2 == 0) {
      const bool needs_edge = part == 0 && (shape_.flags & PatternShape::kOfEdges) != 0;
      BRAID_TRY(needs_edge ? to_first_edge({table, row.id}, keys)
                           : from_node(part, {table, row.id}, keys));
      return std::move(writes_);
    }
    for (const state::Direction near : near_ends(shape_.parts[part])) {
      Keys own = keys;
      BRAID_ASSIGN(const bool leads_on,
                   is_repeated_part(shape_.parts[part])
                       ? Result<bool>(true)
                       : fits(part + 1, end_of(table, row, opposite(near)), own));
      if (leads_on) BRAID_TRY(at_near_node(part, end_of(table, row, near), own));
    }
    return std::move(writes_);
  }

 private:
  /// For each part, the key of its row so far, or 0.
  using Keys = std::vector<std::uint64_t>;
  /// After so many edges, the rest of a pattern is taken to fit.
  static constexpr env::Cap kEdgesMax{2'048, 2, env::Beyond::kConflicts};

  RowId end_of(TableId table, const table::RowImage& edge, state::Direction end) const {
    return {end_table(reads_.schema_, {reads_.schema_.edge_type(table), true}, end),
            node_at(edge, end)};
  }

  auto lookups_with(std::size_t part, std::uint64_t key) {
    const auto [index, is_new] = lookups_.by_key.try_emplace(part);
    if (is_new) {
      for (std::size_t i = 0; i < lookups_.writes.size(); ++i)
        index->second.emplace_back(key_in(i, part), i);
      std::ranges::sort(index->second);
    }
    return std::ranges::equal_range(index->second, key, {},
                                    &std::pair<std::uint64_t, std::size_t>::first);
  }

  std::uint64_t key_in(std::size_t lookup, std::size_t part) const {
    const auto has_keys = [](const PatternPart& each) { return !each.keys.empty(); };
    const auto column = std::ranges::count_if(std::span(shape_.parts).first(part), has_keys);
    return lookups_.keys[(lookup * shape_.width()) + static_cast<std::size_t>(column)];
  }

  bool fits(std::size_t part, TableId table, const table::RowImage& row, Keys& keys) {
    const auto key = reads_.tables_.at(table).key_of(row, shape_.parts[part], reads_.salt_);
    keys[part] = key.value_or(0);
    return key && (shape_.parts[part].keys.empty() || !lookups_with(part, *key).empty());
  }

  Result<bool> fits(std::size_t part, const RowId& id, Keys& keys) {
    BRAID_ASSIGN(const MaybeRow row, version_.row(id.first, id.second));
    return row && fits(part, id.first, *row, keys);
  }

  void accept(const Keys& keys) {
    std::optional<std::size_t> rarest;
    for (std::size_t part = 0; part < keys.size(); ++part) {
      if (keys[part] != 0 && (!rarest || lookups_with(part, keys[part]).size() <
                                             lookups_with(*rarest, keys[*rarest]).size()))
        rarest = part;
    }
    if (!rarest) return writes_.insert(lookups_.writes.begin(), lookups_.writes.end());
    for (const auto& [key, lookup] : lookups_with(*rarest, keys[*rarest])) {
      bool has_all = true;
      for (std::size_t part = 0; part < keys.size(); ++part)
        has_all = has_all && (keys[part] == 0 || key_in(lookup, part) == keys[part]);
      if (has_all) writes_.insert(lookups_.writes[lookup]);
    }
  }

  /// Visits the edges at a node that fit a part, with their other nodes.
  Status visit_edges(std::size_t part, const RowId& node, bool is_near, const Keys& keys,
                     const std::function<Status(const RowId&, Keys&)>& visit) {
    for (const schema::EdgeType& type : reads_.schema_.edge_types()) {
      for (const state::Direction near : near_ends(shape_.parts[part])) {
        const state::Direction end = is_near ? near : opposite(near);
        if (end_table(reads_.schema_, {&type, true}, end) != node.first) continue;
        BRAID_ASSIGN(const auto ids, version_.edges(type.id, node.second, end));
        for (const std::string& id : ids) {
          BRAID_TRY(reads_.store_.step_row());
          if (++edges_ > kEdgesMax()) {
            accept(keys);
            return Unit{};
          }
          Keys own = keys;
          BRAID_ASSIGN(const MaybeRow edge, version_.row(type.id, id));
          if (edge && fits(part, type.id, *edge, own))
            BRAID_TRY(visit(end_of(type.id, *edge, opposite(end)), own));
        }
      }
    }
    return Unit{};
  }

  /// The node fits the part.
  Status from_node(std::size_t part, const RowId& node, const Keys& keys) {
    if (part > 0 && is_repeated_part(shape_.parts[part - 1]))
      return at_near_node(part - 1, node, keys);
    if (part > 0) {
      return visit_edges(part - 1, node, false, keys, [&](const RowId& near, const Keys& own) {
        return at_near_node(part - 1, near, own);
      });
    }
    // A scan relies on the rows that it saw.
    if (is_after_ && shape_.parts[0].keys.empty() && (shape_.flags & PatternShape::kCounted) == 0) {
      BRAID_ASSIGN(const MaybeRow seen, reads_.before_.row(node.first, node.second));
      if (!seen || !reads_.tables_.at(node.first).key_of(*seen, shape_.parts[0], reads_.salt_))
        return Unit{};
    }
    accept(keys);
    return Unit{};
  }

  /// The node is before an edge that fits the part.
  Status at_near_node(std::size_t part, const RowId& start, const Keys& keys) {
    std::set<RowId> seen{start};
    for (std::vector<RowId> open{start}; !open.empty();) {
      const RowId node = std::move(open.back());
      open.pop_back();
      Keys own = keys;
      BRAID_ASSIGN(const bool is_start, fits(part - 1, node, own));
      if (is_start) BRAID_TRY(from_node(part - 1, node, own));
      if (!is_repeated_part(shape_.parts[part])) break;
      BRAID_TRY(visit_edges(part, node, false, keys, [&](const RowId& near, const Keys&) -> Status {
        if (seen.insert(near).second) open.push_back(near);
        return Unit{};
      }));
    }
    return Unit{};
  }

  Status to_first_edge(const RowId& node, const Keys& keys) {
    if (is_repeated_part(shape_.parts[1])) return from_node(0, node, keys);
    return visit_edges(1, node, true, keys, [&](const RowId& far, Keys& own) -> Status {
      BRAID_ASSIGN(const bool leads_on, fits(2, far, own));
      return leads_on ? from_node(0, node, own) : Unit{};
    });
  }

  const ChangedReads& reads_;
  const PatternShape& shape_;
  Lookups& lookups_;
  const GraphVersion& version_;
  bool is_after_;
  std::size_t edges_ = 0;
  std::set<std::size_t> writes_;
};

GraphVersion version_of_commit(const history::CommitView& view) {
  const auto input = std::make_shared<CommitInput>(view);
  return {[input](TableId table, const std::string& id) { return input->row(table, id); },
          [input](TableId edges, const std::string& node, state::Direction end) {
            return end == state::Direction::kOut ? input->edges_from(edges, node)
                                                 : input->edges_to(edges, node);
          }};
}

ChangedReads::ChangedReads(const history::Store& store, const schema::Schema& schema,
                           const NamedTables& tables, const SideFootprints& readers,
                           GraphVersion before, GraphVersion after)
    : store_(store),
      schema_(schema),
      tables_(tables),
      salt_(table::content_hash_salt(store.graph)),
      before_(std::move(before)),
      after_(std::move(after)) {
  for (std::size_t write = 0; write < readers.writes().size(); ++write) {
    if (readers.writes()[write].is_reverted) continue;
    for (const table::PatternReads& pattern : readers.writes()[write].footprint.patterns) {
      Lookups& lookups = shapes_[pattern.shape];
      const std::size_t width = pattern.shape.width();
      lookups.keys.insert(lookups.keys.end(), pattern.keys.begin(), pattern.keys.end());
      lookups.writes.insert(lookups.writes.end(), width == 0 ? 1 : pattern.keys.size() / width,
                            write);
    }
  }
}

Status ChangedReads::find(TableId table, const table::RowImage* before,
                          const table::RowImage* after,
                          const std::function<Status(const ChangedRead&)>& visit) {
  const NamedTable& names = tables_.at(table);
  const bool is_edge = schema_.edge_type(table) != nullptr;
  const auto differences =
      before && after ? names.differences(before, after) : std::vector<table::CellName>();
  const bool has_moved = std::ranges::binary_search(differences, table::kEndsCell);
  for (auto& [shape, lookups] : shapes_) {
    for (std::size_t at = is_edge ? 1 : 0; at < shape.parts.size(); at += 2) {
      const PatternPart& part = shape.parts[at];
      const std::array keys{before ? names.key_of(*before, part, salt_) : std::nullopt,
                            after ? names.key_of(*after, part, salt_) : std::nullopt};
      ChangedRead read{0, &shape, &part};
      for (std::size_t i = 0; keys[0] == keys[1] && !has_moved && i < differences.size(); ++i) {
        if ((part.flags & PatternPart::kReadsAll) != 0 ||
            std::ranges::count(part.reads, differences[i]) > 0)
          read.cells.push_back(differences[i]);
      }
      if (keys[0] == keys[1] && !has_moved && read.cells.empty()) continue;
      const bool starts = at == ((shape.flags & PatternShape::kOfEdges) != 0 ? 1 : 0);
      for (const bool is_after : {false, true}) {
        const std::optional<std::uint64_t>& key = keys[is_after ? 1 : 0];
        if (!key || (is_after && !read.cells.empty())) continue;
        BRAID_ASSIGN(const std::set<std::size_t> writes,
                     Walk(*this, shape, lookups, is_after)
                         .writes_at(at, table, is_after ? *after : *before));
        read.lookup = starts && read.cells.empty() ? lookup_digest(part, *key) : 0;
        for (const std::size_t write : writes) {
          read.write = write;
          BRAID_TRY(visit(read));
        }
      }
    }
  }
  return Unit{};
}

}  // namespace braid::merge
