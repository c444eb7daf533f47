// SPDX-License-Identifier: Apache-2.0
// A property that was widened to String holds 9.5 where its file still says 9.50. This class reads
// both texts as the value that they were, so that a load recognises the row.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "txn/load/planned_rows.h"

namespace braid::write {

class WidenedColumns {
 public:
  /// The graph may have the text of a widening or that of a file.
  enum class Origin : std::uint8_t { kFile, kGraph };

  /// Finds them in the types of the loaded rows.
  WidenedColumns(const PlannedRows& load, const table::Image& image);

  bool empty() const { return tables_.empty(); }
  bool has(const schema::RecordType& type) const { return tables_.contains(type.id); }
  /// Like RowFields::text_of(), but equal for all spellings of a former value. Requires: has().
  std::string text_of(const RowFields& row, std::span<const std::string> properties,
                      Origin origin) const;
  /// In a refresh, another spelling must not conflict with a correction or a deletion in the
  /// target. Gives those cells their stored text. Call it once the rows have their ids.
  Status keep_edited_cells(PlannedRows& load, const table::Image& image) const;

 private:
  struct Reader {
    /// The first that can read a text applies.
    std::vector<columnar::ScalarKind> kinds;
    ValueOptions spelling;

    /// As the widening would have written it.
    Value widened(const Value& value, Origin origin) const;
  };
  /// By property.
  using Readers = std::map<std::string, Reader>;

  static Status keep_edited_cells(const Readers& readers, const table::Image& source,
                                  const table::Image& target, table::RowWrite& row);

  std::map<TableId, Readers> tables_;
};

}  // namespace braid::write
