// SPDX-License-Identifier: Apache-2.0
// IRIs, blank nodes and literals.
// Layer: sparql. Threads: values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace braid::rdf {

struct Term {
  enum class Kind : std::uint8_t { kIri, kBlank, kLiteral };
  Kind kind = Kind::kIri;
  /// The IRI, the label or the lexical form.
  std::string value = {};
  /// Empty for a string with or without a language.
  std::string datatype = {};
  std::string language = {};

  static Term iri(std::string text) { return {Kind::kIri, std::move(text)}; }
  static Term blank(std::string label) { return {Kind::kBlank, std::move(label)}; }
  bool is_iri() const { return kind == Kind::kIri; }
  bool is_blank() const { return kind == Kind::kBlank; }
  bool is_literal() const { return kind == Kind::kLiteral; }
  /// A language tag keeps its case, which does not matter here.
  bool operator==(const Term& other) const;
};

/// RFC 3986, section 5.2. An absolute reference is returned unchanged.
std::string resolve_iri(std::string_view base, std::string_view reference);

}  // namespace braid::rdf
