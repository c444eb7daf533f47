// SPDX-License-Identifier: Apache-2.0
// Detects the compression and format of an input, decodes its text, and opens its reader.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/env/env.h"
#include "formats/input/jsonl_reader.h"
#include "formats/input/tabular/csv/series.h"
#include "formats/input/tabular/exported_tables.h"
#include "formats/input/tabular/mapping/stored_reading.h"
#include "formats/input/tabular/option_use.h"
#include "formats/input/tabular/table_set.h"
#include "formats/input/tabular/table_source.h"
#include "formats/input/warnings.h"
#include "storage/schema/named_declaration.h"

namespace braid::tabular {

struct InputPlan;

/// The stored options of a table. Unlike a given option, they yield to what the file proves,
/// because a later copy may have been saved by another program.
struct Reading {
  bool is_csv = false;
  /// Its `columns` replace the names in `header`.
  CsvOptions csv = {};
  std::vector<std::string> header = {};
  std::string json_rows = {};
  char decimal_mark = 0;
  /// The decimal mark or date order of columns, by their column_key().
  std::map<std::string, std::string> spellings = {};
  /// Set if ValueOptions::date_order is a stored option.
  DateOrder date_order = DateOrder::kDetect;
  /// The files of the type have different decimal marks, and that of this one is not known.
  bool has_both_marks = false;
  /// The delimiters of the files that had these spellings. It is empty if they are not known.
  std::string delimiters = {};
  /// CsvOptions::has_header is false because of a stored option.
  bool assumes_no_header = false;
  /// As InputOptions::rename, which gets them only after the table is open.
  std::vector<std::pair<std::string, std::string>> rename = {};
  /// The columns that the plan gives a type.
  std::vector<std::string> typed_columns = {};
  /// What the members above were taken from.
  StoredReading stored = {};
};

/// What a file has shown while it was read.
struct Findings {
  bool is_csv = false;
  CsvOptions csv = {};
  std::vector<std::string> header = {};
  /// Set if there is a stored encoding, once the text shows whether that applies.
  std::optional<bool> is_utf8 = {};
  /// Pairs of a column and its decimal mark or date order.
  OptionList spellings = {};
  /// "decimal_mark" and "date_order", if the stored ones do not hold for this file.
  std::set<std::string> outdated = {};
};

struct Input {
  std::string name;
  /// The decompressed bytes. A reader need not read them to the end.
  load::ByteSource bytes;
  InputOptions options = {};
  /// A file that holds the same bytes; empty if there is none.
  std::string path = {};
  /// The property names of the input's type, if it is known. They help to find the header.
  /// Finding the type can be costly, so readers ask only when the answer matters.
  std::function<std::vector<std::string>()> known_columns = [] {
    return std::vector<std::string>();
  };
  std::size_t record_bytes_max = load::kRecordBytesMax;
  /// What a reader may use for buffers.
  std::uint64_t memory_bytes = std::uint64_t{256} << 20U;
  /// Of the lists and objects of one row.
  std::uint64_t elements_max = UINT64_MAX;
  /// Called during long work that does not read `bytes`. Its error ends the work.
  std::function<Status()> poll = []() -> Status { return Unit{}; };
  /// Told the size of each chunk that does not come from `bytes`, to limit reading ahead.
  std::function<void(std::uint64_t)> count_chunk_bytes = [](std::uint64_t) {};
  /// Of the graph that is being loaded. Not set during inference.
  std::optional<bool> is_schemaless = {};
  /// The `load` declaration that the table follows. Only RowMapper sets it.
  const schema::NamedDeclaration* plan = nullptr;
  /// InputPlan::add_reading() sets these two. Null if the graph has no plan and no sources.
  const InputPlan* plans = nullptr;
  Reading planned = {};
  /// If set, the readers fill it in.
  Findings* found = nullptr;
  /// Whether a node with this id exists outside this graph file. The caller answers for the stored
  /// nodes, and InputOpener adds those of the other graph files. `is_unlabelled`: this file has
  /// nodes, and none has a label.
  std::function<Result<bool>(const std::string& id, bool is_unlabelled)> has_node =
      [](const std::string&, bool) { return false; };
  /// If set, it gets the sorted hashes of the node ids that a graph file declares.
  std::vector<std::size_t>* node_hashes = nullptr;
  /// The input is one of several from which a plan is being inferred.
  bool is_inferred_with_others = false;
  /// Lets a reader leave the columns unread whose declared type is_bulky().
  bool skips_bulky_values = false;
  /// The input is an export for a spreadsheet. choose_reading() sets it.
  bool has_apostrophes = false;
  /// The source came with options, so the remedy of an error can name one.
  bool has_options = false;
};

/// Reads the first bytes, to recognise compression whatever the name.
Result<Input> input_of(LoadSource source);
/// Whether the input is Braid's JSON Lines, whose rows name their own types, or is empty.
Result<bool> has_records(LoadSource source);
/// Converts an input that must be text to UTF-8. Errors: `parse_error`.
Status decode_text(Input& input);

/// One of the three is set.
struct OpenedInput {
  std::unique_ptr<TableSource> table = {};
  /// Records for load::JsonlReader, in UTF-8.
  load::ByteSource records = {};
  std::unique_ptr<TableSet> tables = {};
};

/// One table of an input. Either `table` or `records` is set, as in OpenedInput.
struct InputTable {
  /// TableInfo::source_name, or the name of the input.
  std::string name;
  /// Null unless the file is a TableSet.
  const TableInfo* info = nullptr;
  /// The tables of that set, selected or not.
  std::span<const TableInfo> all = {};
  std::unique_ptr<TableSource> table = {};
  load::ByteSource records = {};
};

/// Opens the inputs of one load in order. A CSV file without a header can continue the one before.
class InputOpener {
 public:
  explicit InputOpener(env::Env& env) : env_(env) {}
  /// Optional. With all sources announced, a CSV file can also take the header of a later file: a
  /// shell may sort `a_1.csv` before `a.csv` or `a_header.csv`.
  void announce(std::span<const LoadSource> sources);
  /// Visits each table that InputOptions::table selects; there is at least one. `warnings` may
  /// grow while a table is read, and is cleared before the next one is opened.
  Status for_each_table(Input input, load::Warnings& warnings,
                        const std::function<Status(InputTable&)>& visit);
  /// Opens an input that must have one table, so OpenedInput::tables is null. `warnings` outlives
  /// the result, and may grow while it is read.
  Result<OpenedInput> open(Input input, load::Warnings& warnings);
  /// Call it after for_each_table() has read all inputs. It fails if an option had no effect.
  Status check_options() const { return option_use_.check(); }

