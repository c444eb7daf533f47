// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/formats.h"

#include <string>

#include "base/util/ascii.h"
#include "storage/schema/schema.h"

namespace braid::rdf {

std::optional<RdfSyntax> syntax_of_path(std::string_view path) {
  std::string name = base::lower_case(path);
  for (const std::string_view suffix : {".gz", ".zst", ".bz2", ".xz"}) {
    if (name.ends_with(suffix)) name.resize(name.size() - suffix.size());
  }
  const std::size_t dot = name.rfind('.');
  if (dot == std::string::npos) return std::nullopt;
  return find_format<RdfSyntax>(kSyntaxSuffixes, name.substr(dot + 1));
}

std::optional<RdfSyntax> syntax_of_media(std::string_view content_type) {
  return find_format<RdfSyntax>(
      kSyntaxMedia, base::lower_case(content_type.substr(0, content_type.find_first_of("; "))));
}

}  // namespace braid::rdf
