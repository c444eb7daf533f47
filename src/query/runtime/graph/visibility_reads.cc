// SPDX-License-Identifier: Apache-2.0
// An update of a node can reveal or hide an edge without writing it. So under row rules, a
// statement that has read edges has also read their ends, including those of the edges that it
// could not see.
#include "query/runtime/graph/read_set.h"
#include "query/runtime/graph/stored_row.h"
#include "query/runtime/source.h"
#include "storage/table/row_filter.h"

namespace braid::runtime {
namespace {

TableId end_table_of(const table::Image& image, const schema::EdgeType& edge, bool is_source) {
  return (is_source ? image.schema().from_type(edge) : image.schema().to_type(edge)).id;
}

/// Returns whether no more nodes of that table need to be recorded.
bool record_end(const table::Image& image, TableId nodes, std::string_view id) {
  return !image.may_hide(nodes) || image.visibility_reads()->add_row(nodes, id);
}

Status record_both_ends(const table::Image& image, const schema::EdgeType& edge,
                        const table::NumberedRows& edges, std::string_view id) {
  const table::RowNumber number = edges.find(id);
  if (number == table::kNoRow) return Unit{};
  StoredRow row{edges.delta(number)};
  if (row.image == nullptr) {
    row.block = &edges.base()->block_of(number);
    row.offset = number - row.block->first;
  }
  for (const bool is_source : {true, false}) {
    BRAID_ASSIGN(const std::string_view end, row.end_id(is_source));
    record_end(image, end_table_of(image, edge, is_source), end);
  }
  return Unit{};
}

}  // namespace

Status ReadSet::report_neighbours(const Reads& reads, const schema::EdgeType& edge,
                                  const Source& source, datum::Budget& budget) {
  const index::Topology::Pointer all = source.views.cached_whole_topology(edge.id);
  if (all == nullptr) return Unit{};
  std::vector<table::RowNumber> buffer;
  for (const auto& [node, direction, type] : reads.edges) {
    const bool is_out = direction == state::Direction::kOut;
    const table::NumberedRows& near = *(is_out ? all->tables().sources : all->tables().targets);
    const table::NumberedRows& far = *(is_out ? all->tables().targets : all->tables().sources);
    record_end(source.image, end_table_of(source.image, edge, is_out), node);
    const table::RowNumber number = near.find(node);
    if (number == table::kNoRow) continue;
    BRAID_ASSIGN(const auto range, all->read(direction, number, table::kNoRow, buffer));
    BRAID_TRY(budget.step(range.nodes.size()));
    const TableId others = end_table_of(source.image, edge, !is_out);
    for (const table::RowNumber other : range.nodes) {
      if (record_end(source.image, others, far.id(other))) break;
    }
  }
  return Unit{};
}

Status ReadSet::report_visibility(const Source& source, datum::Budget& budget) const {
  const table::Image& image = source.image;
  if (image.visibility_reads() == nullptr) return Unit{};
  for (const auto& [id, reads] : tables_) {
    const schema::EdgeType* const edge = image.schema().edge_type(id);
    if (edge == nullptr || !image.may_hide(id) || source.views.cached_rows(id) == nullptr) continue;
    if (reads.is_whole || !reads.labels.empty()) {
      for (const bool is_source : {true, false}) {
        const TableId nodes = end_table_of(image, *edge, is_source);
        if (image.may_hide(nodes)) image.visibility_reads()->add_table(nodes);
      }
      continue;
    }
    BRAID_TRY(report_neighbours(reads, *edge, source, budget));
    const table::NumberedRows::Pointer all = source.views.cached_whole_rows(id);
    for (const std::string& row : reads.rows) {
      BRAID_TRY(budget.step());
      BRAID_TRY(record_both_ends(image, *edge, *all, row));
    }
  }
  return Unit{};
}

}  // namespace braid::runtime
