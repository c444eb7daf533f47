// SPDX-License-Identifier: Apache-2.0
#include "txn/revise/discard.h"

#include <array>
#include <map>
#include <set>
#include <utility>

#include "base/value/convert.h"
#include "storage/schema/default_value.h"
#include "storage/schema/schemaless.h"
#include "storage/table/embedded_vectors.h"
#include "txn/history/ancestry.h"
#include "txn/merge/constraint_resolver.h"
#include "txn/merge/merged_table.h"
#include "txn/merge/row_sight.h"
#include "txn/merge/row_text.h"
#include "txn/merge/violations.h"

namespace braid::merge {
namespace {

class Discarder {
 public:
  Discarder(Draft& draft, const table::Image& base, const review::Discard& what)
      : draft_(draft), base_(base), what_(what), types_(schema::types_of(draft.schema())) {
    const std::vector<schema::TypeRef> earlier = schema::types_of(base.schema());
    const schema::Pairing pairing = schema::pair_types(earlier, types_);
    for (std::size_t i = 0; i < types_.size(); ++i) {
      if (!pairing[i]) continue;
      const schema::TypeRef was = earlier[*pairing[i]];
      base_tables_[types_[i]->id] = {was->id,
                                     schema::pair_properties(*was.record, *types_[i].record)};
    }
  }

  Status run() {
    for (const RowName& name : what_.rows) {
      bool is_changed = false;
      for (const schema::TypeRef type : types_) {
        if (type.is_edge != name.is_edge || (!type->is_schemaless && type->name != name.type))
          continue;
        BRAID_ASSIGN(const bool differs, restore(type, name.id));
        is_changed = is_changed || differs;
      }
      if (!is_changed) return unchanged("this row").with("type", name.type).with("id", name.id);
    }
    for (const std::string& property : what_.properties) {
      if (!restored_.contains(property))
        return unchanged("this property in these rows").with("field", property);
    }
    // Only now is it known which nodes exist.
    const schema::Schema& types = draft_.schema();
    for (const schema::EdgeType& edges : types.edge_types()) {
      BRAID_TRY(follow_nodes(edges, types.from_type(edges).id, state::Direction::kOut));
      BRAID_TRY(follow_nodes(edges, types.to_type(edges).id, state::Direction::kIn));
    }
    return Unit{};
  }

 private:
  struct BaseTable {
    TableId id;
    schema::Pairing properties;
  };

  static Error unchanged(const std::string& subject) {
    return Error(ErrorCode::not_found, "the branch has no change to discard for " + subject)
        .with("remedy", "name rows and properties as the diff from the merge base lists them");
  }

  /// In the columns of the branch.
  Result<MaybeRow> base_row(const schema::RecordType& type, const std::string& id) const {
    const auto found = base_tables_.find(type.id);
    if (found == base_tables_.end()) return MaybeRow();
    BRAID_ASSIGN(const auto stored, base_.row(found->second.id, id));
    if (!stored) return MaybeRow();
    table::RowImage row{id, stored->row.src, stored->row.dst,
                        std::vector<Value>(type.properties.size())};
    for (std::size_t i = 0; i < row.values.size(); ++i) {
      if (const auto column = found->second.properties[i])
        row.values[i] =
            columnar::convert_exactly(stored->row.values[*column], type.properties[i].type.kind);
    }
    schema::fill_defaults(type, row.values);
    BRAID_TRY(draft_.hold(memory_of(row)));
    return MaybeRow(std::move(row));
  }

  /// Empty for a name that the type lacks or has in its key.
  static Cell cell_named(schema::TypeRef type, const std::string& name) {
    using Kind = schema::Member::Kind;
    if (type->is_schemaless) return {{Kind::field, schema::kPropertiesProperty, name}};
    const auto index = type->property_index(name);
    if (!index || type->is_key_member(*index)) return {};
    return {{Kind::property, *index}};
  }

  /// Returns whether that changes the row.
  Result<bool> restore(schema::TypeRef type, const std::string& id) {
    BRAID_ASSIGN(Draft::Row* const row, draft_.row(type->id, id));
    BRAID_ASSIGN(MaybeRow was, base_row(*type.record, id));
    if (what_.properties.empty()) {
      row->after = std::move(was);
      return row->is_changed();
    }
    if (!row->after && !was) return false;
    if (!row->after) {
      return Error(ErrorCode::bad_request, "the branch has deleted this row; discard the whole row")
          .with("id", id);
    }
    if (!was) {
      was.emplace().values.resize(type->properties.size());
      if (type->is_schemaless) was->values[schema::kPropertiesProperty] = Value::Object();
      schema::fill_defaults(*type.record, was->values);
    }
    const table::RowImage proposed = *row->after;
    for (const std::string& property : what_.properties) {
      const table::RowImage earlier = *row->after;
      copy_cell(*was, *row->after, cell_named(type, property));
      if (*row->after != earlier) restored_.insert(property);
    }
    if (!type.is_edge)
      table::follow_texts(*type.node(), std::array{&*std::as_const(was), &proposed}, *row->after);
    return row->is_changed();
  }

