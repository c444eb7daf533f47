// SPDX-License-Identifier: Apache-2.0
// The tables that describe the routines. Internal to this folder.
// Layer: cypher. Threads: constants.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "query/lang/cypher/help/routine_help.h"

namespace braid::cypher {

/// Describes the argument with this name.
struct HelpNote {
  std::string_view name = {};
  std::string_view text = {};
  /// For an optional argument of a ProcedureSignature, in place of `null`, or of `{}` for a map.
  std::string_view fallback = {};
};

struct HelpEntry {
  /// The name, and after spaces any other names of the same routine. Unless the routine has a
  /// ProcedureSignature, its arguments follow:
  ///
  ///   round(value, places = 0, mode?)           `?`: optional, but no literal stands for it
  ///   range(start :: INTEGER) :: LIST<INTEGER>  types replace those of the definition
  ///   db.labels() :: (label :: STRING)          a procedure that the compiler lowers itself
  std::string_view head;
  /// One or two sentences.
  std::string_view text;
  HelpNote notes[5] = {};
};
using HelpEntries = std::span<const HelpEntry>;

HelpEntries core_function_entries();
HelpEntries temporal_function_entries();
HelpEntries apoc_function_entries();
HelpEntries gds_function_entries();

HelpEntries core_procedure_entries();
HelpEntries version_procedure_entries();
HelpEntries algo_procedure_entries();
HelpEntries apoc_procedure_entries();
HelpEntries gds_procedure_entries();
/// One for each mode of each algorithm.
std::vector<RoutineHelp> gds_algorithm_help();

}  // namespace braid::cypher
