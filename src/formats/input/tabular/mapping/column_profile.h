// SPDX-License-Identifier: Apache-2.0
// Finds the narrowest type that holds all values of a column without changing their meaning.
//
// A type remains a candidate only while the loader accepts each value for it.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/version_numbers.h"
#include "formats/input/tabular/mapping/written_values.h"
#include "formats/input/tabular/python_literal.h"
#include "formats/input/warnings.h"

namespace braid::tabular {

/// Whether the text is a number that loses nothing when stored as one. "007", "+4912" and "12e5"
/// are not.
bool looks_like_number(std::string_view text);

/// Whether an export needs no note to read this text as a string. Stored exports rely on it.
bool is_surely_text(std::string_view text);

class ColumnProfile {
 public:
  /// Applies the type that a header or a file's schema declares. Call it before add().
  void declare(const HeaderField& field, const Column& column);
  /// From now on, add() only counts the cells that plainly have the type that their file declares.
  void trust_declared_type() { trusts_declared_ = true; }
  /// Whether that type has failed after cells were left untried or unread. type() is then unknown,
  /// and a new profile must see all cells again.
  bool lacks_evidence() const { return has_untried_ && !declared_; }
  /// Requires: the cell is neither absent nor null.
  void add(const Cell& cell, const HeaderField& field, const Column& column, std::uint64_t line);

  bool is_blank() const { return values_ == 0; }
  /// Whether type() is a list of strings only because no list has an element.
  bool has_only_empty_lists() const;
  /// Never nullable. Before add(), a type that an option gave may be one that only a schemaless
  /// graph can store (cell_value.h).
  columnar::PropertyType type() const;
  /// How many of the cells are not null when read as type().
  std::uint64_t value_count() const;
  /// What is ambiguous about type().
  std::vector<load::Warning> warnings() const;
  /// The unquoted words that mean a missing value: `\N`, and NULL, NA and the like unless the
  /// column is text. Sorted.
  std::vector<std::string> null_words() const;
  /// The Neo4j suffix, such as "long[]", with which a schemaless load gives every row type(). Empty
  /// if the file declares the type, or if no suffix keeps all values.
  std::string declaration() const;
  /// The currency of its amounts, or kPercentUnit. It is empty unless type() is numeric.
  std::string unit() const;
  /// Whether type() comes from WrittenValues.
  bool is_written() const;
  /// Whether a mark such as - stands for a missing value.
  bool has_missing_marks() const { return has_missing_marks_; }
  /// Whether a value such as 3.10 or 38,40 may or may not be the number that it looks like.
  bool has_doubtful_number() const { return has_doubtful_number_ || would_change_versions(); }
  /// Whether the column has values such as 3.9 and 3.10, and no stated type.
  bool has_versions() const { return !has_stated_type_ && versions_.find(); }
  /// Whether the values are all integers that could be dates written as YYYYMMDD[hhmmss[mmm]].
  bool may_be_dates() const { return values_ > 0 && date_numbers_ == values_; }

 private:
  /// A set of indexes into the candidate types.
  using Candidates = std::uint32_t;

  void require_type(const HeaderField& field);
  /// Undoes what a cell has ruled out if no requested type holds it. The load will refuse it.
  bool keep_required(const Cell& cell, const Column& column, Candidates before);
  /// Requires: the cell is text or JSON.
  void add_blank(const Cell& cell);
  /// Whether the cell is a number of a frame that all candidates take.
  bool changes_nothing(const Cell& cell, const HeaderField& field) const;
  /// Returns false, and does nothing, unless the cell plainly has the type that its file declares.
  bool add_declared(const Cell& cell, const HeaderField& field, std::uint64_t line);
  bool means_null(std::string_view word) const;
  /// Removes the candidates of `unproven` that do not accept the cell.
  void try_candidates(Candidates unproven, const Cell& cell, const Column& column,
                      std::uint64_t line);
  void add_decimal(const Cell& cell, const HeaderField& field, const Column& column,
                   std::uint64_t line);
  void add_text(std::string_view text, const HeaderField& field, std::uint64_t line);
  void add_list(std::string_view text, const HeaderField& field, std::uint64_t line);
  load::Warning list_warning() const;
  void add_date_number(const Cell& cell, const Column& column);
  /// Whether the text, which looks like a float, may be a list or a version instead.
  bool is_doubtful(std::string_view text, const HeaderField& field, const Column& column,
                   std::uint64_t line);
  /// Whether only has_versions() keeps the values from being floats.
  bool would_change_versions() const;
  /// Whether the table also has this number with more or fewer zeros at its end.
  bool has_padded_twin(std::string_view text);
  /// The types that the cell allows by its looks.
  Candidates types_shown(const Cell& cell, const HeaderField& field, const Column& column,
                         std::uint64_t line, bool is_integer);

  Candidates candidates_ = ~Candidates{0};
  std::optional<columnar::PropertyType> declared_;
  std::optional<columnar::PropertyType> requested_;
  /// The types that an option allows; 0 if text may take their place.
  Candidates required_ = 0;
  bool is_declared_ = false;
  bool trusts_declared_ = false;
  /// `candidates_` does not account for all cells.
  bool has_untried_ = false;
  /// A header or a file's schema states a type.
  bool is_stated_ = false;
  /// The same, except for a format that only stores the values as strings.
  bool has_stated_type_ = false;
  std::uint64_t values_ = 0;
  std::uint64_t empty_lists_ = 0;
  /// Cells such as "" and NA, which are values only in a text column.
  std::uint64_t blanks_ = 0;
  std::set<std::string, std::less<>> missing_words_;
  bool has_missing_marks_ = false;
  WrittenValues written_;
  /// Values such as 12 kg and 1/31/26, which are no plain numbers or dates, and the first.
  std::uint64_t formatted_values_ = 0;
  load::Warning formatted_;
  /// How many of the first texts are lists of Python or JSON, and an example.
  std::uint64_t list_samples_ = 0;
  std::uint64_t lists_ = 0;
  ListSuffix list_suffix_;
  struct {
    std::string text;
    HeaderField field;
    std::uint64_t line = 0;
  } first_list_;
  std::uint64_t date_numbers_ = 0;
  /// With TimeUnit::kDigits: how many of those are valid, and whether any has a time.
  std::uint64_t digit_dates_ = 0;
  bool has_digit_times_ = false;
  /// Values that look like numbers or dates, and the first value that made the column text.
  std::uint64_t typed_values_ = 0;
  load::Warning outlier_;
  /// The first value, if it may be a spreadsheet's date.
  load::Warning serial_;
  bool has_doubtful_number_ = false;
  VersionNumbers versions_;
  /// How an option names the column and its property.
  HeaderField names_;
  /// The first Column::format_unit.
  std::string format_unit_;
  /// The lengths of the short fractions of this table, by their text without final zeros.
  std::map<std::string, std::size_t, std::less<>> fraction_sizes_;
  /// For each candidate.
  std::vector<load::Warnings> warnings_;
};

}  // namespace braid::tabular
