// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/json_text.h"

#include <simdjson.h>

#include "base/temporal/calendar.h"
#include "base/temporal/iso.h"
#include "base/value/document_text.h"
#include "query/datum/budget.h"
#include "query/datum/convert.h"
#include "query/datum/point.h"
#include "query/datum/temporal.h"

namespace braid::functions {
namespace {

using datum::Datum;
using datum::Type;

Datum datum_of_json(simdjson::dom::element value) {
  if (value.is_int64()) return Datum::integer(value.get_int64().value_unsafe());
  if (value.is_uint64()) return Datum::natural(value.get_uint64().value_unsafe());
  if (value.is_number()) return Datum::real(value.get_double().value_unsafe());
  if (value.is_bool()) return Datum::boolean(value.get_bool().value_unsafe());
  if (value.is_string()) return Datum::string(std::string(value.get_string().value_unsafe()));
  if (simdjson::dom::array array; value.get(array) == simdjson::SUCCESS) {
    Datum::List elements;
    for (const simdjson::dom::element each : array) elements.push_back(datum_of_json(each));
    return Datum::list(std::move(elements));
  }
  simdjson::dom::object object;
  if (value.get(object) != simdjson::SUCCESS) return {};
  Datum::Map entries;
  for (const auto member : object) entries.emplace_back(member.key, datum_of_json(member.value));
  return Datum::map(std::move(entries));
}

/// Collects the matches of a path in the order of the document, which a Datum::Map would lose.
struct JsonSelection {
  const JsonPath& path;
  datum::Budget& budget;
  Datum::List matches = {};

  Status add(Datum match) {
    BRAID_TRY(budget.step(match.total_bytes() / sizeof(Datum)));
    BRAID_TRY(budget.admit(matches.size(), sizeof(Datum)));
    return matches.emplace_back(std::move(match)).charge(budget);
  }

  /// Applies the steps from `at` on.
  Status visit(simdjson::dom::element value, std::size_t at) {
    if (at == path.steps.size()) return add(datum_of_json(value));
    const JsonPath::Step& step = path.steps[at];
    std::vector<simdjson::dom::element> children;
    std::optional<simdjson::dom::element> chosen;
    if (simdjson::dom::object object; value.get(object) == simdjson::SUCCESS) {
      for (const auto member : object) {
        children.push_back(member.value);
        if (step.name == member.key) chosen = member.value;
      }
      if (step.name && !chosen && path.fills_leaves && at + 1 == path.steps.size())
        BRAID_TRY(add({}));
    } else if (simdjson::dom::array array; value.get(array) == simdjson::SUCCESS) {
      for (const simdjson::dom::element each : array) children.push_back(each);
      std::int64_t position = step.position.value_or(INT64_MAX);
      if (position < 0) position += std::ssize(children);
      if (position >= 0 && position < std::ssize(children))
        chosen = children[static_cast<std::size_t>(position)];
    }
    BRAID_TRY(budget.step(1 + children.size()));
    if (chosen) BRAID_TRY(visit(*chosen, at + 1));
    if (!step.name && !step.position) {
      for (const simdjson::dom::element child : children) BRAID_TRY(visit(child, at + 1));
    }
    if (step.is_deep) {
      for (const simdjson::dom::element child : children) BRAID_TRY(visit(child, at));
    }
    return Unit{};
  }
};

Result<Datum> select_json(simdjson::dom::element root, const JsonPath& path,
                          datum::Budget& budget) {
  if (path.steps.empty() && !path.is_list) return datum_of_json(root);
  JsonSelection selection{path, budget};
  BRAID_TRY(selection.visit(root, 0));
  if (path.is_list) return Datum::list(std::move(selection.matches));
  if (!selection.matches.empty()) return selection.matches[0];
  if (path.needs_match) return temporal::invalid("the JSON has no value at this path");
  return Datum();
}

Datum point_members(const PointValue& point) {
  const bool is_geographic = point.is_geographic();
  return Datum::map(
      {{"crs", Datum::view(datum::crs_name(point.system))},
       {is_geographic ? "longitude" : "x", Datum::real(point.x)},
       {is_geographic ? "latitude" : "y", Datum::real(point.y)},
       {is_geographic ? "height" : "z", point.has_z() ? Datum::real(point.z) : Datum()}});
}

/// Replaces the values that APOC writes in a form of its own.
Datum in_apoc_form(const Datum& value) {
  if (value.is(Type::point)) return point_members(point_of(value));
  if (value.is(Type::date_time)) return Datum::string(temporal::to_text(moment_of(value)));
  if (value.is(Type::map)) {
    Datum::Map entries = value.entries();
    for (auto& entry : entries) entry.second = in_apoc_form(entry.second);
    return Datum::map(std::move(entries));
  }
  if (!value.is(Type::list)) return value;
  Datum::List items;
  for (const Datum& item : value.elements()) items.push_back(in_apoc_form(item));
  return Datum::list(std::move(items));
}

}  // namespace

Result<Datum> from_json(std::string_view text, datum::Budget& budget, const JsonPath& path) {
  constexpr std::uint64_t kBytesPerCharacterMax = 80;
  BRAID_TRY(budget.check_room(text.size() * kBytesPerCharacterMax));
  simdjson::dom::parser parser;
  simdjson::dom::element root;
  simdjson::error_code error = parser.allocate(text.size(), datum::kDatumDepthMax);
  if (error == simdjson::SUCCESS)
    error = parser.parse(simdjson::padded_string(text).data(), text.size()).get(root);
  if (error == simdjson::SUCCESS) return select_json(root, path, budget);
  return temporal::invalid(temporal::excerpt(text) +
                           " is not valid JSON: " + simdjson::error_message(error));
}

Result<Datum> to_json(const Datum& value, datum::Budget& budget) {
  constexpr std::uint64_t kGrowthMax = 8;  // a copy, and an escape for each character
  BRAID_TRY(budget.check_room(value.total_bytes() * kGrowthMax));
  BRAID_ASSIGN(const Value plain,
               datum::to_value(in_apoc_form(value), [](const Datum&) -> Result<Value> {
                 return temporal::invalid(
                     "a node or relationship cannot become JSON; pass its properties()");
               }));
  std::string out;
  columnar::append_plain_json(out, plain);
  return Datum::string(std::move(out));
}

}  // namespace braid::functions
