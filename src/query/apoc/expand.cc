// SPDX-License-Identifier: Apache-2.0
// apoc.path.* and apoc.neighbors.*.
#include <algorithm>
#include <unordered_set>

#include "base/util/ascii.h"
#include "query/apoc/path_filters.h"
#include "query/apoc/routine.h"

namespace braid::apoc {
namespace {

using ElementSet = std::unordered_set<Element>;

/// Enumerates the paths from the nodes in the first argument.
class Expansion {
 public:
  explicit Expansion(Routine& call) : call_(call) {}

  Status begin(const Datum& config, bool visits_nodes_once) {
    BRAID_TRY(check_options(
        config,
        {"minLevel", "maxLevel", "relationshipFilter", "labelFilter", "uniqueness", "bfs",
         "filterStartNode", "limit", "optional", "endNodes", "terminatorNodes", "allowlistNodes",
         "denylistNodes", "whitelistNodes", "blacklistNodes", "sequence", "beginSequenceAtStart"}));
    BRAID_TRY(read_sequences(config));
    BRAID_TRY(read_filters(config));
    BRAID_TRY(read_uniqueness(config, visits_nodes_once));
    for (const auto& [name, number] :
         {std::pair("minLevel", &depth_min_), {"maxLevel", &depth_max_}, {"limit", &remaining_}}) {
      BRAID_ASSIGN(const Datum given, option(config, name, Type::integer));
      if (!given.is_null() && given.bits() != -1) *number = given.bits();
    }
    BRAID_ASSIGN(is_breadth_first_, flag(config, "bfs", true));
    BRAID_ASSIGN(const auto nodes, call_.elements_in(call_[0], Type::node));
    std::vector<Hop> starts;
    for (const Element node : nodes) {
      BRAID_TRY(call_.graph.check_exists(node));
      starts.push_back({node});
    }
    return enqueue(starts, 0);
  }

  /// False after the last path.
  Result<bool> advance() {
    while (remaining_ > 0) {
      if (std::exchange(continues_, false)) BRAID_TRY(extend());
      if (waiting_.empty()) break;
      current_ = waiting_.front();
      waiting_.pop_front();
      const Step& step = steps_[current_];
      const Element key = unique_part(step.hop);
      if (scope_ == Scope::global && key != runtime::kNoElement && !seen_.insert(key).second)
        continue;
      BRAID_ASSIGN(const bool is_result, judge(step));
      if (!is_result) continue;
      --remaining_;
      return true;
    }
    return false;
  }

  Datum end_node() const { return node_value(steps_[current_].hop.node); }
  Datum path() const {
    Datum::List out{end_node()};
    for (const Step* step = &steps_[current_]; step->depth > 0; step = &steps_[step->parent]) {
      out.push_back(edge_value(step->hop.edge));
      out.push_back(node_value(steps_[step->parent].hop.node));
    }
    std::ranges::reverse(out);
    return Datum::path(std::move(out));
  }

 private:
  /// Where a node or edge may occur only once.
  enum class Scope : std::uint8_t { none, path, global };
  struct Step {
    Hop hop;
    std::size_t parent = 0;
    std::int64_t depth = 0;
  };

  static Result<std::vector<std::string_view>> steps_of(const Datum& text) {
    return split_sequence(text.is_null() ? "" : text.text());
  }

  Status read_sequences(const Datum& config) {
    BRAID_ASSIGN(const bool begins_at_start, flag(config, "beginSequenceAtStart", true));
    lead_ = begins_at_start ? 0 : 1;
    BRAID_ASSIGN(const Datum edges, option(config, "relationshipFilter", Type::string));
    BRAID_ASSIGN(const Datum labels, option(config, "labelFilter", Type::string));
    BRAID_ASSIGN(const Datum both, option(config, "sequence", Type::string));
    BRAID_ASSIGN(auto edge_steps, steps_of(edges));
    BRAID_ASSIGN(auto label_steps, steps_of(labels));
    BRAID_ASSIGN(const auto steps, steps_of(both));
    if (steps.size() > 1) {
      edge_steps.clear();
      label_steps.clear();
      for (std::size_t i = 0; i < steps.size(); ++i)
        (i % 2 == lead_ ? label_steps : edge_steps).push_back(steps[i]);
    } else if (!steps[0].empty()) {
      return invalid_argument("`sequence` must alternate label and relationship filters");
    }
    for (const std::string_view text : edge_steps) {
      BRAID_ASSIGN(edge_filters_.emplace_back(), parse_edge_filters(text));
    }
    for (const std::string_view text : label_steps) {
      BRAID_ASSIGN(label_filters_.emplace_back(), parse_label_filters(text));
      for (const LabelFilter& filter : label_filters_.back())
        needs_end_label_ |= filter.role == '>' || filter.role == '/';
    }
    return Unit{};
  }

  /// For the edges that continue a path of this length.
  const std::vector<EdgeFilter>& edge_filters_at(std::size_t depth) const {
    if (depth < lead_ || edge_filters_.size() == 1) return edge_filters_[0];
    return edge_filters_[lead_ + (depth - lead_) % (edge_filters_.size() - lead_)];
  }

