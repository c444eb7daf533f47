// SPDX-License-Identifier: Apache-2.0
// The annotations `@fulltext` and `@distance`. They affect no stored data, and schemas that were
// stored before they had a meaning must still open. So they stay among Notes::unknown_annotations,
// and a wrong one is reported by lint and by a search, not by the resolver.
// Layer: schema. Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "braid/result.h"
#include "storage/schema/ast.h"

namespace braid::schema {

Result<Metric> metric_named(std::string_view name);

/// The language without stemming and stop words.
inline constexpr std::string_view kSimpleLanguage = "simple";
inline constexpr std::string_view kDefaultLanguage = "english";

/// The analyzer of a named full-text index that names none.
inline constexpr std::string_view kDefaultAnalyzer = "standard-no-stop-words";
/// The language that implements the analyzer of a named full-text index. The text is static.
Result<std::string_view> language_of_analyzer(std::string_view analyzer);

/// Nothing without `@fulltext`. The text is static.
Result<std::optional<std::string_view>> declared_language(std::span<const Annotation> annotations);
/// L2 without `@distance`.
Result<Metric> declared_metric(std::span<const Annotation> annotations);
/// Requires: it is one of the two.
Status check_search_annotation(const Annotation& annotation, const TypeExpression& type);

}  // namespace braid::schema
