// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/foreseen_plan.h"

#include <utility>

#include "base/value/fields.h"
#include "txn/write/rehearsal.h"

namespace braid::merge {

Status foresee_plan(const WriteOptions& options, const MergeResult& plan) {
  using enum MergeResult::Outcome;
  write::Rehearsal* const rehearsal = write::rehearsal_of(options);
  if (rehearsal == nullptr) return Unit{};
  if (!rehearsal->source()) rehearsal->source() = plan.source.value_or(CommitId{});
  Value::List changes;
  for (const TypeChange& each : plan.changes)
    changes.emplace_back(Value::List{each.type, each.inserted, each.updated, each.deleted});
  Value::List conflicts{Value(plan.unlisted_conflicts), Value()};
  for (const MergeConflict& each : plan.conflicts)
    conflicts.emplace_back(Value::List{each.id, each.resolution.has_value()});
  Value::List combined;
  for (const CombinedProperty& each : plan.combined)
    combined.emplace_back(Value::List{each.type, each.property, each.rule, each.rows});
  BRAID_TRY(foresee_schema(options, plan.schema));
  return rehearsal->foresee(columnar::make_fields(
      {{"outcome",
        static_cast<std::uint64_t>(plan.outcome == kFastForward ? kMerged : plan.outcome)},
       {"base", plan.base && !plan.undo ? Value(plan.base->to_string()) : Value()},
       {"changes", std::move(changes)},
       {"conflicts", std::move(conflicts)},
       {"combined", std::move(combined)},
       {"joined", plan.duplicates.count},
       {"warnings", std::uint64_t{plan.warnings.size()}}}));
}

Status foresee_schema(const WriteOptions& options, std::span<const SchemaChange> changes) {
  write::Rehearsal* const rehearsal = write::rehearsal_of(options);
  if (rehearsal == nullptr) return Unit{};
  Value::List listed;
  for (const SchemaChange& each : changes)
    listed.emplace_back(Value::List{each.type, each.property, each.before, each.after});
  return rehearsal->foresee(columnar::make_fields({{"schema", std::move(listed)}}));
}

std::optional<CommitId> rehearsed_source(const WriteOptions& options) {
  write::Rehearsal* const rehearsal = write::rehearsal_of(options);
  return rehearsal != nullptr ? rehearsal->source() : std::nullopt;
}

}  // namespace braid::merge
