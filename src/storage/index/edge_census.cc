// SPDX-License-Identifier: Apache-2.0
#include "storage/index/edge_census.h"

#include <optional>
#include <unordered_map>

#include "storage/schema/evolution.h"

namespace braid::index {
namespace {

using CensusPlace = CountedGraph::Place;
using NamesId = EdgeCensus::NamesId;
constexpr NamesId kNoNames = UINT32_MAX;

EdgeCensus::Degree& degree_in(EdgeCensus::Degrees& degrees, NamesId type) {
  const auto at = std::ranges::lower_bound(degrees, type, {}, &EdgeCensus::Degree::type);
  return at != degrees.end() && at->type == type ? *at : *degrees.insert(at, {type});
}

/// Numbers the sets of names of a census.
class NameSets {
 public:
  NameSets(std::vector<std::vector<std::string>>& names, const NameFilter& targets)
      : names_(names), targets_(targets) {
    for (const auto& each : std::exchange(names, {})) number_of(each);
  }

  NamesId number_of(const std::vector<std::string>& names) {
    const auto [at, is_new] = numbers_.try_emplace(names, static_cast<NamesId>(names_.size()));
    if (is_new) {
      names_.push_back(names);
      are_targets_.push_back(targets_.admits(names));
    }
    return at->second;
  }
  bool is_target(NamesId labels) const { return are_targets_[labels]; }

 private:
  std::vector<std::vector<std::string>>& names_;
  const NameFilter& targets_;
  std::map<std::vector<std::string>, NamesId> numbers_;
  std::vector<bool> are_targets_;
};

/// Reads one version of the graph.
class CensusGraph {
 public:
  CensusGraph(const ShapeSource& source, const CountedGraph& graph, NameSets& sets,
              std::uint64_t& steps)
      : source_(source), schema_(source.image.schema()), graph_(graph), sets_(sets), steps_(steps) {
    for (const schema::TypeRef type : schema::types_of(schema_))
      tables_.push_back({{schema_, type->id, *graph.rows[tables_.size()]}});
    for (std::size_t i = 0; i < schema_.edge_types().size(); ++i) {
      tables_[schema_.edge_types()[i].from].edge_types[0].push_back(i);
      tables_[schema_.edge_types()[i].to].edge_types[1].push_back(i);
    }
  }

  ShapeReader& reader(std::size_t table) { return tables_[table].reader; }
  Status poll() { return ++steps_ % table::kRowsBetweenAsking == 0 ? source_.may_go_on() : Unit{}; }

  /// Prepares for reading all rows.
  Status load() {
    // The census has no properties of nodes, and a type gives them their labels.
    const std::size_t skipped = schema_.is_schemaless() ? 0 : schema_.node_types().size();
    for (Table& each : std::span(tables_).subspan(skipped)) {
      BRAID_ASSIGN(RowShapes shapes, RowShapes::of(source_, *each.reader.rows().base()));
      each.shapes = std::move(shapes.of_rows);
      each.names.assign(shapes.count, kNoNames);
    }
    for (const Topology::Pointer& each : graph_.topologies) BRAID_TRY(each->stored().unpack());
    return Unit{};
  }

  /// Nothing for a row that must be read singly.
  std::optional<std::uint32_t> shape_at(CensusPlace place) const {
    const Table& own = tables_[place.first];
    if (place.second >= own.shapes.size() || own.reader.rows().delta(place.second) != nullptr)
      return std::nullopt;
    return own.shapes[place.second];
  }

  /// kNoNames unless the row is live.
  Result<NamesId> names_if_live(CensusPlace place) {
    return has_live_row(*graph_.rows[place.first], place.second) ? names_at(place) : kNoNames;
  }
  Result<NamesId> names_at(CensusPlace place) {
    Table& own = tables_[place.first];
    NamesId* known = schema_.is_schemaless() ? nullptr : &own.declared;
    if (const auto shape = known == nullptr ? shape_at(place) : std::nullopt)
      known = &own.names[*shape];
    if (known != nullptr && *known != kNoNames) return *known;
    BRAID_ASSIGN(const ShapeReader::Names* const names, own.reader.labels(place.second));
    const NamesId number = sets_.number_of(*names);
    if (known != nullptr) *known = number;
    return number;
  }

