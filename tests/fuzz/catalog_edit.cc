// SPDX-License-Identifier: Apache-2.0
// Any bytes as an edit of a catalog: refused, or equal to the catalog of the resulting text.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/util/assert.h"
#include "storage/schema/catalog.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using braid::schema::make_catalog;
  const std::string named =
      "constraint a on node A (x) unique constraint b on node A (y, x) key "
      "constraint c on node A (x) key index d on node A (y) range index e on edge E (x) text";
  for (const char* const types :
       {"schemaless ", "node A { x: I64 y: I64 } edge E: A -> A { x: String } "}) {
    const auto previous = make_catalog(types + named);
    const auto edited = decode_catalog({reinterpret_cast<const char*>(data), size}, &*previous);
    if (!edited || !edited->schema().shares_types_with(previous->schema())) continue;
    const auto whole = make_catalog(edited->text());
    BRAID_ASSERT(whole.ok());
    const braid::schema::NodeType& is = edited->schema().node_types().front();
    const braid::schema::NodeType& wanted = whole->schema().node_types().front();
    BRAID_ASSERT(is.uniques == wanted.uniques && is.indexes == wanted.indexes);
    BRAID_ASSERT(is.has_named_value_constraints == wanted.has_named_value_constraints);
  }
  return 0;
}
