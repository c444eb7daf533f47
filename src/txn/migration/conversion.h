// SPDX-License-Identifier: Apache-2.0
// Converts the rows of a schemaless branch to a typed schema. Every row keeps its id, which is how
// erasure, row history and time series connect it with its earlier versions.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "braid/merge.h"
#include "storage/schema/evolution.h"
#include "storage/table/spill_map.h"
#include "txn/history/store.h"

namespace braid::merge {

inline constexpr std::size_t kMisfitsListed = 1'000;

/// Finds the typed table of each row. The plan gets the rows that do not fit as violations, and as
/// dropped data everything that would not read as it did before.
class Conversion {
 public:
  /// `schema` and `plan` outlive this.
  Conversion(const history::Store& store, const schema::Schema& schema, SchemaPlan& plan);

  struct Typed {
    /// Null if the row or one of its endpoints does not fit.
    schema::TypeRef type;
    table::RowImage row;
  };
  // Call them in this order.
  Result<Typed> add_node(const table::RowImage& row);
  Result<Typed> add_edge(const table::RowImage& row);
  void finish();

 private:
  struct Loss {
    std::string example;
    std::uint64_t rows = 0;
  };

  Result<Typed> report(const table::RowImage& row, const char* constraint, std::string message,
                       std::string property = {});
  Status note_loss(const std::string& what, const table::RowImage& row);
  Status note_node(const std::string& id, TableId table, bool fits);
  const schema::NodeType* type_of_labels(const std::vector<std::string>& labels) const;
  Result<Typed> add_row(schema::TypeRef target, const table::RowImage& row);
  Status add_value(const schema::RecordType& type, const table::RowImage& row,
                   const std::string& name, const Value& value, table::RowImage& typed);

  const schema::Schema& schema_;
  SchemaPlan& plan_;
  history::Charge memory_;
  /// For each node: twice the id of its table, which may be 0, plus 1 if it does not fit.
  table::SpillMap nodes_;
  history::Charge node_memory_;
  std::map<std::string, Loss> losses_;
};

/// A row that fits this type, without the defaults.
table::RowImage typed_row(const schema::RecordType& type, const table::RowImage& row);

}  // namespace braid::merge
