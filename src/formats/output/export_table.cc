// SPDX-License-Identifier: Apache-2.0
#include "formats/output/export_table.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/util/percent.h"
#include "base/util/similar_name.h"
#include "base/value/document_text.h"
#include "formats/input/tabular/exported_columns.h"
#include "formats/output/field_text.h"
#include "formats/output/schemaless_cells.h"
#include "storage/table/label_scan.h"

namespace braid::output {

Status check_export_types(const ExportOptions& options, const schema::Schema& schema) {
  if (schema.is_schemaless()) return Unit{};
  for (const std::string& name : options.types) {
    if (schema.node_type(name) != nullptr || schema.edge_type(name) != nullptr) continue;
    std::vector<std::string_view> names;
    for (const schema::NodeType& type : schema.node_types()) names.push_back(type.name);
    for (const schema::EdgeType& type : schema.edge_types()) names.push_back(type.name);
    const Error error =
        Error(ErrorCode::bad_request, "the schema has no such type").with("type", name);
    return base::suggesting(error, name, names, std::identity());
  }
  return Unit{};
}

ExportTable::ExportTable(const table::Image& image, const schema::RecordType& type,
                         std::vector<std::string> labels)
    : image_(image.uncached()),
      type_(&type),
      edge_(image.schema().edge_type(type.id)),
      labels_(std::move(labels)) {}

Result<std::vector<ExportTable>> ExportTable::select(const table::Image& image,
                                                     const ExportOptions& options) {
  const schema::Schema& schema = image.schema();
  BRAID_TRY(check_export_types(options, schema));
  std::vector<ExportTable> tables;
  const auto add = [&](const schema::RecordType& record) {
    if (record.is_schemaless) {
      tables.emplace_back(image, record, options.types);
    } else if (options.types.empty() || std::ranges::count(options.types, record.name) > 0) {
      tables.emplace_back(image, record, std::vector<std::string>());
    }
  };
  for (const schema::NodeType& node : schema.node_types()) add(node);
  for (const schema::EdgeType& edge : schema.edge_types()) {
    if (&edge == schema.tables_of(edge).data()) add(edge);
  }
  return tables;
}

Result<ExportTable> ExportTable::named(const table::Image& image, const std::string& name) {
  const schema::Schema& schema = image.schema();
  // The name of one table of an edge type stands for the type.
  const schema::EdgeType* const edge = schema.edge_type(name);
  BRAID_ASSIGN(const auto tables, select(image, {{edge != nullptr ? edge->name : name}}));
  if (tables.size() == 1) return tables.front();
  if (schema.is_schemaless()) {
    BRAID_ASSIGN(const bool has_edges, tables.back().has_rows());
    if (!has_edges) return tables.front();
    BRAID_ASSIGN(const bool has_nodes, tables.front().has_rows());
    if (!has_nodes) return tables.back();
  }
  return Error(ErrorCode::bad_request, schema.is_schemaless()
                                           ? "a label and an edge type have this name"
                                           : "a node type and an edge type have this name")
      .with("type", name)
      .with("remedy", "export it to a directory, or as JSON Lines");
}

Result<bool> ExportTable::has_rows() const {
  return base::scan_until(
      [&](const auto& each) { return scan_stored(each); },
      [](const table::RowImage&, const schema::EdgeType*) -> Result<base::Visit> {
        return base::Visit::kStop;
      });
}

std::string ExportTable::file_stem() const {
  const char* const kind = is_edge() ? "edges" : "nodes";
  if (spread_ && labels_.front().empty())
    return "no.label";  // the point of a label would be encoded
  if (spread_) {
    return base::percent_encode_if(
        labels_.front(), [](char c) { return c == '\0' || c == '/' || c == '.' || c == '%'; });
  }
  if (type_->is_schemaless) return kind;
  const schema::Schema& schema = image_.schema();
  const bool is_shared =
      schema.node_type(type_->name) != nullptr && schema.edge_type(type_->name) != nullptr;
  return is_shared ? type_->name + "." + kind : type_->name;
}

std::vector<ExportTable::Column> ExportTable::columns() const {
  std::vector<Column> list;
  std::vector<std::string> spread_names;
  if (spread_) std::ranges::transform(*spread_, std::back_inserter(spread_names), &Column::name);
  const auto add_system = [&](std::string name) {
    if (spread_) name = tabular::exported_column_name(name, spread_names);
    list.push_back({type_->property_index(name) ? "@" + name : name});
  };
  add_system("id");
  if (is_edge()) {
    add_system("src");
    add_system("dst");
  }
  if (spread_) {
    list.insert(list.end(), spread_->begin(), spread_->end());
    add_system(is_edge() ? "type" : "labels");
    add_system("types");
    list.back().type.nullable = true;
    return list;
  }
  for (const schema::Property& property : type_->properties)
    list.push_back({property.name, property.type});
  if (is_edge() && edge_->table_count > 1) {
    list.push_back({"@from_type"});
    list.push_back({"@to_type"});
  }
  return list;
}

Status ExportTable::scan_stored(
    const std::function<Status(const table::RowImage&, const schema::EdgeType*)>& visit,
    const Start& start) const {
  const std::size_t count = is_edge() ? edge_->table_count : 1;
  for (std::size_t i = start.table; i < count; ++i) {
    const schema::EdgeType* const edge =
        is_edge() ? &image_.schema().tables_of(*edge_)[i] : nullptr;
    BRAID_TRY(table::scan_whole_rows(
        image_, {edge != nullptr ? edge->id : type_->id, labels_, i == start.table ? start.id : ""},
        [&](const table::StoredRow& stored) { return visit(stored.row, edge); }));
  }
  return Unit{};
}

Status ExportTable::scan(const std::function<Status(std::span<const Value>)>& visit) const {
  return scan_from({}, [&](std::span<const Value> row, std::size_t) { return visit(row); });
}

Status ExportTable::scan_fields(const std::function<Status(Fields)>& visit) const {
  if (type_->is_schemaless) {
    SchemalessCells cells(spread_ ? &*spread_ : nullptr, is_edge(), true);
    return table::scan_labels(image_, {type_->id, labels_}, [&](table::ScannedRow& row) -> Status {
      BRAID_TRY(cells.read(row));
      return visit(cells.fields());
    });
  }
  const std::vector<Column> all = columns();
  std::vector<std::string> texts(all.size());
  std::vector<std::optional<std::string_view>> fields(all.size());
  return scan([&](std::span<const Value> row) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      fields[i].reset();
      if (row[i].is_null()) continue;
      fields[i] = texts[i] = all[i].type.kind == columnar::ScalarKind::json
                                 ? json_text(row[i])
                                 : field_text(row[i], {.blob_prefix = true});
    }
    return visit(fields);
  });
}

