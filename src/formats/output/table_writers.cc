// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "base/util/warnings.h"
#include "formats/input/tabular/exported_columns.h"
#include "formats/input/tabular/parquet/parquet_writer.h"
#include "formats/input/tabular/written_number.h"
#include "formats/output/arrow_batches.h"
#include "formats/output/buffered_sink.h"
#include "formats/output/field_text.h"
#include "formats/output/writers.h"
#include "storage/table/fragment.h"

namespace braid::output {
namespace {

class ArrowExport {
 public:
  explicit ArrowExport(const ExportTable& rows) : rows_(rows), batch_(rows) {}

  Status write(columnar::arrow::Sink& sink) && {
    if (batch_.is_stored_form()) {
      BRAID_ASSIGN(const bool is_written, write_fragment(sink));
      if (is_written) return Unit{};
    }
    BRAID_ASSIGN(writer_, columnar::arrow::IpcWriter::begin(sink, batch_.schema()));
    BRAID_TRY(rows_.scan([this](std::span<const Value> row) { return append(row); }));
    if (batch_.size() > 0) BRAID_TRY(end_batch());
    return writer_->finish();
  }

 private:
  /// A fragment also has checksums. Returns false if there are no rows, which it requires.
  Result<bool> write_fragment(columnar::arrow::Sink& sink) const {
    std::unique_ptr<table::FragmentWriter> writer;
    BRAID_TRY(rows_.scan_stored([&](const table::RowImage& row, const schema::EdgeType*) -> Status {
      if (writer == nullptr) {
        BRAID_ASSIGN(writer, table::FragmentWriter::begin(sink, rows_.type(), rows_.is_edge()));
      }
      return writer->append({.row = row, .previous = {}, .stamp = {}, .removed = false});
    }));
    if (writer == nullptr) return false;
    BRAID_TRY(writer->finish());
    return true;
  }

  Status append(std::span<const Value> row) {
    constexpr std::size_t kBatchRowsMax = 65'536;
    BRAID_TRY(batch_.append(row));
    return batch_.is_full(kBatchRowsMax) ? end_batch() : Status(Unit{});
  }

  Status end_batch() {
    BRAID_ASSIGN(const auto batch, batch_.take());
    return writer_->append(batch);
  }

  const ExportTable& rows_;
  ArrowBatches batch_;
  std::unique_ptr<columnar::arrow::IpcWriter> writer_;
};

}  // namespace

Status write_arrow(const ExportTable& rows, const ExportSink& sink) {
  BufferedSink out(sink);
  BRAID_TRY(ArrowExport(rows).write(out));
  return out.flush();
}

Status write_parquet(const ExportTable& rows, const ExportSink& sink) {
  std::vector<tabular::ParquetColumn> columns;
  for (const ExportTable::Column& column : rows.columns())
    columns.push_back({column.name, column.type, rows.type().is_schemaless});
  // Parquet cannot have `id` beside a property `ID`.
  const auto properties = columns.begin() + (rows.is_edge() ? 3 : 1);
  for (auto own = columns.begin(); own != properties; ++own) {
    const auto clashes = [&](const auto& other) { return base::same_name(other.name, own->name); };
    if (std::any_of(properties, columns.end(), clashes)) own->name.insert(0, 1, '@');
  }
  BRAID_ASSIGN(const auto writer, tabular::ParquetWriter::open(std::move(columns), sink));
  BRAID_TRY(rows.scan([&](std::span<const Value> row) { return writer->add(row); }));
  return writer->finish();
}

Status write_csv(const ExportTable& rows, bool for_excel, const ExportSink& sink,
                 std::vector<Warning>& warnings) {
  // Includes what a reader that detects the dialect could take for a delimiter or a comment.
  const CsvQuoting quoting(",\"\r\n;\t|#");
  const std::vector<ExportTable::Column> columns = rows.columns();
  // A load removes the apostrophes, so none may be ambiguous.
  const auto is_formula = for_excel ? tabular::needs_apostrophe : looks_like_formula;
  BufferedSink out(sink);
  std::string line(for_excel ? base::kByteOrderMark : "");  // Excel needs it to read UTF-8
  for (const ExportTable::Column& column : columns) {
    if (&column != columns.data()) line += ',';
    const bool is_escaped = for_excel && is_formula(column.name);
    quoting.append(line, is_escaped ? "'" + column.name : column.name);
  }
  BRAID_TRY(out.append(line += "\r\n"));
  // A load skips a row that repeats the header, unless it is quoted differently.
  std::string header;
  for (const auto& column : columns) header.append(header.empty() ? "" : ",").append(column.name);
  bool has_formulas = false;
  std::string escaped;
  BRAID_TRY(rows.scan_fields([&](ExportTable::Fields row) {
    line.clear();
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (i > 0) line += ',';
      if (!row[i]) continue;
      std::string_view text = *row[i];
      const bool is_numeric = columnar::is_numeric(columns[i].type.kind);
      if (!is_numeric && is_formula(text)) {
        has_formulas = true;
        if (for_excel) text = escaped.assign(1, '\'').append(text);
      }
      // Quotes tell the string NULL or \N from a missing value.
      if (!is_numeric && tabular::is_missing_word(text)) {
        append_quoted_field(line, text);
      } else {
        quoting.append(line, text);
      }
    }
    if (const std::size_t comma = line.find(','); line == header && comma != std::string::npos)
      line.insert(comma, 1, '"').insert(0, 1, '"');
    return out.append(line += "\r\n");
  }));
  if (has_formulas && !for_excel) {
    warnings.push_back(base::note(
        "formula_text",
        fmt::format("some text in {} begins with =, +, - or @, which a spreadsheet runs as a "
                    "formula; use the format csv-excel for spreadsheets",
                    rows.file_stem())));
  }
  return out.flush();
}

}  // namespace braid::output
