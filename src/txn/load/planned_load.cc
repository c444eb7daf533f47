// SPDX-License-Identifier: Apache-2.0
#include "txn/load/planned_load.h"

#include <algorithm>
#include <utility>

#include "storage/schema/parser.h"
#include "storage/table/conflict_terms.h"
#include "txn/commit/clone_state.h"
#include "txn/load/planned_facts.h"
#include "txn/load/refresh_load.h"
#include "txn/write/writer.h"

namespace braid::write {

Status read_plan(const LoadOptions& options, const schema::Schema& schema, PlannedRows& rows) {
  if (!options.plan.empty()) {
    BRAID_ASSIGN(const schema::Document given, schema::parse(options.plan));
    if (!given.declarations.empty() ||
        !std::ranges::all_of(given.named, &schema::NamedDeclaration::is_plan))
      return Error(ErrorCode::bad_request, "a plan has only load declarations")
          .with("field", "plan");
    rows.given = given.named;
  }
  return rows.follow(schema);
}

Result<table::IdBasis> id_basis_of(const Writer& writer, const manifest::Root& root) {
  BRAID_ASSIGN(auto first_names, commit::first_names_of(root));
  return table::IdBasis{writer.store().graph, std::move(first_names)};
}

Status PlannedAttempts::identify(const table::Image& image) {
  BRAID_TRY(settle_directions(rows_, image));
  if (rows_.refresh != nullptr) {
    BRAID_TRY(match_rows(rows_, image));
    BRAID_TRY(rows_.refresh->leave_out_erased(rows_, image));
    BRAID_TRY(rows_.refresh->resolve_endpoints(rows_, image));
    // The rows are checked next, which needs their endpoints.
    BRAID_TRY(rows_.refresh->survey(rows_, image));
    return rows_.refresh->borrow_endpoints(rows_, image);
  }
  if (!rows_.plan.empty() || !rows_.tables.empty()) BRAID_TRY(warn_of_unplanned(rows_, image));
  return is_active() ? match_rows(rows_, image) : Unit{};
}

Status PlannedAttempts::drop_derived() {
  const std::shared_ptr<table::DerivedEdges> earlier = std::exchange(derived_, nullptr);
  if (earlier == nullptr || earlier->first_ordinal >= rows_.rows.size()) return Unit{};
  std::vector<bool> is_derived(earlier->first_ordinal);
  is_derived.resize(rows_.rows.size(), true);
  return rows_.rows.remove(is_derived);
}

Result<std::shared_ptr<const table::DerivedEdges>> PlannedAttempts::derive(
    const table::Image& image) {
  if (rows_.refresh != nullptr) return derive_for_refresh(image);
  if (rows_.first_created)
    return std::make_shared<const table::DerivedEdges>(table::DerivedEdges{*rows_.first_created});
  if (std::exchange(is_repeated_, true) && (!rows_.tables.empty() || rows_.has_bindings)) {
    BRAID_TRY(drop_derived());
    BRAID_TRY(rows_.follow(image.schema()));
    BRAID_TRY(apply_keys(rows_, image));
    BRAID_TRY(match_rows(rows_, image));
  }
  reads_ = {};
  if (is_active()) {
    derived_ = std::make_shared<table::DerivedEdges>();
    BRAID_TRY(add_reference_edges(rows_, image, *derived_, reads_));
  }
  return std::shared_ptr<const table::DerivedEdges>(derived_);
}

// Nothing else writes to the source branch, so a second attempt has the same rows.
Result<std::shared_ptr<const table::DerivedEdges>> PlannedAttempts::derive_for_refresh(
    const table::Image& image) {
  if (!std::exchange(is_repeated_, true)) {
    derived_ = std::make_shared<table::DerivedEdges>();
    if (is_active()) BRAID_TRY(add_reference_edges(rows_, image, *derived_, reads_));
    BRAID_TRY(rows_.refresh->judge_losses(rows_, image, *derived_));
    BRAID_TRY(rows_.refresh->borrow_endpoints(rows_, image));
  }
  return std::shared_ptr<const table::DerivedEdges>(derived_);
}

table::Footprint PlannedAttempts::key_reads(const table::Image& image) const {
  table::Footprint reads;
  for (const std::string& label : rows_.keyed_labels) {
    const NodeKind* const kind = image.schema().bindings().find(label);
    if (kind == nullptr || rows_.refresh != nullptr) continue;
    const auto has_other_id = [kind](const table::RowImage& row) {
      const RowFields node(*kind->type, row);
      const std::string key = node.has_label(kind->label) ? node.key(*kind) : "";
      return !key.empty() && row.id != key && row.id != kind->prefix + key;
    };
    table::Predicate& read = reads.predicates.emplace_back(table::Predicate{
        kind->type->id,
        [has_other_id](auto rows) { return std::ranges::any_of(rows, has_other_id); }});
    if (kind->type->is_schemaless) read.terms.push_back({table::label_term(read.table, label)});
  }
  return reads;
}

Result<schema::NamedList> PlannedAttempts::plan_after(const schema::NamedList& stored) const {
  BRAID_ASSIGN(schema::NamedList all, schema::with_plan(stored, rows_.given));
  return with_facts(std::move(all), rows_);
}

Status PlannedAttempts::store(const Writer& writer, const table::Image& image,
                              const LoadSchema* grown, commit::PreparedChange& change) const {
  if (!reads_.predicates.empty() || (derived_ != nullptr && !derived_->removed.empty()))
    change.reliance = commit::Reliance::kAnyRow;
  if (grown == nullptr && (!may_extend_plan() || image.is_restricted())) return Unit{};
  BRAID_ASSIGN(const auto root, writer.root());
  if (grown != nullptr &&
      (!grown->has_free_ids(*root) || !root->catalogs->has(change.token.catalog)))
    return overtaken_load_schema();
  if (!root->catalogs->has(change.token.catalog)) return Unit{};  // the commit will fail
  const schema::Catalog& previous = *root->catalogs->at(change.token.catalog)->catalog;
  BRAID_ASSIGN(const auto next, catalog_after(*root, previous, grown));
  if (next == nullptr) return Unit{};
  change.newest_catalog = root->catalogs->newest();
  return set_catalog(change, *next, previous);
}

bool PlannedAttempts::may_extend_plan() const {
  return !rows_.given.empty() || !rows_.new_units.empty() || !rows_.changed_directions.empty() ||
         !rows_.confirmed_edges.empty();
}

Result<std::shared_ptr<const schema::Catalog>> PlannedAttempts::catalog_after(
    const manifest::Root& root, const schema::Catalog& previous, const LoadSchema* grown) const {
  if (grown == nullptr && !may_extend_plan()) return std::shared_ptr<const schema::Catalog>();
  const schema::Catalog& types = grown != nullptr ? *grown->catalog() : previous;
  const schema::NamedList& stored = types.schema().document().named;
  BRAID_ASSIGN(const schema::NamedList all, plan_after(stored));
  if (grown == nullptr && all == stored) return std::shared_ptr<const schema::Catalog>();
  BRAID_ASSIGN(schema::Catalog next,
               types.with_named(all, std::max(types.next_id(), root.catalogs->next_id())));
  return std::make_shared<const schema::Catalog>(std::move(next));
}

}  // namespace braid::write
