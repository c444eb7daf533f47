// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/missing_routines.h"

#include <utility>

#include "base/util/ascii.h"
#include "query/lang/cypher/errors.h"

namespace braid::cypher {

std::optional<Error> missing_routine(std::string_view name, bool is_procedure, SourceSpan span) {
  constexpr std::pair<std::string_view, std::string_view> kRemedies[] = {
      {"apoc.periodic.", "use CALL { } IN TRANSACTIONS"},
      {"apoc.cypher.", "write the statement inside CALL { }"},
      {"apoc.do.", "use WHEN inside CALL { }"},
      {"apoc.load.", "use LOAD CSV or `braid load`"},
      {"apoc.export.", "use `braid export`"},
      {"apoc.", "SHOW PROCEDURES and SHOW FUNCTIONS list the APOC routines that Braid has"},
      {"gds.", "SHOW PROCEDURES lists the graph algorithms that Braid has"},
      {"uuid.", "use randomUUID(), which returns a String"}};
  const std::string path = net::lower_case(name) + '.';
  for (const auto& [prefix, remedy] : kRemedies) {
    if (!path.starts_with(prefix)) continue;
    return unsupported((is_procedure ? "the procedure " : "the function ") + cited(name), remedy,
                       span)
        .with("class", is_procedure ? "ProcedureError" : "SyntaxError")
        .with("reason", is_procedure ? "ProcedureNotFound" : "UnknownFunction");
  }
  return std::nullopt;
}

}  // namespace braid::cypher
