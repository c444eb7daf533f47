// SPDX-License-Identifier: Apache-2.0
// Lists, tuples, sets, arrays and dictionaries as Python, NumPy and pandas print them
// (docs/inputs/csv.md).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

struct PythonElement {
  enum class Kind : std::uint8_t {
    kString,  ///< also a date or a time, in ISO 8601
    kNumber,  ///< also inf and -inf
    kBoolean,
    kNaN,
    kNone,
  };
  Kind kind = Kind::kNone;
  /// Unescaped. Valid during the visit.
  std::string_view text = {};
};

/// Returns false, and visits nothing, unless the text is a sequence without nested ones.
bool visit_python_list(std::string_view text,
                       const std::function<void(const PythonElement&)>& visit);

/// Nothing unless the text is a sequence or a dictionary that JSON can hold. NaN becomes null.
std::optional<std::string> python_as_json(std::string_view text);

struct PythonMember {
  std::string name;
  /// kNull, kString or kJson, which may have NaN and the infinities.
  Cell::Kind kind = Cell::Kind::kJson;
  std::string text = {};
};

/// Returns false unless the text is a dictionary.
bool read_python_members(std::string_view text, std::vector<PythonMember>& out);

/// Finds the Neo4j suffix, such as "long[]", that fits all lists of a column.
class ListSuffix {
 public:
  /// Returns false, and changes nothing, unless visit_python_list() accepts the text.
  bool add(std::string_view text);
  std::string_view narrowest() const;

 private:
  bool has_strings_ = false;
  bool has_booleans_ = false;
  bool has_numbers_ = false;
  bool has_fractions_ = false;
};

}  // namespace braid::tabular
