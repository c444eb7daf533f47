// SPDX-License-Identifier: Apache-2.0
// The oldest disk format whose readers accept a schema (docs/formats/directory.md).
// Layer: schema.
// Threads: pure; any thread.
#pragma once

#include <cstdint>

#include "storage/schema/schema.h"
#include "storage/schema/text_analyzers.h"

namespace braid::schema {

/// Adds named declarations, default values, conversions to a typed graph, and points.
inline constexpr std::uint32_t kOpenGraphFormat = 8;
inline constexpr std::uint32_t kMergeRulesFormat = 11;
inline constexpr std::uint32_t kLoadPlanFormat = 11;
inline constexpr std::uint32_t kPairsAnalyzerFormat = 11;
/// Adds catalogs that are stored as edits, and raises the limits of named declarations.
inline constexpr std::uint32_t kManyNamedFormat = 11;
/// Adds the clauses of a plan for guessed types, the layout of files, and refreshes.
inline constexpr std::uint32_t kRevisablePlanFormat = 12;
/// Adds vector indexes that compute their vectors.
inline constexpr std::uint32_t kEmbeddingIndexFormat = 13;

/// Whether the text has a default value, a type in lower case or a property with a capital.
bool has_open_graph_syntax(const Document& document);
bool has_revisable_plan(const Document& document);
bool has_embedding_index(const Document& document);

inline std::uint32_t required_format(const Schema& schema) {
  if (has_embedding_index(schema.document())) return kEmbeddingIndexFormat;
  if (has_revisable_plan(schema.document())) return kRevisablePlanFormat;
  if (schema.has_many_named()) return kManyNamedFormat;
  for (const NamedDeclaration& declaration : schema.document().named) {
    if (declaration.kind == NamedDeclaration::Kind::merge) return kMergeRulesFormat;
    if (declaration.is_plan()) return kLoadPlanFormat;
    if (declaration.analyzer == kPairsAnalyzer) return kPairsAnalyzerFormat;
  }
  if (!schema.document().named.empty()) return kOpenGraphFormat;
  if (has_open_graph_syntax(schema.document())) return kOpenGraphFormat;
  for (const EdgeType& edge : schema.edge_types()) {
    if (edge.property_index("id") || edge.property_index("src") || edge.property_index("dst"))
      return 4;
  }
  return schema.needs_format_3() ? 3 : 1;
}

}  // namespace braid::schema
