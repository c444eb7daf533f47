// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/warnings.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/similar_name.h"
#include "query/lang/cypher/errors.h"

namespace braid::cypher {
namespace {

Problem type_problem(TypeSet wanted, TypeSet actual, TypeSet converted = 0) {
  const TypeSet comparable = wanted | converted | ((wanted & kNumber) != 0 ? kNumber : 0);
  if (wanted == 0 || actual == 0 || (comparable & actual) != 0) return std::nullopt;
  if (wanted == kString && (actual & kInstant) != 0)
    return algebra::mismatch_of(wanted, actual, "convert one side with toString() or date()");
  if (((wanted | actual) & ~kInstant) != 0) return algebra::mismatch_of(wanted, actual);
  return algebra::mismatch_of(wanted, actual,
                              "a Date is its midnight in UTC; take the day with date()");
}

Problem word_problem(const Expectation& expectation, std::string_view text) {
  const Vocabulary* const known = expectation.beside.inferred.words.get();
  if (known == nullptr) return std::nullopt;
  const auto has_text = [text](const std::string& word) {
    return word.find(text) != std::string::npos;
  };
  if (expectation.needs_part_of_word && std::ranges::none_of(known->words, has_text))
    return fmt::format("no {} contains {}, as the schema spells it", known->what, cited(text));
  if (!expectation.needs_word || std::binary_search(known->words.begin(), known->words.end(), text))
    return std::nullopt;
  const std::string similar = base::did_you_mean(text, known->words, std::identity{});
  return fmt::format("{} is no {} in the schema, so it never matches; {}", cited(text), known->what,
                     similar.empty() ? "check the name" : similar);
}

Problem scalar_problem(const Expectation& expectation, TypeSet wanted, const datum::Datum& value) {
  if (value.is_null()) return std::nullopt;
  const Conversion& conversion = expectation.conversion;
  const bool is_text = value.is(datum::Type::string);
  if (is_text && conversion.reads_text && wanted != 0 && (wanted & ~kInstant) == 0)
    return unreadable_time(value.text(), wanted == kDate);
  if (Problem problem =
          type_problem(wanted, type_set(value.type()), conversion.is_exact ? kInstant : 0))
    return problem;
  return is_text ? word_problem(expectation, value.text()) : std::nullopt;
}

}  // namespace

std::string unreadable_time(std::string_view text, bool is_date) {
  return fmt::format(
      "{} is compared with the String {}, which names no {} and never matches; "
      "write it as in '{}', or convert the other side with toString()",
      is_date ? "Date" : "DateTime", cited(text), is_date ? "date" : "time",
      is_date ? "2026-01-31" : "2026-01-31T10:15:00Z");
}

Problem Expectation::of_type(const StaticType& type) const {
  const bool are_lists = beside.known() == kList && type.known() == kList;
  const TypeSet wanted = are_lists ? beside.known_elements() : beside.known();
  const TypeSet converted =
      (wanted & kInstant) == 0 ? 0 : kInstant | (conversion.reads_text ? kString : 0);
  return type_problem(wanted, are_lists ? type.known_elements() : type.known(), converted);
}

Problem Expectation::of_value(const datum::Datum& value) const {
  if (!value.is(datum::Type::list) || (!is_list && beside.known() != kList))
    return is_list ? std::nullopt : scalar_problem(*this, beside.known(), value);
  const TypeSet wanted = is_list ? beside.known() : beside.known_elements();
  for (const datum::Datum& element : value.elements()) {
    if (Problem problem = scalar_problem(*this, wanted, element)) return problem;
  }
  return std::nullopt;
}

}  // namespace braid::cypher
