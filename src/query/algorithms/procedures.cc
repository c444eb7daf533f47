// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/procedures.h"

#include <algorithm>
#include <memory>
#include <numeric>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "query/algorithms/algorithms.h"
#include "query/algorithms/dijkstra.h"
#include "query/algorithms/path_search.h"
#include "query/algorithms/similarity.h"
#include "query/algorithms/statement_team.h"
#include "query/algorithms/subgraph.h"
#include "query/datum/compare.h"
#include "query/runtime/context.h"

namespace braid::algorithms {
namespace {

using datum::Datum;
using datum::Type;

constexpr Algorithm kOnePath = {Kind::shortest_path,    "algo.shortestPath", "distance", true, true,
                                {"direction", "weight"}};
constexpr Algorithm kAllPaths = {
    Kind::shortest_path, "algo.shortestPaths", "distance", true, true, {"direction", "weight"}};
// clang-format off
constexpr Algorithm kPairAlgorithms[] = {
    {Kind::nearest_neighbors, "algo.knn", "similarity", true, false,
     {"property", "metric", "topK", "cutoff"}},
    {Kind::node_similarity, "algo.nodeSimilarity", "similarity", true, false,
     {"direction", "weight", "metric", "topK", "cutoff"}},
};
// clang-format on

/// The options that decide which subgraph a call reads.
Datum without_sources(const Datum& given) {
  if (given.is_null() || given.find("sources") == nullptr) return given;
  Datum::Map entries = given.entries();
  std::erase_if(entries, [](const auto& entry) { return entry.first == "sources"; });
  return Datum::map(std::move(entries));
}

/// Keeps the subgraph between input rows, until the options or the graph change.
class AlgorithmCursor : public runtime::ProcedureCursor {
 public:
  AlgorithmCursor(const Algorithm& algorithm, runtime::Context& context)
      : algorithm_(algorithm), context_(context), memory_(context.budget) {}

 protected:
  /// Returns whether the results of the last call are outdated.
  Result<bool> refresh(const Datum& given) {
    const Datum earlier = given_;
    const bool is_same_graph = context_.graph.changes().version == version_ && subgraph_;
    if (!has_changed(given) && subgraph_) return false;
    BRAID_ASSIGN(options_, parse_options(algorithm_, given));
    if (!is_same_graph ||
        !std::is_eq(datum::order(without_sources(given), without_sources(earlier)))) {
      subgraph_.reset();
      BRAID_ASSIGN(subgraph_, Subgraph::read(context_.graph, algorithm_.kind, options_,
                                             *StatementTeam(context_)));
    }
    options_.direction = subgraph_->direction();
    return true;
  }
  /// Whether the options or the graph differ from those of the last call.
  bool has_changed(const Datum& given) {
    const std::uint64_t version = context_.graph.changes().version;
    const bool is_same = version == version_ && std::is_eq(datum::order(given, given_));
    given_ = given;
    version_ = version;
    return !is_same;
  }
  /// kNoElement for null. `find` takes an element id.
  template <class Find>
  Result<Element> resolve(const Datum& value, std::string_view argument, const Find& find) const {
    if (value.is_null()) return runtime::kNoElement;
    if (value.is(Type::node)) return value.bits();
    if (!value.is(Type::string)) {
      return datum::wrong_type(fmt::format("`{}` of {}()", argument, algorithm_.procedure),
                               "a Node or its element id", value);
    }
    BRAID_ASSIGN(const Element found, find(value.text()));
    if (found != runtime::kNoElement) return found;
    return datum::invalid_argument(fmt::format(
        "the {} `{}` is not among the selected nodes; pass a node or its elementId(){}", argument,
        value.text(),
        context_.graph.schema().is_schemaless() ? "" : ", which has the form 'Type:id'"));
  }
  /// kNoVertex for null, and for a node that is not selected.
  Result<Vertex> resolve_source(const Datum& value, const char* name = "source") const {
    const SelectedNodes& nodes = subgraph_->nodes();
    const auto find = [&nodes](std::string_view id) -> Result<Element> {
      const Vertex vertex = nodes.find(id);
      return vertex == kNoVertex ? runtime::kNoElement : nodes.elements()[vertex];
    };
    BRAID_ASSIGN(const Element given, resolve(value, name, find));
    return given == runtime::kNoElement ? kNoVertex : nodes.vertex_of(given);
  }
  Datum node(Vertex vertex) const {
    return Datum::packed(Type::node, subgraph_->nodes().elements()[vertex]);
  }

