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
#include "base/value/value_codec.h"
#include "storage/table/sort_key.h"
#include "txn/merge/merged_edits.h"

namespace braid::merge {
namespace {

bool is_additive_rule(const schema::NamedDeclaration& declaration) {
  return declaration.kind == schema::NamedDeclaration::Kind::merge &&
         (declaration.rule == schema::MergeRule::sum ||
          declaration.rule == schema::MergeRule::edits);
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

/// The items that one side has appended follow the other side's list, as in a log.
std::optional<Value> appended_lists(const Value& base, const Value& ours, const Value& theirs) {
  if (!ours.is<Value::List>() || !theirs.is<Value::List>() ||
      !(base.is_null() || base.is<Value::List>()))
    return std::nullopt;
  const Value::List none;
  const Value::List& earlier = base.is_null() ? none : *base.as<Value::List>();
  for (const auto& [appender, other] : {std::pair(&theirs, &ours), std::pair(&ours, &theirs)}) {
    const Value::List& items = *appender->as<Value::List>();
    const auto [old_end, first_new] = std::ranges::mismatch(earlier, items, columnar::same_value);
    if (old_end != earlier.end()) continue;
    Value::List merged = *other->as<Value::List>();
    merged.insert(merged.end(), first_new, items.end());
    return Value(std::move(merged));
  }
  return std::nullopt;
}

std::optional<Value> edits_of_both(const Value& base, const Value& ours, const Value& theirs) {
  const auto texts = edited_texts(base, ours, theirs);
  if (!texts) return appended_lists(base, ours, theirs);
  bool is_disputed = false;
  std::string merged = merge_sentences(*texts, [&](const Sides<std::string>& /*versions*/) {
    is_disputed = true;
    return std::string();
  });
  return is_disputed ? std::nullopt : std::optional<Value>(std::move(merged));
}

}  // namespace

std::set<schema::MergeRule> rules_of(const schema::RecordType& type, const std::string& property,
                                     const std::vector<std::string>& labels) {
  std::set<schema::MergeRule> rules;
  for (const auto& each : type.named) {
    if (!each->combines_values() || each->properties.front() != property) continue;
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

bool has_additive_rule(const schema::RecordType& type) {
  return has_rule(type, schema::MergeRule::sum) || has_rule(type, schema::MergeRule::edits);
}

bool has_additive_rule(const schema::Schema& schema) {
  return std::ranges::any_of(schema.document().named, is_additive_rule);
}

bool is_number(const Value& value) {
  return value.is<std::int64_t>() || value.is<double>() || value.is<std::int32_t>() ||
         value.is<std::uint32_t>() || value.is<std::uint64_t>() || value.is<float>();
}

bool is_additive(schema::MergeRule rule, const Value& value) {
  return rule == schema::MergeRule::sum ||
         (rule == schema::MergeRule::edits && value.is<Value::List>());
}

bool may_be_additive(const schema::RecordType& type, const Value& value) {
  return is_number(value) || (value.is<Value::List>() && has_rule(type, schema::MergeRule::edits));
}

std::optional<std::array<std::string_view, 3>> edited_texts(const Value& base, const Value& ours,
                                                            const Value& theirs) {
  const auto is_text = [](const Value& value) {
    return value.is<std::string>() && value.tag() == Value::Tag::kNone;
  };
  if (!is_text(ours) || !is_text(theirs) || !(base.is_null() || is_text(base))) return std::nullopt;
  return Sides<std::string_view>{base.is_null() ? std::string_view() : *base.as<std::string>(),
                                 *ours.as<std::string>(), *theirs.as<std::string>()};
}

std::optional<Value> apply_rule(schema::MergeRule rule, const Value& base, const Value& ours,
                                const Value& theirs) {
  if (rule == schema::MergeRule::sum) return sum_of_changes(base, ours, theirs);
  if (rule == schema::MergeRule::edits) return edits_of_both(base, ours, theirs);
  if (rule == schema::MergeRule::set_union) return union_of_lists(base, ours, theirs);
  return extreme_of(ours, theirs, rule == schema::MergeRule::greatest);
}

}  // namespace braid::merge
