// SPDX-License-Identifier: Apache-2.0
// An OmniGraph id or a node's key that is accepted becomes an id that Braid reads unchanged.
#include "formats/input/omnigraph_id.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include <simdjson.h>

#include "storage/schema/catalog.h"
#include "storage/table/endpoint_ids.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using braid::IdStyle;
  using braid::load::canonical_id;
  static const braid::schema::Catalog kCatalog = *braid::schema::make_catalog(
      "node A { z: F32, d: Date, @key(z, d) } node B { t: DateTime @key } "
      "edge E: A -> B { s: String, n: U64, b: Bool, @key(@src, @dst, s, n, b) }");
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  if (!simdjson::validate_utf8(text.data(), text.size())) return 0;
  const braid::schema::Schema& schema = kCatalog.schema();
  const braid::schema::EdgeType& type = schema.edge_types().front();
  const auto id = canonical_id(schema, type, text, IdStyle::kOmniGraph, IdStyle::kOmniGraph);
  if (id && canonical_id(schema, type, *id, IdStyle::kBraid) != id) std::abort();
  for (const braid::schema::NodeType& node : schema.node_types()) {
    const auto own = braid::table::node_id_of_key(node, text);
    if (own && canonical_id(schema, node, *own, IdStyle::kBraid) != own) std::abort();
  }
  return 0;
}
