// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/conditions.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "storage/schema/named_rules.h"
#include "storage/table/conflict_terms.h"
#include "txn/commit/fences.h"

namespace braid::commit {
namespace {

Status check_version(const ExpectedVersion& expected, const manifest::Branch& branch) {
  using Kind = ExpectedVersion::Kind;
  if (expected.kind == Kind::native) {
    return Error(ErrorCode::unsupported, "a branch has no native version");
  }
  if (expected.kind == Kind::unversioned || expected.version == branch.version.value) return Unit{};
  return Error(ErrorCode::stale_version, "the branch is at another version")
      .with("expected", expected.version)
      .with("actual", branch.version.value);
}

Status check_head(const std::optional<CommitId>& expected, const manifest::Branch& branch) {
  if (!expected || (branch.head && branch.head->id == *expected)) return Unit{};
  return Error(ErrorCode::precondition_failed, "the branch's head is another commit")
      .with("expected", expected->to_string())
      .with("actual", branch.head ? branch.head->id.to_string() : "none");
}

bool writes_label(const PreparedChange& change, const schema::Schema& schema, bool is_edge,
                  const std::string& label) {
  const auto& labels = change.built.terms.labels;
  return std::ranges::any_of(
      schema::tables_with_label(schema, is_edge, label), [&](const auto* type) {
        const auto is_table = [type](const auto& written) { return written.table == type->id; };
        return (std::ranges::any_of(change.built.changes.tables, is_table) ||
                std::ranges::any_of(change.staged_tables, is_table)) &&
               (!type->is_schemaless || !labels ||
                labels->contains(table::label_term(type->id, label)));
      });
}

/// Whether the change would have been built in the same way under the later schema.
bool is_unconcerned(const PreparedChange& change, const schema::Schema& earlier,
                    const schema::Schema& later) {
  using Kind = schema::NamedDeclaration::Kind;
  if (!earlier.shares_types_with(later) || change.revision.catalog || change.revision.merge ||
      !change.revision.joined.empty() || change.built.footprint.has_declarations)
    return false;
  const auto difference = earlier.document().named.difference_to(later.document().named);
  for (const std::size_t position : difference.erased) {
    // The keys of the other unique constraints move, and a search may have used the index.
    const schema::NamedDeclaration& dropped = earlier.document().named[position];
    if (dropped.is_plan()) continue;
    if (dropped.is_unique() || dropped.kind == Kind::merge || dropped.kind >= Kind::fulltext)
      return false;
  }
  for (std::size_t i = difference.kept; i < later.document().named.size(); ++i) {
    const schema::NamedDeclaration& added = later.document().named[i];
    if (added.kind == Kind::merge) return false;
    const bool is_index = !added.is_constraint() && !added.is_plan();
    if (is_index && (later.is_schemaless() || added.kind > Kind::text)) continue;
    if (writes_label(change, earlier, added.is_edge, added.labels.front())) return false;
  }
  return true;
}

}  // namespace

manifest::StoredFence fence_of(const MutationBatch& batch) {
  if (batch.placement_epoch == 0) return {};
  return {batch.placement_epoch, batch.fencing_token.value_or("")};
}

std::string fence_text(const manifest::StoredFence& fence) {
  return fence.epoch == 0 ? "none" : fmt::format("{}:{}", fence.epoch, fence.token);
}

Status check_fence(const MutationBatch& batch, const manifest::Branch& branch) {
  const manifest::StoredFence fence = fence_of(batch);
  if (!(fence < branch.fence)) return Unit{};  // C16
  return Error(ErrorCode::stale_fence, "a writer with a higher fence has taken the branch over")
      .with("branch", branch.name)
      .with("expected", fence_text(fence))
      .with("actual", fence_text(branch.fence))
      .with("remedy",
            "stop writing, or pass your fence if you own the branch; an administrator can remove a "
            "fence with \"<@fence clear>\""_refs);
}

Status check_conditions(const MutationBatch& batch, const std::optional<CommitId>& if_commit,
                        const manifest::Branch& branch) {
  BRAID_TRY(check_fence(batch, branch));
  BRAID_TRY(check_first_fence(batch, branch));
  BRAID_TRY(check_version(batch.expected_version, branch));
  return check_head(if_commit, branch);
}

Status check_conditions(const PreparedChange& change, const manifest::BranchMap& branches) {
  const manifest::Branch* const branch = branches.find(change.token.branch);
  if (branch == nullptr || branch->name != change.batch.scope.name) {
    return Error(ErrorCode::not_found, "the branch is not there any more")
        .with("branch", change.batch.scope.name);
  }
  return check_conditions(change.batch, change.if_commit, *branch);
}

bool has_stale_schema(const PreparedChange& change, const manifest::BranchMap& branches,
                      const manifest::Catalogs& catalogs) {
  if (change.catalog != nullptr && change.newest_catalog != catalogs.newest()) return true;  // C25
  const manifest::Branch* const branch = branches.find(change.token.branch);
  // A deleted branch may have changed its schema first.
  if (branch == nullptr) return catalogs.newest() > change.token.based_on;
  if (branch->catalog == change.token.catalog) return false;
  return !catalogs.has(change.token.catalog) ||
         !is_unconcerned(change, catalogs.schema_at(change.token.catalog),
                         catalogs.schema_at(branch->catalog));
}

bool raises_fence(const MutationBatch& batch, const manifest::Branch& branch) {
  return branch.fence < fence_of(batch);
}

bool advance_fence(manifest::BranchMap& branches, const MutationBatch& batch) {
  if (batch.scope.kind == ScopeKind::native) return true;  // it has no branch
  const manifest::Branch* const branch = branches.find(batch.scope.branch);
  if (branch == nullptr || !check_fence(batch, *branch)) return false;
  if (!raises_fence(batch, *branch)) return true;
  manifest::Branch fenced = *branch;
  fenced.fence = fence_of(batch);
  branches.put(std::move(fenced));
  return true;
}

}  // namespace braid::commit
