// SPDX-License-Identifier: Apache-2.0
// Keeps a comparison of values of different types from showing a row. Cypher calls such values
// unequal, so the rule `row.level <> '2'` would hide nothing.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "engine/core/row_security/row_condition.h"
#include "formats/output/field_text.h"
#include "query/datum/compare.h"
#include "query/datum/convert.h"
#include "query/datum/function.h"

namespace braid::engine {
namespace {

/// Whether the values, or members that their comparison pairs, have incomparable types.
bool types_clash(const datum::Datum& left, const datum::Datum& right) {
  if (left.is_null() || right.is_null() || (left.is_number() && right.is_number())) return false;
  if (left.type() != right.type()) return true;
  if (left.is(datum::Type::list)) {
    for (std::size_t i = 0; i < std::min(left.elements().size(), right.elements().size()); ++i) {
      if (types_clash(left.elements()[i], right.elements()[i])) return true;
    }
  } else if (left.is(datum::Type::map)) {
    for (const auto& [name, value] : left.entries()) {
      const auto other =
          std::ranges::find(right.entries(), name, &datum::Datum::Map::value_type::first);
      if (other != right.entries().end() && types_clash(value, other->second)) return true;
    }
  }
  return false;
}

std::string text_of(const datum::Datum& scalar) {
  const auto value = datum::to_value(scalar, {});
  return value ? output::field_text(*value) : std::string();
}

/// Whether the values are equal apart from their types. A list also reads as each of its members.
bool read_alike(const datum::Datum& left, const datum::Datum& right) {
  using enum datum::Type;
  if (left.is_null() || right.is_null()) return false;
  if (left.is(list) && right.is(list))
    return std::ranges::equal(left.elements(), right.elements(), read_alike);
  if (right.is(list)) return read_alike(right, left);
  if (left.is(list)) {
    return std::ranges::any_of(
        left.elements(), [&](const datum::Datum& member) { return read_alike(member, right); });
  }
  if (left.is(map) || right.is(map)) {
    const auto is_matched = [&](const auto& entry) {
      const datum::Datum* const other = right.find(entry.first);
      return other != nullptr && read_alike(entry.second, *other);
    };
    return left.type() == right.type() && left.entries().size() == right.entries().size() &&
           std::ranges::all_of(left.entries(), is_matched);
  }
  return datum::compare(datum::Comparison::equal, left, right).value_or(false) ||
         text_of(left) == text_of(right);
}

bool only_types_differ(const datum::Datum& left, const datum::Datum& right) {
  return types_clash(left, right) && read_alike(left, right);
}

using ClashTest = bool (*)(const datum::Datum&, const datum::Datum&);

/// For IN, which an equal member decides whatever the others are.
template <ClashTest kTest>
bool members_clash(const datum::Datum& value, const datum::Datum& list) {
  if (!list.is(datum::Type::list)) return false;
  const auto clashes = [&](const datum::Datum& member) { return kTest(value, member); };
  const auto is_equal = [&](const datum::Datum& member) {
    return datum::compare(datum::Comparison::equal, value, member).value_or(false);
  };
  return std::ranges::any_of(list.elements(), clashes) &&
         std::ranges::none_of(list.elements(), is_equal);
}

bool texts_clash(const datum::Datum& left, const datum::Datum& right) {
  return !left.is_null() && !right.is_null() &&
         !(left.is(datum::Type::string) && right.is(datum::Type::string));
}

/// Null unless the expression is a comparison.
ClashTest clash_test_of(const algebra::Expression& expression, bool is_schemaless) {
  using Form = algebra::Expression::Kind;
  if (expression.kind == Form::compare) {
    const bool is_order = expression.comparison != datum::Comparison::equal &&
                          expression.comparison != datum::Comparison::not_equal;
    return is_schemaless && !is_order ? only_types_differ : types_clash;
  }
  if (expression.kind == Form::in_list)
    return is_schemaless ? members_clash<only_types_differ> : members_clash<types_clash>;
  if (expression.kind == Form::starts_with) return texts_clash;
  if (expression.function == nullptr) return nullptr;
  const std::string& name = expression.function->name;
  return name == "ends with" || name == "contains" || name == "=~" ? texts_clash : nullptr;
}

std::shared_ptr<const datum::Function> clash_function(ClashTest test, bool fails) {
  const auto apply = [test, fails](std::span<const datum::ColumnPointer> arguments,
                                   std::size_t rows, datum::CallContext&) -> Result<datum::Column> {
    std::vector<std::int64_t> clashes(rows);
    for (std::size_t row = 0; row < rows; ++row) {
      if (!test((*arguments[0])[row], (*arguments[1])[row])) continue;
      if (fails) return Error(ErrorCode::type_error, "a row rule compares incomparable values");
      clashes[row] = 1;
    }
    return datum::Column(datum::Type::boolean, std::move(clashes));
  };
  return std::make_shared<const datum::Function>(
      datum::Function{.name = "incomparable", .apply = apply});
}

/// Null would not do for `hiding`, since CASE and coalesce() can turn it into true.
void guard_operands(algebra::Expression& expression, std::optional<bool> hiding, bool is_schemaless,
                    algebra::Statement& statement) {
  using Form = algebra::Expression::Kind;
  for (std::size_t i = 0; i < expression.operands.size(); ++i) {
    guard_operands(expression.operands[i],
                   hiding ? hiding_value_of(expression, i, *hiding) : std::nullopt, is_schemaless,
                   statement);
  }
  const ClashTest test = clash_test_of(expression, is_schemaless);
  if (test != nullptr) expression.value = {};  // a rule assumes no time zone
  const bool is_equality =
      expression.kind == Form::in_list ||
      (expression.kind == Form::compare && expression.comparison == datum::Comparison::equal);
  // The usual rule, `row.owner = $actor`, needs no guard.
  if (test == nullptr || (is_equality && !hiding.value_or(true))) return;
  const algebra::Slots slots{statement.add_slot(), statement.add_slot()};
  const std::vector reads{algebra::slot_value(slots[0]), algebra::slot_value(slots[1])};
  std::vector<algebra::Expression> operands = std::exchange(expression.operands, reads);
  algebra::Expression choice =
      algebra::binary(Form::choice, algebra::call(clash_function(test, !hiding.has_value()), reads),
                      algebra::literal(datum::Datum::boolean(hiding.value_or(false))));
  choice.operands.push_back(std::move(expression));
  for (const std::size_t i : {1U, 0U}) {
    choice = algebra::binary(Form::let, std::move(operands[i]), std::move(choice));
    choice.slot = slots[i];
  }
  expression = std::move(choice);
}

}  // namespace

std::optional<bool> hiding_value_of(const algebra::Expression& whole, std::size_t operand,
                                    bool hiding) {
  using Form = algebra::Expression::Kind;
  const Form kind = whole.kind;
  if (kind == Form::all_of || kind == Form::any_of || kind == Form::coalesce) return hiding;
  if (kind == Form::negation || (kind == Form::for_none && operand == 1)) return !hiding;
  if (operand == 1 && (kind == Form::let || kind == Form::for_all || kind == Form::for_any))
    return hiding;
  if (kind != Form::choice) return std::nullopt;
  if (operand % 2 == 1 || operand + 1 == whole.operands.size()) return hiding;
  const algebra::Expression& then = whole.operands[operand + 1];
  if (then.kind != Form::literal || !then.value.is(datum::Type::boolean)) return std::nullopt;
  return (then.value.bits() != 0) == hiding;
}

void guard_comparisons(algebra::Expression& condition, bool is_schemaless,
                       algebra::Statement& statement) {
  guard_operands(condition, false, is_schemaless, statement);
}

}  // namespace braid::engine
