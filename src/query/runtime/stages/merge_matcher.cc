// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/merge_matcher.h"

#include <algorithm>
#include <limits>

#include "query/datum/temporal.h"
#include "query/plan/analysis.h"
#include "query/plan/names.h"

namespace braid::runtime {

MergeMatcher::MergeMatcher(Context& context, const algebra::Merge& merge,
                           const algebra::Create& create)
    : context_(context), graph_(context.graph) {
  for (const algebra::Create::Element& element : create.elements) {
    parts_.push_back({.slot = element.slot,
                      .labels = element.labels,
                      .is_edge = element.is_edge,
                      .is_undirected = element.is_undirected});
  }
  for (const algebra::NodePattern& node : merge.pattern->nodes) {
    if (position_of(node.slot) == parts_.size()) parts_.push_back({node.slot, true});
  }
  for (const Expression& condition : merge.pattern->conditions) {
    const Expression& property = condition.operands[0];
    Part& part = parts_[position_of(property.operands[0].slot)];
    part.names.push_back(property.names[0]);
    part.expressions.push_back(&condition.operands[1]);
  }
  for (std::size_t i = 0; i < create.elements.size(); ++i) {
    Part& part = parts_[i];
    if (part.is_edge)
      part.ends = {position_of(create.elements[i].source), position_of(create.elements[i].target)};
    choose_tables(part);
    if (context.switches().use_keys && part.tables.size() == 1) choose_lookup(part, merge.match);
  }
}

std::size_t MergeMatcher::position_of(Slot slot) const {
  return static_cast<std::size_t>(std::ranges::find(parts_, slot, &Part::slot) - parts_.begin());
}

void MergeMatcher::choose_tables(Part& part) {
  const schema::Schema& schema = graph_.schema();
  if (schema.is_schemaless()) {
    part.tables.push_back(part.is_edge ? schema.edge_types()[0].id : schema.node_types()[0].id);
  } else if (part.is_edge) {
    for (const schema::EdgeType* type : algebra::edge_tables(schema, part.labels.front()))
      part.tables.push_back(type->id);
  } else {
    for (const schema::NodeType& type : schema.node_types()) {
      const auto has = [&](const std::string& label) { return algebra::has_label(type, label); };
      if (std::ranges::all_of(part.labels, has)) part.tables.push_back(type.id);
    }
  }
}

void MergeMatcher::choose_lookup(Part& part, const algebra::Relation& plan) {
  using Access = algebra::IndexLookup::By;
  const schema::RecordType& type = *table::type_of(graph_.schema(), part.tables.front());
  // Takes the first lookup for whose first `count` properties the pattern has values.
  const auto offer = [&](Access by, const std::vector<std::string>& names, std::size_t count) {
    if (part.finder || count == 0) return;
    part.looked_up.clear();
    for (const std::string& name : std::span(names).first(count)) {
      const auto at = std::ranges::find(part.names, name);
      if (at == part.names.end()) return;
      part.looked_up.push_back(static_cast<std::size_t>(at - part.names.begin()));
    }
    part.lookup = {part.slot, type.id, by, names, std::vector<Expression>(count)};
    if (type.is_schemaless && !part.labels.empty()) {
      part.lookup.label = part.labels.front();
      part.lookup.labels.emplace_back(part.labels.begin(), part.labels.end());
    }
    part.finder = std::make_unique<RowFinder>(graph_, part.lookup);
  };
  if (!part.is_edge) {
    std::vector<std::string> key;
    for (const schema::Member& member : type.key)
      key.push_back(type.properties[member.property].name);
    offer(Access::key, key, key.size());
    if (type.is_schemaless) offer(Access::properties, part.names, part.names.size());
  }
  for (const algebra::Operator& op : plan) {
    const auto* const planned = algebra::as<algebra::IndexLookup>(op);
    if (planned != nullptr && planned->slot == part.slot && planned->by == Access::properties)
      offer(Access::properties, planned->properties, planned->equal.size());
  }
}

bool MergeMatcher::is_worth_hashing(const Part& part) const {
  if (part.is_given || part.is_keyed()) return false;
  if (!part.names.empty()) return true;
  if (part.is_edge) return !parts_[part.ends[0]].is_given && !parts_[part.ends[1]].is_given;
  return !part.labels.empty();
}

void MergeMatcher::add_cost(std::uint64_t rows) {
  cost_ += static_cast<double>(rows) + context_.request.options.rows_per_lookup;
}

Status MergeMatcher::hash_if_due() {
  if (cost_ < next_check_) return Unit{};
  std::vector<TableId> tables;
  for (const Part& part : parts_) {
    if (is_worth_hashing(part)) tables.insert(tables.end(), part.tables.begin(), part.tables.end());
  }
  BRAID_ASSIGN(const bool is_due, RowHashIndex::is_worth_building(graph_, tables, cost_));
  next_check_ = is_due ? std::numeric_limits<double>::infinity() : 1.25 * cost_;
  if (!is_due) return Unit{};
  for (Part& part : parts_) {
    if (!is_worth_hashing(part)) continue;
    part.costs.clear();
    const auto hash_of = [this, &part](Element row) { return hash_of_element(part, row); };
    for (const TableId table : part.tables)
      part.indexes.push_back(std::make_unique<RowHashIndex>(graph_, graph_.table(table), hash_of));
  }
  return Unit{};
}

Status MergeMatcher::evaluate(const Batch& rows) {
  for (Part& part : parts_) {
    part.columns.clear();
    if (part.is_given) part.columns.push_back(rows.column(part.slot));
    for (const Expression* const value : part.expressions) {
      BRAID_ASSIGN(part.columns.emplace_back(), context_.evaluator.evaluate(*value, rows));
    }
    part.values.resize(part.columns.size());
    if (part.finder && parts_.size() == 1 && part.indexes.empty())
      BRAID_TRY(part.finder->expect(rows.size));
  }
  return Unit{};
}

// It covers the ends that the input gives, and is the same for both directions of an edge.
std::uint64_t MergeMatcher::hash_of_ends(const Part& edge, std::array<Element, 2> nodes) const {
  std::array<Datum, 2> known;
  if (edge.is_undirected && nodes[0] > nodes[1]) std::swap(nodes[0], nodes[1]);
  for (std::size_t side = 0; side < 2; ++side) {
    if (parts_[edge.ends[side]].is_given) {
      known[side] = Datum::integer(nodes[side]);
    } else if (edge.is_undirected) {
      return 0;
    }
  }
  return hash_values(known) >> 1U;
}

std::uint64_t MergeMatcher::hash_of_row(const Part& part) const {
  const std::uint64_t hash = hash_values(part.values);
  if (!part.is_edge) return hash;
  return hash + hash_of_ends(part, {current_[part.ends[0]], current_[part.ends[1]]});
}

Result<std::optional<std::uint64_t>> MergeMatcher::hash_of_element(const Part& part,
                                                                   Element element) {
  BRAID_ASSIGN(const bool is_labelled, has_labels(part, element));
  if (!is_labelled) return std::optional<std::uint64_t>();
  hashed_values_.clear();
  for (const std::string& name : part.names) {
    BRAID_ASSIGN(hashed_values_.emplace_back(), graph_.property(element, name));
    if (hashed_values_.back().is_null()) return std::optional<std::uint64_t>();
  }
  const std::uint64_t hash = hash_values(hashed_values_);
  if (!part.is_edge) return std::optional(hash);
  std::array<Element, 2> nodes = {kNoElement, kNoElement};
  for (std::size_t side = 0; side < 2; ++side) {
    if (!parts_[part.ends[side]].is_given) continue;
    BRAID_ASSIGN(nodes[side], graph_.end_of(element, side == 0));
  }
  return std::optional(hash + hash_of_ends(part, nodes));
}

Result<std::uint64_t> MergeMatcher::cost_of(Part& part) {
  std::uint64_t cost = part.is_keyed() ? 1 : part.is_given ? 2 : part.finder ? 16 : UINT64_MAX;
  if (part.indexes.empty() && part.costs.empty()) return cost;
  const std::uint64_t hash = hash_of_row(part);
  if (!part.indexes.empty()) cost = 0;
  for (const auto& index : part.indexes) {
    BRAID_TRY(index->refresh());
    cost += index->count(hash);
  }
  const auto known = part.costs.find(hash);
  return known == part.costs.end() ? cost : std::max(cost, known->second);
}

Status MergeMatcher::find_candidates(Part& part) {
  candidates_.clear();
  if (part.is_given) {
    candidates_.push_back(part.values.front().bits());
    return Unit{};
  }
  if (!part.indexes.empty()) {
    const std::string_view label = part.labels.empty() ? std::string_view() : part.labels.front();
    for (const auto& index : part.indexes)
      index->find(hash_of_row(part), label, part.names, part.values, candidates_);
    return Unit{};
  }
  probe_.equal.clear();
  for (const std::size_t position : part.looked_up) probe_.equal.push_back(part.values[position]);
  BRAID_TRY(part.finder->start(probe_));
  while (true) {
    if (!part.is_keyed() && !part.finder->is_hashed()) add_cost(0);
    BRAID_ASSIGN(const Element found, part.finder->next());
    if (found == kNoElement) return Unit{};
    BRAID_TRY(context_.budget.step(16));
    candidates_.push_back(found);
  }
}

Result<bool> MergeMatcher::has_labels(const Part& part, Element element) {
  if (!graph_.schema().is_schemaless())
    return std::ranges::count(part.tables, graph_.table_of(element).type().id) > 0;
  for (const std::string& label : part.labels) {
    BRAID_ASSIGN(const bool has, graph_.has_label(element, label));
    if (!has) return false;
  }
  return true;
}

Result<bool> MergeMatcher::accepts(const Part& part, Element element) {
  // A pattern uses no edge twice.
  if (part.is_edge && std::ranges::count(current_, element) > 0) return false;
  if (!part.is_edge && graph_.changes().is_deleted(element)) has_met_deleted_ = true;
  for (std::size_t i = 0; i < part.names.size(); ++i) {
    BRAID_ASSIGN(const Datum value, graph_.property(element, part.names[i]));
    if (datum::compare(datum::Comparison::equal, value, part.values[i]) == true) continue;
    if (!value.is_temporal() || !graph_.schema().is_schemaless() ||
        datum::order(datum::assuming_utc(value), datum::assuming_utc(part.values[i])) != 0)
      return false;
  }
  return has_labels(part, element);
}

template <class Proceed>
Status MergeMatcher::bind(std::size_t position, Element element, const Proceed& proceed) {
  BRAID_TRY(context_.budget.step(4));
  if (current_[position] == element) return proceed();
  if (current_[position] != kNoElement) return Unit{};
  BRAID_ASSIGN(const bool is_accepted, accepts(parts_[position], element));
  if (!is_accepted) return Unit{};
  current_[position] = element;
  path_.push_back(position);
  BRAID_TRY(proceed());
  path_.pop_back();
  current_[position] = kNoElement;
  return Unit{};
}

std::optional<MergeMatcher::Step> MergeMatcher::next_step() const {
  std::optional<Step> best;
  int best_rank = 0;
  for (std::size_t position = 0; position < parts_.size(); ++position) {
    const Part& edge = parts_[position];
    if (!edge.is_edge || current_[position] != kNoElement) continue;
    for (std::size_t side = 0; side < 2; ++side) {
      if (current_[edge.ends[side]] == kNoElement) continue;
      if (current_[edge.ends[1 - side]] != kNoElement) return Step{position, side};
      const int rank = std::ranges::count(path_, edge.ends[side]) > 0 ? 2 : 1;
      if (rank > best_rank) best = Step{position, side};
      best_rank = std::max(rank, best_rank);
    }
  }
  return best;
}

Status MergeMatcher::extend() {
  const std::optional<Step> step = next_step();
  if (!step) {
    matches_.insert(matches_.end(), current_.begin(), current_.end());
    return context_.budget.check_room(4 * matches_.size() * sizeof(Element));
  }
  Part& edge = parts_[step->edge];
  std::unique_ptr<EdgeReader>& reader = edge.readers[step->side];
  if (reader == nullptr) {
    using Way = algebra::Direction;
    const Way directed = step->side == 0 ? Way::outgoing : Way::incoming;
    reader = std::make_unique<EdgeReader>(graph_, edge.tables,
                                          edge.is_undirected ? Way::both : directed, edge.labels);
  }
  const std::size_t far = edge.ends[1 - step->side];
  edge.hops.clear();
  BRAID_TRY(reader->expect(1, 0));
  BRAID_TRY(reader->append(current_[edge.ends[step->side]], current_[far], edge.hops));
  for (const Hop& hop : edge.hops) {
    const auto bind_node = [&] { return bind(far, hop.node, [this] { return extend(); }); };
    BRAID_TRY(bind(step->edge, hop.edge, bind_node));
  }
  return Unit{};
}

Status MergeMatcher::search_from(std::size_t position) {
  Part& part = parts_[position];
  const auto bind_ends = [&](Element first, Element second) {
    return bind(part.ends[0], first,
                [&] { return bind(part.ends[1], second, [this] { return extend(); }); });
  };
  const auto proceed = [&]() -> Status {
    if (!part.is_edge) return extend();
    BRAID_ASSIGN(const Element source, graph_.end_of(current_[position], true));
    BRAID_ASSIGN(const Element target, graph_.end_of(current_[position], false));
    BRAID_TRY(bind_ends(source, target));
    return part.is_undirected && source != target ? bind_ends(target, source) : Unit{};
  };
  const std::uint64_t followed = context_.counters().edges_followed;
  path_.assign(1, position);
  BRAID_TRY(find_candidates(part));
  for (const Element candidate : candidates_) BRAID_TRY(bind(position, candidate, proceed));
  constexpr std::uint64_t kLowCostMax = 16;
  const std::uint64_t cost = candidates_.size() + context_.counters().edges_followed - followed;
  if (cost > kLowCostMax) {
    part.costs[hash_of_row(part)] = cost;
    add_cost(cost);
  }
  return Unit{};
}

Result<bool> MergeMatcher::match(std::size_t row, std::vector<Element>& out) {
  current_.assign(parts_.size(), kNoElement);
  for (std::size_t position = 0; position < parts_.size(); ++position) {
    Part& part = parts_[position];
    for (std::size_t i = 0; i < part.columns.size(); ++i) part.values[i] = (*part.columns[i])[row];
    if (!part.is_given) continue;
    const Datum& node = part.values.front();
    if (!node.is(Type::node) || graph_.changes().is_deleted(node.bits())) return false;
    current_[position] = node.bits();
  }
  BRAID_TRY(hash_if_due());
  std::size_t start = 0;
  std::uint64_t lowest = UINT64_MAX;
  for (std::size_t position = 0; position < parts_.size(); ++position) {
    BRAID_ASSIGN(const std::uint64_t cost, cost_of(parts_[position]));
    if (cost < lowest) start = position;
    lowest = std::min(cost, lowest);
  }
  if (lowest == UINT64_MAX) return false;
  matches_.clear();
  BRAID_TRY(search_from(start));
  if (std::exchange(has_met_deleted_, false)) return false;
  out.insert(out.end(), matches_.begin(), matches_.end());
  return true;
}

}  // namespace braid::runtime
