// SPDX-License-Identifier: Apache-2.0
// What a compiler knows about a built-in procedure.
// Layer: plan. Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/datum/datum.h"

namespace braid::algebra {

/// What a call does besides returning rows and changing the graph. No plan skips such a call.
enum class Effect : std::uint8_t {
  none,
  checks,   ///< it may reject the statement
  changes,  ///< it may stage changes outside the graph (runtime/side_effects.h)
};

/// A procedure whose name has one of these prefixes implements the function with the rest of that
/// name. It has one result. A scalar function returns one row for each call.
inline constexpr std::string_view kFunctionPrefix = "function ";
inline constexpr std::string_view kAggregatePrefix = "aggregate ";

/// In a statement that is executed, this is the base of a runtime::BuiltInProcedure.
struct ProcedureSignature {
  struct Field {
    std::string name;
    /// Type::null stands for any type. Every type admits null, and Type::real converts an integer.
    datum::Type type = datum::Type::null;
    /// Of a result: it is never null, and does not grow from one row of a call to the next.
    bool is_descending = false;
  };

  std::string name;
  std::vector<Field> arguments;
  /// A call may omit the arguments after these, which are then null.
  std::size_t required_arguments = 0;
  std::vector<Field> results;
  /// It changes the graph, for one input row after the other.
  bool writes = false;
  Effect effect = Effect::none;
};

/// The signatures must outlive the statements that are compiled with them.
using ProcedureSignatures = std::span<const ProcedureSignature* const>;
/// Making the list takes longer than compiling most statements, so it is asked for only if needed.
using ListProcedures = ProcedureSignatures (*)();

}  // namespace braid::algebra