  /// Gives the edge its endpoints in the base if both exist. Returns whether the base has it.
  Result<bool> reconnect(const schema::EdgeType& edges, const std::string& id) {
    BRAID_ASSIGN(MaybeRow was, base_row(edges, id));
    if (!was) return false;
    BRAID_ASSIGN(const bool has_source,
                 draft_.exists(draft_.schema().from_type(edges).id, was->src));
    BRAID_ASSIGN(const bool has_target, draft_.exists(draft_.schema().to_type(edges).id, was->dst));
    if (!has_source || !has_target) return true;
    BRAID_ASSIGN(Draft::Row* const edge, draft_.row(edges.id, id));
    if (edge->after) was->values = std::move(edge->after->values);
    edge->after = std::move(was);
    return true;
  }

  /// A restored node gets its edges back. A removed one loses its new edges. An edge that was moved
  /// to it returns to where it was, or else remains as a violation.
  Status follow_nodes(const schema::EdgeType& edges, TableId nodes, state::Direction direction) {
    for (const auto& [node, row] : draft_.rows(nodes)) {
      std::vector<std::string> ids;
      if (row.before && !row.after) {
        BRAID_ASSIGN(ids, draft_.stored_edges(edges.id, node, direction));
      } else if (!row.before && row.after && base_tables_.contains(edges.id)) {
        BRAID_TRY(base_.edges(
            base_tables_.at(edges.id).id, node, direction, [&](const table::AdjacentEdge& edge) {
              return draft_.hold(sizeof(std::string) + ids.emplace_back(edge.id).size());
            }));
      }
      for (const std::string& id : ids) {
        BRAID_ASSIGN(const bool is_in_base, reconnect(edges, id));
        if (is_in_base) continue;
        BRAID_ASSIGN(Draft::Row* const edge, draft_.row(edges.id, id));
        edge->after.reset();
      }
    }
    return Unit{};
  }

  Draft& draft_;
  const table::Image& base_;
  const review::Discard& what_;
  const std::vector<schema::TypeRef> types_;
  std::map<TableId, BaseTable> base_tables_;
  /// The named properties that have changed a row.
  std::set<std::string> restored_;
};

}  // namespace

Result<MergePlan> plan_discard(const history::Store& store, const history::CommitView& source,
                               const review::Discard& what) {
  if (what.rows.empty())
    return Error(ErrorCode::bad_request, "name at least one node or edge to discard");
  BRAID_ASSIGN(const manifest::Branch* const target,
               history::find_branch(*source.root, what.target));
  BRAID_ASSIGN(const auto bases, history::merge_bases(store, target->head, source.branch.head));
  if (bases.size() > 1) {
    return Error(ErrorCode::precondition_failed, "the branches have several merge bases")
        .with("reason", "merge_bases")
        .with("remedy", "bring the branch up to date with the target first");
  }
  const history::Revision commit = bases.empty() ? history::Revision() : bases.front();
  BRAID_ASSIGN(const history::CommitView base, history::view_of(store, *source.root, commit));
  if (base.image.schema().is_schemaless() != source.image.schema().is_schemaless())
    return Error(ErrorCode::unsupported, "the branch was converted since the merge base");
  // Without the target's versions, so that a change to a row that it has hidden can be taken back.
  BRAID_TRY(check_proposal(store, source, *target, nullptr));
  Draft draft(store, source.image, source.image.schema());
  BRAID_TRY(Discarder(draft, base.image, what).run());
  BRAID_ASSIGN(const std::vector<Violation> violations, find_violations(draft));
  BRAID_TRY(check_amendment(source, draft, violations));
  if (!violations.empty()) {
    const Violation& first = violations.front();
    const table::Image& image =
        table::type_of(base.image.schema(), first.type->id) == first.type.record ? base.image
                                                                                 : source.image;
    BRAID_ASSIGN(std::string subject, row_text(image, first.type, first.id));
    if (!subject.empty()) subject += ": ";
    return Error(ErrorCode::constraint_violation,
                 "nothing was discarded: " + subject + first.message)
        .with("constraint", first.constraint)
        .with("type", first.type_name())
        .with("id", first.id)
        .with("remedy", "discard whole rows, together with those that they depend on");
  }
  BRAID_ASSIGN(FinishedRows finished, std::move(draft).finish());
  MergePlan plan{{MergeResult::Outcome::kMerged}, PlannedCommit{std::move(finished)}};
  if (commit) plan.result.base = commit->id;
  plan.result.changes = plan.commit->rows.totals;
  return plan;
}

}  // namespace braid::merge
