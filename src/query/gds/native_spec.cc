// SPDX-License-Identifier: Apache-2.0
#include "query/gds/native_spec.h"

#include <fmt/format.h>

#include "base/value/fields.h"
#include "query/apoc/routine.h"
#include "query/datum/convert.h"

namespace braid::gds {
namespace {

using datum::Datum;
using datum::Type;

/// In the order of algebra::Direction.
const std::initializer_list<std::string_view> kOrientations = {"NATURAL", "REVERSE", "UNDIRECTED"};

/// Expands a name, a map or a list of both to entries of a name and a map of details. In a map, a
/// string in place of the details is their `source_key`.
Result<Datum::Map> named_entries(const Datum& given, std::string_view source_key) {
  Datum::Map entries;
  for (const Datum& item : apoc::items_of(given)) {
    if (item.is(Type::string) && !item.text().empty()) {
      entries.emplace_back(item.text(), Datum());
      continue;
    }
    if (!item.is(Type::map)) {
      return datum::wrong_type("gds.graph.project",
                               fmt::format("a {0}, a list or a map of {0} names", source_key),
                               item);
    }
    for (const auto& [name, details] : item.entries()) {
      entries.emplace_back(name, details.is(Type::string)
                                     ? Datum::map({{std::string(source_key), details}})
                                     : details);
    }
  }
  return entries;
}

std::string read_source(Config& details, std::string_view key, const std::string& name) {
  const Datum given = details.take(key);
  if (!given.is_null() && !given.is(Type::string)) details.refuse(key, "a string");
  std::string source = given.is(Type::string) ? std::string(given.text()) : name;
  details.note(key, source);
  return source;
}

Status add_properties(const Datum& given, bool is_edge, ElementSpec& out) {
  BRAID_ASSIGN(const Datum::Map entries, named_entries(given, "property"));
  for (const auto& [name, value] : entries) {
    Config details(value, fmt::format("the property `{}`", name));
    PropertySpec spec{read_source(details, "property", name), details.take("defaultValue")};
    if (is_edge) spec.aggregation = read_aggregation(details);
    if (!NodeColumn().push_back(spec.fallback) || (is_edge && spec.fallback.is(Type::list)))
      details.refuse("defaultValue", is_edge ? "a number" : "a number or a list of numbers");
    BRAID_TRY(details.finish());
    BRAID_ASSIGN(Value fallback, datum::to_value(spec.fallback, nullptr));
    details.note("defaultValue", std::move(fallback));
    spec.shown = details.effective();
    const auto [place, is_new] = out.properties.try_emplace(name, spec);
    if (!is_new && place->second.shown != spec.shown)
      return datum::invalid_argument(fmt::format("the property `{}` is projected twice", name));
  }
  return Unit{};
}

}  // namespace

std::optional<Aggregation> read_aggregation(Config& config, std::string_view key) {
  const std::size_t chosen =
      config.choice(key, {"DEFAULT", "NONE", "SINGLE", "COUNT", "MIN", "MAX", "SUM"});
  return chosen == 0 ? std::nullopt : std::optional(static_cast<Aggregation>(chosen - 1));
}

algebra::Direction read_orientation(Config& config) {
  return static_cast<algebra::Direction>(config.choice("orientation", kOrientations));
}

Result<ElementSpecs> parse_specs(const Datum& given, const Datum& shared, bool is_edge,
                                 datum::Reservation& memory, datum::Budget& budget) {
  constexpr std::uint64_t kSpecBytes = 512;
  const std::string_view source_key = is_edge ? "type" : "label";
  BRAID_ASSIGN(const Datum::Map entries, named_entries(given, source_key));
  if (entries.empty()) {
    return datum::invalid_argument(
        fmt::format("gds.graph.project needs at least one {}; '*' selects all", source_key));
  }
  ElementSpecs specs;
  for (const auto& [name, value] : entries) {
    Config details(value, fmt::format("the {} `{}`", source_key, name));
    ElementSpec spec{read_source(details, source_key, name)};
    if (is_edge) {
      if (!details.take("orientation").is_null()) spec.orientation = read_orientation(details);
      spec.aggregation = read_aggregation(details);
      details.flag("indexInverse");  // every algorithm can follow edges backwards
    }
    const Datum own = details.take("properties");
    BRAID_TRY(details.finish());
    BRAID_TRY(add_properties(own, is_edge, spec));
    BRAID_TRY(add_properties(shared, is_edge, spec));
    BRAID_TRY(budget.poll());
    BRAID_TRY(memory.grow(kSpecBytes * (1 + spec.properties.size())));
    for (std::size_t i = 0; i < details.effective().names.size(); ++i) {
      const Value::Object& all = details.effective();
      if (all.names[i] != "orientation")
        columnar::append_field(spec.shown, all.names[i], all.values[i]);
    }
    if (!specs.try_emplace(name == kWildcard ? std::string(kAll) : name, std::move(spec)).second)
      return datum::invalid_argument(fmt::format("the {} `{}` is given twice", source_key, name));
  }
  return specs;
}

Value shown_specs(const ElementSpecs& specs) {
  Value::Object all;
  for (const auto& [name, spec] : specs) {
    Value::Object properties;
    for (const auto& [key, property] : spec.properties)
      columnar::append_field(properties, key, property.shown);
    Value::Object shown = spec.shown;
    if (spec.orientation) {
      const auto position = static_cast<std::size_t>(*spec.orientation);
      columnar::append_field(shown, "orientation", std::string(kOrientations.begin()[position]));
    }
    columnar::append_field(shown, "properties", std::move(properties));
    columnar::append_field(all, name, std::move(shown));
  }
  return all;
}

}  // namespace braid::gds
