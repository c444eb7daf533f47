// SPDX-License-Identifier: Apache-2.0
// Snapshot::export_jsonl, export_arrow, query_arrow: rows of a snapshot, a piece at a time.
#include "engine/admin/export.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "base/columns/arrow/ipc_writer.h"
#include "braid/graph.h"
#include "engine/admin/result_files.h"
#include "engine/core/guarded.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/query_run.h"
#include "engine/statements/result_types.h"
#include "formats/input/row_writer.h"
#include "formats/output/buffered_sink.h"
#include "formats/output/writers.h"
#include "storage/table/label_scan.h"
#include "storage/table/vector_stamps.h"
#include "txn/write/callers_function.h"

namespace braid::engine {
namespace {

bool is_wanted(const ExportOptions& options, std::string_view type) {
  return options.types.empty() ||
         std::find(options.types.begin(), options.types.end(), type) != options.types.end();
}

std::string_view export_order(const schema::NodeType& type) { return type.name; }
std::pair<std::string_view, std::string_view> export_order(const schema::EdgeType& type) {
  return {type.name, type.table_name};
}

// The wanted types by name: identities depend on the history of a schema, names do not.
template <class Types, class Type = typename Types::value_type>
std::vector<const Type*> sorted(const Types& types, const ExportOptions& options) {
  std::vector<const Type*> out;
  for (const Type& type : types) {
    if (type.is_schemaless || is_wanted(options, type.name)) out.push_back(&type);
  }
  std::sort(out.begin(), out.end(),
            [](const Type* a, const Type* b) { return export_order(*a) < export_order(*b); });
  return out;
}

class Exporter {
 public:
  Exporter(const table::Image& image, const ExportOptions& options, const ExportSink& sink)
      : image_(image), options_(options), sink_(sink) {}

  Status nodes(const schema::NodeType& type) {
    return rows(type.id, [&](const table::RowImage& row) {
      load::append_node(piece_, type, row.id, row.values, table::stamp_of(type, row));
    });
  }
  Status edges(const schema::EdgeType& type) {
    std::string_view from_type;
    std::string_view to_type;
    if (type.table_count > 1) {
      from_type = image_.schema().from_type(type).name;
      to_type = image_.schema().to_type(type).name;
    }
    return rows(type.id, [&](const table::RowImage& row) {
      load::append_edge(piece_, type, row.id, row.src, row.dst, row.values, from_type, to_type);
    });
  }
  Status flush() {
    if (piece_.empty()) return Unit{};
    BRAID_TRY(sink_(piece_));
    piece_.clear();
    return Unit{};
  }

 private:
  template <class Append>
  Status rows(TableId table, const Append& append) {
    table::LabelScan scan{table};
    if (image_.schema().is_schemaless()) scan.labels = options_.types;
    return scan_whole_rows(image_.uncached(), scan, [&](const table::StoredRow& stored) -> Status {
      append(stored.row);
      return piece_.size() < output::BufferedSink::kPieceBytes ? Status(Unit{}) : flush();
    });
  }

  const table::Image& image_;
  const ExportOptions& options_;
  const ExportSink& sink_;
  std::string piece_;
};

/// The rows of an answer as batches of a file.
class AnswerFile {
 public:
  static Result<AnswerFile> begin(columnar::arrow::Sink& sink, const TypedResult& answer) {
    std::vector<Column> columns;
    auto schema = std::make_shared<columnar::arrow::Schema>();
    for (const columnar::PropertyType& type : choose_column_types(answer)) {
      schema->fields.push_back({answer.result.columns[columns.size()], arrow_type_of_column(type)});
      columns.push_back({type, columnar::arrow::make_builder(schema->fields.back().type)});
    }
    BRAID_ASSIGN(auto writer, columnar::arrow::IpcWriter::begin(sink, schema));
    return AnswerFile(std::move(schema), std::move(columns), std::move(writer));
  }

