// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/row_sight.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>

#include "storage/schema/load_declaration.h"
#include "storage/table/row_filter.h"
#include "storage/table/schema_version.h"
#include "txn/history/ancestry.h"

namespace braid::merge {
namespace {

Error refusal_of_proposer(const char* message) {
  return Error(ErrorCode::denied, message)
      .with("reason", "row_rules")
      .with("remedy", "have an actor that may see all rows take this step");
}

// It is the same for every cause, so that it reveals one bit.
Error involves_hidden_row() {
  return refusal_of_proposer("this step involves a row that row rules hide from the actor");
}

Status require_same_schema(const schema::Schema& one, const schema::Schema& other) {
  if (one.is_schemaless() == other.is_schemaless() &&
      (schema::list_changes(one, other).empty() || schema::differ_only_in_plans(one, other)))
    return Unit{};
  return refusal_of_proposer("an actor with row rules cannot plan a change of the schema");
}

Status require_shown(const table::Image& image, TableId table, const std::string& id) {
  BRAID_ASSIGN(const bool is_hidden, image.hides(table, id));
  return is_hidden ? Status(involves_hidden_row()) : Unit{};
}

/// For a row that is not stored. It does not test the endpoints of an edge.
Status require_passing(const table::Image& image, TableId table, const table::RowImage& row) {
  const table::RowFilter::Row tested{&row};
  BRAID_ASSIGN(const std::vector<bool> passed, image.filter()->test(image, table, {&tested, 1}));
  return passed.front() ? Status(Unit{}) : involves_hidden_row();
}

/// A table of one version of the base, for a table of the proposal.
struct BaseOfProposal {
  const MergeInput* input = nullptr;
  schema::TypeRef type;
  schema::Pairing properties = {};

