// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/syntax.h"

#include <algorithm>
#include <functional>

namespace braid::cypher {
namespace {

std::size_t lowered_levels(const Term& term) {
  switch (term.kind) {
    case Term::Kind::comparison: return 2 * term.names.size() - 1;
    case Term::Kind::simple_case: return 2;
    case Term::Kind::dynamic_label:
    case Term::Kind::map_projection: return 3;
    case Term::Kind::reduce: return term.name == "reduce" ? 1 : 7;
    default: return term.query != nullptr ? 3 : 1;
  }
}

bool same_literal(const datum::Datum& left, const datum::Datum& right) {
  return left.type() == right.type() &&
         (left.is_packed() ? left.bits() == right.bits() : left.text() == right.text());
}

void flatten_into(const Term& term, Term::Kind kind, Terms& out) {
  if (term.kind != kind) return out.push_back(&term);
  for (const Term* operand : term.operands) flatten_into(*operand, kind, out);
}

}  // namespace

void summarize(Term& term) {
  const std::hash<std::string_view> hash_text;
  const auto mix = [&](std::size_t part) { term.hash = (term.hash ^ part) * 0x100000001B3U + 1; };
  mix(static_cast<std::size_t>(term.kind));
  mix(hash_text(term.name));
  mix(term.value.is_packed() ? static_cast<std::size_t>(term.value.bits())
                             : hash_text(term.value.text()));
  for (const std::string& name : term.names) mix(hash_text(name));
  term.has_aggregate = term.kind == Term::Kind::aggregate;
  for (const Term* operand : term.operands) {
    mix(operand->hash);
    term.has_aggregate = term.has_aggregate || operand->has_aggregate;
    term.depth = std::max(term.depth, operand->depth);
  }
  term.depth += lowered_levels(term);
}

bool same_term(const Term& left, const Term& right) {
  return left.hash == right.hash && left.kind == right.kind && left.name == right.name &&
         left.names == right.names && left.is_distinct == right.is_distinct &&
         same_literal(left.value, right.value) &&
         std::ranges::equal(left.operands, right.operands, [](const Term* one, const Term* other) {
           return same_term(*one, *other);
         });
}

std::size_t outer_operand_count(const Term& term) {
  switch (term.kind) {
    case Term::Kind::pattern_comprehension: return 0;
    case Term::Kind::comprehension:
    case Term::Kind::quantifier: return 1;
    case Term::Kind::reduce: return 2;
    default: return term.operands.size();
  }
}

bool is_pattern_size(const Term& term) {
  return term.kind == Term::Kind::call && term.name == "size" && !term.is_distinct &&
         term.operands.size() == 1 && term.operands[0]->kind == Term::Kind::pattern;
}

Terms flatten(const Term* term, Term::Kind kind) {
  Terms out;
  if (term != nullptr) flatten_into(*term, kind, out);
  return out;
}

bool returns_rows(const Query& query) {
  const Clause& last = query.branches.back().back();
  if (!last.parts.empty()) return returns_rows(*last.parts.back());
  return last.kind == Clause::Kind::returning || last.kind == Clause::Kind::show;
}

}  // namespace braid::cypher
