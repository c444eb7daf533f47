// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/procedures.h"

#include <algorithm>
#include <cmath>
#include <memory>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "query/algorithms/algorithms.h"
#include "query/algorithms/path_search.h"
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

/// Keeps the subgraph between input rows, until the options or the graph change.
class AlgorithmCursor : public runtime::ProcedureCursor {
 public:
  AlgorithmCursor(const Algorithm& algorithm, runtime::Context& context)
      : algorithm_(algorithm), context_(context), memory_(context.budget) {}

 protected:
  /// Returns whether it has read the subgraph anew.
  Result<bool> refresh(const Datum& given) {
    if (!has_changed(given) && subgraph_) return false;
    subgraph_.reset();
    BRAID_ASSIGN(const Options options, parse_options(algorithm_, given));
    BRAID_ASSIGN(subgraph_, Subgraph::read(context_.graph, algorithm_.kind, options));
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
  Datum node(Vertex vertex) const { return Datum::packed(Type::node, subgraph_->node(vertex)); }

  const Algorithm& algorithm_;
  runtime::Context& context_;
  std::unique_ptr<const Subgraph> subgraph_;
  /// For the results.
  datum::Reservation memory_;
  Vertex next_ = 0;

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
    return values_.size() == 0 ? compute() : Status(Unit{});
  }
  Result<bool> next(Datum::List& row) override {
    if (next_ == values_.size()) return false;
    row[0] = node(next_);
    row[1] = values_[next_++];
    return true;
  }

 private:
  Status compute() {
    const Digraph& graph = subgraph_->digraph();
    const Options& options = subgraph_->options();
    Budget& budget = context_.budget;
    BRAID_TRY(memory_.resize(sizeof(std::int64_t) * graph.size()));
    switch (algorithm_.kind) {
      case Kind::page_rank: return keep(page_rank(graph, options, budget));
      case Kind::weak_components: return keep(weak_components(graph, budget));
      case Kind::strong_components: return keep(strong_components(graph, budget));
      case Kind::louvain: return keep(louvain(graph, options, budget));
      case Kind::triangle_count: return keep(count_triangles(graph, budget));
      case Kind::core_number: return keep(core_numbers(graph, budget));
      default: break;
    }
    BRAID_ASSERT(algorithm_.kind == Kind::betweenness);
    return keep(betweenness(graph, options, budget));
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
};

class PathCursor final : public AlgorithmCursor {
 public:
  using AlgorithmCursor::AlgorithmCursor;

  Status start(const Datum::List& arguments) override {
    next_ = end_ = 0;
    BRAID_ASSIGN(const bool is_fresh, refresh(arguments.back()));
    if (is_fresh) source_ = kNoVertex;
    const auto find = [this](std::string_view id) -> Result<Element> {
      const Vertex vertex = subgraph_->find(id);
      return vertex == kNoVertex ? runtime::kNoElement : subgraph_->node(vertex);
    };
    BRAID_ASSIGN(const Element given, resolve(arguments[0], "source", find));
    const Vertex source = given == runtime::kNoElement ? kNoVertex : subgraph_->vertex_of(given);
    if (source == kNoVertex) return Unit{};
    const Digraph& graph = subgraph_->digraph();
    if (source != source_) {
      BRAID_TRY(memory_.resize((sizeof(double) + sizeof(Vertex)) * graph.size()));
      BRAID_ASSIGN(tree_, shortest_paths(graph, source, context_.budget));
      source_ = source;
    }
    end_ = graph.size();
    return Unit{};
  }
  Result<bool> next(Datum::List& row) override {
    while (next_ < end_ && std::isinf(tree_.distances[next_])) ++next_;
    if (next_ == end_) return false;
    row[0] = node(next_);
    row[1] = Datum::real(tree_.distances[next_]);
    if (algorithm_.kind == Kind::shortest_path) row[2] = path_to(next_);
    ++next_;
    return true;
  }

 private:
  Datum path_to(Vertex target) const {
    Datum::List elements = {node(target)};
    for (Vertex vertex = target; vertex != source_; vertex = tree_.parents[vertex]) {
      elements.push_back(Datum::packed(Type::edge, subgraph_->edge(tree_.parents[vertex], vertex)));
      elements.push_back(node(tree_.parents[vertex]));
    }
    std::reverse(elements.begin(), elements.end());
    return Datum::path(std::move(elements));
  }

  PathTree tree_;
  Vertex source_ = kNoVertex;
  Vertex end_ = 0;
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
  procedure.results.push_back(
      {std::string(algorithm.result), algorithm.is_float ? Type::real : Type::integer});
  if (algorithm.kind == Kind::shortest_path) procedure.results.push_back({"path", Type::path});
  procedure.open =
      [&algorithm](runtime::Context& context) -> std::unique_ptr<runtime::ProcedureCursor> {
    if (&algorithm == &kOnePath) return std::make_unique<OnePathCursor>(algorithm, context);
    if (algorithm.takes_source) return std::make_unique<PathCursor>(algorithm, context);
    return std::make_unique<NodeValueCursor>(algorithm, context);
  };
  return procedure;
}

}  // namespace

std::vector<runtime::BuiltInProcedure> procedures() {
  std::vector<runtime::BuiltInProcedure> all = {procedure_of(kOnePath), procedure_of(kAllPaths)};
  for (const Algorithm& algorithm : kAlgorithms) all.push_back(procedure_of(algorithm));
  return all;
}

}  // namespace braid::algorithms