  Status append(const std::vector<Value>& row) {
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      BRAID_TRY(append_cell(*columns_[i].builder, columns_[i].type, row[i]));
      bytes += columns_[i].builder->memory_bytes();
    }
    ++rows_;
    return rows_ < kBatchRowsMax && bytes < kBatchBytesMax ? Status(Unit{}) : end_batch();
  }
  Status finish() {
    if (rows_ > 0) BRAID_TRY(end_batch());
    return writer_->finish();
  }

 private:
  static constexpr std::size_t kBatchRowsMax = 65'536;
  static constexpr std::size_t kBatchBytesMax = std::size_t{64} << 20;

  struct Column {
    columnar::PropertyType type;
    std::unique_ptr<columnar::arrow::ArrayBuilder> builder;
  };

  AnswerFile(columnar::arrow::SchemaPointer schema, std::vector<Column> columns,
             std::unique_ptr<columnar::arrow::IpcWriter> writer)
      : schema_(std::move(schema)), columns_(std::move(columns)), writer_(std::move(writer)) {}

  Status end_batch() {
    std::vector<columnar::arrow::ArrayPointer> arrays;
    for (Column& column : columns_) arrays.push_back(column.builder->finish());
    BRAID_ASSIGN(const auto batch, columnar::arrow::RecordBatch::make(
                                       schema_, std::exchange(rows_, 0), std::move(arrays)));
    return writer_->append(batch);
  }

  columnar::arrow::SchemaPointer schema_;
  std::vector<Column> columns_;
  std::unique_ptr<columnar::arrow::IpcWriter> writer_;
  std::size_t rows_ = 0;
};

}  // namespace

Status write_arrow_result(const TypedResult& answer, const ExportSink& sink) {
  output::BufferedSink pieces(sink);
  BRAID_ASSIGN(AnswerFile file, AnswerFile::begin(pieces, answer));
  for (const std::vector<Value>& row : answer.result.rows) BRAID_TRY(file.append(row));
  BRAID_TRY(file.finish());
  return pieces.flush();
}

namespace {

Status query_arrow(const SnapshotCore& snapshot, std::string_view text,
                   const Parameters& parameters, const QueryOptions& options,
                   const ExportSink& sink) {
  BRAID_ASSIGN(const auto started, QueryRun::start(snapshot, {text, options.name, options.language},
                                                   parameters, options));
  BRAID_ASSIGN(const TypedResult answer, started->collect_with_types());
  return write_arrow_result(answer, sink);
}

Status export_arrow(const SnapshotCore& snapshot, std::string_view type, const ExportSink& sink) {
  BRAID_TRY(snapshot.check(Action::kExport));
  BRAID_ASSIGN(const output::ExportTable rows,
               output::ExportTable::named(snapshot.image(), std::string(type)));
  return output::write_arrow(rows, snapshot.permit().interruptible(sink));
}

}  // namespace

Status export_jsonl(const SnapshotCore& snapshot, const ExportOptions& options,
                    const ExportSink& sink) {
  const schema::Schema& schema = snapshot.image().schema();
  BRAID_TRY(snapshot.check(Action::kExport));
  BRAID_TRY(output::check_export_types(options, schema));
  const ExportSink output = snapshot.permit().interruptible(sink);
  Exporter exporter(snapshot.image(), options, output);
  for (const auto* type : sorted(schema.node_types(), options)) BRAID_TRY(exporter.nodes(*type));
  for (const auto* type : sorted(schema.edge_types(), options)) BRAID_TRY(exporter.edges(*type));
  return exporter.flush();
}

}  // namespace braid::engine

namespace braid {

using engine::guarded;

Status Snapshot::query_arrow(std::string_view text, const Parameters& parameters,
                             const QueryOptions& options, const ExportSink& sink) const {
  return guarded([&] {
    return engine::query_arrow(*core_, text, parameters, options, write::catching(sink));
  });
}

Status Snapshot::export_jsonl(const ExportOptions& options, const ExportSink& sink) const {
  return guarded([&] { return engine::export_jsonl(*core_, options, write::catching(sink)); });
}

Status Snapshot::export_arrow(std::string_view type, const ExportSink& sink) const {
  return guarded([&] { return engine::export_arrow(*core_, type, write::catching(sink)); });
}

}  // namespace braid
