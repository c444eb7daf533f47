// SPDX-License-Identifier: Apache-2.0
// What a refresh notes about its rows and inputs while it compares them with the stored rows.
// Layer: load.
// Threads: values.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "txn/load/suppliers.h"

namespace braid::write {

/// A row that is loaded, or that leaves.
struct SurveyedRow {
  /// table::row_mark_hash().
  std::uint64_t row = 0;
  std::uint64_t content = 0;
  std::size_t ordinal = 0;
  const SupplierIds* inputs = nullptr;
  /// Null if it is only the endpoint of an input that creates nodes.
  const std::vector<RowKind>* kinds = nullptr;
  /// Its suppliers before the load, if it has values of others.
  const SupplierIds* earlier = nullptr;
  std::uint32_t file = 0;
  bool is_stored = false;
  bool is_repeated = false;
  bool is_leaving = false;
  /// One source has different rows with its key, so its stored version stays.
  bool is_set_aside = false;
};

/// An input that the refresh names.
struct SurveyedInput {
  Supplier now = {};
  /// Its rows of these kinds are exactly the loaded ones.
  std::set<RowKind> released = {};
  std::uint64_t stored_rows = 0;
  bool creates_nodes = false;
  /// Some stored rows may be its own or those of an input that is not named.
  bool is_unsure = false;
};

/// What follows from the type and the labels of a row, which its neighbours mostly share.
struct SurveyedLabels {
  const schema::RecordType* type = nullptr;
  Value labels;
  const std::vector<RowKind>* kinds = nullptr;
  // Of a stored row.
  SupplierIds default_ids;
  bool is_released = false;
};

}  // namespace braid::write
