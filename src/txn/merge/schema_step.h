// SPDX-License-Identifier: Apache-2.0
// What the change from one schema to another requires of the stored rows of a table.
// Threads: immutable.
#pragma once

#include <cstdint>
#include <vector>

#include "storage/schema/evolution.h"
#include "storage/schema/schema.h"

namespace braid::merge {

struct TableStep {
  /// In the later schema, if that has the table.
  schema::TypeRef type;
  bool tightens_values = false;
  bool changes_endpoints = false;
  bool drops_values = false;
  std::vector<std::uint32_t> new_indexes = {};

  bool rechecks_rows() const {
    return tightens_values || changes_endpoints || !new_indexes.empty();
  }
  bool needs_scan() const { return drops_values || rechecks_rows(); }
};

class SchemaStep {
 public:
  /// Both outlive this.
  SchemaStep(const schema::Schema& before, const schema::Schema& after);

  TableStep of(TableId table) const;
  // These two are false or empty unless both schemas have the table.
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
