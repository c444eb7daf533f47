// SPDX-License-Identifier: Apache-2.0
// The list of procedures that implement runtime::BuiltInProcedure.

#include <atomic>
#include <vector>

#include "engine/statements/procedures/graph_procedure.h"
#include "query/algorithms/procedures.h"
#include "query/apoc/procedures.h"
#include "query/lang/cypher/writing_procedures.h"
#include "query/runtime/built_in_procedure.h"
#include "query/runtime/search/index_procedures.h"

namespace braid::engine {
namespace {

std::atomic<const ProcedureFamily& (*)()> added_family{nullptr};

}  // namespace

void extend_procedures(const ProcedureFamily& (*family)()) noexcept {
  added_family = family;
  cypher::is_added_command = +[](std::string_view name) {
    return std::ranges::count(added_family.load()().commands, name, &CommandProcedure::name) > 0;
  };
}

algebra::ProcedureSignatures built_in_procedures() {
  static const std::vector<std::vector<runtime::BuiltInProcedure>> kFamilies = {
      // One line for each family of procedures.
      algorithms::procedures(),
      apoc::create_procedures(),
      apoc::declaration_procedures(),
      apoc::expand_procedures(),
      apoc::meta_procedures(),
      apoc::refactor_procedures(),
      apoc::system_procedures(),
      series_procedures(),
      runtime::search_index_procedures(),
      declaration_procedures(),
      branch_readers(),
      server_readers(),
      history_readers(),
      apoc::name_procedures(),
      gds_procedures(),
      apoc::cypher_procedures(built_in_procedures),
  };
  static const std::vector<std::vector<CommandProcedure>> kCommandFamilies = {periodic_commands(),
                                                                              schema_commands()};
  static const auto kSignatures = [] {
    std::vector<const algebra::ProcedureSignature*> signatures;
    for (const auto& family : kFamilies) {
      for (const runtime::BuiltInProcedure& procedure : family) signatures.push_back(&procedure);
    }
    for (const auto& family : kCommandFamilies) {
      for (const CommandProcedure& command : family) signatures.push_back(&command);
    }
    if (const auto family = added_family.load()) {
      for (const auto& reader : family().readers) signatures.push_back(&reader);
      for (const auto& command : family().commands) signatures.push_back(&command);
    }
    return signatures;
  }();
  return kSignatures;
}

}  // namespace braid::engine
