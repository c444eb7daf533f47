// SPDX-License-Identifier: Apache-2.0
// Any text is refused with a position inside it, or lowers to Cypher that compiles.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/util/assert.h"
#include "query/lang/cypher/compile.h"
#include "query/lang/graphql/lower.h"
#include "query/lang/graphql/response.h"
#include "query/lang/graphql/validate.h"
#include "storage/schema/catalog.h"

namespace braid::graphql {
namespace {

constexpr std::string_view kSchema = R"(
interface Named { name: String }
node Person implements Named { id: I64 @key  born: Date?  tags: [String]?  mood: enum(up, down)? }
node City implements Named { extra: Json?  place: Vector(2)? }
edge Likes: Person -> Named { since: I32? }
)";

Status compile_all(std::string_view text) {
  static const schema::Catalog kCatalog = *schema::make_catalog(kSchema);
  static const TypeSystem kTypes = *generate(kCatalog.schema());
  BRAID_ASSIGN(const Document document, parse(text));
  BRAID_TRY(validate(document, kTypes));
  const Operation& operation = document.operations.begin()->second;
  BRAID_ASSIGN(const BoundOperation bound, bind_operation(document, operation, kTypes, {}));
  ResponseBuilder response(kTypes, std::uint64_t{1} << 20U);
  for (const BoundField& root : bound.root.fields) {
    if (root.field->type.starts_with("__")) BRAID_TRY(response.introspect(root));
    if (root.field->subject.empty()) continue;
    BRAID_ASSIGN(const Statement statement, operation.is_mutation ? lower_write(kTypes, root, true)
                                                                  : lower_read(kTypes, root));
    const auto compiled = cypher::compile(statement.text, kCatalog.schema());
    BRAID_ASSERT(compiled || compiled.error().code() == ErrorCode::resource_limit);
  }
  return Unit{};
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto done = compile_all({reinterpret_cast<const char*>(data), size});
  if (done) return 0;
  if (const auto& span = done.error().span()) BRAID_ASSERT(span->byte + span->length <= size);
  return 0;
}

}  // namespace braid::graphql
