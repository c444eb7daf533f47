// SPDX-License-Identifier: Apache-2.0
#include "txn/migration/schema_operation.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/references.h"
#include "base/util/warnings.h"
#include "storage/schema/named_syntax.h"
#include "txn/commit/clone_state.h"
#include "txn/merge/foreseen_plan.h"
#include "txn/merge/merge_receipt.h"
#include "txn/merge/revision_commit.h"
#include "txn/migration/conversion.h"
#include "txn/migration/migration.h"
#include "txn/migration/schema_successor.h"

namespace braid::merge {
namespace {

constexpr std::size_t kViolationsListed = 10;

std::vector<std::string> dropped_named(const schema::Schema& before, const schema::Schema& after) {
  std::vector<std::string> headings;
  for (const schema::NamedDeclaration& declaration : before.document().named) {
    if (after.named(declaration.name) == nullptr && !declaration.is_plan())
      headings.push_back(schema::heading_of(declaration));
  }
  return headings;
}

struct PlannedMigration {
  SchemaPlan plan;
  PlannedCommit commit;
};

Result<PlannedMigration> plan_migration(const history::Store& store,
                                        const history::CommitView& target, std::string_view text) {
  PlannedMigration migration;
  BRAID_ASSIGN(const auto catalog, next_catalog(store, target, text));
  if (catalog == target.version().catalog) return migration;
  migration.plan.changes = schema::list_changes(target.image.schema(), catalog->schema());
  auto rows = std::make_shared<Migration>(store, target.image, catalog);
  rows->clear_outdated_vectors(target.version());
  const std::size_t listed_max =
      is_conversion_to(target, text) ? kMisfitsListed : kViolationsListed;
  BRAID_ASSIGN(const ViolationList violations, rows->check(migration.plan, listed_max));
  migration.plan.violation_count += violations.count;
  for (const Violation& one : violations.first) {
    if (migration.plan.violations.size() == listed_max) break;
    const bool is_of_node = one.kind == Violation::Kind::kCardinality;
    const std::string& type =
        is_of_node ? catalog->schema().from_type(*one.type.edge()).name : one.type_name();
    migration.plan.violations.push_back(
        {one.constraint, type, one.id, one.property(), one.message});
  }
  for (std::string& heading : dropped_named(target.image.schema(), catalog->schema()))
    migration.plan.dropped_data.push_back(std::move(heading));
  if (migration.plan.violation_count == 0)
    migration.commit = {.catalog = catalog, .migration = std::move(rows)};
  return migration;
}

Error violated(const SchemaPlan& plan) {
  const SchemaViolation& first = plan.violations.front();
  const bool is_added = std::ranges::any_of(plan.changes, [&](const SchemaChange& change) {
    return change.kind == SchemaChange::Kind::kAdd && change.type == first.type &&
           !first.property.empty() && change.property == first.property;
  });
  Error error =
      Error(ErrorCode::constraint_violation, "existing rows do not satisfy the new schema")
          .with("code", is_added ? "OG-MF-103" : "OG-MF-104")
          .with("constraint", first.constraint)
          .with("type", first.type)
          .with("id", first.id)
          .with("violations", plan.violation_count);
  for (std::size_t i = 0; i < std::min(plan.violations.size(), kViolationsListed); ++i) {
    const SchemaViolation& one = plan.violations[i];
    error = error.with(fmt::format("violation_{}", i + 1),
                       fmt::format("{} {}: {}", one.type, one.id, one.message));
  }
  return error.with(
      "remedy", is_added ? "give the property a default, as in `n: I32 = 0`, or add it as nullable"
                         : "update or delete these rows, then apply the schema again");
}

}  // namespace

Result<SchemaPlan> plan_schema(const history::Store& store, const history::CommitView& target,
                               std::string_view text) {
  BRAID_ASSIGN(PlannedMigration migration, plan_migration(store, target, text));
  return std::move(migration.plan);
}

Result<SchemaResult> apply_schema(const write::Writer& writer, std::string_view text,
                                  const SchemaOptions& options) {
  BRAID_ASSIGN(const write::Gateway gateway, writer.enter(write::Method::apply_schema, options));
  const history::Store store = history::with_budget(writer.store(), options.caller.get());
  std::vector<SchemaChange> planned;
  bool may_clear_vectors = false;
  const Planner plan =
      [&](const history::CommitView& target) -> Result<std::optional<PlannedCommit>> {
    const bool is_conversion = is_conversion_to(target, text);
    if (is_conversion && target.root->branches.role() != manifest::Role::kPlain)
      return commit::refusal_of_clone(*target.root, "convert a schemaless graph");
    if (is_conversion && !options.convert) {
      return Error(ErrorCode::unsupported, "the graph is schemaless, and this schema is typed")
          .with("remedy", "to convert the graph, use \"<@schema apply <convert>>\""_refs);
    }
    BRAID_ASSIGN(PlannedMigration migration, plan_migration(store, target, text));
    if (!migration.plan.violations.empty()) return violated(migration.plan);
    if (!migration.plan.dropped_data.empty() && !options.allow_drop) {
      const std::string& first = migration.plan.dropped_data.front();
      if (first.starts_with("index ") || first.starts_with("constraint ")) {
        return Error(ErrorCode::confirmation_required,
                     fmt::format("the new schema drops {}",
                                 fmt::join(migration.plan.dropped_data, ", ")))
            .with("remedy",
                  "to keep an index or constraint, copy its line from `<@schema show>`"_refs);
      }
      if (is_conversion) {
        return Error(ErrorCode::confirmation_required,
                     fmt::format("the conversion drops {}",
                                 fmt::join(migration.plan.dropped_data, ", ")))
            .with("remedy", "start from the schema that \"<@schema propose>\" prints"_refs);
      }
      const bool is_node = target.image.schema().node_type(first) != nullptr;
      return Error(ErrorCode::confirmation_required,
                   fmt::format("the new schema drops {} with the data in it",
                               fmt::join(migration.plan.dropped_data, ", ")))
          .with("code", first.find('.') != std::string::npos ? "OG-DS-104"
                        : is_node                            ? "OG-DS-102"
                                                             : "OG-DS-103")
          .with("remedy",
                "if you meant to rename it, add @rename_from(\"OldName\") to the new declaration");
    }
    planned = std::move(migration.plan.changes);
    BRAID_TRY(foresee_schema(options, planned));
    may_clear_vectors =
        migration.commit.catalog != nullptr &&
        schema::ends_computation(target.image.schema(), migration.commit.catalog->schema());
    return std::optional(std::move(migration.commit));
  };
  // `allow_drop` is consent and not part of the request, so a retry may omit it.
  BRAID_ASSIGN(std::optional<Receipt> receipt,
               commit_revision(gateway, base::sha256({"schema apply\n", text}), options, plan));
  SchemaResult result{{}, *std::move(receipt)};
  if (may_clear_vectors && result.receipt.nodes_updated > 0) {
    result.warnings.push_back(base::note(
        "missing_vectors",
        "the vectors of the earlier text property or model are null; run <@embed>"_refs));
  }
  // Not Writer::root(), which fails once the graph is closing: the commit has succeeded.
  if (result.receipt.commit) {
    result.changes = result.receipt.position.value == commit::kUnassigned
                         ? std::move(planned)
                         : schema_changes_at(*writer.store().roots.get(), result.receipt.position);
  }
  return result;
}

Result<Receipt> change_models(const write::Writer& writer, const schema::ModelChoice& choose,
                              const WriteOptions& options) {
  BRAID_ASSIGN(const write::Gateway gateway, writer.enter(write::Method::apply_schema, options));
  const history::Store store = history::with_budget(writer.store(), options.caller.get());
  const Planner plan =
      [&](const history::CommitView& target) -> Result<std::optional<PlannedCommit>> {
    BRAID_ASSIGN(const auto changed, schema::with_models(target.version().catalog, choose));
    if (changed == target.version().catalog) return std::optional(PlannedCommit());
    BRAID_ASSIGN(schema::Catalog made,
                 changed->with_named({}, {}, target.root->catalogs->next_id()));
    const auto catalog = std::make_shared<const schema::Catalog>(std::move(made));
    auto rows = std::make_shared<Migration>(store, target.image, catalog);
    rows->clear_outdated_vectors(target.version());
    SchemaPlan unused;
    BRAID_ASSIGN(const ViolationList violations, rows->check(unused, 1));
    if (violations.count > 0)
      return Error(ErrorCode::constraint_violation, "the schema requires these vectors");
    return std::optional(PlannedCommit{.catalog = catalog, .migration = std::move(rows)});
  };
  BRAID_ASSIGN(std::optional<Receipt> receipt,
               commit_revision(gateway, base::sha256({"embed\n"}), options, plan));
  return *std::move(receipt);
}

}  // namespace braid::merge
