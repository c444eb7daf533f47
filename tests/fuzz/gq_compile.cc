// SPDX-License-Identifier: Apache-2.0
// Any text is one Error with a place inside of it, or queries that are verified and lowered.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "base/util/assert.h"
#include "engine/statements/language.h"
#include "query/lang/gq/compile.h"
#include "query/lang/gq/lexer.h"
#include "query/lang/gq/lower.h"
#include "query/lang/gq/syntax_parser.h"
#include "storage/schema/catalog.h"
#include "support/ir/verify.h"

namespace braid::fuzz {
namespace {

const braid::schema::Schema& schema_of_corpus() {
  static const auto catalog = braid::schema::make_catalog(
      "node Person { slug: String @key age: I32? tags: [String] kind: enum(a, b)? photo: Blob?\n"
      "  height: F32? born: Date? size: U64? v: Vector(2)? }\n"
      "node Company { name: String }\nedge Knows: Person -> Person { since: Date? }\n"
      "edge WorksAt: Person -> Company { since: Date? }\nedge Contains: Company -> Company\n");
  return catalog->schema();
}

void check_error(const braid::Error& error, std::string_view text) {
  using braid::ErrorCode;
  const ErrorCode code = error.code();
  BRAID_ASSERT(code == ErrorCode::parse_error || code == ErrorCode::type_error ||
               code == ErrorCode::unsupported || code == ErrorCode::mixed_mutation ||
               code == ErrorCode::resource_limit);
  BRAID_ASSERT(error.span() || text.size() > braid::gq::kTextBytesMax);
  if (!error.span()) return;
  BRAID_ASSERT(error.span()->byte <= text.size());
  BRAID_ASSERT(error.span()->length <= text.size() - error.span()->byte);
  BRAID_ASSERT(code != ErrorCode::type_error || error.detail("code") != nullptr);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto document = braid::gq::syntax::parse(text);
  if (!document) {
    check_error(document.error(), text);
    return 0;
  }
  BRAID_ASSERT(braid::engine::detect_language(text, braid::Language::kGq) == braid::Language::kGq);
  const braid::schema::Schema& schema = schema_of_corpus();
  for (const braid::gq::syntax::Query& query : document->queries) {
    const auto compiled = braid::gq::compile(query, schema);
    if (!compiled) {
      check_error(compiled.error(), text);
      continue;
    }
    const auto verified = std::visit(
        [&](const auto& each) { return braid::ir::verify(each, schema); }, compiled->query);
    BRAID_ASSERT(verified.ok());  // Q6
    std::visit([&](const auto& each) { braid::gq::lower(each, schema); }, compiled->query);
  }
  return 0;
}

}  // namespace braid::fuzz
