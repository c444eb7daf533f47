// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/warnings.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "base/util/similar_name.h"
#include "query/lang/cypher/errors.h"

namespace braid::cypher {
namespace {

constexpr std::size_t kWarningsMax = 20;

/// Nothing if the comparison can be true.
using Problem = std::optional<std::string>;

std::string names_of(TypeSet types) {
  const std::string names = describe((types & kNumber & ~kFloat) != 0 ? types | kInteger : types);
  return names.empty() ? "Blob" : names;
}

std::string_view remedy_for(TypeSet wanted, TypeSet actual) {
  const TypeSet both = wanted | actual;
  if ((both & kList) != 0) return "test the elements of a list with IN";
  if ((both & kInstant) != 0) return "convert one side with date() or datetime()";
  if ((both & kBoolean) != 0) return "convert one side with toBoolean()";
  if ((both & ~(kString | kNumber)) != 0) return "compare values of one type";
  return "convert one side with toInteger(), toFloat() or toString()";
}

std::string never_matches(TypeSet wanted, TypeSet actual, std::string_view remedy) {
  return fmt::format("{} is compared with {}, which never matches; {}", names_of(wanted),
                     names_of(actual), remedy);
}

Problem type_problem(TypeSet wanted, TypeSet actual, TypeSet converted = 0) {
  const TypeSet comparable = wanted | converted | ((wanted & kNumber) != 0 ? kNumber : 0);
  if (wanted == 0 || actual == 0 || (comparable & actual) != 0) return std::nullopt;
  if (((wanted | actual) & ~kInstant) != 0) return mismatch_of(wanted, actual);
  return never_matches(wanted, actual, "a Date is its midnight in UTC; take the day with date()");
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

Problem value_problem(const Expectation& expectation, const datum::Datum& given) {
  const datum::Datum value = expectation.conversion.of(given);
  const auto of_one = [&expectation](TypeSet wanted, const datum::Datum& one) -> Problem {
    if (one.is_null()) return std::nullopt;
    const TypeSet converted = expectation.conversion.is_exact ? kInstant : 0;
    if (Problem problem = type_problem(wanted, type_set(one.type()), converted)) return problem;
    return one.is(datum::Type::string) ? word_problem(expectation, one.text()) : std::nullopt;
  };
  const StaticType& beside = expectation.beside;
  if (!value.is(datum::Type::list) || (!expectation.is_list && beside.known() != kList))
    return expectation.is_list ? std::nullopt : of_one(beside.known(), value);
  for (const datum::Datum& element : value.elements()) {
    if (Problem problem =
            of_one(expectation.is_list ? beside.known() : beside.known_elements(), element))
      return problem;
  }
  return std::nullopt;
}

Problem parameter_problem(const Expectation& expectation, const Value& value,
                          std::span<const datum::Datum> steps) {
  if (steps.empty()) {
    const Result<datum::Datum> given = datum::from_value(value);
    return given ? value_problem(expectation, *given) : std::nullopt;
  }
  const datum::Datum& step = steps.front();
  const auto* const object = value.as<Value::Object>();
  const auto* const parts = object != nullptr ? &object->values : value.as<Value::List>();
  if (parts == nullptr || (object != nullptr) != step.is(datum::Type::string)) return std::nullopt;
  for (std::size_t i = 0; i < parts->size(); ++i) {
    const bool is_meant = object != nullptr
                              ? i < object->names.size() && object->names[i] == step.text()
                              : step.is_null() || std::cmp_equal(step.bits(), i);
    if (!is_meant) continue;
    if (Problem problem = parameter_problem(expectation, (*parts)[i], steps.subspan(1)))
      return problem;
  }
  return std::nullopt;
}

void add_warning(const Problem& problem, SourceSpan span, std::string_view about,
                 std::vector<Warning>& out) {
  if (!problem || out.size() >= kWarningsMax) return;
  Warning warning{span.line, span.column, std::string(about), *problem};
  if (std::ranges::find(out, warning) == out.end()) out.push_back(std::move(warning));
}

}  // namespace

std::string mismatch_of(TypeSet held, TypeSet given) {
  return never_matches(held, given, remedy_for(held, given));
}

void Warnings::check(const Expectation& expectation, const StaticType& type) {
  const StaticType& beside = expectation.beside;
  const bool are_lists = beside.known() == kList && type.known() == kList;
  const TypeSet wanted = are_lists ? beside.known_elements() : beside.known();
  const TypeSet converted =
      (wanted & kInstant) == 0 ? 0 : kInstant | (expectation.conversion.reads_text ? kString : 0);
  add_warning(type_problem(wanted, are_lists ? type.known_elements() : type.known(), converted),
              expectation.span, "", certain_);
}

void Warnings::check(const Expectation& expectation, const datum::Datum& literal) {
  add_warning(value_problem(expectation, literal), expectation.span, "", certain_);
}

std::vector<std::string> Warnings::problems() const {
  std::vector<std::string> out(certain_.size());
  std::ranges::transform(certain_, out.begin(), &Warning::problem);
  return out;
}

void Warnings::check_later(Expectation expectation, std::shared_ptr<const ParameterPart> source) {
  later_.emplace_back(std::move(expectation), std::move(source));
}

std::vector<std::string> Warnings::find(const ParameterValues& given,
                                        std::uint32_t added_lines) const {
  std::vector<Warning> out = certain_;
  for (const auto& [expectation, source] : later_) {
    const auto found = given.find(source->name);
    if (found == given.end()) continue;
    if (const Problem problem = parameter_problem(expectation, found->second, source->steps))
      add_warning(problem, expectation.span, ", $" + source->name, out);
  }
  std::vector<std::string> texts;
  texts.reserve(out.size());
  for (const auto& [line, column, about, text] : out)
    texts.push_back(
        fmt::format("line {}, column {}{}: {}", line - added_lines, column, about, text));
  return texts;
}

}  // namespace braid::cypher
