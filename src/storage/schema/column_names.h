// SPDX-License-Identifier: Apache-2.0
// Matches the names of columns, as files and plans spell them, with the names in a schema.
// Layer: schema.
// Threads: pure functions and values.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/schema/types.h"

namespace braid::schema {

/// The runs of letters and digits. Latin letters lose their accents.
std::vector<std::string> name_words(std::string_view name);
/// The text with each letter of Unicode in lower case.
std::string folded_case(std::string_view text);
/// The letters and digits in lower case: "First name" and "first_name" give "firstname".
std::string match_key(std::string_view name);

/// Finds the property that a column fills: by its name, its description or its match_key().
class PropertyFinder {
 public:
  /// The type outlives it.
  explicit PropertyFinder(const RecordType& type);
  std::optional<std::size_t> find(const std::string& column) const;

 private:
  /// A text that two properties share finds neither.
  using Index = std::map<std::string, std::optional<std::size_t>>;

  const RecordType& type_;
  Index by_description_;
  Index by_key_;
};

std::optional<std::size_t> property_of_column(const RecordType& type, const std::string& column);

/// The keys in a list that is written as text, without blanks, brackets and quotes.
std::vector<std::string_view> split_keys(std::string_view text, char separator);

}  // namespace braid::schema
