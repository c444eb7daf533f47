// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/row_hash_index.h"

#include "query/runtime/graph/changed_rows.h"
#include "query/runtime/planning.h"

namespace braid::runtime {

Result<bool> RowHashIndex::is_worth_building(GraphView& graph, std::span<const TableId> tables,
                                             double rows_spent) {
  double flushed = 0;
  for (const TableId table : tables) flushed += flushed_rows(graph.context().source.image, table);
  if (flushed > rows_spent) return false;
  // Only the numbering knows how many rows are not flushed yet.
  std::uint64_t rows = 0;
  for (const TableId table : tables) {
    BRAID_ASSIGN(const table::NumberedRows* const stored, graph.table(table).numbered());
    rows += stored->end();
  }
  return static_cast<double>(rows) <= rows_spent &&
         graph.context().budget.check_room(2 * rows * HashChains::kItemBytes).ok();
}

Status RowHashIndex::update(HashChains::Item item, Element row) {
  std::optional<std::uint64_t> hash;
  if (!graph_.changes().is_deleted(row)) {
    BRAID_ASSIGN(hash, hash_of_(row));
  }
  hash ? chains_.set(item, *hash) : chains_.erase(item);
  return Unit{};
}

Status RowHashIndex::add_stored_rows() {
  ReadContext& context = graph_.context();
  BRAID_ASSIGN(stored_, table_.numbered());
  BRAID_TRY(memory_.grow(stored_->end() * HashChains::kItemBytes));
  context.counters.rows_scanned += stored_->count();
  for (table::RowNumber row = 0; row < stored_->end(); ++row) {
    BRAID_TRY(context.budget.step(4));
    if (stored_->is_live(row)) BRAID_TRY(update(row, table_.element_of(row)));
  }
  return Unit{};
}

Status RowHashIndex::refresh() {
  ReadContext& context = graph_.context();
  if (stored_ == nullptr) {
    std::optional<ReadSet> recorded = std::exchange(context.reads, std::nullopt);
    Status added = add_stored_rows();
    context.reads = std::move(recorded);
    BRAID_TRY(std::move(added));
  }
  return replay_changes(changed_, log_size_, context.budget, [&](Element row, const Draft& draft) {
    return update(draft.is_new ? stored_->end() + draft.number : table_.number_of(row), row);
  });
}

void RowHashIndex::find(std::uint64_t hash, std::string_view label,
                        const std::vector<std::string>& properties, std::span<const Datum> values,
                        std::vector<Element>& out) {
  ReadContext& context = graph_.context();
  if (context.source.image.is_restricted()) {
    context.reads->add_table(table_.type().id);
  } else {
    context.reads->add_search(table_.type(), label, properties, values);
  }
  const table::RowNumber end = stored_->end();
  chains_.for_each(hash, [&](HashChains::Item item) {
    out.push_back(item < end ? table_.element_of(item) : changed_.rows[item - end].first);
    if (item < end) table_.note_read(out.back());
    ++context.counters.rows_scanned;
  });
}

}  // namespace braid::runtime
