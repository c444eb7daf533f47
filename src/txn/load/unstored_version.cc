// SPDX-License-Identifier: Apache-2.0
#include "txn/load/unstored_version.h"

#include "storage/table/row_hash.h"

namespace braid::merge {

Result<table::BuiltChanges> remove_rows(const history::Store& store, const table::Image& image,
                                        const write::RowIds& rows) {
  table::MutationBuilder builder(
      image, {.hash_salt = table::content_hash_salt(store.graph), .is_bound = false});
  builder.watch([&store] { return store.poll(); });
  for (const auto& [table, ids] : rows) BRAID_TRY(builder.remove_all(table, ids));
  return std::move(builder).finish();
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
