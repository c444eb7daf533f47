// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/ir/substitution.h"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>

#include "query/lang/gq/ir/typing.h"

namespace braid::ir {
namespace {

std::size_t mixed(std::size_t hash, std::size_t more) {
  constexpr std::size_t kOdd = 0x9E3779B97F4A7C15U;
  return (hash ^ more) * kOdd + (hash >> 29U);
}

/// Equal values have equal hashes; those of rare kinds have all the same.
std::size_t hash_of(const Value& value) {
  if (const auto* text = value.as<std::string>()) return std::hash<std::string>{}(*text);
  if (const auto* number = value.as<std::int64_t>()) return std::hash<std::int64_t>{}(*number);
  return value.variant().index();
}

}  // namespace

Substitution::Substitution(Operator result, std::vector<Operator> free)
    : result_(result), free_(std::move(free)) {}

bool Substitution::is_free(const Expression& expression) const {
  return std::find(free_.begin(), free_.end(), expression.op) != free_.end();
}

Substitution::Trait Substitution::trait_of(const Expression& expression, Traits* traits) const {
  Trait out{mixed(static_cast<std::size_t>(expression.op), expression.index), is_free(expression)};
  out.hash = mixed(mixed(out.hash, expression.property), hash_of(expression.literal));
  for (const Expression& operand : expression.operands) {
    const Trait inner = trait_of(operand, traits);
    out.hash = mixed(out.hash, inner.hash);
    out.has_free = out.has_free || inner.has_free;
  }
  if (traits != nullptr) traits->emplace(&expression, out);
  return out;
}

std::optional<std::size_t> Substitution::find(const Expression& value, std::size_t hash) const {
  std::optional<std::size_t> out;
  const auto [first, last] = by_hash_.equal_range(hash);
  for (auto each = first; each != last; ++each) {
    const bool is_earlier = !out || each->second < *out;
    if (is_earlier && values_[each->second] == value) out = each->second;
  }
  return out;
}

std::optional<std::size_t> Substitution::find(const Expression& value) const {
  return find(value, trait_of(value, nullptr).hash);
}

void Substitution::add(Expression value) {
  by_hash_.emplace(trait_of(value, nullptr).hash, values_.size());
  values_.push_back(std::move(value));
}

std::optional<SourceSpan> Substitution::apply(Expression& expression) const {
  Traits traits;
  trait_of(expression, &traits);
  return apply(expression, traits);
}

std::optional<SourceSpan> Substitution::apply(Expression& expression, const Traits& traits) const {
  const Trait trait = traits.at(&expression);
  if (!trait.has_free) return std::nullopt;
  if (const auto found = find(expression, trait.hash)) {
    const SourceSpan span = expression.span;
    expression = result(result_, *found, expression.type);
    expression.span = span;
    return std::nullopt;
  }
  if (is_free(expression)) return expression.span;
  for (Expression& operand : expression.operands) {
    if (const auto remains = apply(operand, traits)) return remains;
  }
  return std::nullopt;
}

}  // namespace braid::ir
