// SPDX-License-Identifier: Apache-2.0
// Named declarations in Cypher's terms.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/datum/functions/value_type.h"
#include "storage/schema/named_declaration.h"

namespace braid::cypher {

/// In the order of schema::MergeRule.
inline constexpr std::array<std::string_view, 6> kMergeRuleKeywords = {"GREATEST", "LEAST", "UNION",
                                                                       "SUM",      "EDITS", "KEY"};

/// The column `type` of SHOW, such as "RANGE" or "NODE_KEY".
std::string_view shown_type(const schema::NamedDeclaration& declaration);
/// "COSINE" or "EUCLIDEAN".
std::string_view similarity_name(schema::Metric metric);
/// A statement that creates an equal declaration.
std::string create_statement(const schema::NamedDeclaration& declaration);

/// Nothing unless a type constraint can demand this type.
std::optional<std::vector<schema::ValueType>> constraint_types(const functions::ValueType& type);
/// "STRING | LIST<INTEGER NOT NULL>"
std::string constraint_types_text(std::span<const schema::ValueType> types);

}  // namespace braid::cypher
