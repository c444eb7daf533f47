// SPDX-License-Identifier: Apache-2.0
// The operators, built-in functions and casts that evaluate all of their arguments.
// Layer: sparql. Threads: one for each FunctionState.
#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "query/lang/sparql/runtime.h"

namespace braid::regex {
class Regex;
}

namespace braid::sparql {

struct FunctionState {
  Runtime& runtime;
  /// The scope of BNODE(label), which is new for each solution.
  std::uint64_t blank_scope = 0;
  Value now = {};
  /// By pattern and flags.
  std::map<std::pair<std::string, std::string>, std::shared_ptr<const regex::Regex>> expressions =
      {};
};

struct Call {
  std::string_view name;
  std::span<const Value> arguments;
  FunctionState& state;
  const Value& operator[](std::size_t i) const { return arguments[i]; }
};

struct Function {
  std::string_view name;
  std::size_t arguments_min;
  std::size_t arguments_max;
  /// A letter for each argument; the last one repeats. `t`: any term, `l`: literal, `i`: IRI,
  /// `n`: number, `d`: date or dateTime, `s`: string, `p`: string without a language.
  std::string_view types;
  Value (*body)(const Call&);
  bool is_volatile = false;

  bool accepts(std::size_t position, const Value& value) const;
};

/// By upper-case name, operator symbol or `xsd:` name. Null if there is none.
const Function* find_function(std::string_view name);
std::span<const Function> string_functions();

}  // namespace braid::sparql