 private:
  Result<OpenedInput> open_reader(Input input, load::Warnings& warnings);
  Status read_later_header(const Input& input);
  Result<Input> reopen(LoadSource file, const Input& current) const;
  Status read_node_hashes(const LoadSource& file, const Input& current);
  using NodeSets = std::vector<const std::vector<std::size_t>*>;
  Result<NodeSets> other_nodes(const Input& input, bool is_unlabelled);
  void share_nodes(Input& input);

  env::Env& env_;
  /// The announced sources that have a path, without their `read`.
  std::vector<LoadSource> files_;
  std::vector<csv::Series> series_;
  ExportedTables exported_;
  OptionUse option_use_;
  /// Input::node_hashes, by the name of the input.
  std::map<std::string, std::vector<std::size_t>> node_hashes_;
};

// The readers that the functions above choose from.

/// Reads the input's file, or a temporary copy of its bytes. Errors: `parse_error`,
/// `resource_limit`; `unsupported` for a column's type, and without DuckDB.
Result<std::unique_ptr<TableSource>> open_parquet(env::Env& env, const Input& input);

/// `env` and `warnings` outlive the result.
Result<std::unique_ptr<TableSet>> open_sqlite(env::Env& env, Input input, load::Warnings& warnings);

/// Leaves out empty sheets, and hidden ones that InputOptions::table does not name. `warnings`
/// outlives the result.
Result<std::unique_ptr<TableSet>> open_xlsx(env::Env& env, Input input, load::Warnings& warnings);

}  // namespace braid::tabular
