// SPDX-License-Identifier: Apache-2.0
// Converts the rows of one chunk for a typed graph.
// Layer: input.
// Threads: chunks may share an ImportIds unless TypedTable::records_ids is set.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "formats/input/tabular/row_mapper.h"

namespace braid::tabular {

/// What the node files of a load tell its edge files.
struct ImportIds {
  using Translation = std::unordered_map<std::string, std::string>;

  /// The node types of each ID space.
  std::map<std::string, std::set<const schema::NodeType*>, std::less<>> spaces;
  /// For each type whose `:ID` is not its key, and each ID space: the node's id for each `:ID`.
  std::map<const schema::NodeType*, std::map<std::string, Translation, std::less<>>> translations;
  /// For each node type: an edge has taken an endpoint to be its key. Any thread may set it.
  std::vector<std::atomic<bool>> is_read_as_key;
  std::uint64_t bytes = 0;
  std::uint64_t bytes_max = 0;
};

struct TypedTable {
  std::string file;
  TableHeader header;
  /// For rows that name no type.
  NamedTypes types;
  /// `types` applies whatever a node's labels are.
  bool is_forced = false;
  bool records_ids = false;
  /// Never null.
  const schema::NamedList* plan = nullptr;
  /// Its cells have the types of the schema, whatever they look like.
  bool is_export = false;
  /// May be null.
  Units* units = nullptr;
};

Status map_typed_rows(const schema::Schema& schema, const TypedTable& table, ImportIds& ids,
                      Chunk& chunk, const MappedRows& out, load::Warnings& warnings);

}  // namespace braid::tabular
