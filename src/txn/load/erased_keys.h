// SPDX-License-Identifier: Apache-2.0
// A file may still have a row that was erased. The erasure therefore leaves salted hashes of the
// row's key in the state store, by which a refresh keeps it out (docs/formats/erasure.md).
// Layer: load.
// Threads: one.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "storage/schema/evolution.h"
#include "txn/history/branches.h"
#include "txn/load/planned_rows.h"

namespace braid::write {

/// The keys that the sources of one branch could supply again.
class SuppliedKeys {
 public:
  /// `head` outlives it.
  SuppliedKeys(const history::Store& store, const history::CommitView& head);

  /// Adds the state store's keys for this version of an erased row, if a source has its type.
  void add_entries(schema::TypeRef type, const table::RowImage& row,
                   std::set<std::string>& entries);

 private:
  std::uint64_t salt_;
  schema::Bindings kinds_;
  std::set<RowKind> supplied_;
  /// The types of some source are not known.
  bool supplies_any_ = false;
};

/// Mark::row of the claim that records what a source said in the cells of a row.
std::uint64_t cell_claim_key(std::uint64_t salt, std::uint64_t row, std::uint64_t source);

/// Leaves out the erased rows that neither image has again, and the edges at such nodes.
Status leave_out_erased_rows(PlannedRows& load, const table::Image& source,
                             const table::Image& target, std::uint64_t salt);

}  // namespace braid::write
