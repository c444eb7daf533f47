// SPDX-License-Identifier: Apache-2.0
#include "lang/cypher/scope.h"

#include <algorithm>

namespace braid::cypher {

std::string describe(TypeSet types) {
  std::string out;
  types &= kBoolean | kInteger | kFloat | kString | kList | kMapLike | kPath | kTemporal;
  for (unsigned number = 0; types != 0; ++number, types >>= 1U) {
    if ((types & 1U) == 0) continue;
    if (!out.empty()) out += types == 1 ? " or " : ", ";
    out += datum::name_of(static_cast<datum::Type>(number));
  }
  return out;
}

const Variable* Scope::find(std::string_view name) const {
  if (const auto found = variables.find(name); found != variables.end()) return &found->second;
  if (ungrouped != nullptr && ungrouped->variables.contains(name)) return nullptr;
  return parent != nullptr ? parent->find(name) : nullptr;
}

const Variable* Scope::find_computed(const Term& term) const {
  for (auto [entry, end] = computed.equal_range(term.hash); entry != end; ++entry) {
    if (same_term(*entry->second.term, term)) return &entry->second.variable;
  }
  return nullptr;
}

bool Scope::is_ungrouped(std::string_view name) const {
  return (ungrouped != nullptr && ungrouped->variables.contains(name)) ||
         (parent != nullptr && parent->is_ungrouped(name));
}

std::vector<std::string_view> Scope::visible_names() const {
  std::vector<std::string_view> names;
  for (const Scope* scope = this; scope != nullptr; scope = scope->parent) {
    for (const auto& entry : scope->variables) names.emplace_back(entry.first);
  }
  return names;
}

bool mentions(const Term& term, const Scope& scope) {
  if (scope.variables.empty()) return false;
  if (term.kind == Term::Kind::variable) return scope.variables.contains(term.name);
  return term.query != nullptr || std::ranges::any_of(term.operands, [&](const Term* operand) {
           return mentions(*operand, scope);
         });
}

}  // namespace braid::cypher
