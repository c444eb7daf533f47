// SPDX-License-Identifier: Apache-2.0
#include "txn/history/series_owner.h"

#include "storage/table/conversion_point.h"

namespace braid::history {

bool is_converted_table(const table::Image& image, TableId table) {
  const table::SchemaVersion* const version = image.schema_version();
  const table::SchemaVersion* const conversion =
      version == nullptr ? nullptr : table::conversion_of(*version);
  return conversion != nullptr && table::type_of(conversion->catalog->schema(), table) != nullptr;
}

Result<std::optional<SeriesOwner>> series_owner(const table::Image& image, std::string_view node) {
  const schema::Schema& schema = image.schema();
  if (schema.is_schemaless())
    return std::optional(SeriesOwner{schema.node_types().front().id, node});
  std::optional<SeriesOwner> owner;
  std::size_t holders = 0;
  // Hidden nodes count, or a caller could claim their series by creating a node with the same id.
  for (const schema::NodeType& type : schema.node_types()) {
    if (!is_converted_table(image, type.id)) continue;
    BRAID_ASSIGN(const auto found, image.whole().find(type.id, node));
    if (!found) continue;
    owner = {type.id, node};
    ++holders;
  }
  for (const schema::NodeType& type : schema.node_types()) {
    if (!node.starts_with(type.name + ':')) continue;
    const SeriesOwner prefixed{type.id, node.substr(type.name.size() + 1)};
    if (holders == 0) return std::optional(prefixed);
    BRAID_ASSIGN(const auto found, image.whole().find(type.id, prefixed.id));
    if (found) ++holders;
  }
  return holders == 1 ? owner : std::nullopt;
}

}  // namespace braid::history
