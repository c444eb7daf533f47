// SPDX-License-Identifier: Apache-2.0
// What a new schema does to computed vectors. A property keeps its model. It loses the vectors of
// another text property or model, and those of rows that were written while no index computed it.
// Threads: immutable.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "storage/table/image.h"
#include "storage/table/schema_version.h"

namespace braid::merge {

/// `next` with the model that each of its computed properties had last, unless it has one.
Result<std::shared_ptr<const schema::Catalog>> with_inherited_models(
    const table::SchemaVersion& version, std::shared_ptr<const schema::Catalog> next);

class OutdatedVectors {
 public:
  OutdatedVectors() = default;
  /// `next` outlives this.
  OutdatedVectors(const table::SchemaVersion& version, const schema::Schema& next);

  bool concerns(TableId table) const { return tables_.contains(table); }
  /// `row` is one of `type`, a type of `next`, and was last written at `stamp`. Returns whether it
  /// has lost a vector.
  bool clear(const schema::RecordType& type, Position stamp, table::RowImage& row) const;

 private:
  /// For each vector, the first position from which rows lose it.
  std::map<TableId, std::map<const schema::Embed*, Position>> tables_;
};

}  // namespace braid::merge
