// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/segment_reader.h"

#include <algorithm>

#include "query/plan/names.h"

namespace braid::runtime {
namespace {

std::vector<TableId> tables_of_step(const algebra::PathSegment::Step& step,
                                    std::vector<TableId> tables, const schema::Schema& schema) {
  if (step.types.empty() || schema.is_schemaless()) return tables;
  std::set<TableId> named;
  for (const std::string& name : step.types) {
    for (const schema::EdgeType* type : algebra::edge_tables(schema, name)) named.insert(type->id);
  }
  std::erase_if(tables, [&](TableId table) { return !named.contains(table); });
  return tables;
}

const algebra::PathSegment& segment_at(const algebra::Expand& expand, std::size_t position) {
  const auto& segments = expand.pattern.path->segments;
  return segments[expand.is_reversed ? segments.size() - 1 - position : position];
}

}  // namespace

SegmentReader::SegmentReader(Context& context, const algebra::Expand& expand, std::size_t position,
                             const PathArguments& arguments)
    : context_(context),
      arguments_(arguments),
      segment_(segment_at(expand, position)),
      mode_(expand.pattern.path->mode),
      slots_(segment_.slots),
      conditions_(segment_.steps.size() + 1),
      memory_(context.budget) {
  if (position + 1 < expand.pattern.path->segments.size())
    junction_ = expand.is_reversed ? &segment_at(expand, position + 1) : &segment_;
  if (expand.is_reversed) std::ranges::reverse(slots_);
  const std::size_t steps = segment_.steps.size();
  readers_.reserve(steps);
  for (std::size_t i = 0; i < steps; ++i) {
    const auto& step = segment_.steps[expand.is_reversed ? steps - 1 - i : i];
    readers_.emplace_back(
        context.graph, tables_of_step(step, expand.tables, context.graph.schema()),
        expand.is_reversed ? reverse(step.direction) : step.direction, step.types);
  }
  std::size_t latest = 0;
  for (const Expression& condition : segment_.conditions) {
    const algebra::SlotSet used = algebra::slots_of(condition);
    // An earlier condition may guard one that can fail.
    std::size_t after = algebra::can_fail(condition) ? latest : 0;
    for (std::size_t i = 0; i < slots_.size(); ++i) {
      if (used.contains(slots_[i])) after = std::max(after, (i + 1) / 2);
    }
    conditions_[after].push_back(&condition);
    latest = std::max(latest, after);
  }
}

void SegmentReader::add_inputs(algebra::SlotSet& out) const {
  algebra::SlotSet used;
  for (const Expression& condition : segment_.conditions) algebra::add_slots(condition, used);
  for (const Slot slot : slots_) used.erase(slot);
  for (const Expression& condition : segment_.junction_conditions)
    algebra::add_slots(condition, used);
  out.merge(used);
}

void SegmentReader::clear() {
  range_of_.clear();
  ranges_.clear();
  hops_.clear();
}

Status SegmentReader::count_memory() {
  constexpr std::size_t kBytesPerNode = 64;
  BRAID_TRY(check_row_count(hops_.size() + prefixes_.size()));
  return memory_.resize(ranges_.capacity() * kBytesPerNode +
                        (hops_.capacity() + prefixes_.capacity() + shorter_.capacity()) *
                            sizeof(Hop));
}

bool SegmentReader::may_follow(std::span<const Hop> prefix, Hop hop) const {
  if (std::ranges::binary_search(arguments_.excluded, hop.edge)) return false;
  const auto member = mode_ == algebra::PathMode::acyclic ? &Hop::node : &Hop::edge;
  return mode_ == algebra::PathMode::walk || std::ranges::count(prefix, hop.*member, member) == 0;
}

Status SegmentReader::take_step(std::size_t step) {
  shorter_.swap(prefixes_);
  prefixes_.clear();
  if (ranges_.empty()) BRAID_TRY(readers_[step].expect(1, 0));
  for (std::size_t at = 0; at < shorter_.size(); at += step + 1) {
    const auto prefix = std::span(shorter_).subspan(at, step + 1);
    neighbors_.clear();
    BRAID_TRY(readers_[step].append(prefix.back().node, kNoElement, neighbors_));
    for (const Hop& hop : neighbors_) {
      if (!may_follow(prefix, hop)) continue;
      for (const Hop& earlier : prefix) prefixes_.push_back(earlier);
      prefixes_.push_back(hop);
    }
    BRAID_TRY(count_memory());
  }
  return Unit{};
}

Status SegmentReader::filter(std::size_t steps) {
  const std::size_t size = steps + 1;
  for (const Expression* const condition : conditions_[steps]) {
    if (prefixes_.empty()) break;
    Batch rows = arguments_.row.gather(Selection(prefixes_.size() / size, 0));
    for (std::size_t i = 0; i <= 2 * steps; ++i) {
      const bool is_node = i % 2 == 0;
      std::vector<Element> elements(rows.size);
      for (std::size_t row = 0; row < rows.size; ++row) {
        const Hop& hop = prefixes_[row * size + (i + 1) / 2];
        elements[row] = is_node ? hop.node : hop.edge;
      }
      rows.set(slots_[i], Column(is_node ? Type::node : Type::edge, std::move(elements)));
    }
    BRAID_ASSIGN(const Selection kept, context_.evaluator.select(*condition, rows));
    for (std::size_t row = 0; row < kept.size(); ++row) {
      for (std::size_t i = 0; i < size; ++i)
        prefixes_[row * size + i] = prefixes_[kept[row] * size + i];
    }
    prefixes_.resize(kept.size() * size);
  }
  return Unit{};
}

Result<SegmentReader::Range> SegmentReader::read(Element node) {
  if (const std::uint32_t known = range_of_.find(node); known != ElementMap::kAbsent)
    return ranges_[known];
  prefixes_.assign(1, {node});
  BRAID_TRY(filter(0));
  for (std::size_t step = 0; step < width(); ++step) {
    BRAID_TRY(take_step(step));
    BRAID_TRY(filter(step + 1));
  }
  const auto begin = static_cast<std::uint32_t>(hops_.size() / width());
  for (std::size_t at = 0; at < prefixes_.size(); at += width() + 1) {
    for (std::size_t i = 1; i <= width(); ++i) hops_.push_back(prefixes_[at + i]);
  }
  range_of_.insert(node, static_cast<std::uint32_t>(ranges_.size()));
  ranges_.push_back({begin, static_cast<std::uint32_t>(hops_.size() / width())});
  BRAID_TRY(count_memory());
  return ranges_.back();
}

Result<bool> SegmentReader::may_end_at(Element node) {
  if (junction_ == nullptr || junction_->junction_conditions.empty()) return true;
  Batch row = arguments_.row;
  row.set(junction_->junction, Column(Type::node, std::vector{node}));
  BRAID_ASSIGN(const Selection kept,
               context_.evaluator.select(junction_->junction_conditions, row));
  return !kept.empty();
}

}  // namespace braid::runtime
