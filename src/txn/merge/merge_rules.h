// SPDX-License-Identifier: Apache-2.0
// Combines a value that both sides changed by its property's rule (docs/user/versions/merging.md).
// Threads: pure functions.
#pragma once

#include <array>
#include <optional>
#include <set>
#include <string>

#include "storage/schema/schema.h"
#include "storage/table/change_set.h"

namespace braid::merge {

/// `labels` are those of a schemaless row on either side.
std::set<schema::MergeRule> rules_of(const schema::RecordType& type, const std::string& property,
                                     const std::vector<std::string>& labels);
bool has_rule(const schema::RecordType& type, schema::MergeRule rule);
/// Whether it has SUM or EDITS, under which a change that both sides made can count twice.
bool has_additive_rule(const schema::RecordType& type);
bool has_additive_rule(const schema::Schema& schema);

bool is_number(const Value& value);
/// Whether the rule counts equal changes of this value twice.
bool is_additive(schema::MergeRule rule, const Value& value);
/// Whether a rule of the table could. Any number may get its rule later.
bool may_be_additive(const schema::RecordType& type, const Value& value);
/// The texts of a value under EDITS. Nullopt unless both sides have one, and the base one or null.
std::optional<std::array<std::string_view, 3>> edited_texts(const Value& base, const Value& ours,
                                                            const Value& theirs);
/// 0 for a value that is no number.
template <class Number>
Number number_in(const Value& value) {
  return std::visit(
      [](const auto& held) -> Number {
        if constexpr (std::is_arithmetic_v<std::decay_t<decltype(held)>>) {
          return static_cast<Number>(held);
        } else {
          return 0;
        }
      },
      value.variant());
}

/// Nullopt if the values do not fit the rule. Exchanging ours and theirs changes only the
/// order of what EDITS adds.
std::optional<Value> apply_rule(schema::MergeRule rule, const Value& base, const Value& ours,
                                const Value& theirs);

}  // namespace braid::merge
