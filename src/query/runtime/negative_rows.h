// SPDX-License-Identifier: Apache-2.0
// The edges of a table in which one property is a negative number, including hidden ones. With it,
// a search for a shortest path can refuse such weights without reading all edges.
// Layer: exec. Threads: values.
#pragma once

#include "query/runtime/view_cache.h"
#include "storage/schema/schema.h"
#include "storage/table/numbered_rows.h"

namespace braid::exec {

struct NegativeRows {
  /// For DerivedViews.
  static ViewCache::Key key(TableId table, std::string property) {
    return {ViewCache::Kind::kNegativeRows, table, nullptr, std::move(property)};
  }
  /// Reads only the rows that differ from those of `earlier`, which may be null.
  static Result<NegativeRows> of(table::NumberedRows::Pointer all, const schema::RecordType& type,
                                 std::string_view property, const NegativeRows* earlier,
                                 const table::MayGoOn& may_go_on);

  table::NumberedRows::Pointer all;
  std::vector<table::RowNumber> rows = {};
  env::CacheCharge charge = {};
};

}  // namespace braid::exec
