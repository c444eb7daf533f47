// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/conflicts.h"

#include <algorithm>
#include <type_traits>

#include <fmt/format.h>

#include "base/budget/budget.h"
#include "base/env/real.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/warnings.h"
#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "storage/schema/named_declaration.h"
#include "storage/table/large_values.h"
#include "txn/merge/merge_rules.h"

namespace braid {

const char* name_of(MergeConflict::Kind kind) {
  using Kind = MergeConflict::Kind;
  switch (kind) {
    case Kind::kDivergentInsert: return "divergent_insert";
    case Kind::kDivergentUpdate: return "divergent_update";
    case Kind::kDeleteVsUpdate: return "delete_vs_update";
    case Kind::kOrphanEdge: return "orphan_edge";
    case Kind::kUniqueViolation: return "unique_violation";
    case Kind::kCardinalityViolation: return "cardinality_violation";
    case Kind::kValueConstraintViolation: return "value_constraint_violation";
    case Kind::kSchemaConflict: return "schema_conflict";
    case Kind::kStale: return "stale";
  }
  return "";
}

namespace merge {
namespace {

constexpr std::size_t kDescribedConflictsMax = 10'000;

std::uint64_t number_of_conflict(const std::string& id) {
  return base::parse_number<std::uint64_t>(id, 16).value_or(0);
}

/// Replaces each reference to a large value, at any depth, by the value. One that cannot be read
/// becomes null.
void load_shown_value(Value& value, Status& status) {
  if (columnar::is_reference(value)) {
    Result<Value> loaded = table::load_value(value);
    if (!loaded) status = loaded.error();
    value = loaded ? *std::move(loaded) : Value();
    return;
  }
  if (value.packed() != nullptr) return;
  const auto* const object = value.as<Value::Object>();
  if (const auto* const children = object != nullptr ? &object->values : value.as<Value::List>()) {
    for (const Value& child : *children) load_shown_value(const_cast<Value&>(child), status);
  }
}

}  // namespace

MergeConflict Conflicts::resolved(MergeConflict conflict) const {
  constexpr std::size_t kIdDigits = 12;
  Status loaded = Unit{};
  for (Value* const value : {&conflict.base, &conflict.ours, &conflict.theirs})
    load_shown_value(*value, loaded);
  if (!loaded)
    conflict.message += fmt::format("; a value cannot be read: {}", loaded.error().message());
  base::ByteWriter facts;
  facts.bytes(name_of(conflict.kind));
  facts.u8(conflict.is_edge ? 1 : 0);
  for (const std::string* const text :
       {&conflict.type, &conflict.row, &conflict.property, &conflict.message})
    facts.bytes(*text);
  columnar::put_fields(facts, {{"", "", ""}, {conflict.base, conflict.ours, conflict.theirs}});
  conflict.id = base::hex_of(base::sha256(facts.view())).substr(0, kIdDigits);
  if (!loaded) return conflict;  // no answer applies to it
  using Choice = ConflictResolution::Choice;
  if (const auto found = given_->find(conflict.id); found != given_->end()) {
    conflict.resolution = found->second;
  } else if (conflict.kind == MergeConflict::Kind::kStale) {
    if (keeps_both_) conflict.resolution = {conflict.id, Choice::kBoth};
  } else if (strategy_ == MergeStrategy::kOurs || strategy_ == MergeStrategy::kTheirs) {
    conflict.resolution = {conflict.id,
                           strategy_ == MergeStrategy::kOurs ? Choice::kOurs : Choice::kTheirs};
  }
  return conflict;
}

std::uint64_t memory_of(const MergeConflict& conflict) {
  std::uint64_t bytes = sizeof(conflict);
  for (const auto* const texts : {&conflict.ours_takes_back, &conflict.theirs_takes_back}) {
    for (const std::string& text : *texts) bytes += sizeof(std::string) + text.size();
  }
  return bytes + conflict.row.size() + conflict.message.size() + base::memory_of(conflict.base) +
         base::memory_of(conflict.ours) + base::memory_of(conflict.theirs);
}

bool Conflicts::is_decided_by_strategy(const MergeConflict& conflict) const {
  return conflict.resolution && !given_->contains(conflict.id);
}

// A bulk merge allows a quarter for its conflicts, its cursors and the combined values.
std::uint64_t Conflicts::listed_bytes_max() const {
  constexpr std::uint64_t kOtherBytes = std::uint64_t{2} << 20U;
  const std::uint64_t share = std::min(working_bytes_, env::memory_bytes() / 2) / 4;
  return share - std::min(share / 2, kOtherBytes);
}

void Conflicts::add(MergeConflict conflict, std::optional<TableId> table) {
  may_keep_node_ = may_keep_node_ || (conflict.kind != MergeConflict::Kind::kDivergentUpdate &&
                                      conflict.kind != MergeConflict::Kind::kDivergentInsert);
  auto known = index_by_id_.find(conflict.id);
  if (known == index_by_id_.end()) {
    const std::uint64_t bytes = memory_of(conflict);
    if (!all_.empty() && is_decided_by_strategy(conflict)) {
      if (!unlisted_ids_ && listed_bytes_ + bytes > listed_bytes_max()) shorten_list();
      if (unlisted_ids_) return add_unlisted(conflict.id);
    }
    listed_bytes_ += bytes;
    new_bytes_ += bytes;
    known = index_by_id_.emplace(conflict.id, all_.size()).first;
    all_.emplace_back();
  }
  all_[known->second] = std::move(conflict);
  if (table && known->second < kDescribedConflictsMax) tables_[known->second] = *table;
}

void Conflicts::shorten_list() {
  std::size_t kept = 1;
  for (std::uint64_t bytes = 0; kept < std::min(all_.size(), kDescribedConflictsMax); ++kept) {
    bytes += memory_of(all_[kept]);
    if (bytes > listed_bytes_max() / 2) break;
  }
  tables_.erase(tables_.lower_bound(kept), tables_.end());
  index_by_id_.clear();
  unlisted_ids_.emplace();
  for (MergeConflict& conflict : std::exchange(all_, {})) {
    if (all_.size() >= kept && is_decided_by_strategy(conflict)) {
      add_unlisted(conflict.id);
      continue;
    }
    index_by_id_.emplace(conflict.id, all_.size());
    all_.push_back(std::move(conflict));
  }
}

void Conflicts::add_unlisted(const std::string& id) {
  unlisted_ids_->push_back(number_of_conflict(id));
  if (unlisted_ids_->size() * sizeof(std::uint64_t) > listed_bytes_max() / 2) count_unlisted();
}

void Conflicts::count_unlisted() {
  std::deque<std::uint64_t>& ids = *unlisted_ids_;
  std::ranges::sort(ids);
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  unlisted_count_ += ids.size();
  // One that has turned out to be unresolved is listed after all.
  for (const MergeConflict& listed : all_)
    unlisted_count_ -= std::ranges::binary_search(ids, number_of_conflict(listed.id)) ? 1 : 0;
  ids.clear();
}

std::optional<ConflictResolution> Conflicts::report(MergeConflict conflict,
                                                    std::optional<TableId> table) {
  if (table && left_out_.contains({*table, conflict.row, conflict.property})) return std::nullopt;
  conflict = resolved(std::move(conflict));
  std::optional<ConflictResolution> resolution = conflict.resolution;
  add(std::move(conflict), table);
  return resolution;
}

void Conflicts::add_combined(CombinedProperty subject, CombinedProperty::Example example) {
  constexpr std::size_t kExamplesMax = 5;
  const std::tuple key(subject.is_edge, subject.type, subject.property, subject.rule);
  CombinedProperty& total = combined_[key];
  if (total.rows == 0) total = std::move(subject);
  if (++total.rows > kExamplesMax) return;
  new_bytes_ += sizeof(total) + sizeof(example) + 4 * base::memory_of(example.result);
  total.examples.push_back(std::move(example));
}

void Conflicts::finish(MergeResult& result) && {
  if (unlisted_ids_) count_unlisted();
  result.unlisted_conflicts = unlisted_count_;
  result.conflicts = std::move(all_);
  for (auto& [key, each] : combined_) result.combined.push_back(std::move(each));
}

bool Conflicts::are_all_resolved() const {
  return std::ranges::all_of(all_,
                             [](const MergeConflict& one) { return one.resolution.has_value(); });
}

Side winner_of(const std::optional<ConflictResolution>& resolution) {
  return resolution && resolution->choice == ConflictResolution::Choice::kTheirs ? kTheirs : kOurs;
}

}  // namespace merge
}  // namespace braid