  const Algorithm& algorithm_;
  runtime::Context& context_;
  Options options_;
  std::unique_ptr<const Subgraph> subgraph_;
  /// For the results.
  datum::Reservation memory_;
  std::size_t next_ = 0;

 private:
  Datum given_;
  std::uint64_t version_ = 0;
};

class NodeValueCursor final : public AlgorithmCursor {
 public:
  using AlgorithmCursor::AlgorithmCursor;

  Status start(const Datum::List& arguments) override {
    next_ = 0;
    BRAID_ASSIGN(const bool is_fresh, refresh(arguments.back()));
    if (is_fresh) values_ = {};
    return values_.size() == 0 ? compute(*StatementTeam(context_)) : Status(Unit{});
  }
  Result<bool> next(Datum::List& row) override {
    if (next_ == values_.size()) return false;
    row[0] = node(static_cast<Vertex>(next_));
    row[1] = values_[next_];
    if (algorithm_.kind == Kind::leiden) {
      Datum::List communities;
      for (std::size_t level = 0; level < levels_.size(); ++level)
        communities.push_back(Datum::integer(offsets_[level] + levels_[level][next_]));
      row[2] = Datum::list(std::move(communities));
    }
    ++next_;
    return true;
  }

 private:
  Status compute(const Team& team) {
    const Digraph& graph = subgraph_->digraph();
    Budget& budget = context_.budget;
    BRAID_TRY(memory_.resize(sizeof(std::int64_t) * graph.size()));
    switch (algorithm_.kind) {
      case Kind::page_rank: return compute_page_rank(team);
      case Kind::weak_components: return keep(weak_components(graph, budget));
      case Kind::strong_components: return keep(strong_components(graph, budget));
      case Kind::louvain: return keep_levels(louvain(graph, {}, options_, team));
      case Kind::leiden: return keep_levels(leiden(graph, {}, options_, team));
      case Kind::triangle_count: return keep(count_triangles(graph, team));
      case Kind::core_number: return keep(core_numbers(graph, budget));
      case Kind::degree: return keep<double>(weighted_degrees(graph));
      case Kind::clustering: {
        BRAID_ASSIGN(const auto triangles, count_triangles(graph, team));
        return keep<double>(clustering(graph, triangles, options_.is_directed ? 2 : 1));
      }
      case Kind::label_propagation: {
        BRAID_ASSIGN(auto labels,
                     propagate_labels(graph, all_vertices(graph.size()), {}, options_, team));
        renumber_groups(labels.values);
        return keep<Vertex>(std::move(labels.values));
      }
      default: break;
    }
    BRAID_ASSERT(algorithm_.kind == Kind::betweenness);
    return keep(betweenness(graph, options_, team));
  }

  Status compute_page_rank(const Team& team) {
    const Digraph& graph = subgraph_->digraph();
    if (options_.sources.is_null()) return keep(page_rank(graph, {}, options_, team));
    BRAID_TRY(memory_.grow(sizeof(double) * graph.size()));
    std::vector<double> restarts(graph.size());
    for (const Datum& item : options_.sources.elements()) {
      BRAID_ASSIGN(const WeightedSource given, weighted_source(item, "sources"));
      BRAID_ASSIGN(const Vertex source, resolve_source(given.node, "sources"));
      if (source != kNoVertex) restarts[source] += given.weight;
    }
    const double total = std::accumulate(restarts.begin(), restarts.end(), 0.0);
    if (total == 0) return Unit{};
    for (double& share : restarts) share /= total;
    return keep(page_rank(graph, restarts, options_, team));
  }

