// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/built_in_procedures.h"

#include <vector>

#include "engine/data/series/series_procedures.h"
#include "engine/statements/declaration_procedures.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "query/algorithms/procedures.h"
#include "query/apoc/procedures.h"
#include "query/runtime/built_in_procedure.h"
#include "query/runtime/search/index_procedures.h"

namespace braid::engine {

algebra::ProcedureSignatures built_in_procedures() {
  static const std::vector<std::vector<runtime::BuiltInProcedure>> kFamilies = {
      // One line for each family of procedures.
      algorithms::procedures(),  apoc::create_procedures(), apoc::declaration_procedures(),
      apoc::expand_procedures(), apoc::meta_procedures(),   apoc::refactor_procedures(),
      apoc::system_procedures(), series_procedures(),       runtime::search_index_procedures(),
      declaration_procedures(),  branch_readers(),          server_readers(),
      history_readers(),         request_readers(),         apoc::name_procedures(),
  };
  static const std::vector<std::vector<CommandProcedure>> kCommandFamilies = {
      branch_commands(), periodic_commands(), request_commands(), schema_commands()};
  static const auto kSignatures = [] {
    std::vector<const algebra::ProcedureSignature*> signatures;
    for (const auto& family : kFamilies) {
      for (const runtime::BuiltInProcedure& procedure : family) signatures.push_back(&procedure);
    }
    for (const auto& family : kCommandFamilies) {
      for (const CommandProcedure& command : family) signatures.push_back(&command);
    }
    return signatures;
  }();
  return kSignatures;
}

}  // namespace braid::engine
