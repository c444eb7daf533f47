// SPDX-License-Identifier: Apache-2.0
// The error for a function or procedure of Neo4j's libraries that Braid does not have.
#include <utility>

#include "base/util/ascii.h"
#include "base/util/references.h"
#include "query/lang/cypher/errors.h"
#include "query/lang/cypher/lowerer.h"

namespace braid::cypher {

std::optional<Error> missing_routine(std::string_view name, bool is_procedure, SourceSpan span) {
  constexpr std::pair<std::string_view, std::string_view> kRemedies[] = {
      {"apoc.periodic.", "use CALL { } IN TRANSACTIONS"},
      {"apoc.cypher.runschema.", "run the schema command as a statement of its own"},
      {"apoc.cypher.runtimeboxed.", "use apoc.cypher.run, and give the statement a time limit"},
      {"apoc.cypher.", "CALL apoc.help('apoc.cypher') lists the routines that run a statement"},
      {"apoc.do.", "use WHEN inside CALL { }"},
      {"apoc.load.", "use LOAD CSV or `<@load>`"_refs},
      {"apoc.export.", "use `<@export>`"_refs},
      {"apoc.", "SHOW PROCEDURES and SHOW FUNCTIONS list the APOC routines that Braid has"},
      {"gds.", "CALL gds.list() lists the GDS routines that Braid has"},
      {"uuid.", "use randomUUID(), which returns a String"}};
  const std::string path = base::lower_case(name) + '.';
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
