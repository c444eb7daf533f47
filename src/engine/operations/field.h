// SPDX-License-Identifier: Apache-2.0
// A field of an operation. It is an option or a positional argument on the command line, and a
// member of a JSON object in the other interfaces. Layer: operations. Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/references.h"

namespace braid::ops {

enum class FieldType : std::uint8_t {
  kText,
  kFlag,
  kInteger,
  kNumber,
  kJson,  ///< any value
  kFile,  ///< the name of an input of the call
};

/// Validates one value. Returns the problem, or an empty string if the value is valid.
using ValueCheck = std::string (*)(std::string_view value);

/// The default check. An empty value is usually an unset shell variable, and treating it as absent
/// would silently drop a condition.
std::string not_empty(std::string_view value);

/// Identified by its name.
struct Field {
  /// Such as "if_commit".
  std::string_view name = {};
  FieldType type = FieldType::kText;
  /// Stands for the value in help, such as "N". Empty for flags and positional fields.
  std::string_view placeholder = {};
  /// For a positional field, a noun phrase: it also appears in the "is missing" error.
  base::MarkedView help = {};
  /// The value if the field is absent. It is appended to the help.
  std::string_view default_value = {};
  /// Null accepts any text, including the empty string.
  ValueCheck check = not_empty;
  /// The allowed values. Empty: no restriction.
  std::span<const std::string_view> choices = {};
  /// The name of a field that must be given with this one.
  std::string_view needs = {};
  /// The name of a field that cannot be given with this one.
  std::string_view excludes = {};
  bool is_required = false;
  /// It may be given more than once. A positional field takes all words after "--".
  bool repeats = false;
  /// The number of values each time that it is given.
  int value_count = 1;
  /// The value selects the Format of rows.
  bool is_row_format = false;
  /// It takes groups of files, each with its own settings (Arguments::file_groups).
  bool is_file_list = false;
  bool is_positional = false;
  /// It concerns the machine of the command line, so the JSON interfaces do not have it.
  bool is_local = false;
  /// It names the commit that a write acts on. A procedure resolves it at its call.
  bool is_revision = false;
  /// Replaces the result of spelled().
  std::string_view spelling = {};
  /// Makes the value optional on the command line, and replaces it where it is left out. The next
  /// word is the value only if it passes `check`.
  std::string_view bare_value = {};

  constexpr bool is_flag() const { return type == FieldType::kFlag; }
  constexpr bool is_file() const { return type == FieldType::kFile; }
  /// The same field with a description that is specific to one operation.
  constexpr Field with_help(base::MarkedView text) const {
    Field copy = *this;
    copy.help = text;
    return copy;
  }
  constexpr Field with_default(std::string_view value) const {
    Field copy = *this;
    copy.default_value = value;
    return copy;
  }
  constexpr Field with_check(ValueCheck other) const {
    Field copy = *this;
    copy.check = other;
    return copy;
  }
  constexpr Field revision() const {
    Field copy = *this;
    copy.is_revision = true;
    return copy;
  }
  constexpr Field required() const {
    Field copy = with_default({});
    copy.is_required = true;
    return copy;
  }

  /// The help text followed by the default value.
  base::MarkedText description() const;
  /// As on the command line: "--if-commit", or "COMMIT" if it is positional.
  std::string spelled() const;
  /// As marked text, for a message.
  std::string reference() const;
};

inline void append_to_list(std::vector<Field>& list, const Field& one) { list.push_back(one); }
inline void append_to_list(std::vector<Field>& list, std::span<const Field> several) {
  list.insert(list.end(), several.begin(), several.end());
}

/// Joins fields and arrays of fields into one list.
template <class... Parts>
std::vector<Field> fields(const Parts&... parts) {
  std::vector<Field> list;
  (append_to_list(list, parts), ...);
  return list;
}

}  // namespace braid::ops
