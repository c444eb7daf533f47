// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/streamed_rows.h"

#include "txn/merge/draft.h"
#include "txn/write/working_memory.h"

namespace braid::merge {

Result<FinishedRows> StreamedRows::count() {
  return produce([](schema::TypeRef, const table::RowChange&) -> Status { return Unit{}; });
}

Result<FinishedRows> StreamedRows::build() {
  std::vector<table::TableChanges> tables;
  history::Charge memory(store());
  const auto keep = [&](schema::TypeRef type, table::RowChange change) {
    if (tables.empty() || tables.back().table != type->id) tables.push_back({type->id, {}});
    const table::RowChange& kept = tables.back().rows.emplace_back(std::move(change));
    return memory.grow(sizeof(kept) + memory_of(kept.row));
  };
  BRAID_ASSIGN(FinishedRows rows, produce(keep));
  rows.built.changes.tables = std::move(tables);
  rows.memory = std::move(memory);
  return rows;
}

Result<WrittenMerge> StreamedRows::write_files(const write::Writer& writer, const Ulid& operation,
                                               std::size_t first_ordinal) {
  WrittenMerge out;
  table::TableSize size;
  std::unique_ptr<RowFiles> files;
  std::size_t ordinal = first_ordinal;
  const auto append = [&](schema::TypeRef type, table::RowChange change) -> Status {
    if (out.tables.empty() || out.tables.back().table != type->id) {
      if (files != nullptr) BRAID_TRY(files->finish(out.pins));
      out.tables.push_back({type->id});
      size.kind = {type.is_edge, type->is_schemaless};
      size.bytes = 0;
      const auto begin = [&, type](const table::FragmentOptions& options)
          -> Result<std::unique_ptr<table::FragmentTarget>> {
        BRAID_ASSIGN(auto file,
                     store().fragments.begin(operation, ordinal++, {catalog(), type.record},
                                             type.is_edge, options));
        return std::unique_ptr<table::FragmentTarget>(std::move(file));
      };
      files = std::make_unique<RowFiles>(store(), &writer, *type.record,
                                         write::working_bytes(store()) / 2, size, begin);
    }
    manifest::TableCounts& counts = out.tables.back();
    if (change.kind == table::ChangeKind::insert) ++counts.inserted;
    if (change.kind == table::ChangeKind::update) ++counts.updated;
    if (change.kind == table::ChangeKind::remove) ++counts.removed;
    return files->append(std::move(change));
  };
  BRAID_ASSIGN(out.rows, produce(append));
  if (files != nullptr) BRAID_TRY(files->finish(out.pins));
  BRAID_TRY(check_files(out));
  return out;
}

}  // namespace braid::merge