  /// For the node that ends a path of this length.
  std::span<const LabelFilter> label_filters_at(std::size_t depth) const {
    if (depth < lead_) return {};
    return label_filters_[(depth - lead_) % label_filters_.size()];
  }

  Status read_filters(const Datum& config) {
    BRAID_ASSIGN(filters_start_, flag(config, "filterStartNode", false));
    for (const auto& [name, set] : {std::pair("endNodes", &ends_),
                                    {"terminatorNodes", &terminators_},
                                    {"allowlistNodes", &allowed_},
                                    {"whitelistNodes", &allowed_},
                                    {"denylistNodes", &denied_},
                                    {"blacklistNodes", &denied_}}) {
      BRAID_ASSIGN(const Datum given, option(config, name));
      BRAID_ASSIGN(const auto nodes, call_.elements_in(given, Type::node));
      if (set->empty()) set->insert(nodes.begin(), nodes.end());
    }
    return Unit{};
  }

  Status read_uniqueness(const Datum& config, bool visits_nodes_once) {
    BRAID_ASSIGN(const Datum given, option(config, "uniqueness", Type::string));
    std::string name = given.is_null() ? "relationship_path" : base::lower_case(given.text());
    if (visits_nodes_once) name = "node_global";
    are_nodes_unique_ = name.starts_with("node");
    if (name == "node_global" || name == "relationship_global") scope_ = Scope::global;
    if (name == "node_path" || name == "relationship_path") scope_ = Scope::path;
    if (scope_ != Scope::none || name == "none") return Unit{};
    return Error(ErrorCode::unsupported,
                 "`uniqueness` must be NODE_GLOBAL, NODE_PATH, RELATIONSHIP_GLOBAL, "
                 "RELATIONSHIP_PATH or NONE");
  }

  Element unique_part(const Hop& hop) const { return are_nodes_unique_ ? hop.node : hop.edge; }

  Status enqueue(std::vector<Hop>& hops, std::int64_t depth) {
    constexpr std::uint64_t kStepBytes = 96;
    BRAID_TRY(call_.memory.grow(hops.size() * kStepBytes));
    if (!is_breadth_first_) std::ranges::reverse(hops);
    for (const Hop& hop : hops) {
      waiting_.insert(is_breadth_first_ ? waiting_.end() : waiting_.begin(), steps_.size());
      steps_.push_back({hop, current_, depth});
    }
    return Unit{};
  }

  Status extend() {
    const Step last = steps_[current_];
    std::vector<Hop> hops;
    for (const EdgeFilter& filter : edge_filters_at(static_cast<std::size_t>(last.depth)))
      BRAID_TRY(call_.append_hops(last.hop.node, filter.type, filter.direction, hops));
    if (scope_ == Scope::path) {
      seen_ = {unique_part(last.hop)};
      for (const Step* step = &last; step->depth > 0; step = &steps_[step->parent])
        seen_.insert(unique_part(steps_[step->parent].hop));
      BRAID_TRY(call_.budget.step(seen_.size()));
    }
    std::erase_if(hops, [this](const Hop& hop) { return seen_.contains(unique_part(hop)); });
    call_.sort_hops(hops);
    return enqueue(hops, last.depth + 1);
  }

  /// Of the label filters that the node matches.
  Result<std::string> roles_of(Element node, std::span<const LabelFilter> filters) {
    std::string roles;
    for (const LabelFilter& filter : filters) {
      bool matches = true;
      for (std::size_t i = 0; matches && i < filter.labels.size(); ++i) {
        BRAID_ASSIGN(matches, call_.graph.has_label(node, filter.labels[i]));
      }
      if (matches) roles += filter.role;
    }
    return roles;
  }

  /// Whether the path is a result. Also decides whether it continues.
  Result<bool> judge(const Step& step) {
    const auto filters = label_filters_at(static_cast<std::size_t>(step.depth));
    BRAID_TRY(call_.budget.step(1 + filters.size()));
    const bool needs_label = std::ranges::count(filters, '+', &LabelFilter::role) > 0;
    const bool needs_end_node = !ends_.empty() || !terminators_.empty();
    const bool is_long_enough = step.depth >= depth_min_;
    const Element node = step.hop.node;
    if (step.depth == 0 && !filters_start_) {
      continues_ = depth_max_ > 0;
      return is_long_enough && !needs_end_label_ && !needs_end_node;
    }
    BRAID_ASSIGN(const std::string roles, roles_of(node, filters));
    const auto has = [&roles](char role) { return roles.find(role) != std::string::npos; };
    const bool is_end_node = ends_.contains(node) || terminators_.contains(node);
    if (has('-') || (needs_label && roles.empty()) || denied_.contains(node) ||
        (!allowed_.empty() && !allowed_.contains(node) && !is_end_node))
      return false;
    continues_ =
        step.depth < depth_max_ && !(is_long_enough && (has('/') || terminators_.contains(node)));
    return is_long_enough && (!needs_end_label_ || has('>') || has('/')) &&
           (!needs_end_node || is_end_node);
  }

