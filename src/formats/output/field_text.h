// SPDX-License-Identifier: Apache-2.0
// Values as the fields of text files, for exports and query results.
// Threads: pure functions.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "base/value/value_text.h"

namespace braid::output {

/// The value's JSON, without quotes or escapes if that is a string.
std::string field_text(const Value& value, const columnar::JsonOptions& options = {});

/// Whether a spreadsheet would run the text as a formula.
bool looks_like_formula(std::string_view text);

/// Quotes text that is empty, has outer spaces, or contains one of the `special` characters.
void append_csv_field(std::string& out, std::string_view text, std::string_view special);
void append_quoted_field(std::string& out, std::string_view text);

/// append_csv_field() for many fields.
class CsvQuoting {
 public:
  explicit CsvQuoting(std::string_view special);
  void append(std::string& out, std::string_view text) const;

 private:
  std::array<bool, 256> is_special_{};
};

}  // namespace braid::output
