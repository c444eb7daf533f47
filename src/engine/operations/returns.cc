// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/returns.h"

#include "engine/operations/operation.h"
#include "engine/operations/results/shapes.h"

namespace braid::ops {
namespace returns {
namespace {

constexpr std::span<const Declaration> (*kResultFiles[])() = {
    statement_results, history_results, branch_results,
    store_results,     queue_results,   maintenance_results};

constexpr SharedShape kSharedShapes[] = {{"Receipt", kReceipt},
                                         {"DomainReceipt", kDomainReceipt},
                                         {"MutationReceipt", kMutationReceipt},
                                         {"ReviewReceipt", kReviewReceipt},
                                         {"Commit", kCommitInfo},
                                         {"TypeChange", kTypeChange},
                                         {"SchemaChange", kSchemaChange},
                                         {"RowName", kRowName},
                                         {"RowChange", kRowChange},
                                         {"RowDiff", kRowDiff},
                                         {"RowPairs", kRowPairs},
                                         {"Conflict", kConflict},
                                         {"CombinedProperty", kCombinedProperty},
                                         {"MergeReport", kMergeReport},
                                         {"MergeResult", kMergeResult},
                                         {"Finding", kFinding},
                                         {"Span", kSpan},
                                         {"PlanStep", kPlanStep},
                                         {"WorkItem", kWorkItem},
                                         {"WorkReceipt", kWorkReceipt},
                                         {"JobReceipt", kJobReceipt},
                                         {"Message", kMessage},
                                         {"ProjectionStatus", kProjectionStatus}};

}  // namespace

std::span<const Member> Shape::entries() const { return {first_, size_}; }

std::vector<Member> Shape::members() const {
  std::vector<Member> all;
  for (const Member& entry : entries()) {
    if (!entry.name.empty()) {
      all.push_back(entry);
      continue;
    }
    for (Member included : entry.shape.members()) {
      if (entry.type.is_optional) included.type = maybe(included.type);
      all.push_back(included);
    }
  }
  return all;
}

std::span<const SharedShape> shared_shapes() { return kSharedShapes; }

std::vector<Declaration> all_declarations() {
  std::vector<Declaration> all;
  for (const auto file : kResultFiles) {
    for (const Declaration& each : file()) all.push_back(each);
  }
  return all;
}

const Declaration* find_declaration(std::string_view operation) {
  for (const auto file : kResultFiles) {
    for (const Declaration& each : file()) {
      if (each.operation == operation) return &each;
    }
  }
  return nullptr;
}

}  // namespace returns

const returns::Declaration* Operation::result() const { return returns::find_declaration(name); }

}  // namespace braid::ops
