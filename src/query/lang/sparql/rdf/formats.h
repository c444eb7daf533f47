// SPDX-License-Identifier: Apache-2.0
// The names, suffixes and media types of the formats.
// Layer: sparql. Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "braid/rdf_formats.h"

namespace braid::rdf {

// By RdfSyntax.
inline constexpr std::string_view kSyntaxNames[] = {"turtle", "ntriples", "nquads", "trig"};
inline constexpr std::string_view kSyntaxSuffixes[] = {"ttl", "nt", "nq", "trig"};
inline constexpr std::string_view kSyntaxMedia[] = {"text/turtle", "application/n-triples",
                                                    "application/n-quads", "application/trig"};
// By SparqlFormat.
inline constexpr std::string_view kResultNames[] = {"sparql-json", "sparql-xml", "sparql-csv",
                                                    "sparql-tsv"};
inline constexpr std::string_view kResultMedia[] = {"application/sparql-results+json",
                                                    "application/sparql-results+xml", "text/csv",
                                                    "text/tab-separated-values"};

/// Looks a name up in one of the tables above.
template <class Format, std::size_t N>
std::optional<Format> find_format(const std::string_view (&names)[N], std::string_view name) {
  for (std::size_t i = 0; i < N; ++i) {
    if (names[i] == name) return static_cast<Format>(i);
  }
  return std::nullopt;
}

/// Ignores case, and the suffix of a compressed file.
std::optional<RdfSyntax> syntax_of_path(std::string_view path);
/// Ignores case and parameters.
std::optional<RdfSyntax> syntax_of_media(std::string_view content_type);

inline bool has_named_graphs(RdfSyntax syntax) {
  return syntax == RdfSyntax::kNQuads || syntax == RdfSyntax::kTrig;
}

}  // namespace braid::rdf
