// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/suggested_rule.h"

#include <algorithm>
#include <optional>
#include <type_traits>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/merge_rules.h"

namespace braid::merge {
namespace {

/// The words of `lastSeenAt` or `last_seen_at`, in lower case.
class NameWords {
 public:
  explicit NameWords(std::string_view name) {
    char previous = '_';
    for (const char c : name) {
      if (base::is_letter(c)) {
        if (!base::is_letter(previous) || (base::is_lower(previous) && base::is_upper(c)))
          words_.emplace_back();
        words_.back() += base::to_lower(c);
      }
      previous = c;
    }
  }

  bool has(std::initializer_list<std::string_view> wanted) const {
    return std::ranges::any_of(wanted, [&](auto word) { return std::ranges::count(words_, word); });
  }
  bool ends_with(std::initializer_list<std::string_view> wanted) const {
    return !words_.empty() && std::ranges::count(wanted, words_.back()) > 0;
  }

 private:
  std::vector<std::string> words_;
};

/// Numbers that are assigned, so that the sum of two changes means nothing.
bool names_assigned_number(const NameWords& name) {
  return name.has({"price",    "cost",  "salary",  "fee",   "rate",    "rank",     "ranking",
                   "position", "order", "index",   "level", "tier",    "priority", "rating",
                   "stars",    "grade", "status",  "state", "stage",   "code",     "id",
                   "version",  "age",   "year",    "month", "day",     "floor",    "size",
                   "height",   "limit", "percent", "ratio", "duration"});
}

bool names_count(const NameWords& name) {
  return name.has({"count",     "counter", "cnt",      "num",     "times",     "hits",
                   "views",     "visits",  "mentions", "clicks",  "likes",     "votes",
                   "calls",     "uses",    "attempts", "retries", "downloads", "occurrences",
                   "frequency", "balance", "stock"});
}

bool names_event(const NameWords& name) {
  return name.ends_with({"at", "ts", "timestamp", "since"}) ||
         name.has({"updated", "modified", "changed", "created", "accessed", "last", "latest",
                   "first", "earliest"});
}

/// Text that begins as `2026-01-31` does.
bool begins_with_date(std::string_view text) {
  return text.size() >= 10 && text[4] == '-' && text[7] == '-' &&
         base::is_digits(text.substr(0, 4)) && base::is_digits(text.substr(5, 2)) &&
         base::is_digits(text.substr(8, 2));
}

bool is_timestamp(const NameWords& name, const Value& value) {
  if (name.has({"birth", "birthday", "birthdate", "born", "dob", "due", "deadline"})) return false;
  if (value.is<DateTime>()) return true;
  if (value.is<Date>()) return names_event(name) || name.has({"seen"});
  if (const auto* const text = value.as<std::string>()) {  // also those with a Value::Tag
    const bool has_time = text->size() > 15 && (*text)[13] == ':';
    return begins_with_date(*text) && (has_time || names_event(name) || name.has({"seen"}));
  }
  if (!is_number(value) || names_assigned_number(name) || names_count(name)) return false;
  // Seconds since 1970 have passed this in 2001.
  if (number_in<double>(value) >= 1e9)
    return names_event(name) || name.has({"time", "date", "seen"});
  return name.ends_with({"at", "ts", "timestamp", "since", "updated", "modified", "created"}) ||
         (name.has({"last", "first"}) && name.ends_with({"seen", "used", "accessed"}));
}

/// Under a name that says nothing, both sides must have added a little to an integer.
bool is_counter(const NameWords& name, const MergeConflict& conflict) {
  if (!is_number(conflict.ours) || name.has({"max", "min", "avg", "average", "mean"})) return false;
  // Equal values conflict only if both sides computed them.
  if (name.ends_with({"count", "counter"}) || conflict.ours == conflict.theirs) return true;
  if (names_assigned_number(name)) return false;
  if (names_count(name)) return true;
  constexpr double kStepMax = 10;
  const auto is_increment = [&](const Value& value) {
    const double step = number_in<double>(value) - number_in<double>(conflict.base);
    return !value.is<double>() && !value.is<float>() && step > 0 && step <= kStepMax;
  };
  return is_number(conflict.base) && is_increment(conflict.ours) && is_increment(conflict.theirs);
}

/// A list of floats is a vector or a series.
bool may_be_set(const Value& value) {
  const auto* const items = value.as<Value::List>();
  return items != nullptr && std::ranges::none_of(*items, [](const Value& item) {
           return item.is<double>() || item.is<float>();
         });
}

bool has_sentences(const Value& value) {
  const auto* const text = value.as<std::string>();
  return text != nullptr && text->find(' ') != std::string::npos &&
         (text->find(". ") != std::string::npos || text->find('\n') != std::string::npos);
}

std::optional<schema::MergeRule> likely_rule(const MergeConflict& conflict) {
  const NameWords name(conflict.property);
  if (may_be_set(conflict.ours) && may_be_set(conflict.theirs)) return schema::MergeRule::set_union;
  if (is_timestamp(name, conflict.ours) && is_timestamp(name, conflict.theirs)) {
    return name.has({"created", "creation", "first", "earliest", "since", "start", "started"})
               ? schema::MergeRule::least
               : schema::MergeRule::greatest;
  }
  if (has_sentences(conflict.ours) && has_sentences(conflict.theirs))
    return schema::MergeRule::edits;
  if (is_counter(name, conflict)) return schema::MergeRule::sum;
  return std::nullopt;
}

/// Whether the property merges by itself, and identifies no row.
bool may_have_rule(const MergedTable& table, const std::string& property) {
  const schema::RecordType& type = *table.type().record;
  const auto has_it = [&](const std::vector<schema::Member>& members) {
    return std::ranges::any_of(members, [&](const schema::Member& member) {
      return member.kind == schema::Member::Kind::property
                 ? type.properties[member.property].name == property
                 : member.kind == schema::Member::Kind::field && member.name == property;
    });
  };
  const auto is_its_own = [&](const Cell& cell) { return cell.size() == 1 && has_it(cell); };
  return !has_it(type.key) && std::ranges::none_of(type.uniques, has_it) &&
         (type.is_schemaless || std::ranges::any_of(table.cells(), is_its_own));
}

}  // namespace

std::string suggest_rule(const MergedTable& table, const Sides<MaybeRow>& rows,
                         const MergeConflict& conflict, bool is_replay) {
  using Kind = MergeConflict::Kind;
  if ((conflict.kind != Kind::kDivergentUpdate && conflict.kind != Kind::kDivergentInsert) ||
      conflict.property.empty() || !rows[kOurs] || !rows[kTheirs])
    return {};
  const std::optional<schema::MergeRule> rule = likely_rule(conflict);
  if (!rule || (is_replay && (rule != schema::MergeRule::sum || !rows[kBase])) ||
      !apply_rule(*rule, conflict.base, conflict.ours, conflict.theirs))
    return {};
  const schema::RecordType& type = *table.type().record;
  std::vector<std::string> labels{type.name};
  if (type.is_schemaless) {
    labels = table::labels_or_type(*rows[kOurs]);
    for (std::string& label : table::labels_or_type(*rows[kTheirs]))
      labels.push_back(std::move(label));
  }
  if (!may_have_rule(table, conflict.property) ||
      !rules_of(type, conflict.property, labels).empty())
    return {};
  const std::string label = labels.empty() ? "" : ":" + base::cypher_name(labels.front());
  return fmt::format(
      "CREATE CONSTRAINT FOR {}.{} MERGES BY {}",
      conflict.is_edge ? "()-[r" + label + "]-() REQUIRE r" : "(n" + label + ") REQUIRE n",
      base::cypher_name(conflict.property), base::upper_case(schema::word_of(*rule)));
}

}  // namespace braid::merge
