// SPDX-License-Identifier: Apache-2.0
// The IRIs of node ids, labels, property names and edge types (docs/user/data/rdf.md).
// Layer: sparql. Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace braid::rdf {

inline constexpr std::string_view kNodeNamespace = "urn:braid:node:";
inline constexpr std::string_view kSchemaNamespace = "urn:braid:schema:";
inline constexpr std::string_view kTypeIri = "http://www.w3.org/1999/02/22-rdf-syntax-ns#type";

/// Every query has these prefixes, and Turtle output uses them.
inline constexpr std::pair<std::string_view, std::string_view> kPredeclaredPrefixes[] = {
    {"braid", kSchemaNamespace},
    {"node", kNodeNamespace},
    {"rdf", "http://www.w3.org/1999/02/22-rdf-syntax-ns#"},
    {"rdfs", "http://www.w3.org/2000/01/rdf-schema#"},
    {"xsd", "http://www.w3.org/2001/XMLSchema#"}};

/// Whether the text has a scheme, and only characters that N-Triples allows in an IRI.
bool is_valid_iri(std::string_view text);
bool is_valid_language(std::string_view tag);
/// ASCII letters, digits and underscores; at least one.
bool is_plain_word(std::string_view text);

/// Percent-encodes ASCII characters other than letters, digits and `-._~`.
std::string escape_name(std::string_view name);
/// Nothing unless `text` is what escape_name() returns for some UTF-8 text.
std::optional<std::string> unescape_name(std::string_view text);

/// A name that is an IRI stands for itself, and any other is escaped and put into the namespace.
/// name_of_iri() is the inverse, so no two names share an IRI and no two IRIs share a name.
std::string iri_of_name(std::string_view space, std::string_view name);
std::string name_of_iri(std::string_view space, std::string_view iri);
/// Whether a node id, such as "_:b1", stands for a blank node.
bool is_blank_id(std::string_view id);

}  // namespace braid::rdf
