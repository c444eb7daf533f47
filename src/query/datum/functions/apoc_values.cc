// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/apoc_values.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/temporal/fields.h"
#include "base/util/ascii.h"
#include "query/datum/functions/json_text.h"
#include "query/datum/functions/registry.h"
#include "query/datum/functions/unicode.h"

namespace braid::functions {
namespace {

Datum full_type_name(const Datum& value) {
  if (value.is(Type::bytes)) return Datum::view("LIST OF INTEGER");
  if (!value.is(Type::list)) return Datum::view(apoc_type_name(value.type()));
  const Type element = common_element_type(value);
  return Datum::string(
      fmt::format("LIST OF {}", element == Type::null ? "ANY" : apoc_type_name(element)));
}

Datum entry_type_names(const Call& call) {
  Datum::Map out = call.has(0) ? call[0].entries() : Datum::Map();
  for (auto& entry : out) entry.second = full_type_name(entry.second);
  return Datum::map(std::move(out));
}

Result<Datum> validate_predicate(const Call& call) {
  if (call[0].is_true()) return validation_error(call.text(1), call.list(2));
  return Datum::boolean(true);
}

/// A list of options replaces the default ones.
Result<JsonPath> json_path_argument(const Call& call) {
  BRAID_ASSIGN(JsonPath path, JsonPath::parse(call.text(1)));
  if (call.text(1).empty() || !call.has(2)) return path;
  BRAID_TRY(call.check_elements(2, kString));
  path.fills_leaves = false;
  path.needs_match = true;
  for (const Datum& option : call.list(2)) {
    if (option.text() == "ALWAYS_RETURN_LIST") {
      path.is_list = true;
    } else if (option.text() == "DEFAULT_PATH_LEAF_TO_NULL") {
      path.fills_leaves = true;
    } else if (option.text() == "SUPPRESS_EXCEPTIONS") {
      path.needs_match = false;
    } else {
      return Error(ErrorCode::unsupported,
                   fmt::format("the option {} is not supported", temporal::excerpt(option.text())))
          .with("remedy",
                "use ALWAYS_RETURN_LIST, DEFAULT_PATH_LEAF_TO_NULL or SUPPRESS_EXCEPTIONS");
    }
  }
  return path;
}

template <Type Wanted>
Result<Datum> parse_json_as(const Call& call) {
  if (call.text(0).empty()) return Datum();
  BRAID_ASSIGN(const JsonPath path, json_path_argument(call));
  BRAID_ASSIGN(Datum value, from_json(call.text(0), call.budget(), path, JsonSyntax::kLenient));
  if (value.is(Wanted) || value.is_null()) return value;
  return wrong_type(call.label, "the JSON of " + describe(type_set(Wanted)), value);
}

}  // namespace

std::string_view apoc_type_name(Type type) {
  static constexpr std::string_view kNames[] = {
      "NULL",      "BOOLEAN",    "INTEGER",      "INTEGER",
      "FLOAT",     "STRING",     "LIST",         "LIST",
      "MAP",       "NODE",       "RELATIONSHIP", "PATH",
      "DATE",      "LOCAL_TIME", "TIME",         "LOCAL_DATE_TIME",
      "DATE_TIME", "DURATION",   "POINT"};
  static_assert(std::size(kNames) == static_cast<std::size_t>(Type::point) + 1);
  return kNames[static_cast<std::size_t>(type)];
}

Type common_element_type(const Datum& list) {
  const std::span<const Datum> all = list.elements();
  const bool is_mixed =
      std::ranges::adjacent_find(all, std::not_equal_to<>(), &Datum::type) != all.end();
  return all.empty() || is_mixed ? Type::null : all[0].type();
}

Error validation_error(std::string_view message, std::span<const Datum> values) {
  constexpr std::size_t kCharactersMax = 4096;
  std::string text;
  std::size_t used = 0;
  while (!message.empty() && text.size() < 4 * kCharactersMax + 4) {
    if (used < values.size() && (message.starts_with("%s") || message.starts_with("%d"))) {
      const Datum& value = values[used++];
      text += is_in(value, kPrintable) ? scalar_text(value) : lower_case(name_of(value.type()));
      message.remove_prefix(2);
    } else {
      text += message[0];
      message.remove_prefix(!values.empty() && message.starts_with("%%") ? 2 : 1);
    }
  }
  text.resize(prefix_bytes(text, kCharactersMax));
  return datum::fault("ProcedureError", "ValidationFailed",
                      text.empty() ? "a validation failed" : text);
}

void add_apoc_values(Registry& registry) {
  const auto type = [](const Call& call) { return full_type_name(call[0]); };
  const auto is_type = [](const Call& call) {
    return Datum::boolean(base::same_name(full_type_name(call[0]).text(), call.text(1)));
  };
  const auto json = [](const Call& call) { return to_json(call[0], call.budget()); };
  registry.scalar("apoc.version", {}, kString,
                  [](const Call&) { return Datum::view(kCompatibleVersion); });
  registry.scalar("apoc.meta.cypher.type", {kAnyType}, kString, type, kDeepOrNull);
  registry.scalar("apoc.meta.cypher.isType", {kAnyType, kString}, kBoolean, is_type, kDeepOrNull);
  registry.scalar("apoc.meta.cypher.types", {kMap}, kMap, entry_type_names, kDeepOrNull);
  registry.scalar("apoc.convert.toJson", {kAnyType}, kString, json, kDeepOrNull);
  registry.scalar("apoc.convert.fromJsonMap", {kString, kString, kList}, kMap,
                  parse_json_as<Type::map>, kDeepOrNull.omitting(2));
  registry.scalar("apoc.convert.fromJsonList", {kString, kString, kList}, kList,
                  parse_json_as<Type::list>, kDeepOrNull.omitting(2));
  // Applications authorise with it. A plan evaluates a volatile condition for each complete match,
  // and for no other row.
  registry.scalar("apoc.util.validatePredicate", {kBoolean, kString, kList}, kBoolean,
                  validate_predicate, {.takes_null = true, .is_volatile = true});
}

}  // namespace braid::functions
