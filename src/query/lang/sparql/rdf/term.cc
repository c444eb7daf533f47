// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/term.h"

#include <algorithm>

#include "base/util/ascii.h"
#include "storage/schema/schema.h"

namespace braid::rdf {

bool Term::operator==(const Term& other) const {
  return kind == other.kind && value == other.value && datatype == other.datatype &&
         (language == other.language ||
          base::lower_case(language) == base::lower_case(other.language));
}

std::string resolve_iri(std::string_view base, std::string_view reference) {
  const auto before = [](std::string_view text, const char* any) {
    return text.substr(0, text.find_first_of(any));
  };
  if (before(reference, "/?#").find(':') != std::string_view::npos) return std::string(reference);
  const std::string_view path = before(reference, "?#");
  if (path.empty())
    return std::string(before(base, reference.starts_with('?') ? "?#" : "#")).append(reference);
  base = before(base, "?#");
  std::size_t root = base.find(':') + 1;
  if (path.starts_with("//")) return std::string(base.substr(0, root)).append(reference);
  const bool has_authority = base.substr(root).starts_with("//");
  if (has_authority) root = std::min(base.find('/', root + 2), base.size());
  const std::string_view old = has_authority && root == base.size() ? "/" : base.substr(root);
  const std::string merged =
      std::string(path.starts_with('/') ? "" : old.substr(0, old.rfind('/') + 1)).append(path);
  std::string out;
  for (std::size_t at = 0; at < merged.size();) {
    const std::string segment = merged.substr(at, merged.find('/', at + 1) - at);
    at += segment.size();
    if (segment == "/..") out.resize(std::max<std::size_t>(out.rfind('/') + 1, 1) - 1);
    if (segment != "/." && segment != "/..") {
      out += segment;
    } else if (at == merged.size()) {
      out += '/';
    }
  }
  return std::string(base.substr(0, root)).append(out).append(reference.substr(path.size()));
}

}  // namespace braid::rdf
