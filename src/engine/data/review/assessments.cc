// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/assessments.h"

#include <algorithm>
#include <utility>

#include "base/budget/budget.h"
#include "txn/history/outlines.h"
#include "txn/merge/conflicts.h"

namespace braid::engine {
namespace {

// An estimate for an entry, a blocker or another small part.
constexpr std::uint64_t kAssessedPartBytes = 512;

Position head_position(const manifest::Branch* branch) {
  return branch != nullptr && branch->head ? branch->head->position : Position{};
}

bool are_same_rules(const RowPolicy* one, const RowPolicy* other) {
  if (one == other || one == nullptr || other == nullptr) return one == other;
  const auto is_same = [](const RowPolicy::Rule& left, const RowPolicy::Rule& right) {
    return left.type == right.type && left.condition == right.condition;
  };
  return std::ranges::equal(one->rules, other->rules, is_same) &&
         one->parameters == other->parameters;
}

std::uint64_t bytes_of_verdict(const PlanVerdict& verdict) {
  const MergeResult& plan = verdict.found.plan;
  std::uint64_t bytes =
      kAssessedPartBytes * (2 + verdict.found.blockers.size() + plan.schema.size() +
                            plan.changes.size() + plan.duplicates.first.size());
  for (const MergeConflict& conflict : plan.conflicts) bytes += merge::memory_of(conflict);
  for (const CombinedProperty& combined : plan.combined) {
    for (const CombinedProperty::Example& each : combined.examples) {
      for (const Value* const value : {&each.base, &each.ours, &each.theirs, &each.result})
        bytes += base::memory_of(*value);
    }
  }
  for (const review::CheckResult& check : verdict.found.checks) {
    for (const std::vector<Value>& row : check.found.rows) {
      for (const Value& value : row) bytes += base::memory_of(value);
    }
  }
  return bytes;
}

}  // namespace

Result<AssessedVersions> AssessedVersions::of(const history::Store& store,
                                              const manifest::Root& root,
                                              const PresentRequest& present, const Caller* caller) {
  const domain::StoredRequest& request = present.request;
  const manifest::Branch* const target = root.branch(request.target_branch);
  AssessedVersions versions{.number = request.number,
                            .rules = caller != nullptr ? caller->rows : nullptr,
                            .change = {request.base, request.commit, root.layers->erased_at()},
                            .writes = {head_position(target)},
                            .layers = root.layers,
                            .log_generation = history::generation_of(store.log)};
  if (present.protection) versions.checks = present.protection->checks;
  const history::AncestryIndex index(store, root);
  for (const manifest::Branch* const side : {target, root.branch(request.source_branch)}) {
    BRAID_ASSIGN(const auto idle,
                 index.marks(table::MarkKind::kFootprint, {}, 0,
                             {side->incarnation, head_position(side), root.position}, 1));
    versions.writes.push_back(idle.empty() ? Position{} : idle.front().place.position);
    if (versions.rules == nullptr) continue;
    std::vector<Position>& heads = versions.change.deciding_heads;
    heads.push_back(head_position(side));
    heads.push_back(head_position(root.branch(manifest::kMainIncarnation)));
    for (const manifest::Fork& fork : side->forks)
      heads.push_back(head_position(root.branch(fork.branch)));
  }
  return versions;
}

bool AssessedVersions::has_same_plan(const AssessedVersions& other) const {
  return change == other.change && writes == other.writes && checks == other.checks &&
         log_generation == other.log_generation && !layers.owner_before(other.layers) &&
         !other.layers.owner_before(layers);
}

Assessments::Cache::Place Assessments::find(Cache::Access& entries,
                                            const AssessedVersions& versions) {
  for (auto [at, end] = entries.by_key().equal_range(versions.number); at != end; ++at) {
    if (are_same_rules(at->second->value.versions.rules.get(), versions.rules.get()))
      return at->second;
  }
  return entries.end();
}

std::shared_ptr<const PlanVerdict> Assessments::verdict(const AssessedVersions& versions) {
  auto entries = kept_.access();
  const auto place = find(entries, versions);
  if (place == entries.end() || !place->value.versions.has_same_plan(versions)) return nullptr;
  return entries.use(place).verdict;
}

std::optional<std::uint64_t> Assessments::size(const AssessedVersions& versions) {
  auto entries = kept_.access();
  const auto place = find(entries, versions);
  if (place == entries.end() || place->value.versions.change != versions.change)
    return std::nullopt;
  return entries.use(place).size;
}

void Assessments::keep(const AssessedVersions& versions,
                       std::shared_ptr<const PlanVerdict> verdict) {
  renew({versions, std::nullopt, std::move(verdict)});
}

void Assessments::keep(const AssessedVersions& versions, std::uint64_t size) {
  renew({versions, size});
}

void Assessments::renew(Kept fresh) {
  auto entries = kept_.access();
  if (const auto place = find(entries, fresh.versions); place != entries.end()) {
    const Kept& old = place->value;
    if (!fresh.size && old.versions.change == fresh.versions.change) fresh.size = old.size;
    if (fresh.verdict == nullptr && old.versions.has_same_plan(fresh.versions))
      fresh.verdict = old.verdict;
    entries.erase(place);
  }
  std::uint64_t bytes = kAssessedPartBytes + (fresh.verdict ? bytes_of_verdict(*fresh.verdict) : 0);
  for (const review::Check& check : fresh.versions.checks) bytes += check.query.size();
  const std::uint64_t number = fresh.versions.number;
  entries.add(number, std::move(fresh), {bytes});
}

void Assessments::forget(std::uint64_t number) {
  auto entries = kept_.access();
  for (auto place = entries.find(number); place != entries.end(); place = entries.find(number))
    entries.erase(place);
}

}  // namespace braid::engine
