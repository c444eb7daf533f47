// SPDX-License-Identifier: Apache-2.0
// What an ordinary load records about its inputs, so that a later refresh knows their rows
// (docs/refresh.md).
// Layer: write.
// Threads: the caller of the load.
#pragma once

#include <string>
#include <vector>

#include "storage/table/marks.h"
#include "txn/commit/batch.h"
#include "txn/write/planned_rows.h"
#include "txn/write/suppliers.h"

namespace braid::write {

class LoadedInputs {
 public:
  /// `load` outlives it.
  LoadedInputs(const PlannedRows& load, std::uint64_t salt) : load_(load), salt_(salt) {}

  /// Lists the inputs in the batch, unless the load is a refresh. Call it once they are read.
  Status record(commit::MutationBatch& batch);
  /// If several inputs have rows of one kind, the marks that give each row the number of its input,
  /// from 1. A large load gets none. Call it once the rows have their ids.
  Result<std::vector<table::Mark>> marks() const;

 private:
  const PlannedRows& load_;
  std::uint64_t salt_;
  std::vector<Supplier> inputs_;
};

/// Empty if the row has no valid key, which its builder reports.
std::string final_id_of(const table::RowWrite& row);
std::vector<RowKind> kinds_of(std::uint64_t salt, const table::RowWrite& row);
/// The kind of the nodes that an edge list creates with this label.
RowKind kind_of_created(std::uint64_t salt, const schema::RecordType& type,
                        const std::string& label);

}  // namespace braid::write