  Status keep_levels(Result<Hierarchy> found) {
    if (!found) return found.error();
    const std::vector<Vertex>& last = found->levels.back();
    offsets_ = found->offsets(last.empty() ? 0 : std::int64_t{std::ranges::max(last)} + 1);
    levels_ = std::move(found->levels);
    BRAID_TRY(memory_.grow(sizeof(Vertex) * levels_.size() * levels_.back().size()));
    return keep<Vertex>(levels_.back());
  }
  template <class Number>
  Status keep(const Result<std::vector<Number>>& numbers) {
    if (!numbers) return numbers.error();
    values_.reserve(numbers->size());
    for (const Number number : *numbers) {
      values_.push_back(algorithm_.is_float ? Datum::real(static_cast<double>(number))
                                            : Datum::integer(static_cast<std::int64_t>(number)));
    }
    return Unit{};
  }

  datum::Column values_;
  std::vector<std::vector<Vertex>> levels_;
  std::vector<std::int64_t> offsets_;
};

class PairCursor final : public AlgorithmCursor {
 public:
  using AlgorithmCursor::AlgorithmCursor;

  Status start(const Datum::List& arguments) override {
    next_ = 0;
    BRAID_ASSIGN(const bool is_fresh, refresh(arguments.back()));
    if (!is_fresh) return Unit{};
    pairs_ = {};
    const StatementTeam team(context_);
    BRAID_ASSIGN(Similarities found,
                 algorithm_.kind == Kind::nearest_neighbors
                     ? by_property(*team)
                     : node_similarity(subgraph_->digraph(), options_, {}, *team));
    pairs_ = std::move(found.pairs);
    return memory_.resize(sizeof(SimilarPair) * pairs_.size());
  }
  Result<bool> next(Datum::List& row) override {
    if (next_ == pairs_.size()) return false;
    const SimilarPair& pair = pairs_[next_++];
    row = {node(pair.first), node(pair.second), Datum::real(pair.similarity)};
    return true;
  }

 private:
  /// Only the nodes that have the property are compared.
  Result<Similarities> by_property(const Team& team) {
    const std::vector<Element>& elements = subgraph_->nodes().elements();
    const auto id_of = [&](std::size_t vertex) {
      return std::string(context_.graph.element_id(elements[vertex]).text());
    };
    NodeColumn column;
    std::vector<Vertex> vertices;
    const auto add = [&](std::size_t vertex, const Datum& value) -> Status {
      if (value.is_null()) return Unit{};
      if (!column.push_back(value))
        return not_numeric(*options_.property, id_of(vertex), column, value);
      vertices.push_back(static_cast<Vertex>(vertex));
      return memory_.resize(column.bytes() + (sizeof(Vertex) * vertices.capacity()));
    };
    BRAID_TRY(read_property(context_.graph, Type::node, elements, *options_.property, add));
    if (vertices.empty() && !elements.empty()) {
      return datum::invalid_argument(fmt::format("none of the selected nodes has the property `{}`",
                                                 *options_.property))
          .with("option", "property");
    }
    const Feature feature{&column, options_.measure};
    BRAID_TRY(check_feature(feature, *options_.property,
                            [&](Vertex position) { return id_of(vertices[position]); }));
    BRAID_ASSIGN(Similarities found, nearest_neighbors({&feature, 1}, options_, team));
    for (SimilarPair& pair : found.pairs)
      pair = {vertices[pair.first], vertices[pair.second], pair.similarity};
    return found;
  }

  std::vector<SimilarPair> pairs_;
};

class PathCursor final : public AlgorithmCursor {
 public:
  using AlgorithmCursor::AlgorithmCursor;

  Status start(const Datum::List& arguments) override {
    next_ = 0;
    BRAID_ASSIGN(const bool is_fresh, refresh(arguments.back()));
    const Digraph& graph = subgraph_->digraph();
    if (is_fresh) {
      BRAID_TRY(memory_.resize((Dijkstra::kVertexBytes + sizeof(Element) + sizeof(Vertex)) *
                               graph.size()));
      search_.emplace(graph.size());
      reached_.clear();
    }
    BRAID_ASSIGN(const Vertex source, resolve_source(arguments[0]));
    if (source == kNoVertex) {
      next_ = reached_.size();
    } else if (reached_.empty() || search_->reached().front() != source) {
      BRAID_ASSIGN(reached_, shortest_paths(graph, source, {}, *search_, context_.budget));
      std::ranges::sort(reached_);
      if (algorithm_.kind == Kind::shortest_path) subgraph_->find_tree_edges(*search_, edges_);
    }
    return Unit{};
  }
  Result<bool> next(Datum::List& row) override {
    if (next_ == reached_.size()) return false;
    const Vertex target = reached_[next_++];
    row[0] = node(target);
    row[1] = Datum::real(search_->distance(target));
    if (algorithm_.kind == Kind::shortest_path) row[2] = path_to(target);
    return true;
  }

