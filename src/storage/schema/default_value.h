// SPDX-License-Identifier: Apache-2.0
// Default values, as in `status: String = "new"`. The syntax tree holds one as an annotation named
// "=", whose Identifier is the canonical text of the value.
// Layer: schema. Threads: pure functions.
#pragma once

#include <optional>
#include <span>

#include "braid/result.h"
#include "storage/schema/types.h"

namespace braid::schema {

class PatternCache;
class TokenReader;

inline bool is_default(const Annotation& annotation) { return annotation.name.text == "="; }

/// False for a value that is no number.
bool in_range(const Range& range, const Value& value);

/// Reads `=` and a value. Errors: parse_error.
Result<Annotation> parse_default(TokenReader& tokens);
/// Gives a property its default. Requires: the type has its constraints. Errors: type_error,
/// resource_limit.
Status set_default(RecordType& type, std::size_t position, const Annotation& annotation,
                   PatternCache& patterns);

/// The type that a writer's value must have: with a default, it may be null. `storage` may hold it.
inline const columnar::PropertyType& written_type(const Property& property,
                                                  std::optional<columnar::PropertyType>& storage) {
  if (property.default_value.is_null()) return property.type;
  storage.emplace(property.type).nullable = true;
  return *storage;
}

/// Replaces the nulls of a row by defaults.
void fill_defaults(const RecordType& type, std::span<Value> values);

}  // namespace braid::schema
