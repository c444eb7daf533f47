// SPDX-License-Identifier: Apache-2.0
// Procedures that the embedding program defines.
//
// Layer: value.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid {

/// A function of the embedding program that a Cypher statement runs with CALL.
struct Procedure {
  /// Every type also admits null. kFloat converts an integer.
  enum class Type : std::uint8_t { kAny, kBool, kInteger, kFloat, kNumber, kString, kList, kMap };
  struct Field {
    std::string name;
    Type type = Type::kAny;
  };
  using Rows = std::vector<std::vector<Value>>;

  /// For example "text.words".
  std::string name;
  std::vector<Field> arguments;
  std::vector<Field> results;
  /// Returns rows with one value for each result. It may be called on any thread, on several at
  /// once, and again when a write is repeated after a conflict. It must not use the graph.
  std::function<Result<Rows>(const std::vector<Value>& arguments)> run;
};

}  // namespace braid
