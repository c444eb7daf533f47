// SPDX-License-Identifier: Apache-2.0
// Names what a write claims (claims.h). A term is a hash, so a collision only causes a needless
// wait.
// Threads: pure functions.
#pragma once

#include <vector>

#include "storage/table/change_builder.h"

namespace braid::write {

struct ClaimTerms {
  /// A transaction has these to itself.
  std::vector<table::Term> exclusive;
  /// Writers share these with each other.
  std::vector<table::Term> shared;

  bool empty() const { return exclusive.empty() && shared.empty(); }
};

/// Exclusive: the rows that it writes or assigns to, their unique values, and the patterns that
/// MERGE has created. Shared: the types and labels of those rows, and the endpoints of its edges.
ClaimTerms terms_of_write(const table::BuiltChanges& built, const schema::Schema& schema,
                          BranchIncarnation branch);

// A write that conflicts with the footprint has a term of one of these two.
/// The rows, the unique values and the edges of single nodes that were read.
std::vector<table::Term> terms_of_keys(const table::Footprint& read, BranchIncarnation branch);
/// The types and labels that were scanned or searched.
std::vector<table::Term> terms_of_scans(const table::Footprint& read, BranchIncarnation branch);

}  // namespace braid::write
