// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_patches.h"

#include <set>
#include <variant>

#include "storage/table/effects.h"
#include "storage/table/large_values.h"
#include "storage/table/row_hash.h"
#include "storage/table/row_naming.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/draft.h"

namespace braid::merge::undo {
namespace {

class PatchedRows final : public StreamedRows {
 public:
  PatchedRows(history::Store store, history::CommitView head, table::ChangeSet drafted,
              std::map<RowKey, Patch> patches)
      : store_(std::move(store)), head_(std::move(head)) {
    for (auto& [key, patch] : patches) {
      tables_.insert(key.table);
      rows_.emplace(key, std::move(patch));
    }
    for (table::TableChanges& table : drafted.tables) {
      for (table::RowChange& change : table.rows) {
        RowKey key{table.table, change.row.id};
        const bool is_removed = change.kind == table::ChangeKind::remove;
        rows_.emplace(std::move(key), is_removed ? MaybeRow() : MaybeRow(std::move(change.row)));
      }
    }
  }

  std::vector<TableId> tables_read() const override { return {tables_.begin(), tables_.end()}; }
  const history::Store& store() const override { return store_; }
  const std::shared_ptr<const schema::Catalog>& catalog() const override {
    return head_.version().catalog;
  }
  bool fits(const commit::InlineBudget& /*budget*/) const override {
    return std::ranges::none_of(rows_, [](const auto& row) {
      const Patch* const patch = std::get_if<Patch>(&row.second);
      return patch == nullptr || !patch->cells.empty();
    });
  }

 private:
  Result<FinishedRows> produce(const ChangeSink& sink) override {
    ChangeSummary summary;
    table::RowHash hash(table::content_hash_salt(store_.graph));
    const schema::Schema& schema = head_.image.schema();
    for (const auto& [key, row] : rows_) {
      const Patch* const patch = std::get_if<Patch>(&row);
      if (patch != nullptr && patch->cells.empty()) continue;
      BRAID_TRY(store_.step_row());
      const schema::TypeRef type{table::type_of(schema, key.table),
                                 schema.edge_type(key.table) != nullptr};
      BRAID_ASSIGN(auto before, table::brief_row(head_.image, key.table, key.id));
      MaybeRow after = patch != nullptr && before ? patch->applied_to(type, before->row)
                                                  : std::get<MaybeRow>(row);
      BRAID_TRY(table::load_hashed_values(*type.record, before ? &before->row : nullptr,
                                          after ? &*after : nullptr));
      hash.replace(*type.record, type.is_edge, before ? &before->row : nullptr,
                   after ? &*after : nullptr);
      BRAID_TRY(sink(type, summary.add(type, before, std::move(after))));
    }
    FinishedRows finished = std::move(summary).finish();
    finished.built.changes.hash_parts = hash.parts();
    return finished;
  }

  history::Store store_;
  history::CommitView head_;
  std::map<RowKey, std::variant<MaybeRow, Patch>> rows_;
  std::set<TableId> tables_;
};

}  // namespace

std::optional<Patch> Patch::between(const history::Store& store, schema::TypeRef type,
                                    const table::RowImage& before, const table::RowImage& after) {
  const std::vector<table::CellName> cells = table::RowNaming(type).differences(&before, &after);
  if (before.src != after.src || before.dst != after.dst ||
      (type->is_schemaless && table::labels_or_type(before) != table::labels_or_type(after)) ||
      table::all_unique_tuples(*type.record, before) !=
          table::all_unique_tuples(*type.record, after) ||
      (!cells.empty() && !check_values(*type.record, after, store)))
    return std::nullopt;
  Patch patch{without_values(type, after), {cells.begin(), cells.end()}};
  patch.values = with_cells(type, after, std::move(patch.values), patch.cells);
  if (patch.applied_to(type, before) != after) return std::nullopt;
  return patch;
}

table::RowImage Patch::applied_to(schema::TypeRef type, table::RowImage row) const {
  return cells.empty() ? row : with_cells(type, values, std::move(row), cells);
}

std::shared_ptr<StreamedRows> patched_rows(history::Store store, history::CommitView head,
                                           table::ChangeSet drafted,
                                           std::map<RowKey, Patch> patches) {
  return std::make_shared<PatchedRows>(std::move(store), std::move(head), std::move(drafted),
                                       std::move(patches));
}

}  // namespace braid::merge::undo
