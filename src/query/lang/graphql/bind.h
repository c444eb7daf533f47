// SPDX-License-Identifier: Apache-2.0
// Applies the variables, directives and fragments of an operation, which leaves a tree of fields.
// Layer: graphql. Threads: pure functions.
#pragma once

#include "base/value/fields.h"
#include "braid/result.h"
#include "braid/value.h"
#include "query/lang/graphql/syntax.h"
#include "query/lang/graphql/type_system.h"

namespace braid::graphql {

/// A field costs the product of the `limit`s of the lists around it.
inline constexpr std::uint64_t kCostMax = 10'000'000;
inline constexpr std::uint64_t kAssumedListSize = 10;

struct BoundField;

/// What is selected from objects of one type.
struct BoundObject {
  const Type* type = nullptr;
  std::vector<BoundField> fields;
};

struct BoundField {
  std::string key;
  const Field* field = nullptr;
  Value::Object arguments;
  /// One for each type that the result can have. Empty for a scalar or an enum.
  std::vector<BoundObject> objects;
  SourceSpan span;
  /// A variable in `where` that has no value, so that a part of the filter is left out; or empty.
  std::string missing_variable = {};

  /// Null if it is absent or null. An Int is an int64_t.
  template <class T>
  const T* argument(std::string_view name) const {
    return columnar::find_field_as<T>(arguments, name);
  }
  std::string text(std::string_view name, std::string_view fallback = {}) const {
    const auto* const given = argument<std::string>(name);
    return given != nullptr ? *given : std::string(fallback);
  }
};

struct BoundOperation {
  BoundObject root;
  /// The id in @transaction.
  std::optional<std::string> transaction;
};

/// Requires: the document is valid. The result refers to `types`.
Result<BoundOperation> bind_operation(const Document& document, const Operation& operation,
                                      const TypeSystem& types, const Parameters& variables);

}  // namespace braid::graphql
