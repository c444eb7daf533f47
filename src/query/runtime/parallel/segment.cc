// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/parallel/segment.h"

#include <algorithm>
#include <set>

#include "query/plan/analysis.h"

namespace braid::runtime {
namespace {

/// Searches and secondary index lookups keep state that each thread would have to build again.
bool can_run_anywhere(const Operator& op) {
  bool can = !algebra::is_volatile(op);
  const auto on_operator = [&](const Operator& each) {
    const auto* const lookup = algebra::as<algebra::IndexLookup>(each);
    if (lookup != nullptr && lookup->by > algebra::IndexLookup::By::key) can = false;
  };
  const auto on_expression = [&](const Expression& each) {
    if (each.kind >= Expression::Kind::text_match && each.kind <= Expression::Kind::vector_distance)
      can = false;
  };
  algebra::visit_all(op, {on_operator, on_expression});
  return can;
}

double estimated_work(std::span<const Operator> operators) {
  double work = 0;
  for (const Operator& op : operators) {
    work += op.estimated_rows;
    if (const auto* const apply = algebra::as<algebra::Apply>(op))
      work += estimated_work(apply->inner);
  }
  return work;
}

}  // namespace

std::vector<Segment> parallel_segments(std::span<const Operator> relation, const Context& context) {
  const double work_min = static_cast<double>(context.request.options.morsel_work) / 16;
  const double rows_min = std::min(work_min, 16.0);
  std::vector<Segment> out;
  // The context of another thread has the parameters of the outermost statement.
  if (context.writer || &context.root != &context || context.inner_depth > 0 ||
      estimated_work(relation) < work_min)
    return out;
  const auto is_sink =
      algebra::is<algebra::Aggregate, algebra::Distinct, algebra::Sort, algebra::Limit>;
  const auto rows_at = [&](std::size_t at) {
    if (algebra::is<algebra::Scan>(relation[at])) return relation[at].estimated_rows;
    return at == 0 ? 0 : relation[at - 1].estimated_rows;
  };
  for (std::size_t begin = 0, end = 0; begin < relation.size(); begin = ++end) {
    while (end < relation.size() && !is_sink(relation[end]) && can_run_anywhere(relation[end]))
      ++end;
    while (begin < end && rows_at(begin) < rows_min) ++begin;
    const double work = estimated_work(relation.subspan(begin, end - begin));
    const bool has_sink = end < relation.size();
    // Before a limit, threads would read ahead in vain.
    if (begin < end && work >= work_min && !algebra::is_limited(relation.subspan(end))) {
      out.push_back(
          {begin, end, work / rows_at(begin), has_sink && can_run_anywhere(relation[end])});
    }
    // A procedure can return rows of tables that the plan does not name.
    if (has_sink && algebra::is_volatile(relation[end])) break;
  }
  return out;
}

Result<bool> number_tables(std::span<const Operator> operators, std::uint64_t work,
                           Context& context) {
  constexpr std::uint64_t kWorkPerLookup = 16;
  std::set<TableId> tables;
  for (const Operator& op : operators) {
    algebra::visit_all(op, {[&](const Operator& each) {
                         for (const TableId table : algebra::tables_of(each)) tables.insert(table);
                       }});
  }
  for (const TableId table : tables) {
    if (!LookupMeter().is_view_due(table, 1 + work / kWorkPerLookup, context.graph.context()))
      return false;
  }
  for (const TableId table : tables) {
    TableReader& reader = context.graph.table(table);
    BRAID_TRY(reader.numbered());
    if (reader.edge_type() != nullptr) BRAID_TRY(topology_of(context.graph, reader));
  }
  return true;
}

}  // namespace braid::runtime
