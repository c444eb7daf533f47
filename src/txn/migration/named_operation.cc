// SPDX-License-Identifier: Apache-2.0
#include "txn/migration/named_operation.h"

#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "storage/schema/named_syntax.h"
#include "txn/merge/revision_commit.h"
#include "txn/migration/migration.h"

namespace braid::merge {
namespace {

Error creation_failed(const ViolationList& list) {
  const std::vector<Violation>& violations = list.first;
  const Violation& first = violations.front();
  const schema::NamedDeclaration* const broken = first.declaration;
  Error error = Error(ErrorCode::constraint_violation,
                      "existing rows do not satisfy the " +
                          (broken != nullptr ? schema::heading_of(*broken) : "schema"))
                    .with("reason", "ConstraintCreationFailed")
                    .with("constraint", first.constraint)
                    .with("type", first.type_name())
                    .with("field", first.property())
                    .with("id", first.id)
                    .with("violations", list.count);
  if (broken != nullptr) error = error.with("name", broken->name);
  for (std::size_t i = 0; i < violations.size(); ++i) {
    const Violation& one = violations[i];
    error = error.with(fmt::format("violation_{}", i + 1),
                       fmt::format("{} {}: {}", one.type_name(), one.id, one.message));
  }
  return error.with("remedy", "update or delete these rows, then create the constraint again");
}

Result<PlannedCommit> plan_named(const history::Store& store, const history::CommitView& target,
                                 const schema::Document& document) {
  const schema::Catalog& current = *target.version().catalog;
  if (document.named == current.schema().document().named) return PlannedCommit();
  BRAID_ASSIGN(schema::Catalog made,
               current.with_named(document.named, target.root->catalogs->next_id()));
  BRAID_ASSIGN(const auto catalog,
               with_inherited_models(target.version(),
                                     std::make_shared<const schema::Catalog>(std::move(made))));
  constexpr std::size_t kListedMax = 10;
  auto migration = std::make_shared<Migration>(store, target.image, catalog);
  migration->clear_outdated_vectors(target.version());
  SchemaPlan unused;
  BRAID_ASSIGN(const ViolationList violations, migration->check(unused, kListedMax));
  if (violations.count > 0) return creation_failed(violations);
  return PlannedCommit{.catalog = catalog, .migration = std::move(migration)};
}

}  // namespace

StatementCounts count_named_changes(const schema::Document& before, const schema::Document& after) {
  StatementCounts counts;
  const auto difference = before.named.difference_to(after.named);
  std::vector<schema::NamedDeclaration> dropped;
  dropped.reserve(difference.erased.size());
  for (const std::size_t position : difference.erased) dropped.push_back(before.named[position]);
  for (std::size_t i = difference.kept; i < after.named.size(); ++i) {
    const schema::NamedDeclaration& one = after.named[i];
    if (std::erase(dropped, one) == 0 && !one.is_plan())
      ++(one.is_constraint() ? counts.constraints_added : counts.indexes_added);
  }
  // An edit changes a plan only to drop its key.
  for (const schema::NamedDeclaration& one : dropped)
    ++(one.is_constraint() || one.is_plan() ? counts.constraints_removed : counts.indexes_removed);
  return counts;
}

Result<StatementResult> commit_named_edits(const write::Gateway& gateway,
                                           const history::Store& store,
                                           std::span<const schema::NamedEdit> edits,
                                           const base::Digest& request, const WriteOptions& options,
                                           const ReadsCheck& check_reads) {
  StatementResult result;
  const Planner plan =
      [&](const history::CommitView& target) -> Result<std::optional<PlannedCommit>> {
    BRAID_ASSIGN(table::Footprint reads,
                 check_reads ? check_reads(target) : Result<table::Footprint>(table::Footprint()));
    schema::Document document = target.image.schema().document();
    BRAID_ASSIGN(result.returned.warnings,
                 schema::apply_edits(target.image.schema(), document, edits));
    result.returned.counts = count_named_changes(target.image.schema().document(), document);
    BRAID_ASSIGN(PlannedCommit planned, plan_named(store, target, document));
    planned.rows.built.footprint.add(std::move(reads));
    return std::optional(std::move(planned));
  };
  BRAID_ASSIGN(std::optional<Receipt> receipt, commit_revision(gateway, request, options, plan));
  BRAID_ASSERT(receipt.has_value());
  result.receipt = *std::move(receipt);
  if (result.receipt.replayed) result.returned.counts = {};
  return result;
}

}  // namespace braid::merge
