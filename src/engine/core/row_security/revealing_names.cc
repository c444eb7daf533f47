// SPDX-License-Identifier: Apache-2.0
// Finds the names in a condition that show further rows if they match nothing. A missing property
// is null, which hides a row unless something such as IS NULL turns it into a truth value.
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "engine/core/row_security/row_condition.h"
#include "query/datum/function.h"

namespace braid::engine {
namespace {

/// The strings of a literal, or of a list of literals.
std::vector<std::string> literal_texts(const algebra::Expression& expression) {
  std::vector<std::string> texts;
  const auto add = [&](const datum::Datum& value) {
    if (value.is(datum::Type::string)) texts.emplace_back(value.text());
  };
  if (expression.kind == algebra::Expression::Kind::list) {
    for (const algebra::Expression& element : expression.operands) {
      if (element.kind == algebra::Expression::Kind::literal) add(element.value);
    }
  } else if (expression.kind == algebra::Expression::Kind::literal) {
    add(expression.value);
    if (expression.value.is(datum::Type::list))
      std::ranges::for_each(expression.value.elements(), add);
  }
  return texts;
}

/// Whether a null in the place of an operand's value can only hide rows.
bool null_hides_in(const algebra::Expression& whole, std::size_t operand,
                   std::optional<bool> hiding, bool null_hides) {
  using Form = algebra::Expression::Kind;
  const bool is_last = operand + 1 == whole.operands.size();
  if (whole.kind == Form::is_null) return hiding == true;
  if (whole.kind == Form::coalesce && !is_last) {
    const algebra::Expression& next = whole.operands[operand + 1];
    return next.kind == Form::literal && next.value.is(datum::Type::boolean) &&
           hiding == (next.value.bits() != 0);
  }
  if (whole.kind == Form::choice && !is_last && operand % 2 == 0)
    return hiding && hiding_value_of(whole, operand, *hiding) == false;
  return null_hides && (whole.kind != Form::comprehension || operand != 1);
}

class RevealingNameSearch {
 public:
  RevealingNameSearch(algebra::Slot row, schema::TypeRef type) : row_(row), type_(type) {}

  /// `hiding`: the truth value of the expression that can only hide rows, if there is one.
  void visit(const algebra::Expression& given, std::optional<bool> hiding, bool null_hides) {
    const algebra::Expression& expression = resolved(given);
    if (is_of_row(expression, Form::property) && !null_hides)
      found_.properties.push_back(expression.names.front());
    if (is_of_row(expression, Form::has_labels) && hiding != false)
      found_.labels.insert(found_.labels.end(), expression.names.begin(), expression.names.end());
    if (expression.operands.size() == 2) check_comparison(expression, hiding);
    std::size_t first = 0;
    if (expression.kind == Form::let && is_of_row(expression.operands.front(), Form::property))
      aliases_[expression.slot] = &expression.operands[first++];
    for (std::size_t i = first; i < expression.operands.size(); ++i) {
      visit(expression.operands[i], hiding ? hiding_value_of(expression, i, *hiding) : std::nullopt,
            null_hides_in(expression, i, hiding, null_hides));
    }
  }

  RevealingNames take() && { return std::move(found_); }

 private:
  using Form = algebra::Expression::Kind;

  const algebra::Expression& resolved(const algebra::Expression& expression) const {
    const auto alias = aliases_.find(expression.slot);
    return expression.kind == Form::slot && alias != aliases_.end() ? *alias->second : expression;
  }

  bool is_of_row(const algebra::Expression& expression, Form kind) const {
    return expression.kind == kind && expression.operands.front().kind == Form::slot &&
           expression.operands.front().slot == row_;
  }

  void check_comparison(const algebra::Expression& test, std::optional<bool> hiding) {
    const bool is_unequal =
        test.kind == Form::compare && test.comparison == datum::Comparison::not_equal;
    const bool needs_whole =
        is_unequal || test.kind == Form::in_list ||
        (test.kind == Form::compare && test.comparison == datum::Comparison::equal);
    const bool needs_part = test.kind == Form::starts_with ||
                            (test.function != nullptr && (test.function->name == "contains" ||
                                                          test.function->name == "ends with"));
    if ((!needs_whole && !needs_part) || hiding == is_unequal) return;
    for (std::size_t side = 0; side < (needs_whole ? 2U : 1U); ++side) {
      const algebra::Expression& subject = resolved(test.operands[side]);
      for (const std::string& text : literal_texts(test.operands[1 - side])) {
        if (is_of_row(subject, Form::property))
          check_member(subject.names.front(), text, needs_part);
        if (needs_whole &&
            (is_of_row(subject, Form::labels) || is_of_row(subject, Form::type_name)))
          found_.labels.push_back(text);
      }
    }
  }

  void check_member(const std::string& property, const std::string& text, bool is_part) {
    const auto index = type_->is_schemaless ? std::nullopt : type_->property_index(property);
    if (!index) return;
    const std::vector<std::string>& members = type_->properties[*index].type.enum_values;
    const auto matches = [&](const std::string& member) {
      return is_part ? member.find(text) != std::string::npos : member == text;
    };
    if (members.empty() || std::ranges::any_of(members, matches)) return;
    found_.mismatches.push_back(
        fmt::format("'{}' matches no value of the enum {}, so the rule shows the rows that it "
                    "should hide; write one of: {}",
                    text, property, fmt::join(members, ", ")));
  }

  const algebra::Slot row_;
  const schema::TypeRef type_;
  /// The slots in which CASE and chains of comparisons keep a property.
  std::map<algebra::Slot, const algebra::Expression*> aliases_;
  RevealingNames found_;
};

}  // namespace

RevealingNames revealing_names(const algebra::Expression& condition, algebra::Slot row,
                               schema::TypeRef type) {
  RevealingNameSearch search(row, type);
  search.visit(condition, false, true);
  return std::move(search).take();
}

}  // namespace braid::engine
