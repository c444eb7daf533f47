// SPDX-License-Identifier: Apache-2.0
// What the change from one schema to another requires of the stored rows of a table.
// Threads: immutable.
#pragma once

#include <cstdint>
#include <vector>

#include "storage/schema/evolution.h"
#include "storage/schema/schema.h"

namespace braid::merge {

class SchemaStep {
 public:
  /// Both outlive this.
  SchemaStep(const schema::Schema& before, const schema::Schema& after);

  // These three are false or empty unless both schemas have the table.
  bool tightens_values(TableId table) const;
  bool changes_endpoints(TableId table) const;
  /// The unique constraints that cannot use the stored index.
  std::vector<std::uint32_t> new_indexes(TableId table) const;

  /// Whether a stored node may have too many or too few edges afterwards.
  bool tightens_cardinality(TableId table) const;
  /// Whether valid rows stay valid, with the same values and the same unique indexes.
  bool extends(TableId table) const;

 private:
  const schema::Schema& before_;
  const schema::Schema& after_;
  std::vector<SchemaChange> changes_;
};

}  // namespace braid::merge
