// SPDX-License-Identifier: Apache-2.0
// What the readers of SQLite and xlsx share. In both, a type belongs to a value and not to its
// column, so a first pass over the rows finds the types of the columns.
// Layer: input.
// Threads: as for TableSource.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/open_input.h"

namespace braid::tabular {

struct ValueRow {
  /// Each is null, a bool, an int64_t, a double, a Date, a DateTime, a string or a Blob.
  std::vector<Value> values;
  std::uint64_t line = 0;
  /// With `file` and `line`.
  std::optional<Error> fault;
};

/// The kinds of values that one column has.
class ValueTally {
 public:
  void add(const Value& value, std::uint64_t line, const ValueOptions& options);
  bool is_empty() const { return kinds_ == 0; }
  /// Whether some value is text that does not mean a missing value.
  bool has_text() const { return text_.line != 0; }
  /// Whether all such text spells dates in a form other than ISO 8601.
  bool has_local_dates() const { return has_text() && spells_dates_; }
  /// The type that holds all values. Nothing if there are none, or if all are text.
  std::optional<columnar::ScalarKind> kind() const;
  /// Warns of the values that source_of_rows() or the type will change.
  Column column(std::string name, const ValueOptions& options, load::Warnings& warnings) const;

 private:
  struct Example {
    std::string text;
    std::uint64_t line = 0;
  };

  void warn_of_text(const std::string& column, load::Warnings& warnings) const;

  unsigned kinds_ = 0;
  /// Whether all text spells numbers, or dates in a form other than ISO 8601.
  bool spells_numbers_ = true;
  bool spells_dates_ = true;
  /// The first text that means a missing value, and the first other text.
  Example missing_;
  Example text_;
};

columnar::PropertyType optional_type(columnar::ScalarKind kind);

/// The columns that the options leave out, so that their values need not be valid.
class UnusedColumns {
 public:
  /// The options outlive it.
  explicit UnusedColumns(const InputOptions& options)
      : options_(options), skipped_(options.skip.begin(), options.skip.end()) {}

  bool contains(const std::string& name) const;

 private:
  const InputOptions& options_;
  std::set<std::string_view> skipped_;
};
/// TableInfo::source_name.
std::string table_source_name(const std::string& file, std::string table);
/// The first few names in backquotes, and the number of the others.
std::string quoted_names(const std::vector<std::string>& names);

/// `next` fills an empty row with one value for each column, or returns false at the end.
/// Blank rows are skipped. `input` outlives the result.
std::unique_ptr<TableSource> source_of_rows(const Input& input, Columns columns,
                                            std::function<Result<bool>(ValueRow&)> next);

}  // namespace braid::tabular
