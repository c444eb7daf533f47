// SPDX-License-Identifier: Apache-2.0
// Any text parses or has an error within it, and its constants survive casts and arithmetic.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "query/lang/sparql/sparql.h"
#include "query/lang/sparql/syntax.h"
#include "query/lang/sparql/value.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace sparql = braid::sparql;
  const auto request = sparql::parse({reinterpret_cast<const char*>(data), size}, "urn:base/");
  if (!request) {
    const auto& span = request.error().span();
    if (!span || span->byte + span->length > size) std::abort();
    return 0;
  }
  sparql::Value previous;
  for (const sparql::Operation& operation : request->syntax->operations) {
    for (const braid::rdf::Term& term : operation.constants) {
      const auto value = sparql::Value::view(term);
      for (const char* name : {"string", "int", "decimal", "float", "date", "dateTime"})
        sparql::cast(value, name);
      for (const char symbol : std::string_view("+-*/")) {
        const auto result = sparql::arithmetic(symbol, previous, value);
        if (!result.is_error() && sparql::Value::view(result.term()).exact != result.exact)
          std::abort();
      }
      previous = value;
    }
  }
  return 0;
}
