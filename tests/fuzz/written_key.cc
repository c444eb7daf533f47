// SPDX-License-Identifier: Apache-2.0
// A text is refused as a key, or gives an id that stands for itself.
#include "engine/core/written_key.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "storage/schema/catalog.h"
#include "storage/schema/evolution.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto catalog = braid::schema::make_catalog(R"(
      node A { k: Date @key }  node B { k: DateTime @key }  node C { k: F32 @key }
      node D { s: String  n: I32  b: Bool  e: enum(x, y)  @key(s, n, b, e) }
      edge E: D -> A { u: U64  @key(src, dst, u) })");
  const braid::schema::Schema& schema = catalog->schema();
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const braid::schema::TypeRef type : braid::schema::types_of(schema)) {
    const auto id = braid::engine::id_of_written_key(schema, *type.record, text);
    if (id && *braid::engine::id_of_written_key(schema, *type.record, *id) != *id) std::abort();
  }
  return 0;
}
