// SPDX-License-Identifier: Apache-2.0
// The cells of an exported schemaless row, made from its properties without rebuilding the row.
// Threads: one.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "formats/output/export_table.h"
#include "storage/table/label_scan.h"

namespace braid::output {

class SchemalessCells {
 public:
  /// `columns` are those of ExportTable::spread(), and outlive this. If they are null, the
  /// properties are one cell of JSON text. `is_text`: the caller takes fields(), and not values().
  SchemalessCells(const std::vector<ExportTable::Column>* columns, bool is_edge, bool is_text);

  Status read(table::ScannedRow& row);
  std::span<const Value> values() const { return values_; }
  /// They may point into the row.
  ExportTable::Fields fields() const { return fields_; }

 private:
  std::size_t first_property() const { return is_edge_ ? 3 : 1; }
  void set_text(std::size_t cell, std::string_view text);
  void set_value(std::size_t cell, Value value, bool is_json = false);
  Status spread_members();
  /// Sets the field of a value that needs neither a conversion nor a note. False for any other.
  bool set_evident(std::size_t column, const columnar::DocumentView& member);
  Status set_member(std::size_t column, const columnar::DocumentView& member);
  void set_labels(std::span<const std::string_view> labels);
  void set_notes();

  const std::vector<ExportTable::Column>* const columns_;
  const bool is_edge_;
  const bool is_text_;
  // These three have an entry for each cell.
  std::vector<Value> values_;
  std::vector<std::optional<std::string_view>> fields_;
  std::vector<std::string> buffers_;
  std::vector<columnar::NamedView> members_;
  /// Each has the position of its column.
  std::vector<std::pair<std::size_t, Value>> notes_;
  // What the last two cells say. Most rows have the labels and notes of the previous one.
  std::optional<std::vector<std::string>> written_labels_;
  std::vector<std::pair<std::size_t, Value>> written_notes_;
};

}  // namespace braid::output
