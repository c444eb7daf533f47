// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/label_estimates.h"

namespace braid::optimizer {
namespace {

using algebra::LabelTest;
using LabelList = std::vector<std::string>;

/// Further types of one step are not sampled.
constexpr std::size_t kSampledTypesMax = 8;

void add_alternative(LabelTest& test, LabelList labels, TableId table, const Context& context) {
  std::ranges::sort(labels, {}, [&](const std::string& label) {
    return std::pair(context.statistics.rows_labelled(table, label), std::string_view(label));
  });
  labels.erase(std::unique(labels.begin(), labels.end()), labels.end());
  test.push_back(std::move(labels));
}

void remove_repeated(LabelTest& test) {
  std::ranges::sort(test);
  test.erase(std::unique(test.begin(), test.end()), test.end());
}

bool admits_labels(const LabelTest& test, const LabelList& labels) {
  const auto has = [&](const std::string& label) { return contains(labels, label); };
  return test.empty() || std::ranges::any_of(test, [&](const LabelList& all) {
           return std::ranges::all_of(all, has);
         });
}

double rows_with_all(TableId table, const LabelList& labels, const Context& context) {
  return labels.empty() ? context.statistics.rows(table)
                        : context.statistics.rows_labelled(table, labels.front());
}

void resolve_node_labels(PatternNode& node, const SlotFacts* facts, TableId table,
                         const Context& context) {
  if (!node.label_choices.empty()) {
    for (const Expression& choice : node.label_choices.front().operands) {
      LabelList labels = node.labels;
      labels.insert(labels.end(), choice.names.begin(), choice.names.end());
      add_alternative(node.required_labels, std::move(labels), table, context);
    }
    remove_repeated(node.required_labels);
  } else if (!node.labels.empty()) {
    add_alternative(node.required_labels, node.labels, table, context);
  }
  node.likely_labels = facts != nullptr && node.required_labels.empty() ? facts->likely_labels
                                                                        : node.required_labels;
  node.rows = rows_passing(table, node.likely_labels, context);
}

/// The fraction of the sample that fits the ends of a step. Adds the labels of those ends to
/// `seen`.
double fitting_fraction(const EdgeSample& sample, const PatternEdge& edge,
                        const std::array<PatternNode*, 2>& ends, std::array<LabelTest, 2>& seen) {
  const std::size_t sides = edge.pattern.direction == algebra::Direction::both ? 2 : 1;
  double fitting = 0;
  for (const auto& labels : sample.labels) {
    for (std::size_t side = 0; side < sides; ++side) {
      if (edge.is_one_hop() && (!admits_labels(ends[0]->required_labels, labels[side]) ||
                                !admits_labels(ends[1]->required_labels, labels[1 - side])))
        continue;
      ++fitting;
      seen[0].push_back(labels[side]);
      seen[1].push_back(labels[1 - side]);
    }
  }
  return fitting / static_cast<double>(sides * sample.labels.size());
}

void assume_labels(PatternNode& node, LabelTest seen, const Context& context) {
  if (!node.required_labels.empty() || seen.empty()) return;
  const TableId table = context.schema.node_types()[0].id;
  LabelTest likely;
  remove_repeated(seen);
  for (LabelList& labels : seen) {
    add_alternative(likely, std::move(labels), table, context);
    likely.back().resize(std::min<std::size_t>(likely.back().size(), 1));
  }
  remove_repeated(likely);
  if (const double rows = rows_passing(table, likely, context); rows < node.rows) {
    node.rows = rows;
    node.likely_labels = std::move(likely);
  }
}

void resolve_edge_types(PatternEdge& edge, Pattern& pattern, const Context& context) {
  const TableId table = context.schema.edge_types()[0].id;
  std::array ends{&pattern.nodes.at(edge.pattern.from), &pattern.nodes.at(edge.pattern.to)};
  if (edge.pattern.direction == algebra::Direction::incoming) std::swap(ends[0], ends[1]);
  std::array<LabelTest, 2> seen;
  bool has_seen_all = edge.pattern.hops_min > 0 && !edge.pattern.path;
  const EdgeSample unknown;
  edge.rows = 0;
  for (const std::string& type : edge.pattern.types) {
    edge.required_types.push_back({type});
    double rows = context.statistics.rows_labelled(table, type);
    const EdgeSample& sample = edge.required_types.size() <= kSampledTypesMax
                                   ? context.statistics.edges_labelled(table, type)
                                   : unknown;
    has_seen_all = has_seen_all && !sample.labels.empty();
    if (!sample.labels.empty()) {
      // Edges that are too rare for the sample are assumed to be one for each node of the larger
      // end.
      const double rare = std::min(rows / static_cast<double>(2 * sample.labels.size()),
                                   std::max(ends[0]->rows, ends[1]->rows));
      rows = std::max(rows * fitting_fraction(sample, edge, ends, seen), rare);
    }
    edge.rows += rows;
    for (std::size_t side = 0; side < 2; ++side)
      edge.degree_squares[side] += rows * (1 + rows * sample.same_end[side]);
  }
  for (std::size_t side = 0; has_seen_all && side < 2; ++side)
    assume_labels(*ends[side], std::move(seen[side]), context);
}

}  // namespace

double rows_passing(TableId table, const LabelTest& test, const Context& context) {
  double rows = test.empty() ? context.statistics.rows(table) : 0;
  for (const LabelList& labels : test) rows += rows_with_all(table, labels, context);
  return std::min(rows, context.statistics.rows(table));
}

std::optional<Distribution> values_passing(TableId table, const LabelTest& test,
                                           const std::string& property, const Context& context) {
  const auto rows_of = [&](const LabelList& labels) {
    return rows_with_all(table, labels, context);
  };
  const auto largest = std::ranges::max_element(test, {}, rows_of);
  if (largest == test.end() || largest->empty()) return std::nullopt;
  return context.statistics.values_labelled(table, largest->front(), property);
}

void resolve_labels(Pattern& pattern, const Scope& scope, const Context& context) {
  for (auto& [slot, node] : pattern.nodes)
    resolve_node_labels(node, scope.find(slot), context.schema.node_types()[0].id, context);
  for (PatternEdge& edge : pattern.edges) {
    if (!edge.pattern.types.empty()) resolve_edge_types(edge, pattern, context);
  }
}

}  // namespace braid::optimizer