  /// The source and the target of a live edge. Their numbers are kNoRow if they are gone.
  Result<std::array<CensusPlace, 2>> ends_of(CensusPlace edge) const {
    const schema::EdgeType& type = schema_.edge_types()[edge.first - schema_.node_types().size()];
    std::array ends{CensusPlace(type.from, 0), CensusPlace(type.to, 0)};
    const auto appended = graph_.appended_ends.find(edge);
    const table::NumberedRows& rows = *graph_.rows[edge.first];
    for (const std::size_t side : {0U, 1U}) {
      std::string_view id;
      if (appended != graph_.appended_ends.end()) {
        ends[side].second = appended->second[side];
        continue;
      }
      if (const table::RowImage* const delta = rows.delta(edge.second)) {
        id = side == 0 ? delta->src : delta->dst;
      } else {
        const table::RowBlock& block = rows.base()->block_of(edge.second);
        BRAID_ASSIGN(id, block.end_id(edge.second - block.first, side == 0));
      }
      ends[side].second = graph_.rows[ends[side].first]->find(id);
    }
    return ends;
  }

  /// Calls `visit(edge, other end)`. Requires: a live node.
  template <class Visit>
  Status for_each_edge(CensusPlace node, state::Direction direction, const Visit& visit) {
    const bool is_out = direction == state::Direction::kOut;
    for (const std::size_t i : tables_[node.first].edge_types[is_out ? 0 : 1]) {
      const std::size_t others = is_out ? schema_.edge_types()[i].to : schema_.edge_types()[i].from;
      const std::size_t edges = schema_.node_types().size() + i;
      BRAID_ASSIGN(const Topology::Range range,
                   graph_.topologies[i]->read(direction, node.second, table::kNoRow, buffer_));
      for (std::size_t at = 0; at < range.edges.size(); ++at) {
        BRAID_TRY(poll());
        BRAID_TRY(visit(CensusPlace(edges, range.edges[at]), CensusPlace(others, range.nodes[at])));
      }
    }
    return Unit{};
  }

  /// Calls `visit(edge, type, labels of the target)` for the edges that leave the node.
  template <class Visit>
  Status add_outgoing(CensusPlace node, EdgeCensus::Degrees& degrees, const Visit& visit) {
    return for_each_edge(node, state::Direction::kOut, [&](auto edge, auto other) -> Status {
      BRAID_ASSIGN(const NamesId type, names_at(edge));
      BRAID_ASSIGN(const NamesId target, names_at(other));
      if (sets_.is_target(target)) ++degree_in(degrees, type).outgoing;
      return visit(edge, type, target);
    });
  }
  Status add_incoming(CensusPlace node, EdgeCensus::Degrees& degrees) {
    return for_each_edge(node, state::Direction::kIn, [&](auto edge, auto) -> Status {
      BRAID_ASSIGN(const NamesId type, names_at(edge));
      ++degree_in(degrees, type).incoming;
      return Unit{};
    });
  }

 private:
  struct Table {
    ShapeReader reader;
    /// Of a node table: the positions of the edge types that leave it, and that reach it.
    std::array<std::vector<std::size_t>, 2> edge_types = {};
    /// After load(): the shape of each row of the fragments, and the names of each shape.
    env::LargeVector<std::uint32_t> shapes = {};
    env::LargeVector<NamesId> names = {};
    NamesId declared = kNoNames;
  };

  const ShapeSource& source_;
  const schema::Schema& schema_;
  const CountedGraph& graph_;
  NameSets& sets_;
  std::uint64_t& steps_;
  std::vector<Table> tables_;
  std::vector<RowNumber> buffer_;
};

class EdgeCounter {
 public:
  EdgeCounter(const ShapeSource& source, const NameFilter& targets, EdgeCensus& out)
      : source_(source),
        out_(out),
        node_tables_(source.image.schema().node_types().size()),
        sets_(out.names, targets),
        now_(source, out.graph, sets_, out.steps) {}

  Status count_all() {
    BRAID_TRY(now_.load());
    out_.hubs.resize(node_tables_);
    EdgeCensus::Degrees degrees;
    for (std::size_t table = 0; table < node_tables_; ++table) {
      for (CensusPlace node(table, 0); node.second < out_.graph.rows[table]->end(); ++node.second) {
        BRAID_TRY(now_.poll());
        BRAID_ASSIGN(const NamesId labels, now_.names_if_live(node));
        if (labels == kNoNames) continue;
        degrees.clear();
        BRAID_TRY(now_.add_outgoing(node, degrees, [&](auto edge, NamesId type, NamesId target) {
          return tally(edge, {type, labels, target});
        }));
        if (!degrees.empty()) BRAID_TRY(now_.add_incoming(node, degrees));
        count_starts(labels, degrees, 1);
      }
    }
    return settle_tallies();
  }

