// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/map_functions.h"

#include <string>
#include <utility>

namespace braid::cypher {
namespace {

using MapBuilder = Result<datum::Datum> (*)(const datum::Datum&, const datum::Datum&);

Result<datum::Datum> merged_entries(const datum::Datum& base, const datum::Datum& overrides) {
  datum::Datum::Map entries;
  for (const datum::Datum* map : {&base, &overrides}) {
    if (!map->is(datum::Type::map)) continue;
    entries.insert(entries.end(), map->entries().begin(), map->entries().end());
  }
  return datum::Datum::map(std::move(entries));
}

Result<datum::Datum> single_entry(const datum::Datum& key, const datum::Datum& value) {
  if (!key.is(datum::Type::string)) return datum::wrong_type("a property name", "a String", key);
  return datum::Datum::map(datum::Datum::Map{{std::string(key.text()), value}});
}

algebra::Expression build_map(std::string name, MapBuilder build, algebra::Expression left,
                              algebra::Expression right) {
  const auto compute = [build](datum::Arguments arguments, std::size_t row, datum::Budget&) {
    return build((*arguments[0])[row], (*arguments[1])[row]);
  };
  algebra::Expression out =
      algebra::binary(algebra::Expression::Kind::call, std::move(left), std::move(right));
  out.function = datum::function_by_row(std::move(name), true, compute);
  return out;
}

}  // namespace

algebra::Expression merged_map(algebra::Expression base, algebra::Expression overrides) {
  return build_map("merged_map", merged_entries, std::move(base), std::move(overrides));
}

algebra::Expression as_list(algebra::Expression value) {
  const auto compute = [](datum::Arguments arguments, std::size_t row, datum::Budget&) {
    datum::Datum list = (*arguments[0])[row];
    if (!list.is_null() && !list.is(datum::Type::list)) list = datum::Datum::list({list});
    return list;
  };
  algebra::Expression out = algebra::unary(algebra::Expression::Kind::call, std::move(value));
  out.function = datum::function_by_row("as_list", false, compute);
  return out;
}

algebra::Expression single_entry_map(algebra::Expression key, algebra::Expression value) {
  return build_map("single_entry_map", single_entry, std::move(key), std::move(value));
}

}  // namespace braid::cypher
