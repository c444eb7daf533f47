// SPDX-License-Identifier: Apache-2.0
// Runs algebra::TableWrites: finds their rows, computes the new values, and reports both to a
// MutationBuilder together with what was read.
//
// Invariants
//   X5  A write is evaluated on all rows, as the writes before it left them, before it changes the
//       first one.
//   X6  Running the writes again on the same snapshot gives the same changes, because the caller
//       supplies the time and the new ids.
// Layer: runtime. Threads: any; each call uses one.
#pragma once

#include <memory>
#include <span>
#include <string>

#include "query/plan/table_write.h"
#include "query/runtime/context.h"
#include "storage/table/mutation_builder.h"

namespace braid::runtime {

/// Except for the spans, what it refers to must outlive the change that the builder makes.
struct TableWriteInputs {
  std::span<const Value> parameters;
  /// An unused id for each TableWrite::ordinal.
  std::span<const std::string> fresh_ids;
  exec::Views& views;
  index::IndexStore& indexes;
};

/// `request` has no parameters and no first id. Errors: those of a read, and of the builder.
Result<Counters> apply_writes(const std::shared_ptr<const algebra::TableWrites>& writes,
                              const TableWriteInputs& inputs, Request request,
                              const table::Image& image, table::MutationBuilder& builder);

}  // namespace braid::runtime