  /// False, and the census is of no use, if it is better to count all rows.
  Result<bool> count_changes(const CountedGraph& graph) {
    CensusGraph before(source_, graph, sets_, out_.steps);
    BRAID_ASSIGN(const auto edges, changed_edges(graph, before));
    if (!edges) return false;
    for (const CensusPlace& edge : *edges) {
      BRAID_TRY(count_edge(before, edge, -1));
      BRAID_TRY(count_edge(now_, edge, 1));
    }
    for (const auto& [node, change] : changes_) BRAID_TRY(count_node(before, node, change));
    return true;
  }

 private:
  /// The type of an edge, and the labels of its ends.
  using Connection = std::array<NamesId, 3>;
  /// Edges that count alike: their table and shape, and the labels of their ends.
  using TallyKey = std::array<std::uint32_t, 4>;
  struct TallyKeyHash {
    std::size_t operator()(const TallyKey& key) const {
      return (((((std::size_t{key[0]} * 8191) + key[1]) * 8191) + key[2]) * 8191) + key[3];
    }
  };
  struct Tally {
    NamesId type = 0;
    RowNumber example = 0;
    std::int64_t count = 0;
  };

  Status add(CensusGraph& graph, CensusPlace edge, const Connection& key, std::int64_t count) {
    const auto group = out_.connections.try_emplace(key).first;
    BRAID_TRY(group->second.add(graph.reader(edge.first), edge.second, count));
    if (group->second.count == 0) out_.connections.erase(group);  // I10
    return graph.poll();
  }

  Status tally(CensusPlace edge, const Connection& key) {
    constexpr std::size_t kTalliesMax = 16'384;
    const std::optional<std::uint32_t> shape = now_.shape_at(edge);
    if (!shape) return add(now_, edge, key, 1);
    const TallyKey alike{static_cast<std::uint32_t>(edge.first), *shape, key[1], key[2]};
    ++tallies_.try_emplace(alike, Tally{key[0], edge.second}).first->second.count;
    return tallies_.size() < kTalliesMax ? Status(Unit{}) : settle_tallies();
  }

  Status settle_tallies() {
    for (const auto& [key, each] : std::exchange(tallies_, {}))
      BRAID_TRY(add(now_, {key[0], each.example}, {each.type, key[2], key[3]}, each.count));
    return Unit{};
  }

  void count_starts(NamesId labels, const EdgeCensus::Degrees& degrees, std::int64_t sign) {
    for (const EdgeCensus::Degree& degree : degrees) {
      if (degree.outgoing == 0) continue;
      const auto at = out_.starts.try_emplace({labels, degree.type}).first;
      at->second.with_several += degree.outgoing > 1 ? sign : 0;
      at->second.incoming += sign * degree.incoming;
      at->second.nodes += sign;
      if (at->second.nodes == 0) out_.starts.erase(at);  // I10
    }
  }

  /// They include the edges of the nodes whose labels differ, which it adds to `changes_`.
  Result<std::optional<std::vector<CensusPlace>>> changed_edges(const CountedGraph& graph,
                                                                CensusGraph& before) {
    std::uint64_t all = 0;
    for (const auto& rows : graph.rows) all += rows->end();
    std::uint64_t work = 0;
    const auto is_too_much = [&](std::uint64_t rows) {
      return is_recount_cheaper(work += rows, all / 4) && !out_.graph.topologies.empty();
    };
    std::vector<CensusPlace> edges;
    for (std::size_t table = 0; table < graph.rows.size(); ++table) {
      const table::NumberedRows& rows = *out_.graph.rows[table];
      const auto changed = differing_rows(rows, *graph.rows[table]);
      if (!changed || is_too_much(changed->size()) ||
          (table < node_tables_ && !rows.keeps_numbers_of(*graph.rows[table])))
        return std::nullopt;
      for (const RowNumber row : *changed) {
        if (table >= node_tables_) {
          edges.emplace_back(table, row);
          continue;
        }
        const std::size_t known = edges.size();
        BRAID_TRY(note_relabelled(before, {table, row}, edges));
        if (is_too_much(edges.size() - known)) return std::nullopt;
      }
    }
    std::ranges::sort(edges);
    edges.erase(std::ranges::unique(edges).begin(), edges.end());
    return std::optional(std::move(edges));
  }

