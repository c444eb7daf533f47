// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/naming.h"

#include <algorithm>

#include "base/util/ascii.h"
#include "base/util/percent.h"
#include "base/util/utf8.h"

namespace braid::rdf {
namespace {

/// The name that an IRI in the namespace encodes, unless that name has another term.
std::optional<std::string> encoded_name(std::string_view space, std::string_view iri) {
  if (!iri.starts_with(space)) return std::nullopt;
  auto name = unescape_name(iri.substr(space.size()));
  if (!name || (space == kNodeNamespace && is_blank_id(*name))) return std::nullopt;
  if (name->empty() || (is_valid_iri(*name) && !encoded_name(space, *name))) return std::nullopt;
  return name;
}

}  // namespace

bool is_valid_iri(std::string_view text) {
  const auto* const colon = std::ranges::find_if_not(
      text, [](char c) { return base::is_alphanumeric(c) || c == '+' || c == '-' || c == '.'; });
  if (colon == text.end() || *colon != ':' || !base::is_letter(text.front())) return false;
  return std::ranges::none_of(text, [](char c) {
    return static_cast<unsigned char>(c) <= ' ' || c == '<' || c == '>' || c == '"' || c == '{' ||
           c == '}' || c == '|' || c == '^' || c == '`' || c == '\\';
  });
}

bool is_valid_language(std::string_view tag) {
  const std::string_view primary = tag.substr(0, tag.find('-'));
  return !primary.empty() && std::ranges::all_of(primary, base::is_letter) && tag.back() != '-' &&
         tag.find("--") == std::string_view::npos && base::is_alphanumeric_or("-", tag);
}

bool is_plain_word(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, base::is_word_byte);
}

bool is_blank_id(std::string_view id) {
  return id.starts_with("_:") && is_plain_word(id.substr(2));
}

std::string escape_name(std::string_view name) {
  return base::percent_encode_if(
      name, [](char c) { return base::is_ascii_byte(c) && !base::is_unreserved(c); });
}

std::optional<std::string> unescape_name(std::string_view text) {
  std::string name = base::percent_decode(text);
  if (escape_name(name) != text || base::utf8_end(name) != name.size()) return std::nullopt;
  return name;
}

std::string iri_of_name(std::string_view space, std::string_view name) {
  if (is_valid_iri(name) && !encoded_name(space, name)) return std::string(name);
  return std::string(space) + escape_name(name);
}

std::string name_of_iri(std::string_view space, std::string_view iri) {
  auto name = encoded_name(space, iri);
  return name ? *std::move(name) : std::string(iri);
}

}  // namespace braid::rdf
