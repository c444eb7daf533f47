// SPDX-License-Identifier: Apache-2.0
// What SHOW FUNCTIONS and SHOW PROCEDURES say about each routine, beyond its definition.
// Layer: cypher. Threads: immutable once built.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace braid::cypher {

/// An argument or a result column.
struct FieldHelp {
  std::string name;
  /// Empty: the type of the definition.
  std::string type = {};
  std::string description = {};
  /// The literal that an omitted argument stands for, if there is one.
  std::string fallback = {};
  bool is_optional = false;
};

struct RoutineHelp {
  std::string name;
  std::string description;
  /// All of them, in order, unless the routine has a ProcedureSignature, which names them.
  std::vector<FieldHelp> arguments = {};
  /// Only where the definition has none, or a wider type. A function has one, without a name.
  std::vector<FieldHelp> results = {};
};

/// By lower-case name.
using HelpByName = std::map<std::string, RoutineHelp, std::less<>>;

// The first call builds each.
const HelpByName& function_help();
const HelpByName& procedure_help();

/// Describes the procedures that are derived from operations. Their layer sets it at startup.
inline std::atomic<std::vector<RoutineHelp> (*)()> derived_procedure_help{nullptr};

}  // namespace braid::cypher
