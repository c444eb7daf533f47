// SPDX-License-Identifier: Apache-2.0
// The columns and rows of one exported type. They are the same in Arrow, CSV and Parquet.
// Threads: any.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/visit.h"
#include "braid/export_types.h"
#include "storage/table/image.h"

namespace braid::output {

/// `bad_request` if the options name a type that the schema does not have.
Status check_export_types(const ExportOptions& options, const schema::Schema& schema);

class ExportTable {
 public:
  struct Column {
    std::string name;
    columnar::PropertyType type = {};
    /// For spread(): converts a value of the property to the type. Empty if they all have it.
    std::function<Value(const Value&)> cell = {};
    /// For spread(): some rows lack the property.
    bool has_gaps = false;
  };
  /// The cells of a row as the fields of a text file, before they are quoted.
  using Fields = std::span<const std::optional<std::string_view>>;
  /// Where a scan begins: one of the type's tables, counted from 0, and the first id in it.
  struct Start {
    std::size_t table;
    std::string id;
  };

  /// The selected node types, then the selected edge types. A schemaless graph has one of each.
  static Result<std::vector<ExportTable>> select(const table::Image& image,
                                                 const ExportOptions& options);
  /// `bad_request` if both nodes and edges have this name.
  static Result<ExportTable> named(const table::Image& image, const std::string& name);

  /// `labels`: in a schemaless graph, the labels or edge types to export; empty for all.
  ExportTable(const table::Image& image, const schema::RecordType& type,
              std::vector<std::string> labels);

  /// Gives the rows of one label these properties as columns, in place of the stored columns.
  /// They ascend by name. The empty label stands for the nodes that have none.
  void spread(std::vector<Column> properties) { spread_ = std::move(properties); }
  bool is_spread() const { return spread_.has_value(); }

  const schema::RecordType& type() const { return *type_; }
  bool is_edge() const { return edge_ != nullptr; }
  /// The name of its file in a directory, without the extension.
  std::string file_stem() const;
  /// The id, an edge's endpoints, the properties, and the endpoints' types if they vary. After
  /// spread(), the last two have the labels or the type, and the notes of tabular/type_note.h.
  std::vector<Column> columns() const;
  /// Visits one value for each column.
  Status scan(const std::function<Status(std::span<const Value>)>& visit) const;
  /// As scan(), for CSV. The notes of a spread table are those that its texts need.
  Status scan_fields(const std::function<Status(Fields)>& visit) const;
  /// As scan(), without reading earlier rows. Also passes the number of each row's table.
  Status scan_from(const Start& start,
                   const std::function<Status(std::span<const Value>, std::size_t)>& visit) const;
  /// As scan_from(), for a visitor that may stop. Returns whether it did.
  Result<bool> scan_until(
      const Start& start,
      const std::function<Result<base::Visit>(std::span<const Value>, std::size_t)>& visit) const;
  /// Visits the same rows as they are stored, each edge with its table.
  Status scan_stored(
      const std::function<Status(const table::RowImage&, const schema::EdgeType*)>& visit,
      const Start& start = {}) const;
  /// The text of a value in a Json column.
  std::string json_text(const Value& value) const;

 private:
  Result<bool> has_rows() const;

  table::Image image_;
  const schema::RecordType* type_;
  const schema::EdgeType* edge_;
  std::vector<std::string> labels_;
  std::optional<std::vector<Column>> spread_;
};

}  // namespace braid::output
