// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/required_format.h"

#include <algorithm>
#include <variant>

#include "storage/schema/annotation_rules.h"
#include "storage/schema/default_value.h"
#include "storage/schema/load_declaration.h"

namespace braid::schema {
namespace {

/// Whether its name, or that in its @rename_from, begins in this case.
template <class Declared>
bool has_initial(const Declared& declared, bool is_capital) {
  const auto matches = [is_capital](const std::string& name) {
    return !name.empty() && (name.front() >= 'A' && name.front() <= 'Z') == is_capital;
  };
  if constexpr (requires { declared.annotations; }) {
    const Result<Notes> notes = notes_of(declared.annotations, Annotated::property);
    if (notes && matches(notes->rename_from)) return true;
  }
  return matches(declared.name.text);
}

}  // namespace

bool has_open_graph_syntax(const Document& document) {
  const auto is_new_property = [&](const PropertyDeclaration& property) {
    return has_initial(property, true) || std::ranges::any_of(property.annotations, is_default);
  };
  const auto is_new_type = [&](const auto& type) {
    return has_initial(type, false) || std::ranges::any_of(type.properties, is_new_property);
  };
  return std::ranges::any_of(document.declarations, [&](const Declaration& declaration) {
    return std::visit(is_new_type, declaration);
  });
}

bool has_revisable_plan(const Document& document) {
  return std::ranges::any_of(document.named, has_revisable_syntax);
}

bool has_embedding_index(const Document& document) {
  return std::ranges::any_of(document.named, &NamedDeclaration::computes_vectors);
}

}  // namespace braid::schema
