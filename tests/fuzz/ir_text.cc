// SPDX-License-Identifier: Apache-2.0
// Any bytes as the printed form of a query: refused, or verified, printed and parsed back the same.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "base/util/assert.h"
#include "query/lang/gq/ir/text_form.h"
#include "query/lang/gq/ir/verify.h"
#include "storage/schema/catalog.h"

namespace {

const braid::schema::Schema& schema_of_corpus() {
  static const auto catalog = braid::schema::make_catalog(
      "node Person { slug: String @key age: I32? tags: [String] kind: enum(a, b)? photo: Blob? }\n"
      "node Company { name: String }\nedge Knows: Person -> Person { since: Date? }\n"
      "edge WorksAt: Person -> Company\n");
  return catalog->schema();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto query = braid::ir::parse(text, schema_of_corpus());
  if (!query) {
    BRAID_ASSERT(query.error().code() != braid::ErrorCode::internal);
    return 0;
  }
  const std::string printed = braid::ir::print(*query, schema_of_corpus());
  const auto again = braid::ir::parse(printed, schema_of_corpus());
  BRAID_ASSERT(again.ok());
  BRAID_ASSERT(*again == *query);                                         // N4
  BRAID_ASSERT(braid::ir::print(*again, schema_of_corpus()) == printed);  // N4
  return 0;
}
