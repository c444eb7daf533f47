// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merge_rules.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <type_traits>

#include "base/temporal/calendar.h"
#include "base/value/fields.h"
#include "base/value/number.h"
#include "storage/table/sort_key.h"

namespace braid::merge {
namespace {

bool is_sum_rule(const schema::NamedDeclaration& declaration) {
  return declaration.kind == schema::NamedDeclaration::Kind::merge &&
         declaration.rule == schema::MergeRule::sum;
}

std::string order_key(const Value& value) {
  std::string key;
  table::append_sort_key(key, value);
  return key;
}

/// Also orders values that compare equal, such as 1 and 1.0.
std::string total_order_key(const Value& value) {
  base::ByteWriter stored;
  columnar::put_fields(stored, {{""}, {value}});
  return order_key(value) + stored.view();
}

std::optional<Value> extreme_of(const Value& ours, const Value& theirs, bool is_greatest) {
  const std::string our_key = total_order_key(ours);
  const std::string their_key = total_order_key(theirs);
  if (our_key.front() != their_key.front()) return std::nullopt;  // their types differ
  return (our_key > their_key) == is_greatest ? ours : theirs;
}

std::optional<Value> union_of_lists(const Value& base, const Value& ours, const Value& theirs) {
  if (!ours.is<Value::List>() || !theirs.is<Value::List>()) return std::nullopt;
  struct Item {
    const Value* value = nullptr;
    bool is_ours = false;
    bool is_theirs = false;
  };
  std::map<std::string, Item> items;
  for (const Value* const side : {&ours, &theirs}) {
    for (const Value& value : *side->as<Value::List>()) {
      Item& item = items[order_key(value)];
      if (item.value == nullptr || total_order_key(value) < total_order_key(*item.value))
        item.value = &value;
      (side == &ours ? item.is_ours : item.is_theirs) = true;
    }
  }
  Value::List merged;
  if (const auto* const earlier = base.as<Value::List>()) {
    for (const Value& value : *earlier) {
      const auto item = items.extract(order_key(value));
      if (item && item.mapped().is_ours && item.mapped().is_theirs) merged.push_back(value);
    }
  }
  for (const auto& [key, added] : items) merged.push_back(*added.value);
  return Value(std::move(merged));
}

/// Null is 0.
template <class Integer>
std::optional<Value> if_in_range(temporal::Wide number) {
  if (number < std::numeric_limits<Integer>::min() || number > std::numeric_limits<Integer>::max())
    return std::nullopt;
  return Value(static_cast<Integer>(number));
}

std::optional<Value> sum_of_changes(const Value& base, const Value& ours, const Value& theirs) {
  if (!is_number(ours) || !is_number(theirs) || !(base.is_null() || is_number(base)))
    return std::nullopt;
  const auto is_real = [](const Value& value) { return value.is<double>() || value.is<float>(); };
  if (is_real(base) || is_real(ours) || is_real(theirs)) {
    const double sum =
        number_in<double>(ours) + number_in<double>(theirs) - number_in<double>(base);
    if (!std::isfinite(sum)) return std::nullopt;
    if (ours.is<float>()) return columnar::number_as(sum, columnar::ScalarKind::f32);
    return Value(sum);
  }
  using temporal::Wide;
  const Wide sum = number_in<Wide>(ours) + number_in<Wide>(theirs) - number_in<Wide>(base);
  if (ours.variant().index() != theirs.variant().index()) return std::nullopt;
  if (ours.is<std::int32_t>()) return if_in_range<std::int32_t>(sum);
  if (ours.is<std::uint32_t>()) return if_in_range<std::uint32_t>(sum);
  return ours.is<std::int64_t>() ? if_in_range<std::int64_t>(sum) : if_in_range<std::uint64_t>(sum);
}

}  // namespace

std::set<schema::MergeRule> rules_of(const schema::RecordType& type, const std::string& property,
                                     const std::vector<std::string>& labels) {
  std::set<schema::MergeRule> rules;
  for (const auto& each : type.named) {
    if (each->kind != schema::NamedDeclaration::Kind::merge || each->properties.front() != property)
      continue;
    if (!type.is_schemaless || each->labels.empty() ||
        std::ranges::count(labels, each->labels.front()) > 0)
      rules.insert(each->rule);
  }
  return rules;
}

bool has_rule(const schema::RecordType& type, schema::MergeRule rule) {
  return std::ranges::any_of(type.named, [rule](const auto& each) {
    return each->kind == schema::NamedDeclaration::Kind::merge && each->rule == rule;
  });
}

bool has_sum_rule(const schema::RecordType& type) { return has_rule(type, schema::MergeRule::sum); }

bool has_sum_rule(const schema::Schema& schema) {
  return std::ranges::any_of(schema.document().named, is_sum_rule);
}

bool is_number(const Value& value) {
  return value.is<std::int64_t>() || value.is<double>() || value.is<std::int32_t>() ||
         value.is<std::uint32_t>() || value.is<std::uint64_t>() || value.is<float>();
}

std::optional<Value> apply_rule(schema::MergeRule rule, const Value& base, const Value& ours,
                                const Value& theirs) {
  if (rule == schema::MergeRule::sum) return sum_of_changes(base, ours, theirs);
  if (rule == schema::MergeRule::set_union) return union_of_lists(base, ours, theirs);
  return extreme_of(ours, theirs, rule == schema::MergeRule::greatest);
}

}  // namespace braid::merge
