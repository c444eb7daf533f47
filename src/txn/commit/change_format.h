// SPDX-License-Identifier: Apache-2.0
// The lowest disk format that can store a change's schema, rows and sections.
// Threads: pure function.
#pragma once

#include <algorithm>
#include <cstdint>

#include "storage/manifest/catalogs.h"
#include "storage/schema/evolution.h"
#include "storage/schema/required_format.h"
#include "txn/commit/returned_rows.h"
#include "txn/commit/stored_points.h"

namespace braid::commit {

/// `may_convert`: it has a schema, and the graph began schemaless. `is_commit`: on a branch.
inline std::uint32_t required_format(const PreparedChange& change, bool may_convert,
                                     bool is_commit) {
  std::uint32_t format = 1;
  const auto require = [&](std::uint32_t lowest) { format = std::max(format, lowest); };
  if (change.catalog != nullptr) require(schema::required_format(change.catalog->schema()));
  if (may_convert) require(schema::kOpenGraphFormat);
  if (change.revision.catalog && schema::is_stored_as_edit(*change.revision.catalog))
    require(schema::kManyNamedFormat);
  if (is_commit && !change.built.marks.empty()) require(table::kMarksFormat);
  if (change.returned) require(kReturnedRowsFormat);
  if (!change.revision.joined.empty()) require(kJoinedRowsFormat);
  if (stores_point(change)) require(columnar::kPointFormat);
  return format;
}

/// The same for the properties whose types it changes.
inline std::uint32_t format_of_conversions(const PreparedChange& change,
                                           const manifest::Catalogs& catalogs) {
  const bool converts = change.catalog != nullptr &&
                        schema::has_converted_property(catalogs.schema_at(change.token.catalog),
                                                       change.catalog->schema());
  return converts ? schema::kWidenedFormat : 1;
}

}  // namespace braid::commit
