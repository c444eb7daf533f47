// SPDX-License-Identifier: Apache-2.0
#include "storage/index/unique_lookup.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/value/convert.h"
#include "base/value/value_codec.h"
#include "storage/table/change_builder.h"
#include "storage/table/effects.h"

namespace braid::index {
namespace {

// The one stored value that equals `value`; null if there may be several, as with 0.0 and -0.0.
Value stored_form(const columnar::PropertyType& type, const Value& value) {
  using enum columnar::ScalarKind;
  if (type.kind == f32 || type.kind == f64 || type.kind == json) return {};
  Value converted =
      columnar::is_integer(type.kind) ? columnar::convert_exactly(value, type.kind) : value;
  if (!columnar::check_value(type, converted)) return {};
  return converted;
}

}  // namespace

std::optional<UniqueLookup> as_unique_lookup(const schema::RecordType& type, const Lookup& lookup) {
  if (lookup.equal.empty() || type.is_schemaless || (!type.is_keyed() && type.uniques.empty()))
    return std::nullopt;
  table::RowImage row;
  row.values.resize(type.properties.size());
  for (std::size_t i = 0; i < lookup.equal.size(); ++i) {
    const std::size_t property = *type.property_index(lookup.properties[i]);
    row.values[property] = stored_form(type.properties[property].type, lookup.equal[i]);
  }
  const auto is_given = [&](const schema::Member& member) {
    return member.kind == schema::Member::Kind::property && !row.values[member.property].is_null();
  };
  if (type.is_keyed() && std::all_of(type.key.begin(), type.key.end(), is_given)) {
    if (const auto id = table::key_id(type, row)) return UniqueLookup{std::nullopt, **id};
  }
  for (std::uint32_t constraint = 0; constraint < type.uniques.size(); ++constraint) {
    const std::vector<schema::Member>& members = type.uniques[constraint];
    if (std::all_of(members.begin(), members.end(), is_given))
      return UniqueLookup{constraint, *table::unique_tuple(type, members, row)};
  }
  return std::nullopt;
}

Result<std::optional<Match>> find_unique(const table::Image& image, TableId table,
                                         const UniqueLookup& lookup) {
  std::optional<std::string> id = lookup.key;
  if (lookup.constraint) {
    BRAID_ASSIGN(id, image.unique_holder(table, *lookup.constraint, lookup.key));
    if (!id) return std::optional<Match>();
  }
  BRAID_ASSIGN(auto pointer, image.find(table, *id));
  if (!pointer) return std::optional<Match>();
  return std::optional(Match{*std::move(id), *std::move(pointer)});
}

}  // namespace braid::index