  Status note_relabelled(CensusGraph& before, CensusPlace node, std::vector<CensusPlace>& edges) {
    BRAID_ASSIGN(const NamesId was, before.names_if_live(node));
    BRAID_ASSIGN(const NamesId is, now_.names_if_live(node));
    if (was == is || was == kNoNames) return now_.poll();
    changes_.try_emplace(node);
    for (const auto direction : {state::Direction::kOut, state::Direction::kIn}) {
      BRAID_TRY(before.for_each_edge(node, direction, [&](CensusPlace edge, CensusPlace) {
        edges.push_back(edge);
        return Status(Unit{});
      }));
    }
    return Unit{};
  }

  Status count_edge(CensusGraph& graph, CensusPlace edge, std::int64_t sign) {
    BRAID_ASSIGN(const NamesId type, graph.names_if_live(edge));
    if (type == kNoNames) return Unit{};
    BRAID_ASSIGN(const auto ends, graph.ends_of(edge));
    BRAID_ASSIGN(const NamesId source, graph.names_if_live(ends[0]));
    BRAID_ASSIGN(const NamesId target, graph.names_if_live(ends[1]));
    // A statement may delete a node before its edges.
    if (source == kNoNames || target == kNoNames) return Unit{};
    if (sets_.is_target(target)) degree_in(changes_[ends[0]], type).outgoing += sign;
    degree_in(changes_[ends[1]], type).incoming += sign;
    return add(graph, edge, {type, source, target}, sign);
  }

  Status count_node(CensusGraph& before, CensusPlace node, const EdgeCensus::Degrees& change) {
    constexpr std::int64_t kHubEdgesMin = 64;
    BRAID_ASSIGN(const NamesId was, before.names_if_live(node));
    BRAID_ASSIGN(const NamesId is, now_.names_if_live(node));
    const auto is_zero = [](const auto& each) { return each.outgoing == 0 && each.incoming == 0; };
    if (was == is && std::ranges::all_of(change, is_zero)) return Unit{};
    auto& hubs = out_.hubs[node.first];
    EdgeCensus::Degrees degrees;
    if (hubs[node.second] != nullptr) {
      degrees = *hubs[node.second];
    } else if (was != kNoNames) {
      BRAID_TRY(before.add_outgoing(node, degrees, [](auto...) { return Status(Unit{}); }));
      BRAID_TRY(before.add_incoming(node, degrees));
    }
    count_starts(was, degrees, -1);
    for (const EdgeCensus::Degree& each : change) {
      EdgeCensus::Degree& own = degree_in(degrees, each.type);
      own.outgoing += each.outgoing;
      own.incoming += each.incoming;
    }
    count_starts(is, degrees, 1);
    std::int64_t edges = 0;
    for (const EdgeCensus::Degree& each : degrees) edges += each.outgoing + each.incoming;
    if (edges >= kHubEdgesMin || hubs[node.second] != nullptr)
      hubs.set(node.second, std::make_shared<const EdgeCensus::Degrees>(std::move(degrees)));
    return Unit{};
  }

  const ShapeSource& source_;
  EdgeCensus& out_;
  const std::size_t node_tables_;
  NameSets sets_;
  CensusGraph now_;
  std::unordered_map<TallyKey, Tally, TallyKeyHash> tallies_;
  /// What the changed edges add to the degrees of each node.
  std::map<CensusPlace, EdgeCensus::Degrees> changes_;
};

}  // namespace

Result<EdgeCensus::Pointer> EdgeCensus::of(const ShapeSource& source, const NameFilter& targets,
                                           CountedGraph graph, const Pointer& earlier) {
  constexpr std::size_t kEntryBytes = 96;
  if (earlier != nullptr && earlier->graph.rows == graph.rows) return earlier;
  auto out =
      earlier != nullptr ? std::make_shared<EdgeCensus>(*earlier) : std::make_shared<EdgeCensus>();
  out->graph = std::move(graph);
  out->steps = 0;
  if (earlier == nullptr) {
    BRAID_TRY(EdgeCounter(source, targets, *out).count_all());
  } else {
    BRAID_ASSIGN(const bool is_counted,
                 EdgeCounter(source, targets, *out).count_changes(earlier->graph));
    if (!is_counted) return of(source, targets, std::move(out->graph), nullptr);
  }
  for (const auto& rows : out->graph.rows) BRAID_TRY(rows->base()->damage());
  std::size_t bytes = kEntryBytes * (out->starts.size() + out->graph.rows.size());
  for (const auto& [key, group] : out->connections) bytes += group.memory_bytes();
  for (const std::vector<std::string>& set : out->names) {
    for (const std::string& name : set) bytes += kEntryBytes + name.size();
  }
  out->charge.resize(bytes);
  return Pointer(std::move(out));
}

}  // namespace braid::index
