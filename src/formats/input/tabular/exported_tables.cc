// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/exported_tables.h"

#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/mutex.h"
#include "base/util/hash.h"
#include "base/util/references.h"
#include "base/value/document.h"
#include "formats/input/document_reader.h"
#include "formats/input/tabular/exported_columns.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/type_note.h"
#include "formats/input/tabular/wrapped_chunks.h"

namespace braid::tabular {

class ExportedTables::SeenNodes {
 public:
  struct First {
    std::size_t table = 0;
    /// A hash of the labels and properties.
    std::uint64_t content = 0;
  };

  std::size_t add_table(std::string name) {
    const env::Lock lock(mutex_);
    tables_.push_back(std::move(name));
    return tables_.size() - 1;
  }

  std::string table_name(std::size_t table) {
    const env::Lock lock(mutex_);
    return tables_[table];
  }

  /// Returns `own` if the id is new.
  Result<First> first_of(std::string_view id, First own, std::uint64_t memory_bytes) {
    constexpr std::uint64_t kEntryBytes = 80;
    const base::Hash128 hash = base::xxh3_128(id);
    const env::Lock lock(mutex_);
    const First first = nodes_.try_emplace({hash.high, hash.low}, own).first->second;
    if (nodes_.size() * kEntryBytes <= memory_bytes) return first;
    return Error(ErrorCode::resource_limit,
                 "the ids of the nodes with several labels do not fit in memory")
        .with("remedy", "raise <memory>"_refs);
  }

 private:
  env::Mutex mutex_;
  std::vector<std::string> tables_ BRAID_GUARDED_BY(mutex_);
  std::map<std::pair<std::uint64_t, std::uint64_t>, First> nodes_ BRAID_GUARDED_BY(mutex_);
};

namespace {

struct ExportedFile {
  std::string name;
  std::optional<bool> is_schemaless;
  std::uint64_t memory_bytes = 0;
  std::shared_ptr<ExportedTables::SeenNodes> seen;
  std::size_t number = 0;
};

class ExportedChunk final : public WrappedChunk {
 public:
  ExportedChunk(std::unique_ptr<Chunk> chunk, const ExportedFile& file)
      : WrappedChunk(std::move(chunk)), file_(file) {}

  Result<bool> next(Row& row) override {
    columns();
    for (;;) {
      BRAID_ASSIGN(const bool has_row, inner().next(written_));
      if (!has_row) return false;
      row = written_;
      if (row.fault || !roles_) return true;
      restore_text(row);
      // In a typed graph, the file's name gives the type and the schema the types of the values.
      if (file_.is_schemaless == false) {
        row.cells[roles_->names] = {.kind = Cell::Kind::kNull};
        return true;
      }
      if (!is_for_inference()) row.fault = restore_values(row);
      if (row.fault) return true;
      BRAID_ASSIGN(const bool is_copy, check_copy(row));
      if (!is_copy) return true;
    }
  }

  std::string text_of(const Row& /*row*/) override { return inner().text_of(written_); }

 protected:
  void adjust(Columns& columns) override {
    roles_ = find_exported_columns(columns);
    for (std::size_t i = 0; roles_ && i < columns.size(); ++i) {
      Column& column = columns[i];
      if (roles_->has_apostrophes) column.name = std::string(without_apostrophe(column.name));
      if (file_.is_schemaless != true || !roles_->is_property(i)) continue;
      column.restore = [](const Value& value) { return value; };
      // Each value has its own type, so none is to be guessed for the column.
      if (!column.type && !is_json()) column.type.emplace();
    }
  }

 private:
  /// Inference sees the cells as they are written, and leaves it to the load to compare copies.
  bool is_for_inference() const { return !file_.is_schemaless.has_value(); }

  void restore_text(Row& row) const {
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      Cell& cell = row.cells[i];
      if (roles_->has_apostrophes) cell.text = without_apostrophe(cell.text);
      // The id 7.0 is not the id 7.
      if (!roles_->is_property(i) && cell.kind == Cell::Kind::kText)
        cell.kind = Cell::Kind::kQuoted;
    }
  }

