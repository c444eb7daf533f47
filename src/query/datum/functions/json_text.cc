// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/json_text.h"

#include <simdjson.h>

#include "base/temporal/calendar.h"
#include "base/value/document_text.h"
#include "query/datum/budget.h"
#include "query/datum/convert.h"

namespace braid::functions {
namespace {

using datum::Datum;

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

}  // namespace

Result<Datum> from_json(std::string_view text, datum::Budget& budget) {
  constexpr std::uint64_t kBytesPerCharacterMax = 80;
  BRAID_TRY(budget.check_room(text.size() * kBytesPerCharacterMax));
  simdjson::dom::parser parser;
  simdjson::dom::element root;
  simdjson::error_code error = parser.allocate(text.size(), datum::kDatumDepthMax);
  if (error == simdjson::SUCCESS)
    error = parser.parse(simdjson::padded_string(text).data(), text.size()).get(root);
  if (error == simdjson::SUCCESS) return datum_of_json(root);
  return temporal::invalid(temporal::excerpt(text) +
                           " is not valid JSON: " + simdjson::error_message(error));
}

Result<Datum> to_json(const Datum& value, datum::Budget& budget) {
  constexpr std::uint64_t kGrowthMax = 8;  // a copy, and an escape for each character
  BRAID_TRY(budget.check_room(value.total_bytes() * kGrowthMax));
  BRAID_ASSIGN(const Value plain, datum::to_value(value, [](const Datum&) -> Result<Value> {
                 return temporal::invalid(
                     "a node or relationship cannot become JSON; pass its properties()");
               }));
  std::string out;
  columnar::append_plain_json(out, plain);
  return Datum::string(std::move(out));
}

}  // namespace braid::functions