 private:
  Datum path_to(Vertex target) const {
    Datum::List elements = {node(target)};
    for (Vertex at = target; search_->parent(at) != at; at = search_->parent(at)) {
      elements.push_back(Datum::packed(Type::edge, edges_[at]));
      elements.push_back(node(search_->parent(at)));
    }
    std::reverse(elements.begin(), elements.end());
    return Datum::path(std::move(elements));
  }

  std::optional<Dijkstra> search_;
  std::vector<Vertex> reached_;
  /// The edge from the parent of each vertex.
  std::vector<Element> edges_;
};

class OnePathCursor final : public AlgorithmCursor {
 public:
  using AlgorithmCursor::AlgorithmCursor;

  Status start(const Datum::List& arguments) override {
    found_.reset();
    if (has_changed(arguments.back())) search_.reset();
    if (search_ == nullptr) {
      BRAID_ASSIGN(Options options, parse_options(algorithm_, arguments.back()));
      BRAID_ASSIGN(search_, PathSearch::open(context_.graph, std::move(options)));
    }
    const auto find = [this](std::string_view id) { return search_->node_with_id(id); };
    BRAID_ASSIGN(const Element source, resolve(arguments[0], "source", find));
    BRAID_ASSIGN(const Element target, resolve(arguments[1], "target", find));
    BRAID_ASSIGN(found_, search_->find(source, target));
    return Unit{};
  }
  Result<bool> next(Datum::List& row) override {
    if (!found_) return false;
    row = {found_->path.elements().back(), Datum::real(found_->distance), found_->path};
    found_.reset();
    return true;
  }

 private:
  std::unique_ptr<PathSearch> search_;
  std::optional<PathSearch::Found> found_;
};

/// `algorithm` has static storage duration.
runtime::BuiltInProcedure procedure_of(const Algorithm& algorithm) {
  runtime::BuiltInProcedure procedure;
  procedure.name = algorithm.procedure;
  if (algorithm.takes_source) procedure.arguments.push_back({"source"});
  if (&algorithm == &kOnePath) procedure.arguments.push_back({"target"});
  procedure.required_arguments = procedure.arguments.size();
  procedure.arguments.push_back({"options", Type::map});
  procedure.results.push_back({"node", Type::node});
  const bool has_pairs = algorithm.kind >= Kind::nearest_neighbors;
  if (has_pairs) procedure.results.push_back({"other", Type::node});
  procedure.results.push_back(
      {std::string(algorithm.result), algorithm.is_float ? Type::real : Type::integer});
  if (algorithm.kind == Kind::shortest_path) procedure.results.push_back({"path", Type::path});
  if (algorithm.kind == Kind::leiden) procedure.results.push_back({"levels", Type::list});
  procedure.open = [&algorithm, has_pairs](
                       runtime::Context& context) -> std::unique_ptr<runtime::ProcedureCursor> {
    if (&algorithm == &kOnePath) return std::make_unique<OnePathCursor>(algorithm, context);
    if (algorithm.takes_source) return std::make_unique<PathCursor>(algorithm, context);
    if (has_pairs) return std::make_unique<PairCursor>(algorithm, context);
    return std::make_unique<NodeValueCursor>(algorithm, context);
  };
  return procedure;
}

}  // namespace

std::vector<runtime::BuiltInProcedure> procedures() {
  std::vector<runtime::BuiltInProcedure> all = {procedure_of(kOnePath), procedure_of(kAllPaths)};
  for (const Algorithm& algorithm : kAlgorithms) all.push_back(procedure_of(algorithm));
  for (const Algorithm& algorithm : kPairAlgorithms) all.push_back(procedure_of(algorithm));
  return all;
}

}  // namespace braid::algorithms
