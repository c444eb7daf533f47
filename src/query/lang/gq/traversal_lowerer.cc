// SPDX-License-Identifier: Apache-2.0
// The part of PatternLowerer that resolves traversals: their edge tables, their direction and the
// types of their ends.
#include <limits>
#include <utility>

#include <fmt/format.h>

#include "query/lang/gq/ir/typing.h"
#include "query/lang/gq/pattern_lowerer.h"
#include "query/lang/gq/token_cursor.h"
#include "storage/schema/transitive.h"

namespace braid::gq {
namespace {

constexpr std::uint64_t kHopsMax = std::numeric_limits<std::uint32_t>::max();

bool has_several_hops(const syntax::Traversal& written) {
  return written.hops ? written.hops->max != 1U : written.is_shortest;
}

ir::Tables collected(const std::vector<EdgeSet>& sets, const ir::Tables& (EdgeSet::*part)() const) {
  ir::Tables out;
  for (const EdgeSet& set : sets) out = united(out, (set.*part)());
  return out;
}

ir::Tables all_ends(const std::vector<EdgeSet>& sets) {
  return united(collected(sets, &EdgeSet::sources), collected(sets, &EdgeSet::targets));
}

/// An edge is followed against its direction only if the known end does not fit otherwise.
ir::Tables far_end(const std::vector<EdgeSet>& sets, const ir::Tables& known, bool is_left) {
  ir::Tables out;
  for (const EdgeSet& set : sets) {
    ir::Tables reached = set.reached(known, is_left);
    if (reached.empty()) reached = set.reached(known, !is_left);
    if (reached.empty()) reached = is_left ? set.sources() : set.targets();  // T5 follows
    out = united(out, reached);
  }
  return out;
}

}  // namespace

std::string as_traversed(std::string_view type) {
  return with_first_letter_of(TokenKind::identifier, type);
}

Result<PatternLowerer::Walk> PatternLowerer::collect_walk(const syntax::Traversal& written,
                                                          ir::Pattern& pattern) {
  Walk out;
  out.written = &written;
  for (const syntax::Name& name : written.edges) {
    const schema::EdgeType* const type = schema_.edge_type_folded(name.text);
    if (type == nullptr) {
      return unknown_name("T4", name, fmt::format("the schema has no edge type {}", name.text),
                          schema_.edge_types(), as_traversed);
    }
    out.edges.emplace_back(schema_, ir::edge_tables(schema_, *type), false);
  }
  BRAID_ASSIGN(out.from, node(written.from, pattern));
  BRAID_ASSIGN(out.to, node(written.to, pattern));
  for (std::size_t i = 0; written.undirected && i < out.edges.size(); ++i) {
    if (overlap(out.edges[i].sources(), out.edges[i].targets())) continue;
    return type_fault("T22", written.edges[i].span,
                      describe(out.edges[i]) + ": without a direction, both must be one type");
  }
  if (has_several_hops(written) && !out.edges.empty()) {
    out.edges = {EdgeSet(schema_, collected(out.edges, &EdgeSet::tables), true)};
  }
  return out;
}

std::string PatternLowerer::describe(const EdgeSet& edges) const {
  return fmt::format("{} goes from {} to {}", ir::type_names(schema_, edges.tables()),
                     ir::type_names(schema_, edges.sources()),
                     ir::type_names(schema_, edges.targets()));
}

void PatternLowerer::infer_types(const std::vector<Walk>& walks) {
  std::unordered_map<std::size_t, std::vector<const Walk*>> at;
  std::vector<std::size_t> typed;
  for (const Walk& walk : walks) {
    if (walk.edges.empty()) continue;
    for (const std::size_t end : {walk.from, walk.to}) at[end].push_back(&walk);
  }
  const auto infer = [&](std::size_t variable, ir::Tables types) {
    for (const Walk* const walk : at[variable]) {
      if (types.size() == 1) break;
      ir::Tables fitting = intersected(types, all_ends(walk->edges));
      if (!fitting.empty()) types = std::move(fitting);
    }
    ir::set_tables(variables_[variable], types);
    typed.push_back(variable);
  };
  for (const Walk& walk : walks) {
    if (walk.edges.empty()) continue;
    const ir::Tables ends = all_ends(walk.edges);
    for (const std::size_t end : {walk.from, walk.to}) {
      if (is_typed(end)) {
        if (at[end].front() == &walk) typed.push_back(end);
      } else if (ends.size() == 1 || walk.written->undirected) {
        infer(end, ends);
      }
    }
  }
  const auto spread = [&] {
    while (!typed.empty()) {
      const std::size_t known = typed.back();
      typed.pop_back();
      for (const Walk* const walk : at[known]) {
        const bool is_left = walk->from == known;
        const std::size_t other = is_left ? walk->to : walk->from;
        if (!is_typed(other)) infer(other, far_end(walk->edges, types_of(known), is_left));
      }
    }
  };
  spread();
  for (const Walk& walk : walks) {
    if (walk.edges.empty() || is_typed(walk.from)) continue;
    infer(walk.from, collected(walk.edges, &EdgeSet::sources));
    spread();
  }
}

Status PatternLowerer::resolve_wildcard(Walk& walk) const {
  const syntax::Traversal& written = *walk.written;
  if (!is_typed(walk.from) || !is_typed(walk.to)) {
    const syntax::Name& name = is_typed(walk.from) ? written.to : written.from;
    return type_fault("T5", name.span, "a traversal over * needs the types of both ends")
        .with("remedy", fmt::format("add a line such as ${}: Type", name.text));
  }
  const ir::Tables left = types_of(walk.from);
  const ir::Tables right = types_of(walk.to);
  const bool may_reverse = written.undirected || !overlap(left, right);
  for (const schema::EdgeType& type : schema_.edge_types()) {
    if (&type != schema_.tables_of(type).data()) continue;
    EdgeSet edges(schema_, ir::edge_tables(schema_, type), false);
    if (edges.joins(left, right) || (may_reverse && edges.joins(right, left))) {
      walk.edges.push_back(std::move(edges));
    }
  }
  if (!walk.edges.empty()) return Unit{};
  return type_fault("T5", written.to.span,
                    fmt::format("no edge type goes from {} to {}", ir::type_names(schema_, left),
                                ir::type_names(schema_, right)));
}

Result<ir::Step> PatternLowerer::orient(const Walk& walk) const {
  const syntax::Traversal& written = *walk.written;
  const ir::Tables left = types_of(walk.from);
  const ir::Tables right = types_of(walk.to);
  std::size_t along = 0;
  for (const EdgeSet& edges : walk.edges) {
    const ir::Tables ends = united(edges.sources(), edges.targets());
    const bool left_fits = overlap(left, ends);
    if (written.undirected ? left_fits && overlap(right, ends) : edges.joins(left, right)) {
      ++along;
    } else if (!edges.joins(right, left)) {
      const syntax::Name& name = left_fits ? written.to : written.from;
      return type_fault("T5", name.span,
                        fmt::format("{}, and ${} is a {}", describe(edges), name.text,
                                    ir::type_names(schema_, left_fits ? right : left)));
    }
  }
  // Between different node types, the types of an edge's ends decide its direction.
  const bool is_mixed = along != 0 && along != walk.edges.size();
  if (is_mixed && overlap(left, right)) {
    return type_fault("T5", joined(written.from.span, written.to.span),
                      "these edge types would be followed in different directions")
        .with("remedy", "use one traversal for each direction");
  }
  ir::Step step;
  step.from = along != 0 ? walk.from : walk.to;
  step.to = along != 0 ? walk.to : walk.from;
  step.undirected = written.undirected || is_mixed;
  step.is_path_reversed = written.is_shortest && along == 0;
  ir::set_tables(step, collected(walk.edges, &EdgeSet::tables));
  return step;
}

Status PatternLowerer::add_step(Walk& walk, ir::Pattern& pattern) {
  const syntax::Traversal& written = *walk.written;
  if (walk.edges.empty()) BRAID_TRY(resolve_wildcard(walk));
  BRAID_ASSIGN(ir::Step step, orient(walk));
  const schema::EdgeType& first = *schema_.edge_type(step.table);
  const bool has_one_hop = step.other_tables.empty() && first.from != first.to;
  if (has_one_hop && step.undirected) {  // only of a wildcard
    return type_fault(
        "T22", written.to.span,
        describe(walk.edges.front()) + ": without a direction, both must be one type");
  }
  if (written.variable) {
    const syntax::Name& name = *written.variable;
    BRAID_TRY(check_no_parameter(name));
    if (written.hops && !written.is_shortest) {
      return type_fault("T23", written.hops->span,
                        fmt::format("${} is one edge: leave the hops out", name.text));
    }
    if (names_.contains(name.text)) {
      return type_fault("T23", name.span,
                        fmt::format("${} is bound already; name the {} otherwise", name.text,
                                    written.is_shortest ? "path" : "edge"));
    }
    using VariableKind = ir::Variable::Kind;
    const std::size_t index =
        add_variable(name.text, written.is_shortest ? VariableKind::path : VariableKind::edge);
    (written.is_shortest ? step.path : step.edge) = index;
    ir::set_tables(variables_[index], ir::tables_of(step));
  }
  BRAID_TRY(set_hops(written, step));
  if (has_one_hop) {  // no second edge begins where the first one ends
    if (step.hops_min > 1) pattern.filters.push_back(ir::literal(false));
    step.hops_min = step.hops_max = 1;
  }
  pattern.steps.push_back(std::move(step));
  return Unit{};
}

Status PatternLowerer::set_hops(const syntax::Traversal& written, ir::Step& step) const {
  if (!written.hops && !written.is_shortest) return Unit{};
  const syntax::Hops hops = written.hops.value_or(syntax::Hops());
  const std::uint64_t max = hops.max.value_or(kHopsMax);
  std::string fault;
  if (!hops.max && !written.is_shortest &&
      schema::transitive_type(schema_, ir::tables_of(step)) == nullptr) {
    fault = "say how many edges to follow at most: {1,5}";
  } else if (hops.min < 1) {
    fault = "a traversal follows one edge or more";
  } else if (max < hops.min) {
    fault = "the first bound is the smaller one";
  } else if (max > kHopsMax) {
    fault = fmt::format("a traversal follows at most {} edges", kHopsMax);
  }
  if (!fault.empty()) return type_fault("T15", hops.span, std::move(fault));
  step.hops_min = static_cast<std::uint32_t>(hops.min);
  step.hops_max = static_cast<std::uint32_t>(max);
  return Unit{};
}

}  // namespace braid::gq
