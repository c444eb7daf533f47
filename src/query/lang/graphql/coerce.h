// SPDX-License-Identifier: Apache-2.0
// Input coercion: checks arguments against their types, and converts them to the graph's values.
// Layer: graphql. Threads: one at a time.
#pragma once

#include <utility>

#include "query/lang/graphql/syntax.h"
#include "query/lang/graphql/type_system.h"

namespace braid::graphql {

/// Each use of a value counts, and a string once more for each 32 bytes.
inline constexpr std::size_t kInputValuesMax = 4'000'000;

/// The value of a variable. All its parts get the place of the variable's definition.
Result<Literal> external_literal(const Value& value, const SourceSpan& span, std::size_t depth = 0);

class Coercer {
 public:
  /// Returns the value of a variable that is used as this type, or null if it has none. The type is
  /// empty within a JSON value.
  using Resolve = std::function<Result<const Literal*>(const Literal&, std::string_view type)>;

  Coercer(const TypeSystem& types, Resolve resolve) : types_(types), resolve_(std::move(resolve)) {}

  Result<Value> value(const Literal& given, std::string_view type);
  /// Coerces arguments or input fields. One whose variable has no value is left out.
  Result<Value::Object> members(const Literal& given, const Fields& declared,
                                std::string_view owner);

 private:
  Result<Value> json(const Literal& given);

  const TypeSystem& types_;
  Resolve resolve_;
  std::size_t count_ = 0;
};

}  // namespace braid::graphql