  Result<bool> differs_from(schema::TypeRef own, const std::string& id, const MaybeRow& row) const {
    BRAID_ASSIGN(const MaybeRow was,
                 type ? input->row(type->id, id) : Result<MaybeRow>(MaybeRow()));
    if (!was || !row) return was.has_value() != row.has_value();
    return history::compare_rows({type, &*was}, {own, &*row}, properties).has_value();
  }
};

Status check_amended_row(const table::Image& seen, schema::TypeRef type, const std::string& id,
                         const MaybeRow& after) {
  BRAID_TRY(require_shown(seen, type->id, id));
  if (!after) return Unit{};
  BRAID_TRY(require_passing(seen, type->id, *after));
  if (!type.is_edge) return Unit{};
  BRAID_TRY(require_shown(seen, seen.schema().from_type(*type.edge()).id, after->src));
  return require_shown(seen, seen.schema().to_type(*type.edge()).id, after->dst);
}

/// It includes the withheld rows, so that a change to one can be discarded.
table::Image judged_by_own_values(const history::Store& store, const history::CommitView& view) {
  history::Store seen = store;
  seen.rows = store.proposer.rows;
  return view.image.restricted(store.row_filter(seen, view.version()));
}

}  // namespace

history::CommitView proposers_view(const history::Store& store, history::CommitView view) {
  if (store.proposer.rows == nullptr) return view;
  const Position head = view.branch.head ? view.branch.head->position : Position{};
  const table::Image judged = judged_by_own_values(store, view);
  view.image = judged.restricted(judged.filter()->for_image(judged.whole(), head, store.budget));
  return view;
}

RowSight::RowSight(const history::Store& store, const MergeInputs& inputs, bool withholds)
    : store_(store), inputs_(inputs), own_(store.proposer.is_ours ? kOurs : kTheirs) {
  if (store.proposer.rows == nullptr) return;
  changes_.emplace(store, *inputs.ours->commits().front()->root);
  BaseVersions all = inputs.bases;
  all.insert(all.end(), {inputs.ours, inputs.theirs});
  for (const MergeInput* const input : all) {
    for (const history::CommitView* const commit : input->commits()) {
      versions_.push_back(withholds ? proposers_view(store, *commit).image
                                    : judged_by_own_values(store, *commit));
    }
  }
}

bool RowSight::may_hide(Side side, schema::TypeRef type) const {
  return std::ranges::any_of(versions_, [&](const table::Image& image) {
    const auto own = changes_->counterpart(image.schema(), inputs_.of(side).schema(), type);
    return own && image.may_hide(own->id);
  });
}

Result<bool> RowSight::hides(Side side, schema::TypeRef type, const std::string& id) const {
  for (const table::Image& image : versions_) {
    const auto own = changes_->counterpart(image.schema(), inputs_.of(side).schema(), type);
    if (!own) continue;
    BRAID_ASSIGN(const bool is_hidden, image.hides(own->id, id));
    if (is_hidden) return true;
  }
  return false;
}

Result<bool> RowSight::hides(const MergedTable& table, const std::string& id) const {
  for (const Side side : {kOurs, kTheirs, kBase}) {
    if (const schema::TypeRef type = table.slot().types[side]) return hides(side, type, id);
  }
  return is_restricted();
}

Status RowSight::require(Side side, schema::TypeRef type, const std::string& id) const {
  BRAID_ASSIGN(const bool is_hidden, hides(side, type, id));
  return is_hidden ? Status(involves_hidden_row()) : Unit{};
}

Status RowSight::require(const MergedTable& table, const std::string& id) const {
  BRAID_ASSIGN(const bool is_hidden, hides(table, id));
  return is_hidden ? Status(involves_hidden_row()) : Unit{};
}

Status RowSight::require(TableId table, const std::string& id) const {
  for (const table::Image& image : versions_) {
    if (table::type_of(image.schema(), table) != nullptr)
      BRAID_TRY(require_shown(image, table, id));
  }
  return Unit{};
}

Status RowSight::check_proposal() const {
  if (!is_restricted()) return Unit{};
  const schema::Schema& types = inputs_.of(own_).schema();
  for (const MergeInput* const base : inputs_.bases)
    BRAID_TRY(require_same_schema(base->schema(), types));
  for (const schema::TypeRef type : schema::types_of(types)) {
    if (may_hide(own_, type)) BRAID_TRY(check_changed_rows(type));
  }
  return Unit{};
}

Status RowSight::check_changed_rows(schema::TypeRef type) const {
  const MergeInput& own = inputs_.of(own_);
  std::vector<BaseOfProposal> bases;
  for (const MergeInput* const input : inputs_.bases) {
    const schema::TypeRef was = changes_->counterpart(input->schema(), own.schema(), type);
    bases.push_back({input, was});
    if (was) bases.back().properties = schema::pair_properties(*was.record, *type.record);
  }
  BRAID_ASSIGN(history::IdMerge ids, changes_->candidates(inputs_, own_, type));
  return visit_ids(store_, ids, [&](const std::string& id) -> Status {
    BRAID_ASSIGN(const MaybeRow row, own.row(type->id, id));
    bool is_changed = false;
    for (const BaseOfProposal& base : bases) {
      BRAID_ASSIGN(const bool differs, base.differs_from(type, id, row));
      is_changed = is_changed || differs;
    }
    if (!is_changed) return Unit{};
    BRAID_TRY(require(own_, type, id));
    if (!row || !type.is_edge) return Unit{};
    BRAID_TRY(require(own_, {&own.schema().from_type(*type.edge()), false}, row->src));
    return require(own_, {&own.schema().to_type(*type.edge()), false}, row->dst);
  });
}

Status RowSight::check_result(const schema::Schema& merged, const MergedTables& tables,
                              const MergedRow& row_of) const {
  if (!is_restricted()) return Unit{};
  BRAID_TRY(require_same_schema(inputs_.of(opposite(own_)).schema(), merged));
  for (const auto& [id, table] : tables) {
    if (table.slot().types[kOurs] && table.slot().types[kTheirs])
      BRAID_TRY(check_combined_rows(table, row_of));
  }
  return Unit{};
}

Status RowSight::check_combined_rows(const MergedTable& table, const MergedRow& row_of) const {
  const schema::TypeRef type = table.slot().types[opposite(own_)];
  const table::Image target =
      proposers_view(store_, *inputs_.of(opposite(own_)).commits().front()).image;
  if (!target.filter()->has_rules(type->id)) return Unit{};
  BRAID_ASSIGN(history::IdMerge ids, changes_->candidates(inputs_, own_, table.slot().types[own_]));
  return visit_ids(store_, ids, [&](const std::string& id) -> Status {
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
    if (!rows[kOurs] || !rows[kTheirs] || rows[own_] == rows[kBase]) return Unit{};
    BRAID_ASSIGN(MaybeRow row, row_of(table.type()->id, id));
    if (!row) return Unit{};
    return require_passing(target, type->id,
                           table::convert_row(*std::move(row), *table.type().record, *type.record));
  });
}

Result<std::vector<TypeChange>> RowSight::visible_totals(const MergedTables& tables,
                                                         const MergedRow& row_of) const {
  std::deque<CommitInput> views;
  const auto seen_input = [&](const history::CommitView* commit) {
    return &views.emplace_back(proposers_view(store_, *commit));
  };
  MergeInputs seen{{},
                   seen_input(inputs_.ours->commits().front()),
                   seen_input(inputs_.theirs->commits().front())};
  for (const MergeInput* const base : inputs_.bases) {
    for (const history::CommitView* const commit : base->commits())
      seen.bases.push_back(seen_input(commit));
  }
  // Its candidates include the edges of the nodes that the target has hidden or revealed.
  SideChanges changes(store_, *inputs_.ours->commits().front()->root);
  ChangeSummary summary;
  for (const auto& [table_id, table] : tables) {
    BRAID_ASSIGN(history::IdMerge ids,
                 changes.candidates(seen, kTheirs, table.slot().types[kTheirs]));
    BRAID_ASSIGN(history::IdMerge own,
                 changes_->candidates(inputs_, kOurs, table.slot().types[kOurs]));
    const auto own_ids = std::make_shared<history::ChargedIds>(store_);
    BRAID_TRY(visit_ids(store_, own, [&](const std::string& id) { return own_ids->insert(id); }));
    ids.add(0, own_ids);
    BRAID_TRY(count_visible(table, ids, seen, row_of, summary));
  }
  return std::move(summary).finish().totals;
}

Status RowSight::count_visible(const MergedTable& table, history::IdMerge& ids,
                               const MergeInputs& seen, const MergedRow& row_of,
                               ChangeSummary& summary) const {
  const Sides<schema::TypeRef>& types = table.slot().types;
  return visit_ids(store_, ids, [&](const std::string& id) -> Status {
    std::optional<table::StoredRow> before;
    if (types[kOurs]) {
      BRAID_ASSIGN(before, seen.ours->image()->row(types[kOurs]->id, id));
      if (before) before->row = *table.project(kOurs, &before->row, {});
    }
    BRAID_ASSIGN(const bool is_hidden, types[kTheirs]
                                           ? seen.theirs->image()->hides(types[kTheirs]->id, id)
                                           : Result<bool>(false));
    BRAID_ASSIGN(MaybeRow after,
                 is_hidden ? Result<MaybeRow>(MaybeRow()) : row_of(table.type()->id, id));
    if (before ? after != before->row : after.has_value())
      summary.add(table.type(), before, std::move(after));
    return Unit{};
  });
}

Status RowSight::check_conflicts(const MergeResult& result, const MergedTables& tables,
                                 const std::map<std::size_t, TableId>& tables_of_conflicts) const {
  if (!is_restricted()) return Unit{};
  if (result.unlisted_conflicts > 0) return involves_hidden_row();
  for (std::size_t i = 0; i < result.conflicts.size(); ++i) {
    if (result.conflicts[i].kind == MergeConflict::Kind::kSchemaConflict) continue;
    const auto table = tables_of_conflicts.find(i);
    if (table == tables_of_conflicts.end()) return involves_hidden_row();  // it may
    BRAID_TRY(store_.step_row());
    BRAID_TRY(check_conflict(result.conflicts[i], tables.at(table->second), tables));
  }
  return Unit{};
}

Status RowSight::check_conflict(const MergeConflict& conflict, const MergedTable& table,
                                const MergedTables& tables) const {
  if (conflict.kind == MergeConflict::Kind::kCardinalityViolation)
    return check_counted_edges(conflict.row, table, tables);
  BRAID_TRY(require(table, conflict.row));
  if (conflict.kind != MergeConflict::Kind::kUniqueViolation) return Unit{};
  for (const Value* const tuples : {&conflict.base, &conflict.ours, &conflict.theirs}) {
    for (const std::string& id : tuples->as<Value::Object>()->names) BRAID_TRY(require(table, id));
  }
  return Unit{};
}

Status RowSight::check_counted_edges(const std::string& node, const MergedTable& counted,
                                     const MergedTables& tables) const {
  for (const Side side : {kOurs, kTheirs}) {
    if (const schema::TypeRef type = counted.slot().types[side])
      BRAID_TRY(require(side, {&inputs_.of(side).schema().from_type(*type.edge()), false}, node));
  }
  for (const auto& [table_id, table] : tables) {
    if (!table.type().is_edge || table.type()->name != counted.type()->name ||
        table.type().edge()->from != counted.type().edge()->from)
      continue;
    for (const Side side : {kBase, kOurs, kTheirs}) {
      BRAID_ASSIGN(const auto ids, table.edges_from(side, node));
      for (const std::string& id : ids) BRAID_TRY(require(table, id));
    }
  }
  return Unit{};
}

Status check_proposal(const history::Store& store, const history::CommitView& source,
                      const manifest::Branch& target_branch, const history::CommitView* target) {
  if (store.proposer.rows == nullptr) return Unit{};
  BRAID_ASSERT(target == nullptr || !store.proposer.is_ours);
  BRAID_ASSIGN(const auto found,
               history::merge_bases(store, target_branch.head, source.branch.head));
  std::vector<history::Revision> commits(found.begin(), found.end());
  if (commits.empty()) commits.emplace_back();
  const CommitInput theirs(source);
  const CommitInput ours(target != nullptr ? *target : source);
  std::deque<CommitInput> bases;
  MergeInputs inputs{{}, &ours, &theirs};
  for (const history::Revision& commit : commits) {
    BRAID_ASSIGN(history::CommitView view, history::view_of(store, *source.root, commit));
    inputs.bases.push_back(&bases.emplace_back(std::move(view)));
  }
  return RowSight(store, inputs, target != nullptr).check_proposal();
}

Status check_amendment(const history::CommitView& source, Draft& draft,
                       std::span<const Violation> violations) {
  const table::Image seen = proposers_view(draft.store(), source).image;
  if (!seen.is_restricted()) return Unit{};
  const table::Image judged = judged_by_own_values(draft.store(), source);
  for (const schema::TypeRef type : schema::types_of(draft.schema())) {
    for (const auto& [id, row] : draft.rows(type->id)) {
      BRAID_TRY(draft.store().step_row());
      if (row.is_changed()) BRAID_TRY(check_amended_row(judged, type, id, row.after));
    }
  }
  for (const Violation& violation : violations) {
    if (violation.kind != Violation::Kind::kCardinality)
      BRAID_TRY(require_shown(seen, violation.type->id, violation.id));
    for (const std::string& id : violation.rows)
      BRAID_TRY(require_shown(seen, violation.type->id, id));
    for (const auto& [table, id] : violation.edges) BRAID_TRY(require_shown(seen, table, id));
  }
  return Unit{};
}

}  // namespace braid::merge
