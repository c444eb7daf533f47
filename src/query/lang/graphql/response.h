// SPDX-License-Identifier: Apache-2.0
// Builds the values of a response: from results of statements, and by introspection.
// Layer: graphql. Threads: one at a time.
#pragma once

#include "query/lang/graphql/bind.h"

namespace braid::graphql {

/// The memory that the response to one request may take.
inline constexpr std::uint64_t kResponseBytesMax = std::uint64_t{256} << 20U;

class ResponseBuilder {
 public:
  ResponseBuilder(const TypeSystem& types, std::uint64_t bytes_max)
      : types_(types), bytes_max_(bytes_max) {}

  /// Each object in `raw` is a list as lower.h describes, or has members named like its fields.
  Result<Value> complete(const BoundField& bound, const Value& raw) {
    return complete(bound, bound.field->type, raw);
  }
  /// Answers __schema or __type.
  Result<Value> introspect(const BoundField& root);

 private:
  /// A field, or else a type reference, or else the schema.
  struct Described {
    const Field* field = nullptr;
    std::string_view type = {};
  };

  Status charge(std::string_view key, const Value& value);
  Result<Value> complete(const BoundField& bound, std::string_view type, const Value& raw);
  Result<Value> describe(const BoundField& bound, const Described& what);
  Result<Value> describe_all(const BoundField& bound, const Fields& fields);
  Result<Value> describe_all(const BoundField& bound, const std::set<std::string>& names);
  Result<Value> schema_member(const BoundField& bound);
  Result<Value> type_member(const BoundField& bound, std::string_view reference);
  Result<Value> field_member(const BoundField& bound, const Field& field);

  const TypeSystem& types_;
  std::uint64_t bytes_max_;
  std::uint64_t bytes_ = 0;
};

}  // namespace braid::graphql
