// SPDX-License-Identifier: Apache-2.0
// Finds the comparisons that the schema of a typed graph shows can never match, because an operand
// has the wrong type or is a name that does not exist.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/lang/cypher/stored_form.h"
#include "query/plan/comparison_watch.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

/// Why a comparison can never match, and a remedy. Nothing if it can match.
using Problem = std::optional<std::string>;

/// What one operand of a comparison requires of the other.
struct Expectation {
  /// The type of the operand that makes the requirement.
  StaticType beside;
  SourceSpan span;
  /// What is done to the operand before it is compared.
  Conversion conversion = {};
  /// The requirement is for each element of the operand.
  bool is_list = false;
  /// A string must be one of the words of `beside`, if it has any, or only a part of one.
  bool needs_word = false;
  bool needs_part_of_word = false;

  /// `type`: before the conversion; with `is_list`, that of the elements.
  Problem of_type(const StaticType& type) const;
  /// `value`: after the conversion.
  Problem of_value(const datum::Datum& value) const;
  bool has_words() const {
    return beside.inferred.words != nullptr && (needs_word || needs_part_of_word);
  }
};

/// The problem of a text that is compared with a date or an instant, and names none.
std::string unreadable_time(std::string_view text, bool is_date);

/// The problems for which compile() refuses a statement, without their positions. Errors: the
/// others of compile().
Result<std::vector<std::string>> problems_of(std::string_view text, const schema::Schema& schema);

}  // namespace braid::cypher