  std::optional<Error> restore_values(Row& row) {
    const Columns& written = inner().columns();
    const auto fault_at = [&](std::size_t column, const load::ValueProblem& problem) {
      return cell_error(file_.name, row, written[column].name, row.cells[column], problem);
    };
    const std::string_view text = cell_text(row.cells[roles_->notes], buffer_);
    columnar::JsonCursor cursor(text);
    columnar::JsonToken token;
    Value notes = Value::Object();
    if (!text.empty() && (!text.starts_with('{') || !cursor.value(token) ||
                          load::read_document(cursor, token, notes))) {
      return fault_at(roles_->notes, cell_problem("expected a JSON object", "an object",
                                                  "restore the value that the export wrote"));
    }
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      Cell& cell = row.cells[i];
      if (!roles_->is_property(i) || cell.kind <= Cell::Kind::kNull) continue;
      if (columns()[i].name.empty() && roles_->encloses(i)) {
        return fault_at(i, cell_problem("the column has no name", "a named column",
                                        "name it in the file, or load an export as JSON Lines"));
      }
      const Value* const note =
          columnar::find_member(*notes.as<Value::Object>(), columns()[i].name);
      Value value;
      if (const auto problem = read_noted_cell(cell, written[i], note, value))
        return fault_at(i, *problem);
      if (value.is_null()) cell.kind = Cell::Kind::kNull;
      cell.value = std::move(value);
    }
    return std::nullopt;
  }

  /// Whether an earlier table has the same node. If it has other values, the row gets a fault.
  Result<bool> check_copy(Row& row) {
    const std::string_view labels = cell_text(row.cells[roles_->names], buffer_);
    if (roles_->from || labels.find(',') == std::string_view::npos) return false;
    std::uint64_t content = base::xxh3_128(labels).low;
    for (std::size_t i = 0; i < row.cells.size() && !is_for_inference(); ++i) {
      const std::string& name = columns()[i].name;
      const bool is_frame_index =
          !roles_->encloses(i) && (name.empty() || name == "__index_level_0__");
      if (!roles_->is_property(i) || row.cells[i].kind <= Cell::Kind::kNull || is_frame_index)
        continue;
      content +=
          base::xxh3_128(columnar::encode_document(row.cells[i].value), base::xxh3_128(name).low)
              .low;
    }
    const std::string_view id = cell_text(row.cells[roles_->id], buffer_);
    if (id.empty()) return false;
    BRAID_ASSIGN(const auto first,
                 file_.seen->first_of(id, {file_.number, content}, file_.memory_bytes));
    if (first.table == file_.number) return false;
    if (first.content == content) return true;
    load::ValueProblem problem =
        cell_problem(fmt::format("the node is also in {}, with other values",
                                 file_.seen->table_name(first.table)),
                     "the same values in both tables",
                     "load only the table that you changed, or make the two rows equal");
    problem.code = ErrorCode::key_conflict;
    row.fault =
        cell_error(file_.name, row, columns()[roles_->id].name, row.cells[roles_->id], problem);
    return false;
  }

  const ExportedFile& file_;
  std::optional<ExportedColumns> roles_;
  Row written_;
  std::string buffer_;
};

class SpreadsheetChunk final : public WrappedChunk {
 public:
  using WrappedChunk::WrappedChunk;

  Result<bool> next(Row& row) override {
    BRAID_ASSIGN(const bool has_row, inner().next(row));
    if (!has_row || row.fault) return has_row;
    for (Cell& cell : row.cells) cell.text = without_apostrophe(cell.text);
    return true;
  }

 protected:
  void adjust(Columns& columns) override {
    for (Column& column : columns) column.name = std::string(without_apostrophe(column.name));
  }
};

std::unique_ptr<Chunk> as_spreadsheet_chunk(std::unique_ptr<Chunk> chunk) {
  return std::make_unique<SpreadsheetChunk>(std::move(chunk));
}

}  // namespace

std::unique_ptr<TableSource> ExportedTables::read(std::unique_ptr<TableSource> table,
                                                  std::string name, const Settings& settings) {
  if (table == nullptr || settings.is_foreign_key) return table;
  if (seen_ == nullptr) seen_ = std::make_shared<SeenNodes>();
  auto choose =
      [file = ExportedFile{std::move(name), settings.is_schemaless, settings.memory_bytes, seen_},
       settings](Chunk& first) mutable -> ChunkWrapper {
    if (!find_exported_columns(first.columns()))
      return settings.has_apostrophes ? as_spreadsheet_chunk : ChunkWrapper();
    file.number = file.seen->add_table(file.name);
    return [file](std::unique_ptr<Chunk> chunk) {
      return std::make_unique<ExportedChunk>(std::move(chunk), file);
    };
  };
  return with_wrapped_chunks(std::move(table), std::move(choose));
}

}  // namespace braid::tabular
