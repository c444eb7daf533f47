// SPDX-License-Identifier: Apache-2.0
// The names of the query languages, and the language of a text that names none.
// Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "braid/query_types.h"

namespace braid::engine {

/// By the values of Language.
inline constexpr std::string_view kLanguageNames[] = {"gq", "cypher", "sql", "graphql", "sparql"};

std::optional<Language> language_named(std::string_view name);
constexpr std::string_view language_name(Language language) {
  return kLanguageNames[static_cast<std::size_t>(language)];
}

/// Decides by the first words, so a text with a mistake still gets the errors of its language.
/// `usual` is .gq or Cypher. It is the answer for a text that is valid in it or shows no language.
Language detect_language(std::string_view text, Language usual);

/// For multi_graph::Statement, which tells .gq from Cypher itself, by the kind of its graph.
inline std::optional<Language> language_in_transaction(std::string_view text,
                                                       std::optional<Language> named) {
  const bool is_sparql = !named && detect_language(text, Language::kCypher) == Language::kSparql;
  return is_sparql ? Language::kSparql : named;
}

/// Whether a .gq text is a statement without `query name() { … }` around it.
bool is_bare_gq(std::string_view text);

}  // namespace braid::engine
