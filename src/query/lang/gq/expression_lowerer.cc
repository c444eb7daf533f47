// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/expression_lowerer.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/value/value_text.h"
#include "query/lang/gq/date_arithmetic.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"
#include "query/lang/gq/ir/variables.h"
#include "query/lang/gq/search_calls.h"

namespace braid::gq {
namespace {

using columnar::ScalarKind;
using ir::Operator;
using Kind = syntax::Expression::Kind;

struct Function {
  std::string_view name;
  Operator op;
};
constexpr Function kFunctions[] = {
    {"lower", Operator::lower},   {"upper", Operator::upper},
    {"length", Operator::length}, {"substring", Operator::substring},
    {"year", Operator::year},     {"month", Operator::month},
    {"day", Operator::day},       {"abs", Operator::absolute},
    {"round", Operator::round},   {"floor", Operator::floor},
    {"ceil", Operator::ceil},     {"coalesce", Operator::coalesce},
    {"date", Operator::to_date},  {"datetime", Operator::to_date_time},
};

/// Of what has one. `contains` and the rest are decided by their operands.
Operator operator_of(Kind kind) {
  switch (kind) {
    case Kind::list: return Operator::list;
    case Kind::all_of: return Operator::all_of;
    case Kind::any_of: return Operator::any_of;
    case Kind::negation: return Operator::negation;
    case Kind::is_null:
    case Kind::is_not_null: return Operator::is_null;
    case Kind::equal: return Operator::equal;
    case Kind::not_equal: return Operator::not_equal;
    case Kind::less: return Operator::less;
    case Kind::less_equal: return Operator::less_equal;
    case Kind::greater: return Operator::greater;
    case Kind::greater_equal: return Operator::greater_equal;
    case Kind::contains: return Operator::contains_text;
    case Kind::starts_with: return Operator::starts_with;
    case Kind::in: return Operator::contains_element;
    case Kind::add: return Operator::add;
    case Kind::subtract: return Operator::subtract;
    case Kind::multiply: return Operator::multiply;
    case Kind::divide: return Operator::divide;
    case Kind::modulo: return Operator::modulo;
    case Kind::minus: return Operator::minus;
    default: break;
  }
  BRAID_ASSERT(false);  // a leaf, a call or a block
  return Operator::literal;
}

/// The operand that an error of typing blames; all of it if it blames none.
const SourceSpan& blamed(const Error& error, const syntax::Expression& written) {
  const std::string* const reason = error.detail("reason");
  const std::string* const operand = error.detail("operand");
  const auto& operands = written.operands;
  if (reason != nullptr && *reason == "enumeration") {
    for (const syntax::Expression& each : operands) {
      if (each.kind == Kind::literal || each.kind == Kind::list) return each.span;
    }
  }
  if (operand == nullptr) return written.span;
  std::size_t index = static_cast<std::size_t>(std::stoull(*operand));
  if (written.kind == Kind::in) index = 1 - index;  // the list is written last
  return index < operands.size() ? operands[index].span : written.span;
}

}  // namespace

Error type_fault(std::string_view code, const SourceSpan& span, std::string message) {
  return Error(ErrorCode::type_error, std::move(message)).with("code", std::string(code)).at(span);
}

Error typing_fault(const Error& error, std::string_view code, const SourceSpan& span) {
  if (error.code() != ErrorCode::type_error) return error.at(span);
  const std::string* const reason = error.detail("reason");
  if (reason != nullptr && (*reason == "enumeration" || *reason == "range")) code = "T3";
  if (reason != nullptr && *reason == "blob" && code != "T3") code = "T24";
  Error out = type_fault(code, span, error.message());
  for (const char* const detail : {"expected", "actual", "remedy"}) {
    if (const std::string* const text = error.detail(detail)) out = out.with(detail, *text);
  }
  return out;
}

Error unsupported(std::string construct, const SourceSpan& span) {
  return Error(ErrorCode::unsupported, fmt::format("this version does not run {}", construct))
      .with("construct", std::move(construct))
      .at(span);
}

Result<ir::Expression> property_named(const std::vector<ir::Variable>& variables, std::size_t index,
                                      const syntax::Name& name, std::string_view code,
                                      const schema::Schema& schema) {
  const ir::Variable& owner = variables[index];
  const auto number = ir::find_property(schema, owner, name.text);
  if (number && ir::has_one_type(schema, owner, *ir::property_at(schema, owner, *number))) {
    return ir::property(variables, index, *number, schema);
  }
  const std::string types = ir::type_names(schema, ir::tables_of(owner));
  if (!number) {
    return unknown_name(code, name, fmt::format("{} has no property {}", types, name.text),
                        ir::record_type(schema, owner.table)->properties);
  }
  return type_fault(code, name.span,
                    fmt::format("the type of {} depends on whether this is a {}", name.text, types))
      .with("remedy", "name one of these types");
}

Result<ParameterTable> ParameterTable::make(const std::vector<syntax::Parameter>& declared,
                                            bool is_mutation) {
  ParameterTable out;
  for (const syntax::Parameter& parameter : declared) {
    if (parameter.type.kind == ScalarKind::blob &&
        (!is_mutation || parameter.type.shape != columnar::Shape::scalar)) {
      return type_fault("T24", parameter.type_span, "a Blob is not a query value");
    }
    out.by_name_.emplace(parameter.name.text, out.all_.size());
    out.all_.push_back({parameter.name.text, parameter.type});
  }
  return out;
}

std::optional<std::size_t> ParameterTable::find(std::string_view name) const {
  const auto found = by_name_.find(std::string(name));
  return found == by_name_.end() ? std::nullopt : std::optional(found->second);
}

Result<ir::Expression> ExpressionLowerer::lower(const syntax::Expression& written) {
  BRAID_ASSIGN(ir::Expression out, lower_any(written));
  out.span = written.span;
  return out;
}

Result<ir::Expression> ExpressionLowerer::lower_condition(const syntax::Expression& written) {
  BRAID_ASSIGN(ir::Expression out, lower(written));
  const bool is_null = out.op == Operator::literal && out.literal.is_null();
  if (ir::is_bool(out.type) || is_null) return out;
  return type_fault("T7", written.span, "a condition is a Bool: compare this with something");
}

Result<ir::Expression> ExpressionLowerer::lower_any(const syntax::Expression& written) {
  switch (written.kind) {
    case Kind::literal: return ir::literal(written.value);
    case Kind::variable:
      if (const auto index = parameters_.find(written.name.text)) {
        return ir::parameter(parameters_.all(), *index);
      }
      return lower_variable(written);
    case Kind::property:
    case Kind::attribute: return lower_variable(written);
    case Kind::word: return lower_word(written);
    case Kind::call: return lower_call(written);
    case Kind::block: return lower_subquery(written);
    case Kind::add:
      if (interval_unit_of(written.operands[0]) != nullptr) return lower_interval(written, 0);
      [[fallthrough]];
    case Kind::subtract:
      if (interval_unit_of(written.operands[1]) != nullptr) return lower_interval(written, 1);
      [[fallthrough]];
    default: return lower_operator(written);
  }
}

Result<std::vector<ir::Expression>> ExpressionLowerer::lower_operands(
    const syntax::Expression& written) {
  std::vector<ir::Expression> out;
  out.reserve(written.operands.size());
  for (const syntax::Expression& operand : written.operands) {
    BRAID_ASSIGN(ir::Expression each, lower(operand));
    out.push_back(std::move(each));
  }
  return out;
}

Result<ir::Expression> ExpressionLowerer::lower_interval(const syntax::Expression& written,
                                                         std::size_t side) {
  const syntax::Expression& interval = written.operands[side];
  if (interval.operands.size() != 1) {
    return type_fault("T7", interval.span, interval.name.text + "() takes one integer");
  }
  BRAID_ASSIGN(ir::Expression time, lower(written.operands[1 - side]));
  BRAID_ASSIGN(ir::Expression count, lower(interval.operands[0]));
  Result<ir::Expression> out =
      add_interval(std::move(time), std::move(count), *interval_unit_of(interval),
                   written.kind == Kind::subtract);
  if (!out) return typing_fault(out.error(), "T7", written.span);
  return out;
}

// A quotient of a sum keeps its fraction, and a difference of sums is signed: queries such as
// `sum(x) / count(x)` and `sum(a) - sum(b)` rely on both, whatever the type of the sum.
Result<ir::Expression> ExpressionLowerer::make_operator(
    Operator op, std::vector<ir::Expression> operands) const {
  if ((op == Operator::add || op == Operator::subtract) &&
      (ir::is_time(operands[0].type) || ir::is_time(operands[1].type))) {
    return time_arithmetic(std::move(operands), op == Operator::subtract);
  }
  BRAID_ASSIGN(ir::Expression out, ir::make(op, std::move(operands)));
  if ((op != Operator::divide && op != Operator::subtract) || !is_integer_sum(out)) return out;
  if (op == Operator::divide) {
    BRAID_ASSIGN(out.operands[0],
                 ir::make(Operator::multiply, {std::move(out.operands[0]), ir::literal(1.0)}));
    return ir::make(op, std::move(out.operands));
  }
  if (!ir::is_kind(out.type, ScalarKind::u64)) return out;
  BRAID_ASSIGN(out.operands[1], ir::make(Operator::minus, {std::move(out.operands[1])}));
  return ir::make(Operator::add, std::move(out.operands));
}

Result<ir::Expression> ExpressionLowerer::lower_operator(const syntax::Expression& written) {
  BRAID_ASSIGN(std::vector<ir::Expression> operands, lower_operands(written));
  Operator op = operator_of(written.kind);
  if (written.kind == Kind::contains && !ir::is_text(operands[0].type)) {
    op = Operator::contains_element;
  }
  if (written.kind == Kind::in) std::swap(operands[0], operands[1]);
  Result<ir::Expression> out = make_operator(op, std::move(operands));
  if (out && written.kind == Kind::is_not_null) {
    std::vector<ir::Expression> inner;
    inner.push_back(*std::move(out));
    out = ir::make(Operator::negation, std::move(inner));
  }
  if (!out) return typing_fault(out.error(), "T7", blamed(out.error(), written));
  return out;
}

Result<ir::Expression> ExpressionLowerer::lower_call(const syntax::Expression& written) {
  const std::string& name = written.name.text;
  if (const auto function = ir::aggregate_named(name)) return lower_aggregate(written, *function);
  if (written.distinct) {
    return type_fault("T8", written.span,
                      fmt::format("{} does not aggregate: leave \"distinct\" out", name));
  }
  if (is_search_call(name)) {
    BRAID_TRY(check_search_place(written));
    BRAID_ASSIGN(std::vector<ir::Expression> operands, lower_operands(written));
    return make_search(written, std::move(operands));
  }
  if (interval_unit_of(written) != nullptr) {
    return type_fault("T7", written.span,
                      "an interval can only be added to or subtracted from a Date or DateTime");
  }
  if (name == "now") {
    if (written.operands.empty()) return ir::now();
    return type_fault("T7", written.span, "now() takes nothing");
  }
  const auto* const function = std::find_if(std::begin(kFunctions), std::end(kFunctions),
                                            [&](const Function& f) { return f.name == name; });
  if (function == std::end(kFunctions)) {
    return Error(ErrorCode::parse_error, fmt::format("there is no function {}()", name))
        .at(written.name.span);
  }
  BRAID_ASSIGN(std::vector<ir::Expression> operands, lower_operands(written));
  const bool is_time = function->op == Operator::to_date || function->op == Operator::to_date_time;
  if (is_time && operands.size() == 1 && operands[0].literal.is<std::string>()) {
    const auto& text = *operands[0].literal.as<std::string>();
    Result<Value> value = [&]() -> Result<Value> {
      if (function->op == Operator::to_date) {
        BRAID_ASSIGN(const Date date, columnar::parse_date(text));
        return Value(date);
      }
      BRAID_ASSIGN(const DateTime time, columnar::parse_date_time(text));
      return Value(time);
    }();
    if (!value) return type_fault("T3", written.operands[0].span, value.error().message());
    return ir::literal(*std::move(value));
  }
  Result<ir::Expression> out = ir::make(function->op, std::move(operands));
  if (!out) return typing_fault(out.error(), "T7", blamed(out.error(), written));
  return out;
}

}  // namespace braid::gq
