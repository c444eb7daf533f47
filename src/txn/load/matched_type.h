// SPDX-License-Identifier: Apache-2.0
// Describes a label or edge type whose rows have no key, and judges what match_rows() has paired.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "txn/load/planned_rows.h"

namespace braid::write {

struct MatchedType {
  std::string label;
  std::vector<std::string> match;
  /// All that its loaded rows state. Empty if it has none.
  std::vector<std::string> columns = {};
  std::string file = {};
  const schema::NamedDeclaration* plan = nullptr;
  std::uint64_t stored = 0, equal = 0, updated = 0, added = 0;

  /// Whether only all values together identify a row.
  bool is_matched_by_values(bool is_edge) const;
  /// A column of `match` that no loaded row has.
  std::optional<std::string> missing_column() const;
  /// Lets a table that is matched by many columns keep its rows when it loses a few.
  void omit_dropped_columns();
};

class MatchChecks {
 public:
  /// Both outlive it.
  MatchChecks(PlannedRows& load, const table::Image& image) : load_(load), image_(image) {}

  /// Refuses a paired edge that would overwrite one of another source. That no two edges of one
  /// file had the same endpoints does not show that an edge of another file is a newer version.
  Status check_confirmed(const table::RowWrite& row, const MatchedType& type);
  /// Notes where the user may have meant another mode.
  Status report(const MatchedType& type);

 private:
  /// Whether no source but the file's own has edges of the type.
  Result<bool> is_only_source(std::size_t file, const MatchedType& type);

  PlannedRows& load_;
  const table::Image& image_;
  /// The files that may update edges by their endpoints.
  std::set<std::size_t> cleared_;
};

}  // namespace braid::write
