// SPDX-License-Identifier: Apache-2.0
// Finds the type of a column that would be text only because of how its values are written: as
// amounts, as lists of Python, or with two-digit years whose century an option gives.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "formats/input/tabular/mapping/type_candidates.h"
#include "formats/input/warnings.h"

namespace braid::tabular {

/// Whether the text is like 1/31/55, 31.01.55 or 31-Jan-55.
bool is_short_date(std::string_view text);

class WrittenValues {
 public:
  /// `plain` has the types that the earlier cells allow without this class.
  void add(const Cell& cell, const HeaderField& field, const Column& column, std::uint64_t line,
           candidate::Set plain);

  /// Nothing unless some value is written so, and one type holds all values.
  std::optional<columnar::PropertyType> type() const;
  /// That of the amounts. It is empty without type().
  std::string unit() const { return type() ? unit_ : std::string(); }
  /// The strings of a format with types that type() reads as null.
  std::uint64_t missing_count() const { return missing_; }
  /// The value that ruled out the last type, and the reason. Its kind is empty if there is none.
  const load::Warning& misfit() const { return misfit_; }

 private:
  candidate::Set read_written(std::string_view text, const HeaderField& field,
                              const Column& column);
  void try_types(const Cell& cell, const Column& column, std::uint64_t line);
  void give_up(const Cell& cell, std::uint64_t line, const std::string& cause);

  candidate::Set types_ = ~candidate::Set{0};
  /// From here on, the types differ from the plain ones.
  bool is_started_ = false;
  bool has_written_ = false;
  /// A number that has no unit and is not 0, and one that the format stores as a number.
  bool has_plain_number_ = false;
  bool has_typed_number_ = false;
  bool has_several_units_ = false;
  std::uint64_t missing_ = 0;
  std::string unit_;
  load::Warning misfit_;
};

}  // namespace braid::tabular
