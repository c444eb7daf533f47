// SPDX-License-Identifier: Apache-2.0
// Input options as the list of names and values that a source stores (docs/formats/marks.md).
//
// The list has a head, and then a section for each table that was read. The head has the options
// that say what the rows are, and the reading options that no load has applied yet. A section has
// all that is known about reading its table.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/input.h"
#include "braid/load_types.h"

namespace braid::tabular {

/// The names are those of the fields of the operation `load`, or one of those below.
using OptionList = decltype(InputOrigin::options);
using Option = OptionList::value_type;

/// The names in the header row, by which that row is found.
inline constexpr const char* kHeaderNames = "header_names";
/// COLUMN=WORD: the decimal mark of one column, or its date order.
inline constexpr const char* kSpelling = "spelling";
/// A column with a sign in its name that has filled a property without that sign.
inline constexpr const char* kSignedColumn = "signed_column";
/// The last version was UTF-8, although there is an `encoding`.
inline constexpr const char* kWasUtf8 = "was_utf8";
/// The tables have different decimal marks, or these different delimiters.
inline constexpr const char* kBothMarks = "both_marks";
inline constexpr const char* kDelimiters = "delimiters";
/// In the head: `source set` has given the options of this name.
inline constexpr const char* kSetByUser = "set";
/// In the head of a load's input: NAME=VALUE of an option that its sections have taken over.
inline constexpr const char* kApplied = "applied";

inline constexpr std::string_view kInputFormatNames[] = {
    "csv", "tsv", "json",   "jsonl", "parquet", "arrow",    "graphml", "gexf",
    "gml", "mtx", "sqlite", "xlsx",  "turtle",  "ntriples", "nquads",  "trig"};

/// 0 if the text is not a delimiter.
char delimiter_of(std::string_view text);
/// Splits COLUMN=NAME at the last '='. In a JSON array of the two, NAME can have a '=' too.
std::optional<Option> name_pair_of(std::string_view text);
std::string pair_text(const std::string& column, const std::string& name);
/// Takes names with commas between them, or a JSON array.
std::vector<std::string> names_in(std::string_view text);
std::string names_text(std::span<const std::string> names);

/// Ignores a name that is no input option.
void apply_option(const Option& option, InputOptions& out);
/// The inverse of apply_option().
OptionList list_options(const InputOptions& options);
/// InputOptions::origin with its name and location, or the one that the source implies.
InputOrigin origin_of(const LoadSource& source);
/// The name of a frame has no folder and no suffix. Different tables often share it.
bool is_frame_name(std::string_view path);

/// Whether the option says how a file is read, and not what its rows are.
bool is_reading_option(const Option& option);
OptionList reading_options(OptionList options);
OptionList other_options(OptionList options);
bool has_option(const OptionList& options, std::string_view name);
/// The result is empty if there is no such option.
std::string_view option_in(const OptionList& options, std::string_view name);
void erase_option(OptionList& options, std::string_view name);
/// "decimal_mark" or "date_order" for a spelling, and otherwise the name.
std::string_view matter_of(const Option& option);

/// `earlier` without the options whose place one of `later` takes.
OptionList without_replaced(OptionList earlier, const OptionList& later);
/// The same, followed by `later`.
OptionList overlaid(OptionList earlier, const OptionList& later);
/// Remembers the delimiter that the stored spellings were found with, if `later` replaces it.
void keep_former_delimiter(const OptionList& later, OptionList& earlier);
/// The options on which the tables agree.
OptionList agreed_options(std::span<const OptionList> tables);

struct TableOptions {
  /// The type or label of its rows. It may be empty.
  std::string type;
  /// The words of its name. The parts of a table have the same.
  std::string words;
  OptionList options = {};
  friend bool operator==(const TableOptions&, const TableOptions&) = default;
};

/// What a source stores about a table that a load has read.
struct LearnedReading {
  /// The given options that say what the rows are, with the names of their columns.
  OptionList head = {};
  TableOptions table = {};
  /// The reading options of the call and of the source's head, which `table` takes over.
  OptionList applied = {};
  /// The table needs a section even if it has no options.
  bool needs_section = false;
};

struct StoredOptions {
  OptionList head = {};
  std::vector<TableOptions> tables = {};

  static StoredOptions of(const OptionList& list);
  OptionList list() const;
  /// Gives each table one section, and each type only one if its tables are read alike.
  void compact();
  /// The options of a section together with the reading options of the head.
  OptionList completed(OptionList section) const;
  /// The options of `source set` that no table has been read with.
  OptionList new_options() const;
};

}  // namespace braid::tabular
