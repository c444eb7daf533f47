// SPDX-License-Identifier: Apache-2.0
// Any text compiles to a statement, or to an error with a position inside the text.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/util/assert.h"
#include "engine/statements/language.h"
#include "query/lang/cypher/compile.h"
#include "support/schema_fixture.h"

namespace braid::fuzz {
namespace {

void check(std::string_view text, const braid::schema::Schema& schema) {
  using braid::ErrorCode;
  const auto statement = braid::cypher::compile(text, schema);
  if (statement) {
    constexpr auto kCypher = braid::Language::kCypher;
    BRAID_ASSERT(braid::engine::detect_language(text, kCypher) == kCypher);
    for (const auto& output : statement->outputs)
      BRAID_ASSERT(output.slot < statement->slot_names.size());
    return;
  }
  const braid::Error& error = statement.error();
  BRAID_ASSERT(error.span() && error.span()->byte + error.span()->length <= text.size());
  if (error.code() == ErrorCode::unsupported || error.code() == ErrorCode::resource_limit) {
    BRAID_ASSERT(error.detail("remedy") != nullptr);
    return;
  }
  BRAID_ASSERT(error.code() == ErrorCode::parse_error || error.code() == ErrorCode::type_error);
  BRAID_ASSERT(error.detail("class") != nullptr && error.detail("reason") != nullptr);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  check(text, braid::schema::schema_of("schemaless"));
  check(text, braid::schema::schema_of(
                  "node A { x: I64 @key }\nnode B { y: String? }\nedge R: A -> B { x: I64? }\n"));
  return 0;
}

}  // namespace braid::fuzz
