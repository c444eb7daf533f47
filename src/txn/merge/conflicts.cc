// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/conflicts.h"

#include <algorithm>

#include "base/budget/budget.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/value/fields.h"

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
  }
  return "";
}

namespace merge {

MergeConflict Conflicts::resolved(MergeConflict conflict) const {
  constexpr std::size_t kIdDigits = 12;
  base::ByteWriter facts;
  facts.bytes(name_of(conflict.kind));
  facts.u8(conflict.is_edge ? 1 : 0);
  for (const std::string* const text :
       {&conflict.type, &conflict.row, &conflict.property, &conflict.message})
    facts.bytes(*text);
  columnar::put_fields(facts, {{"", "", ""}, {conflict.base, conflict.ours, conflict.theirs}});
  conflict.id = base::hex_of(base::sha256(facts.view())).substr(0, kIdDigits);
  using Choice = ConflictResolution::Choice;
  if (const auto found = given_->find(conflict.id); found != given_->end()) {
    conflict.resolution = found->second;
  } else if (strategy_ == MergeStrategy::kOurs || strategy_ == MergeStrategy::kTheirs) {
    conflict.resolution = {conflict.id,
                           strategy_ == MergeStrategy::kOurs ? Choice::kOurs : Choice::kTheirs};
  }
  return conflict;
}

std::uint64_t memory_of(const MergeConflict& conflict) {
  return sizeof(conflict) + conflict.row.size() + conflict.message.size() +
         base::memory_of(conflict.base) + base::memory_of(conflict.ours) +
         base::memory_of(conflict.theirs);
}

void Conflicts::add(MergeConflict conflict, std::optional<TableId> table) {
  constexpr std::size_t kDescribedMax = 10'000;
  new_bytes_ += memory_of(conflict);
  const auto [known, is_new] = index_by_id_.emplace(conflict.id, all_.size());
  (is_new ? all_.emplace_back() : all_[known->second]) = std::move(conflict);
  if (table && known->second < kDescribedMax) tables_[known->second] = *table;
}

std::optional<ConflictResolution> Conflicts::report(MergeConflict conflict,
                                                    std::optional<TableId> table) {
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

std::vector<CombinedProperty> Conflicts::take_combined() {
  std::vector<CombinedProperty> all;
  for (auto& [key, total] : std::exchange(combined_, {})) all.push_back(std::move(total));
  return all;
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
