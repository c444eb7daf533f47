// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/scope.h"

#include <algorithm>
#include <utility>

namespace braid::cypher {
namespace {

/// Gives `to` the origins of `from`, for an element (1) or a list (-1) of it.
void pass_origins(const Inferred& from, int step, Inferred& to) {
  if (from.origins == nullptr) return;
  auto origins = std::make_shared<std::vector<algebra::StoredOrigin>>(*from.origins);
  for (algebra::StoredOrigin& origin : *origins) origin.depth += step;
  to.origins = std::move(origins);
  to.has_other_origin = from.has_other_origin;
}

void include_origins(const Inferred& other, Inferred& into) {
  constexpr std::size_t kOriginsMax = 16;
  into.has_other_origin = into.has_other_origin || other.has_other_origin ||
                          into.origins == nullptr || other.origins == nullptr;
  if (into.origins == nullptr) into.origins = other.origins;
  if (other.origins == nullptr || other.origins == into.origins) return;
  auto all = std::make_shared<std::vector<algebra::StoredOrigin>>(*into.origins);
  for (const algebra::StoredOrigin& origin : *other.origins) {
    if (std::ranges::count(*all, origin) > 0) continue;
    into.has_other_origin = into.has_other_origin || all->size() >= kOriginsMax;
    if (all->size() < kOriginsMax) all->push_back(origin);
  }
  into.origins = std::move(all);
}

}  // namespace

std::string describe(TypeSet types) {
  std::string out;
  types &= kBoolean | kInteger | kFloat | kString | kList | kMapLike | kPath | kTemporal | kPoint;
  for (unsigned number = 0; types != 0; ++number, types >>= 1U) {
    if ((types & 1U) == 0) continue;
    if (!out.empty()) out += types == 1 ? " or " : ", ";
    out += datum::name_of(static_cast<datum::Type>(number));
  }
  return out;
}

StaticType StaticType::element() const {
  return known() != 0 && (known() & kList) == 0 ? lenient() : part();
}

StaticType StaticType::part() const {
  StaticType out = types == kList ? StaticType{elements, kAnyType, labels} : StaticType{};
  if (known() == kList) {
    out.inferred = {known_elements(), kAnyType,      inferred.is_declared, false,
                    inferred.stored,  inferred.words};
  }
  out.inferred.source = inferred.source;
  out.inferred.is_vector = inferred.is_vector;
  pass_origins(inferred, 1, out.inferred);
  return out;
}

StaticType StaticType::list() const {
  StaticType out{kList,
                 types,
                 labels,
                 {kList, known(), inferred.is_declared, false, inferred.stored, inferred.words}};
  out.inferred.is_vector = inferred.is_vector;
  pass_origins(inferred, -1, out.inferred);
  return out;
}

StaticType StaticType::lenient() const {
  StaticType out{.inferred = inferred};
  out.inferred.types = known();
  out.inferred.elements = known_elements();
  out.inferred.is_property = false;
  return out;
}

void StaticType::include(const StaticType& other) {
  if (other.known() == 0) return;
  if (inferred.types == 0) {
    inferred = other.lenient().inferred;
    inferred.source.reset();
    return;
  }
  include_origins(other.inferred, inferred);
  inferred.labels = nullptr;
  inferred.types |= other.known();
  inferred.elements |= other.known_elements();
  inferred.is_declared = inferred.is_declared || other.inferred.is_declared;
  if (inferred.stored != other.inferred.stored || inferred.is_vector != other.inferred.is_vector)
    inferred.stored.reset();
  if (inferred.words == nullptr || other.inferred.words == nullptr ||
      inferred.words->words != other.inferred.words->words) {
    inferred.words.reset();
  }
}

void StaticType::include_choice(const StaticType& other, const algebra::Expression& value) {
  constexpr std::size_t kPlaceholdersMax = 64;
  std::vector<datum::Datum> all;
  for (const Inferred* const each : {&std::as_const(inferred), &other.inferred}) {
    if (each->placeholders != nullptr)
      all.insert(all.end(), each->placeholders->begin(), each->placeholders->end());
  }
  if (value.kind == algebra::Expression::Kind::literal && !value.value.is_null())
    all.push_back(value.value);
  include(other);
  // Any further ones count as ordinary values.
  all.resize(std::min(all.size(), kPlaceholdersMax));
  if (!all.empty())
    inferred.placeholders = std::make_shared<const std::vector<datum::Datum>>(std::move(all));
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
