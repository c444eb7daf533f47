// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/functions.h"

#include <cmath>

#include <fmt/format.h>

#include "query/lang/sparql/rdf/naming.h"

namespace braid::sparql {
namespace {

Value call_compare(const Call& call) {
  const auto order = compare(call[0], call[1]);
  if (!order) return {};
  if (std::is_eq(*order)) return Value::boolean(call.name.size() == 2);
  return Value::boolean(call.name[0] == '<' ? std::is_lt(*order) : std::is_gt(*order));
}

Value negation(std::optional<bool> truth) { return truth ? Value::boolean(!*truth) : Value(); }
Value with_sign(const Value& value, int sign) {
  return {value.exact * sign, value.real * sign, value.type};
}
Value call_arithmetic(const Call& call) { return arithmetic(call.name[0], call[0], call[1]); }
Value call_cast(const Call& call) { return cast(call[0], call.name.substr(4)); }
Value call_abs(const Call& call) {
  return with_sign(call[0], call[0].exact < 0 || std::signbit(call[0].real) ? -1 : 1);
}

Value call_round(const Call& call) {
  const Value& value = call[0];
  Wide exact = value.exact;
  double real = std::floor(value.real);
  if (call.name == "CEIL") {
    exact += kScale - 1;
    real = std::ceil(value.real);
  } else if (call.name == "ROUND") {
    exact += kScale / 2;
    if (value.real - real >= 0.5) real = std::ceil(value.real);
  }
  return {temporal::floor_div(exact, kScale) * kScale, real, value.type};
}

Value call_datatype(const Call& call) {
  if (call[0].type == Type::kString)
    return Value::own(rdf::Term::iri(std::string(kXsd) + "string"));
  return Value::own(rdf::Term::iri(call[0].is_string() ? std::string(kRdf) + "langString"
                                                       : call[0].term().datatype));
}

Value call_iri(const Call& call) {
  if (call[0].type != Type::kString) return call[0].type == Type::kIri ? call[0] : Value();
  std::string iri = rdf::resolve_iri(call.state.runtime.operation().base, call[0].text());
  return rdf::is_valid_iri(iri) ? Value::own(rdf::Term::iri(std::move(iri))) : Value();
}

Value call_bnode(const Call& call) {
  Runtime& runtime = call.state.runtime;
  if (call.arguments.empty())
    return Value::own(runtime.scoped_blank(runtime.new_blank_scope(), ""));
  if (!runtime.check(runtime.budget().admit(call[0].text().size(), 2))) return {};
  return Value::own(runtime.scoped_blank(call.state.blank_scope, call[0].text()));
}

Value call_strlang(const Call& call) {
  return rdf::is_valid_language(call[1].text()) ? Value::string(call[0].text(), call[1].text())
                                                : Value();
}

Value call_uuid(const Call& call) {
  const std::uint64_t high = call.state.runtime.context().random.u64();
  const std::uint64_t low = call.state.runtime.context().random.u64();
  const std::string text =
      fmt::format("urn:uuid:{:08x}-{:04x}-4{:03x}-{:04x}-{:012x}", high >> 32U,
                  (high >> 16U) & 0xFFFFU, high & 0xFFFU, 0x8000U | (low & 0x3FFFU), low >> 16U);
  return call.name == "UUID" ? Value::own(rdf::Term::iri(text))
                             : Value::string(text.substr(text.rfind(':') + 1));
}

Value call_rand(const Call& call) {
  return Value::floating(
      static_cast<double>(call.state.runtime.context().random.u64() >> 11U) * 0x1p-53,
      Type::kDouble);
}

Value call_now(const Call& call) {
  if (!call.state.now.is_error()) return call.state.now;
  constexpr std::int64_t kDayMs = temporal::kDaySeconds * 1000;
  const std::int64_t now_ms = call.state.runtime.budget().time_source().now_ms();
  const auto date = temporal::civil_date(temporal::floor_div(now_ms, kDayMs));
  const std::int64_t ms = temporal::floor_mod(now_ms, kDayMs);
  std::string text =
      fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z", date.year, date.month, date.day,
                  ms / 3'600'000, ms / 60'000 % 60, ms / 1000 % 60, ms % 1000);
  return call.state.now = Value::own(xsd_literal(std::move(text), "dateTime"));
}

Value call_time_field(const Call& call) {
  constexpr std::int64_t kDayMinutes = 1440;
  const auto minutes = static_cast<std::int64_t>(
      temporal::floor_div(temporal::floor_div(call[0].exact, kScale), 60));
  if (call.name == "SECONDS")
    return {call[0].exact - (Wide{minutes} * 60 * kScale), 0, Type::kDecimal};
  if (call.name == "MINUTES") return Value::integer(temporal::floor_mod(minutes, 60));
  if (call.name == "HOURS") return Value::integer(temporal::floor_mod(minutes, kDayMinutes) / 60);
  const auto date = temporal::civil_date(temporal::floor_div(minutes, kDayMinutes));
  if (call.name == "YEAR") return Value::integer(date.year);
  return Value::integer(call.name == "MONTH" ? date.month : date.day);
}

Value call_timezone(const Call& call) {
  const auto zone = call[0].zone_minutes;
  if (!zone) return {};
  const int minutes = std::abs(*zone);
  std::string text = *zone < 0 ? "-PT" : "PT";
  if (minutes >= 60) text += fmt::format("{}H", minutes / 60);
  if (minutes % 60 != 0) text += fmt::format("{}M", minutes % 60);
  if (minutes == 0) text += "0S";
  return Value::own(xsd_literal(std::move(text), "dayTimeDuration"));
}

Value call_tz(const Call& call) {
  const std::string& text = call[0].text();
  return Value::string(call[0].zone_minutes ? text.substr(text.find_last_of("Z+-")) : "");
}

constexpr Function kTermFunctions[] = {
    {"=", 2, 2, "t", [](const Call& c) { return Value::boolean(equals(c[0], c[1])); }},
    {"!=", 2, 2, "t", [](const Call& c) { return negation(equals(c[0], c[1])); }},
    {"!", 1, 1, "l", [](const Call& c) { return negation(c[0].truth()); }},
    {"<", 2, 2, "l", call_compare},
    {"<=", 2, 2, "l", call_compare},
    {">", 2, 2, "l", call_compare},
    {">=", 2, 2, "l", call_compare},
    {"+", 2, 2, "n", call_arithmetic},
    {"-", 2, 2, "n", call_arithmetic},
    {"*", 2, 2, "n", call_arithmetic},
    {"/", 2, 2, "n", call_arithmetic},
    {"unary +", 1, 1, "n", [](const Call& c) { return with_sign(c[0], 1); }},
    {"unary -", 1, 1, "n", [](const Call& c) { return with_sign(c[0], -1); }},
    {"ABS", 1, 1, "n", call_abs},
    {"ROUND", 1, 1, "n", call_round},
    {"CEIL", 1, 1, "n", call_round},
    {"FLOOR", 1, 1, "n", call_round},
    {"SAMETERM", 2, 2, "t",
     [](const Call& c) { return Value::boolean(c[0].term() == c[1].term()); }},
    {"ISIRI", 1, 1, "t", [](const Call& c) { return Value::boolean(c[0].type == Type::kIri); }},
    {"ISURI", 1, 1, "t", [](const Call& c) { return Value::boolean(c[0].type == Type::kIri); }},
    {"ISBLANK", 1, 1, "t", [](const Call& c) { return Value::boolean(c[0].type == Type::kBlank); }},
    {"ISLITERAL", 1, 1, "t", [](const Call& c) { return Value::boolean(c[0].is_literal()); }},
    {"ISNUMERIC", 1, 1, "t", [](const Call& c) { return Value::boolean(c[0].is_number()); }},
    {"STR", 1, 1, "t",
     [](const Call& c) {
       return c[0].type == Type::kBlank ? Value() : Value::string(c[0].text());
     }},
    {"LANG", 1, 1, "l", [](const Call& c) { return Value::string(c[0].term().language); }},
    {"STRDT", 2, 2, "pi",
     [](const Call& c) { return Value::own(typed_literal(c[0].text(), c[1].text())); }},
    {"STRLANG", 2, 2, "p", call_strlang},
    {"DATATYPE", 1, 1, "l", call_datatype},
    {"IRI", 1, 1, "t", call_iri},
    {"URI", 1, 1, "t", call_iri},
    {"BNODE", 0, 1, "p", call_bnode, true},
    {"UUID", 0, 0, "", call_uuid, true},
    {"STRUUID", 0, 0, "", call_uuid, true},
    {"RAND", 0, 0, "", call_rand, true},
    {"NOW", 0, 0, "", call_now},
    {"YEAR", 1, 1, "d", call_time_field},
    {"MONTH", 1, 1, "d", call_time_field},
    {"DAY", 1, 1, "d", call_time_field},
    {"HOURS", 1, 1, "d", call_time_field},
    {"MINUTES", 1, 1, "d", call_time_field},
    {"SECONDS", 1, 1, "d", call_time_field},
    {"TIMEZONE", 1, 1, "d", call_timezone},
    {"TZ", 1, 1, "d", call_tz},
    {"xsd:string", 1, 1, "t", call_cast},
    {"xsd:boolean", 1, 1, "l", call_cast},
    {"xsd:integer", 1, 1, "l", call_cast},
    {"xsd:int", 1, 1, "l", call_cast},
    {"xsd:long", 1, 1, "l", call_cast},
    {"xsd:decimal", 1, 1, "l", call_cast},
    {"xsd:float", 1, 1, "l", call_cast},
    {"xsd:double", 1, 1, "l", call_cast},
    {"xsd:dateTime", 1, 1, "l", call_cast},
    {"xsd:date", 1, 1, "l", call_cast},
};

}  // namespace

bool Function::accepts(std::size_t position, const Value& value) const {
  switch (types[std::min(position, types.size() - 1)]) {
    case 'l': return value.is_literal();
    case 'i': return value.type == Type::kIri;
    case 'n': return value.is_number();
    case 'd': return value.is_time();
    case 's': return value.is_string();
    case 'p': return value.type == Type::kString;
    default: return !value.is_error();
  }
}

const Function* find_function(std::string_view name) {
  for (const auto table : {std::span<const Function>(kTermFunctions), string_functions()}) {
    for (const Function& function : table) {
      if (function.name == name) return &function;
    }
  }
  return nullptr;
}

}  // namespace braid::sparql
