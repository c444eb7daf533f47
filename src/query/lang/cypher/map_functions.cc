// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/map_functions.h"

#include <memory>
#include <span>
#include <string>
#include <utility>

namespace braid::cypher {
namespace {

using MapBuilder = Result<datum::Datum::Map> (*)(const datum::Datum&, const datum::Datum&);

Result<datum::Datum::Map> merged_entries(const datum::Datum& base, const datum::Datum& overrides) {
  datum::Datum::Map entries;
  for (const datum::Datum* map : {&base, &overrides}) {
    if (!map->is(datum::Type::map)) continue;
    entries.insert(entries.end(), map->entries().begin(), map->entries().end());
  }
  return entries;
}

Result<datum::Datum::Map> single_entry(const datum::Datum& key, const datum::Datum& value) {
  if (!key.is(datum::Type::string)) return datum::wrong_type("a property name", "a String", key);
  return datum::Datum::Map{{std::string(key.text()), value}};
}

algebra::Expression build_map(std::string name, MapBuilder build, algebra::Expression left,
                              algebra::Expression right) {
  const auto apply = [build](std::span<const datum::ColumnPointer> arguments, std::size_t rows,
                             datum::CallContext& context) -> Result<datum::Column> {
    datum::Column column;
    for (std::size_t row = 0; row < rows; ++row) {
      BRAID_ASSIGN(datum::Datum::Map entries, build((*arguments[0])[row], (*arguments[1])[row]));
      datum::Datum map = datum::Datum::map(std::move(entries));
      BRAID_TRY(map.charge(context.budget));
      column.push_back(std::move(map));
    }
    return column;
  };
  algebra::Expression out =
      algebra::binary(algebra::Expression::Kind::call, std::move(left), std::move(right));
  out.function = std::make_shared<datum::Function>(datum::Function{std::move(name), apply});
  return out;
}

}  // namespace

algebra::Expression merged_map(algebra::Expression base, algebra::Expression overrides) {
  return build_map("merged_map", merged_entries, std::move(base), std::move(overrides));
}

algebra::Expression as_list(algebra::Expression value) {
  const auto apply = [](std::span<const datum::ColumnPointer> arguments, std::size_t rows,
                        datum::CallContext& context) -> Result<datum::Column> {
    datum::Column column;
    for (std::size_t row = 0; row < rows; ++row) {
      datum::Datum list = (*arguments[0])[row];
      if (!list.is_null() && !list.is(datum::Type::list)) list = datum::Datum::list({list});
      BRAID_TRY(list.charge(context.budget));
      column.push_back(std::move(list));
    }
    return column;
  };
  algebra::Expression out = algebra::unary(algebra::Expression::Kind::call, std::move(value));
  out.function = std::make_shared<datum::Function>(
      datum::Function{.name = "as_list", .apply = apply, .can_fail = false});
  return out;
}

algebra::Expression single_entry_map(algebra::Expression key, algebra::Expression value) {
  return build_map("single_entry_map", single_entry, std::move(key), std::move(value));
}

}  // namespace braid::cypher
