// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/multi_graph/draft.h"

#include <algorithm>
#include <utility>

#include "engine/core/request_vectors.h"
#include "engine/core/row_edits.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/front_end.h"
#include "engine/statements/multi_graph/site.h"
#include "engine/statements/query_run.h"
#include "engine/statements/script.h"
#include "engine/statements/statement_write.h"
#include "engine/statements/stored_rows.h"
#include "storage/table/kept_keys.h"
#include "storage/table/large_values.h"
#include "txn/commit/hold.h"
#include "txn/domain/multi_graph/multi_graph_domain.h"
#include "txn/write/embedded_write.h"

namespace braid::engine {
namespace {

/// Turns changes to `image` into those that reverse them.
Status reverse_changes(table::ChangeSet& changes, const table::Image& image) {
  using Kind = table::ChangeKind;
  for (table::HashPart& part : changes.hash_parts) {
    const base::Hash128 added = std::exchange(part.delta, {});
    part.delta -= added;
  }
  for (table::TableChanges& changed : changes.tables) {
    for (table::RowChange& change : changed.rows) {
      BRAID_ASSIGN(auto before, image.row(changed.table, change.row.id));
      if (before) {
        change.kind = change.kind == Kind::remove ? Kind::insert : Kind::update;
        change.row = std::move(before->row);
      } else {
        change.kind = Kind::remove;
        std::ranges::fill(change.row.values, Value());
      }
      change.previous = Position{change.kind == Kind::insert ? 0U : 1U};  // Site::step() sets it
    }
  }
  return Unit{};
}

}  // namespace

Draft::Draft(std::string participant, std::shared_ptr<const SnapshotCore> base, MutateOptions given)
    : name_(std::move(participant)),
      snapshot_(std::move(base)),
      options_(std::move(given)),
      area_(*snapshot_) {}

Status Draft::stage(write::WriteRequest::Plan plan,
                    const std::shared_ptr<embedding::VectorTable>& vectors) {
  BRAID_TRY(area_.stage_rows(write::fetching_vectors(std::move(plan.build), vectors)));
  if (plan.domain_reads != nullptr) area_.domain_reads()->add(std::move(*plan.domain_reads));
  return Unit{};
}

Status Draft::stage(const write::WriteRequest& request) {
  BRAID_ASSIGN(auto plan, request.plan(snapshot_->catalog()));
  return stage(std::move(plan), request.vectors);
}

Result<QueryResult> Draft::run(const multi_graph::Statement& statement) {
  if (!statement.operations.empty()) {
    BRAID_ASSIGN(const write::Writer* const writer, core().writer());
    BRAID_TRY(stage(apply_request(core(), *writer, statement.operations, options_.caller.get())));
    return QueryResult{};
  }
  const Language usual =
      snapshot_->image().schema().is_schemaless() ? Language::kCypher : Language::kGq;
  BRAID_ASSIGN(const Script script,
               Script::of({statement.text, statement.name, statement.language, usual},
                          statement.parameters));
  BRAID_ASSIGN(const QueryText query, script.only());
  auto rows = run_text(query, statement);
  if (!rows) return script.placed(rows.error(), 0);
  return rows;
}

Result<QueryResult> Draft::run_text(const QueryText& query,
                                    const multi_graph::Statement& statement) {
  if (uses_front_end(query.language))
    return Error(ErrorCode::unsupported, "a multi-graph transaction takes .gq, Cypher or SPARQL");
  if (is_branch_statement(query.text, query.language))
    return Error(ErrorCode::unsupported, "a branch statement cannot be part of a transaction");
  BRAID_ASSIGN(const auto compiled, queries_of(core()).compile(query, snapshot_->catalog()));
  const auto returned = std::make_shared<QueryResult>();
  if (!compiled->is_query()) {
    BRAID_TRY(stage(mutation_request(core(), query, statement.parameters, options_, returned)));
  } else if (compiled->statement().mode == algebra::Statement::Mode::explain) {
    BRAID_ASSIGN(*returned, collect_query(*snapshot_, query, statement.parameters, {}));
    returned->warnings.clear();  // they do not know the staged rows
    return std::move(*returned);
  } else {
    // Planned like a write, so that it records what it reads.
    const auto vectors = make_vector_table(core(), request_for_write(core(), options_).limits);
    BRAID_ASSIGN(auto plan, plan_statement(core(), compiled, statement.parameters, options_,
                                           returned, vectors));
    BRAID_TRY(stage(std::move(plan), vectors));
  }
  return std::move(*returned);
}

Result<multi_graph::Images> Draft::finish() {
  BRAID_ASSIGN(table::BuiltChanges built, area_.net_changes());
  tables_ = commit::tables_used(built);
  footprint_ = std::move(built.footprint);
  multi_graph::Images images;
  if (built.changes.empty()) return images;
  const table::Image& image = snapshot_->image().whole();
  table::forget_kept_keys(built.changes);  // the rows are reversed below
  table::finish_footprint(built, image, commit::principal_of(core().graph(), options_.actor),
                          options_.purpose);
  images.marks = std::move(built.marks);
  images.counts = built.counts;
  for (table::TableChanges& changed : built.changes.tables) {
    for (table::RowChange& change : changed.rows) BRAID_TRY(table::load_values(change.row));
  }
  images.after = table::encode(built.changes, image.schema()).bytes;
  BRAID_TRY(reverse_changes(built.changes, image));
  images.before = table::encode(built.changes, image.schema()).bytes;
  return images;
}

Status Draft::prepare(const multi_graph::Entry& entry, std::string images) const {
  const BranchIncarnation branch = snapshot_->branch().incarnation;
  const DomainRequest operation = domain::multi_graph_step(
      "prepare", branch, entry, commit::encode(commit::Hold{entry.id, 0, branch, tables_}),
      std::move(images));
  write::WriteRequest request;
  request.method = write::Method::apply;
  request.digest = entry.request_digest;
  request.operations = {&operation, 1};
  request.snapshot = {snapshot_, &snapshot_->root()};
  const auto build = [this](const table::Image&) -> Result<table::BuiltChanges> {
    table::BuiltChanges reads;
    reads.footprint = footprint_;
    reads.footprint.has_declarations = true;  // the sequencer does not see the rows yet
    return reads;
  };
  request.plan = [&](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
    write::WriteRequest::Plan plan{build, write::WhenTouched::kRefused, area_.domain_reads()};
    plan.returned = [this] {
      return returned_section(returned_, options_.caller.get(), *area_.domain_reads(),
                              RowVersions::kAny);
    };
    return plan;
  };
  MutateOptions own = options_;
  own.key = child_key(entry, "prepare");
  // The caller's policy and row rules were applied to the statements. The gateway asks the policy
  // only about a first fence.
  if (own.caller != nullptr)
    own.caller = std::make_shared<Caller>(
        Caller{.authorise = own.caller->authorise, .nonce = own.caller->nonce});
  const Result<Receipt> prepared = core().write(request, own);
  if (prepared) return Unit{};
  return write::with_conflicting_type(prepared.error(), snapshot_->image()).with("graph", name_);
}

}  // namespace braid::engine