Result<bool> ExportTable::scan_until(
    const Start& start,
    const std::function<Result<base::Visit>(std::span<const Value>, std::size_t)>& visit) const {
  return base::scan_until([&](const auto& each) { return scan_from(start, each); }, visit);
}

Status ExportTable::scan_from(
    const Start& start,
    const std::function<Status(std::span<const Value>, std::size_t)>& visit) const {
  if (spread_) {
    SchemalessCells cells(&*spread_, is_edge(), false);
    return table::scan_labels(image_, {type_->id, labels_, start.id},
                              [&](table::ScannedRow& row) -> Status {
                                BRAID_TRY(cells.read(row));
                                return visit(cells.values(), 0);
                              });
  }
  std::vector<Value> values;
  const schema::EdgeType* const first =
      is_edge() ? image_.schema().tables_of(*edge_).data() : nullptr;
  const auto visit_values = [&](const table::RowImage& row, const schema::EdgeType* edge) {
    values.clear();
    values.emplace_back(row.id);
    if (edge != nullptr) {
      values.emplace_back(row.src);
      values.emplace_back(row.dst);
    }
    values.insert(values.end(), row.values.begin(), row.values.end());
    if (edge != nullptr && edge->table_count > 1) {
      values.emplace_back(image_.schema().from_type(*edge).name);
      values.emplace_back(image_.schema().to_type(*edge).name);
    }
    return visit(values, static_cast<std::size_t>(edge - first));
  };
  return scan_stored(visit_values, start);
}

std::string ExportTable::json_text(const Value& value) const {
  std::string text;
  (type_->is_schemaless ? columnar::append_extended_json : columnar::append_plain_json)(text,
                                                                                        value);
  return text;
}

}  // namespace braid::output