  Routine& call_;
  // For each step of a sequence that repeats.
  std::vector<std::vector<EdgeFilter>> edge_filters_;
  std::vector<std::vector<LabelFilter>> label_filters_;
  /// The number of edges before the sequences begin: 0 or 1.
  std::size_t lead_ = 0;
  bool needs_end_label_ = false;
  ElementSet ends_, terminators_, allowed_, denied_;
  std::int64_t depth_min_ = 0;
  std::int64_t depth_max_ = INT64_MAX;
  std::int64_t remaining_ = INT64_MAX;
  Scope scope_ = Scope::none;
  bool are_nodes_unique_ = false;
  bool is_breadth_first_ = true;
  bool filters_start_ = false;

  std::deque<Step> steps_;
  std::deque<std::size_t> waiting_;
  ElementSet seen_;
  std::size_t current_ = 0;
  bool continues_ = false;
};

enum class Yield : std::uint8_t { paths, tree, nodes };

Status stream_expansion(Routine& call, const Datum& config, Yield yield) {
  const auto expansion = std::make_shared<Expansion>(call);
  BRAID_TRY(expansion->begin(config, yield != Yield::paths));
  BRAID_ASSIGN(bool owes_row, flag(config, "optional", false));
  call.stream = [=](Datum::List& row) mutable -> Result<bool> {
    BRAID_ASSIGN(const bool is_found, expansion->advance());
    row[0] = !is_found               ? Datum()
             : yield == Yield::nodes ? expansion->end_node()
                                     : expansion->path();
    return std::exchange(owes_row, false) || is_found;
  };
  return Unit{};
}

template <Yield What>
Status expand_by_config(Routine& call) {
  return stream_expansion(call, call[1], What);
}

Status expand_by_arguments(Routine& call) {
  const Datum config = Datum::map({{"relationshipFilter", call[1]},
                                   {"labelFilter", call[2]},
                                   {"minLevel", call[3]},
                                   {"maxLevel", call[4]}});
  return stream_expansion(call, config, Yield::paths);
}

template <bool IsExact>
Status find_neighbors(Routine& call) {
  const Datum distance = call[2].is_null() ? Datum::integer(1) : call[2];
  if (distance.as_real() < 1 || call[1].is_null() || call[1].text().empty()) return Unit{};
  if (call[1].text().find(',') != std::string_view::npos)
    return Error(ErrorCode::unsupported, "only apoc.path.* takes a sequence; join types with |");
  const Datum config = Datum::map({{"relationshipFilter", call[1]},
                                   {"minLevel", IsExact ? distance : Datum::integer(1)},
                                   {"maxLevel", distance}});
  return stream_expansion(call, config, Yield::nodes);
}

Status collect_subgraph(Routine& call) {
  Expansion expansion(call);
  BRAID_TRY(expansion.begin(call[1], /*visits_nodes_once=*/true));
  Datum::List nodes;
  ElementSet members;
  while (true) {
    BRAID_ASSIGN(const bool is_found, expansion.advance());
    if (!is_found) break;
    members.insert(nodes.emplace_back(expansion.end_node()).bits());
  }
  Datum::List edges;
  for (const Datum& node : nodes) {
    std::vector<Hop> hops;
    BRAID_TRY(call.append_hops(node.bits(), {}, Direction::outgoing, hops));
    std::erase_if(hops, [&members](const Hop& hop) { return !members.contains(hop.node); });
    call.sort_hops(hops);
    BRAID_TRY(call.budget.admit(edges.size() + hops.size(), sizeof(Datum)));
    for (const Hop& hop : hops) edges.push_back(edge_value(hop.edge));
  }
  return call.emit({Datum::list(std::move(nodes)), Datum::list(std::move(edges))});
}

}  // namespace

Procedures expand_procedures() {
  using Fields = std::vector<algebra::ProcedureSignature::Field>;
  const Fields configured = {{"startNode"}, {"config", Type::map}};
  // Type::real admits any number, and JavaScript sends floats.
  const Fields listed = {{"startNode"},
                         {"relFilter", Type::string},
                         {"labelFilter", Type::string},
                         {"minDepth", Type::real},
                         {"maxDepth", Type::real}};
  const Fields hops = {{"node", Type::node}, {"relTypes", Type::string}, {"distance", Type::real}};
  const Fields path = {{"path", Type::path}};
  const Fields node = {{"node", Type::node}};
  const Fields subgraph = {{"nodes", Type::list}, {"relationships", Type::list}};
  return {define({"apoc.path.expand", listed, 5, path}, expand_by_arguments),
          define({"apoc.path.expandConfig", configured, 2, path}, expand_by_config<Yield::paths>),
          define({"apoc.path.spanningTree", configured, 2, path}, expand_by_config<Yield::tree>),
          define({"apoc.path.subgraphNodes", configured, 2, node}, expand_by_config<Yield::nodes>),
          define({"apoc.path.subgraphAll", configured, 2, subgraph}, collect_subgraph),
          define({"apoc.neighbors.tohop", hops, 1, node}, find_neighbors<false>),
          define({"apoc.neighbors.athop", hops, 1, node}, find_neighbors<true>)};
}

}  // namespace braid::apoc
