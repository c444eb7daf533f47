// SPDX-License-Identifier: Apache-2.0
#include "txn/load/unstored_version.h"

#include "storage/table/row_hash.h"

namespace braid::merge {
namespace {

Result<table::BuiltChanges> build_on_source(const history::Store& store, const table::Image& image,
                                            std::span<const table::RowWrite> written,
                                            const write::RowIds& removed) {
  table::MutationBuilder builder(
      image, {.hash_salt = table::content_hash_salt(store.graph), .is_bound = false});
  builder.watch([&store] { return store.poll(); });
  for (table::RowWrite row : written) {
    if (row.assigned.empty() || !row.id) continue;
    row.type = table::type_of(image.schema(), row.type->id);
    BRAID_ASSIGN(const auto stored, image.find(row.type->id, *row.id));
    BRAID_TRY(stored ? builder.update(row.type->id, *row.id, row.assigned) : builder.insert(row));
  }
  for (const auto& [table, ids] : removed) BRAID_TRY(builder.remove_all(table, ids));
  return std::move(builder).finish();
}

}  // namespace

Result<table::BuiltChanges> remove_rows(const history::Store& store, const table::Image& image,
                                        const write::RowIds& rows) {
  return build_on_source(store, image, {}, rows);
}

Result<table::BuiltChanges> edit_rows(const history::Store& store, const table::Image& image,
                                      std::span<const table::RowWrite> edits) {
  write::RowIds removed;
  for (const table::RowWrite& row : edits) {
    if (row.assigned.empty() && row.id) removed[row.type->id].push_back(*row.id);
  }
  return build_on_source(store, image, edits, removed);
}

void UnstoredVersion::add(const history::Store& store, table::ChangeSet rows) {
  const manifest::Root& root = *base_.root;
  const auto& version = view_.uncommitted_version != nullptr
                            ? view_.uncommitted_version
                            : root.catalogs->at(base_.branch.catalog);
  fork_.add_record(rows, version->catalog->schema());
  changes_.push_back(std::move(rows));
  view_.image = fork_.image(version, {root.layers, &store.fragments});
  view_.uncommitted = changes_;
}

Status UnstoredVersion::write(const history::Store& store, write::UnstoredLoad loaded,
                              const write::RowIds& leaving) {
  if (loaded.catalog != nullptr) {
    const manifest::Root& root = *base_.root;
    view_.uncommitted_version = std::make_shared<const table::SchemaVersion>(
        root.position.next(), std::move(loaded.catalog), root.catalogs->at(base_.branch.catalog));
  }
  add(store, std::move(loaded.rows));
  BRAID_ASSIGN(table::BuiltChanges removed, remove_rows(store, view_.image, leaving));
  add(store, std::move(removed.changes));
  return Unit{};
}

}  // namespace braid::merge
