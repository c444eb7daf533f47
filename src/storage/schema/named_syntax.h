// SPDX-License-Identifier: Apache-2.0
// Reads and writes a named declaration in `.pg`.
// Layer: schema.
// Threads: pure functions.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "braid/result.h"
#include "storage/schema/named_declaration.h"

namespace braid::schema {

class TokenReader;

/// Reads what follows the word `constraint` or `index`. Errors: `parse_error`.
Result<NamedDeclaration> parse_named(TokenReader& tokens, bool is_constraint);
/// The same after `load`.
Result<NamedDeclaration> parse_load(TokenReader& tokens);

/// Without the last line break.
std::string print(const NamedDeclaration& declaration);
/// "constraint person_name"
std::string heading_of(const NamedDeclaration& declaration);
/// "Person|Team"; for a lookup index, "Node" or "Edge".
std::string subject_of(const NamedDeclaration& declaration);
/// "String | [Integer]"
std::string types_text(std::span<const ValueType> types);
std::string_view name_of(NamedDeclaration::Kind kind);

}  // namespace braid::schema
