// SPDX-License-Identifier: Apache-2.0
// Runs the steps of planned_rows.h for each attempt of a load, and stores what its plan adds.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <memory>

#include "txn/load/load_schema.h"
#include "txn/load/planned_rows.h"
#include "txn/write/write_operation.h"

namespace braid::write {

/// Sets PlannedRows::given and PlannedRows::plan. Errors: those of the text.
Status read_plan(const LoadOptions& options, const schema::Schema& schema, PlannedRows& rows);
/// For PlannedRows::id_basis.
Result<table::IdBasis> id_basis_of(const Writer& writer, const manifest::Root& root);

class PlannedAttempts {
 public:
  explicit PlannedAttempts(PlannedRows& rows) : rows_(rows) {}

  /// Before the rows are checked.
  Status identify(const table::Image& image);
  /// Before each attempt. Returns BuildOptions::derived.
  Result<std::shared_ptr<const table::DerivedEdges>> derive(const table::Image& image);
  /// Leaves only the rows that were read.
  Status drop_derived();
  /// Whether the rows hold only for the image that derive() saw.
  bool is_active() const {
    return rows_.has_bindings || (!rows_.plan.empty() && !rows_.tables.empty());
  }
  /// The declarations with what this load adds to the plan.
  Result<schema::NamedList> plan_after(const schema::NamedList& stored) const;
  /// Null unless it is a refresh.
  RefreshLoad* refresh() const { return rows_.refresh; }
  const table::Footprint& reads() const { return reads_; }
  /// Finds a concurrent write that gives a node one of the new keys under an id that does not
  /// follow from it. Other writers of those keys meet the load at its ids.
  table::Footprint key_reads(const table::Image& image) const;
  /// Lets the change store the plan, unless its caller has row rules: it would steer the loads of
  /// others. It also stores the catalog of `grown`, unless that is null.
  Status store(const Writer& writer, const table::Image& image, const LoadSchema* grown,
               commit::PreparedChange& change) const;

  /// The catalog that store() gives the branch; null if `previous` stays.
  Result<std::shared_ptr<const schema::Catalog>> catalog_after(const manifest::Root& root,
                                                               const schema::Catalog& previous,
                                                               const LoadSchema* grown) const;

 private:
  bool may_extend_plan() const;

  Result<std::shared_ptr<const table::DerivedEdges>> derive_for_refresh(const table::Image& image);

  PlannedRows& rows_;
  std::shared_ptr<table::DerivedEdges> derived_;
  table::Footprint reads_;
  bool is_repeated_ = false;
};

}  // namespace braid::write
