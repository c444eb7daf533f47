// SPDX-License-Identifier: Apache-2.0
// How a load reads its files (docs/user/data/loading.md).
//
//   graph.load({braid::LoadSource::from_file("people.csv").with({.type = "Person"})});
//
// Layer: value.
// Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace braid {

enum class InputFormat : std::uint8_t {
  kDetect,
  kJson,
  kCsv,
  kParquet,
  kArrow,
  kGraphMl,
  kGexf,
  kGml,
  kMatrixMarket,
  kSqlite,
  kXlsx,
};

/// How to read a date such as 01/02/2026.
enum class DateOrder : std::uint8_t { kDetect, kDayFirst, kMonthFirst };

/// What an integer means in a Date or DateTime property.
enum class TimeUnit : std::uint8_t {
  kDefault,  ///< days or milliseconds since 1970; an implausible time is refused
  kDays,
  kSeconds,
  kMilliseconds,
  kMicroseconds,
  kNanoseconds,
  kDigits,  ///< YYYYMMDD, optionally followed by hhmmss and milliseconds
};

/// How JSON Lines records write the ids of keyed rows (docs/user/start/omnigraph.md).
enum class IdStyle : std::uint8_t {
  kDefault,  ///< kBraid, with a warning if an endpoint could name another node in OmniGraph
  kBraid,
  kOmniGraph,
};

/// What happens to spaces and tabs around an unquoted CSV field.
enum class OuterSpaces : std::uint8_t {
  kDefault,  ///< kTrim, with a warning if that changes a String
  kTrim,
  kKeep,
};

/// What happens to rows that may not be data.
enum class RowChoice : std::uint8_t { kDetect, kKeep, kSkip };

/// How values are spelled.
struct ValueOptions {
  /// '.' or ','; 0: detect.
  char decimal_mark = 0;
  DateOrder date_order = DateOrder::kDetect;
  TimeUnit time_unit = TimeUnit::kDefault;
  /// Drops the digits of a time that its property cannot hold without a warning.
  bool truncate_times = false;
  /// Unquoted CSV fields that mean null, in addition to the empty field.
  std::vector<std::string> null_values = {};
  /// Separates the elements of a list that is not written as a JSON array.
  char list_delimiter = ';';
  IdStyle ids = IdStyle::kDefault;
  OuterSpaces spaces = OuterSpaces::kDefault;
  /// The currency of amounts, such as "$" or "EUR", or "%". Another is refused. Empty: detect.
  std::string unit = {};
  /// The first of the 100 years that a two-digit year can mean. 0: such a year is refused.
  std::uint16_t years_from = 0;
  /// In tables and typed graphs too, an object such as {"$date": "2026-01-31"} is that value.
  bool is_extended_json = false;
};

/// The layout of a CSV file. What is not set is detected.
struct CsvOptions {
  char delimiter = 0;
  /// A name that iconv knows, such as "windows-1252".
  std::string encoding = {};
  std::optional<bool> has_header = {};
  /// The number of lines above the header.
  std::optional<std::uint32_t> skip_lines = {};
  /// The names of the columns, for a file without a header or in place of its header.
  std::vector<std::string> columns = {};
  /// False: a double quote is an ordinary character.
  std::optional<bool> has_quotes = {};
};

/// What decides the source of an input (docs/user/data/refreshing.md).
struct InputOrigin {
  /// The name of the source. If it is empty, the location or the name of the input decides.
  std::string source = {};
  /// The name that the caller gave the input. If it is empty, that is LoadSource::name.
  std::string name = {};
  /// The file, or the directory or pattern in which it was found. It is empty for a frame.
  std::string location = {};
  /// The options that the source keeps, by the names of the fields of the operation `load`.
  std::vector<std::pair<std::string, std::string>> options = {};
};

struct InputOptions {
  /// The node or edge type of all rows. Empty: the rows, the header or the file name give it.
  std::string type = {};
  /// The columns that hold an edge's endpoints.
  std::string from_column = {};
  std::string to_column = {};
  /// The node types of the endpoints, if the edge type joins several pairs of them.
  std::string from_type = {};
  std::string to_type = {};
  /// The column that identifies a row.
  std::string id_column = {};
  /// Pairs of a column and the property that it fills.
  std::vector<std::pair<std::string, std::string>> rename = {};
  /// Columns that are not loaded.
  std::vector<std::string> skip = {};
  InputFormat format = InputFormat::kDetect;
  CsvOptions csv = {};
  ValueOptions values = {};
  /// The member of a JSON object that holds the array of rows, such as "data" or "result.items".
  std::string json_rows = {};
  /// Creates the endpoint nodes that are neither in the graph nor in the load.
  bool create_nodes = false;
  /// Reads only `from_column`, `to_column` and renamed columns, and skips rows with a null
  /// endpoint.
  bool foreign_key = false;
  /// With `foreign_key`: a row whose endpoint does not exist gives no edge. A warning counts them.
  bool skip_dangling = false;
  /// The table of a database, the sheet of a workbook, or "nodes" or "edges" of a graph file.
  /// Empty: all of them.
  std::string table = {};
  /// For inference: pairs of a foreign key, with commas between its columns, and its node type.
  std::vector<std::pair<std::string, std::string>> references = {};
  /// Where a relative name of the source begins.
  std::string directory = {};
  /// If it is not set, a name with a directory or a suffix is the location of a file.
  std::optional<InputOrigin> origin = {};
  /// For a row that is labelled as a total. kDetect skips it if it holds the sums of its columns.
  RowChoice total_row = RowChoice::kDetect;
  /// For the rows of a sheet that follow the first gap in its table.
  RowChoice after_gap = RowChoice::kDetect;
  /// Leaves out the hyperedges of a graph file, which otherwise fail the load.
  bool skip_hyperedges = false;
  /// Whether the edges have no direction, which the plan stores. Not set: as a graph file says.
  std::optional<bool> is_undirected = {};
};

}  // namespace braid
