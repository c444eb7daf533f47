// SPDX-License-Identifier: Apache-2.0
// Warns of comparisons whose result the schema alone decides, because an operand has the wrong type
// or is a name that does not exist.
// Layer: cypher. Threads: immutable once the statement is compiled.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/lang/cypher/stored_form.h"
#include "storage/schema/schema.h"

namespace braid::cypher {

using ParameterValues = std::map<std::string, Value, std::less<>>;

/// What one operand of a comparison requires of the other.
struct Expectation {
  /// The type of the operand that makes the requirement.
  StaticType beside;
  SourceSpan span;
  /// Comes first.
  Conversion conversion = {};
  /// The requirement is for each element of the operand.
  bool is_list = false;
  /// A string must be one of the words of `beside`, if it has any, or only a part of one.
  bool needs_word = false;
  bool needs_part_of_word = false;
};

struct Warning {
  std::uint32_t line = 1;
  std::uint32_t column = 1;
  /// Follows the position, and names the parameter if one is at fault.
  std::string about;
  std::string problem;
  friend bool operator==(const Warning&, const Warning&) = default;
};

class Warnings {
 public:
  /// For an operand of which only the type is known.
  void check(const Expectation& expectation, const StaticType& type);
  void check(const Expectation& expectation, const datum::Datum& literal);
  /// For an operand that find() gets the value of.
  void check_later(Expectation expectation, std::shared_ptr<const ParameterPart> source);

  bool is_empty() const { return certain_.empty() && later_.empty(); }
  std::vector<std::string> find(const ParameterValues& given, std::uint32_t added_lines) const;
  /// The warnings that depend on no parameter, without their positions.
  std::vector<std::string> problems() const;

 private:
  std::vector<Warning> certain_;
  std::vector<std::pair<Expectation, std::shared_ptr<const ParameterPart>>> later_;
};

/// "Integer is compared with String, which never matches", and a remedy.
std::string mismatch_of(TypeSet held, TypeSet given);

/// Warnings::problems() of a statement. Errors: those of compile().
Result<std::vector<std::string>> problems_of(std::string_view text, const schema::Schema& schema);

}  // namespace braid::cypher
