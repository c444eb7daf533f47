// SPDX-License-Identifier: Apache-2.0
// What an ordinary load records about its inputs, so that a later refresh knows their rows
// (docs/refresh.md).
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <string>
#include <vector>

#include "storage/table/marks.h"
#include "txn/commit/batch.h"
#include "txn/load/planned_rows.h"
#include "txn/load/suppliers.h"

namespace braid::write {

/// The tables of a load, grouped by the source that they state.
struct GroupedInputs {
  /// Their kinds have no columns.
  std::vector<Supplier> inputs;
  /// By LoadRows::file_of().
  std::vector<std::size_t> input_of_file;
};
/// `source` is the name for the inputs that state none. It may be empty.
Result<GroupedInputs> grouped_inputs(const PlannedRows& load, std::uint64_t salt,
                                     const std::string& source = {});

class LoadedInputs {
 public:
  /// `load` outlives it.
  LoadedInputs(const PlannedRows& load, std::uint64_t salt) : load_(load), salt_(salt) {}

  /// Lists the inputs in the batch, unless the load is a refresh. Call it once they are read.
  Status record(commit::MutationBatch& batch);
  /// If several inputs have rows of one kind, the marks that give each row the number of its input,
  /// from 1. A large load gets none. Another mark has the inputs if the batch cannot hold them,
  /// or if they are the first with reading options (source_readings.h).
  /// Call it once the rows have their ids.
  Result<std::vector<table::Mark>> marks() const;

 private:
  const PlannedRows& load_;
  std::uint64_t salt_;
  GroupedInputs grouped_;
  std::string marked_trace_;
};

/// Empty if the row has no valid key, which its builder reports.
std::string final_id_of(const table::RowWrite& row);
std::vector<RowKind> kinds_of(std::uint64_t salt, const table::RowWrite& row);
/// The kind of the nodes that an edge list creates with this label.
RowKind kind_of_created(std::uint64_t salt, const schema::RecordType& type,
                        const std::string& label);

}  // namespace braid::write
