// SPDX-License-Identifier: Apache-2.0
#include "txn/load/lost_edges.h"

#include <span>

#include "storage/table/label_scan.h"

namespace braid::write {
namespace {

class EdgeLosses {
 public:
  EdgeLosses(const PlannedRows& load, const table::Image& source, const RowIds& leaving,
             const schema::Reference& reference)
      : load_(load),
        source_(source),
        leaving_(leaving),
        reference_(reference),
        edges_(*reference.table),
        known_(load.limits.seed, load.limits.map_bytes) {}

  Result<RowCounts> count(const table::DerivedEdges& derived) {
    const auto removed = derived.removed.find(edges_.id);
    const std::span<const std::string> targets = leaving_of(*reference_.target);
    if (removed == derived.removed.end() && targets.empty()) return counts_;
    BRAID_TRY(note_settled_owners());
    if (removed != derived.removed.end()) {
      for (const std::string& id : removed->second) BRAID_TRY(add(id));
    }
    const auto side = reference_.is_reversed ? state::Direction::kOut : state::Direction::kIn;
    for (const std::string& target : targets) {
      BRAID_TRY(source_.edges(edges_.id, target, side,
                              [&](const table::AdjacentEdge& edge) { return add(edge.id); }));
    }
    if (counts_.lost > 0) BRAID_TRY(count_stored());
    return counts_;
  }

 private:
  enum Space : std::uint8_t { kSettledOwner, kCountedEdge };

  std::span<const std::string> leaving_of(const NodeKind& kind) const {
    const auto found = leaving_.find(kind.type->id);
    return found == leaving_.end() ? std::span<const std::string>() : found->second;
  }

  /// Notes the rows that leave themselves, or that get an edge.
  Status note_settled_owners() {
    for (const std::string& id : leaving_of(*reference_.owner))
      BRAID_TRY(known_.set({{}, id, kSettledOwner}));
    return load_.rows.for_each(true, [&](table::RowWrite& edge, table::UnknownEndpoints) -> Status {
      BRAID_TRY(load_.limits.poll(edge.ordinal));
      if (RowFields(edge).label() != reference_.name) return Unit{};
      return known_.set({{}, reference_.is_reversed ? edge.dst : edge.src, kSettledOwner});
    });
  }

  Status add(std::string_view id) {
    BRAID_TRY(load_.limits.poll(++steps_));
    BRAID_ASSIGN(const bool is_counted, known_.contains({{}, id, kCountedEdge}));
    BRAID_ASSIGN(const auto stored, source_.row(edges_.id, id));
    if (is_counted || !stored || !RowFields(edges_, stored->row).has_label(reference_.name))
      return Unit{};
    const std::string& owner = reference_.is_reversed ? stored->row.dst : stored->row.src;
    BRAID_ASSIGN(const bool is_settled, known_.contains({{}, owner, kSettledOwner}));
    if (!is_settled) ++counts_.lost;
    return known_.set({{}, id, kCountedEdge});
  }

  Status count_stored() {
    table::LabelScan scan{.table = edges_.id, .may_go_on = [this] { return load_.limits.go_on(); }};
    if (edges_.is_schemaless) scan.labels = {reference_.name};
    return table::scan_labels(source_, scan, [&](table::ScannedRow& /*edge*/) -> Status {
      ++counts_.stored;
      return Unit{};
    });
  }

  const PlannedRows& load_;
  const table::Image& source_;
  const RowIds& leaving_;
  const schema::Reference& reference_;
  const schema::EdgeType& edges_;
  table::SpillMap known_;
  RowCounts counts_;
  std::size_t steps_ = 0;
};

}  // namespace

Result<std::vector<LostEdges>> lost_edges(const PlannedRows& load, const table::Image& source,
                                          const table::DerivedEdges& derived,
                                          const RowIds& leaving) {
  std::vector<LostEdges> all;
  if (derived.removed.empty() && leaving.empty()) return all;
  const schema::Bindings plan(source.schema(), load.plan);
  for (const schema::Reference& each : plan.references()) {
    BRAID_ASSIGN(const RowCounts counts, EdgeLosses(load, source, leaving, each).count(derived));
    if (counts.lost > 0) all.push_back({each.name, each.owner->label, each.target->label, counts});
  }
  return all;
}

}  // namespace braid::write
