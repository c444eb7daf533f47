// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merge_input.h"

#include <algorithm>
#include <span>

#include "base/env/cap.h"
#include "base/util/references.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/schema/load_declaration.h"
#include "storage/table/large_values.h"
#include "txn/merge/merged_models.h"
#include "txn/merge/schema_merge.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

/// HasNewValues, against one version of the base. `ids`: the candidates.
Result<bool> has_values_beyond(const history::Store& store, const MergeInput& base,
                               schema::TypeRef before, const MergeInput& side,
                               schema::TypeRef after, std::optional<std::size_t> property,
                               history::IdMerge ids) {
  const schema::Pairing pairing = schema::pair_properties(*before.record, *after.record);
  for (;;) {
    BRAID_ASSIGN(const auto entry, ids.next());
    if (!entry) break;
    const std::string& id = entry->first;
    BRAID_TRY(store.step_row());
    BRAID_ASSIGN(const MaybeRow is, side.row(after->id, id));
    if (!is) continue;
    BRAID_ASSIGN(const MaybeRow was, base.row(before->id, id));
    const auto diff =
        history::compare_rows({before, was ? &*was : nullptr}, {after, &*is}, pairing);
    if (!diff) continue;
    if (!property) return true;
    if (!is->values[*property].is_null() &&
        (!was || std::ranges::count(diff->changed, after->properties[*property].name) > 0))
      return true;
  }
  return false;
}

Result<std::vector<std::string>> stored_edge_ids(const table::Image& image, TableId table,
                                                 const std::string& node, state::Direction end) {
  std::vector<std::string> ids;
  BRAID_TRY(image.edges(table, node, end, [&](const table::AdjacentEdge& edge) -> Status {
    ids.emplace_back(edge.id);
    return Unit{};
  }));
  return ids;
}

}  // namespace

std::uint64_t written_id_bytes_max(const history::Store& store) {
  constexpr env::Cap kBytesMax{std::uint64_t{32} << 20U, 200, env::Beyond::kSpills};
  return std::min(kBytesMax(), write::working_bytes(store) / 8);
}

Result<MaybeRow> CommitInput::row(TableId table, const std::string& id) const {
  BRAID_ASSIGN(auto stored, view_.image.row(table, id));
  return stored ? MaybeRow(std::move(stored->row)) : MaybeRow();
}

Result<MaybeRow> CommitInput::brief_row(TableId table, const std::string& id) const {
  BRAID_ASSIGN(auto stored, table::brief_row(view_.image, table, id));
  return stored ? MaybeRow(std::move(stored->row)) : MaybeRow();
}

Result<std::vector<std::string>> MergeInput::edges_to(TableId table,
                                                      const std::string& node) const {
  std::set<std::string> either;
  for (const history::CommitView* const commit : commits()) {
    if (table::type_of(commit->image.schema(), table) == nullptr) continue;
    BRAID_ASSIGN(const auto stored,
                 stored_edge_ids(commit->image, table, node, state::Direction::kIn));
    either.insert(stored.begin(), stored.end());
  }
  std::vector<std::string> ids;
  for (const std::string& id : either) {
    BRAID_ASSIGN(const MaybeRow edge, row(table, id));
    if (edge && edge->dst == node) ids.push_back(id);
  }
  return ids;
}

Result<std::vector<std::string>> CommitInput::edges_from(TableId table,
                                                         const std::string& node) const {
  return stored_edge_ids(view_.image, table, node, state::Direction::kOut);
}

Result<std::vector<std::string>> CommitInput::edges_to(TableId table,
                                                       const std::string& node) const {
  return stored_edge_ids(view_.image, table, node, state::Direction::kIn);
}

schema::TypeRef SideChanges::counterpart(const schema::Schema& from, const schema::Schema& to,
                                         schema::TypeRef type) {
  if (&from == &to) return type;
  const auto [known, is_new] = counterparts_.try_emplace({&from, &to});
  if (is_new) {
    const std::vector<schema::TypeRef> earlier = schema::types_of(from);
    const std::vector<schema::TypeRef> later = schema::types_of(to);
    const schema::Pairing pairing = schema::pair_types(earlier, later);
    for (std::size_t i = 0; i < later.size(); ++i) {
      if (const auto index = pairing[i]) known->second[later[i]->id] = earlier[*index];
    }
  }
  return known->second[type->id];
}

Result<const history::WrittenRows*> SideChanges::written_between(const View& from, const View& to) {
  auto found = written_.find({&from, &to});
  if (found == written_.end()) {
    BRAID_ASSIGN(auto written, history::WrittenRows::for_merge(store_, root_, from, to,
                                                               written_id_bytes_max(store_)));
    found = written_.emplace(std::pair(&from, &to), std::move(written)).first;
  }
  return &found->second;
}

Status SideChanges::visit_written(const MergeInputs& inputs, Side side, schema::TypeRef type,
                                  const WrittenVisitor& visit) {
  if (!type) return Unit{};
  std::set<const View*> bases;
  for (const MergeInput* const base : inputs.bases) {
    for (const View* const commit : base->commits()) bases.insert(commit);
  }
  for (const View* const commit : inputs.of(side).commits()) {
    const schema::Schema& schema = commit->image.schema();
    const schema::TypeRef own = counterpart(schema, inputs.of(side).schema(), type);
    if (!own) continue;
    for (const View* const base : bases) {
      BRAID_ASSIGN(const history::WrittenRows* const written, written_between(*base, *commit));
      BRAID_TRY(visit(*written, counterpart(base->image.schema(), schema, own), own));
    }
  }
  return Unit{};
}

Result<history::IdMerge> SideChanges::candidates(const MergeInputs& inputs, Side side,
                                                 schema::TypeRef type) {
  history::IdMerge merged;
  BRAID_TRY(visit_written(inputs, side, type, [&](const auto& written, auto from, auto to) {
    return written.add_candidates(from, to, 0, merged);
  }));
  return merged;
}

Result<bool> SideChanges::may_remove(const MergeInputs& inputs, Side side, schema::TypeRef type) {
  bool has_any = false;
  BRAID_TRY(
      visit_written(inputs, side, type, [&](const auto& written, auto from, auto to) -> Status {
        has_any = has_any || written.extent(to->id).removed > 0 || (from && from->id != to->id);
        return Unit{};
      }));
  return has_any;
}

namespace {

/// A `@key` that has become a planned key cannot return, because later rows have other ids.
Status check_keeps_a_key(const schema::Schema& ours, const schema::Schema& merged) {
  for (const schema::NodeType& type : merged.node_types()) {
    const auto has = [&](const schema::Schema& of, std::string_view clause) {
      const auto* const plan = schema::find_plan(of.document().named, false, type.name);
      return schema::find_clause(plan, clause) != nullptr;
    };
    if (!has(ours, "former_key") || (has(merged, "key") && !type.is_keyed())) continue;
    return Error(ErrorCode::unsupported,
                 "the change of the key of " + type.name + " cannot be undone")
        .with("type", type.name)
        .with("remedy", "load the table with <infer> and the earlier <id_column>"_refs);
  }
  return Unit{};
}

}  // namespace

Result<MergedSchema> merge_schemas(const MergeInputs& inputs, SideChanges& changes,
                                   const std::map<std::size_t, Side>& relaxed,
                                   const RelaxedNames& relaxed_names, const IdSupply& supply,
                                   Conflicts& conflicts) {
  std::vector<const schema::Schema*> bases;
  std::vector<Interfaces> base_interfaces;
  for (const MergeInput* const base : inputs.bases) {
    bases.push_back(&base->schema());
    base_interfaces.push_back(interfaces_of(base->schema()));
  }
  const auto is_of_other_kind = [&](const schema::Schema* side) {
    return side->is_schemaless() != inputs.ours->schema().is_schemaless();
  };
  if (is_of_other_kind(&inputs.theirs->schema()) || std::ranges::any_of(bases, is_of_other_kind)) {
    return Error(ErrorCode::unsupported,
                 "a merge, revert or cherry-pick cannot cross the conversion to a typed graph")
        .with("remedy",
              "copy the rows with export and load, or create a branch from a commit "
              "before the conversion, merge there, and convert that branch");
  }
  MergedSchema merged;
  merged.slots = align_schemas({bases.front(), &inputs.ours->schema(), &inputs.theirs->schema()},
                               std::span(bases).subspan(1));
  const HasNewValues has_new = [&](Side side, const TypeSlot& slot,
                                   std::optional<std::size_t> property) -> Result<bool> {
    BRAID_ASSIGN(const auto ids, changes.candidates(inputs, side, slot.types[side]));
    static constexpr std::optional<std::size_t> kWholeRow;
    const auto& index = property ? slot.properties[*property].index[side] : kWholeRow;
    for (std::size_t i = 0; i < inputs.bases.size(); ++i) {
      if (!slot.base_type(i)) continue;
      BRAID_ASSIGN(const bool is_new,
                   has_values_beyond(changes.store(), *inputs.bases[i], slot.base_type(i),
                                     inputs.of(side), slot.types[side], index, ids));
      if (is_new) return true;
    }
    return false;
  };
  BRAID_TRY(merge_definitions(merged.slots, has_new, relaxed, conflicts));
  const Interfaces interfaces =
      merge_interfaces(base_interfaces, interfaces_of(inputs.ours->schema()),
                       interfaces_of(inputs.theirs->schema()), merged.slots, conflicts);
  auto named = merge_named(bases, inputs.ours->schema(), inputs.theirs->schema(), merged.slots,
                           relaxed_names, conflicts);
  BRAID_ASSIGN(merged.catalog, merged_catalog(merged.slots, interfaces, std::move(named),
                                              {inputs.of(kBase).catalog(), inputs.ours->catalog(),
                                               inputs.theirs->catalog()},
                                              supply));
  BRAID_ASSIGN(merged.catalog, merge_models(merged, inputs.ours->catalog(), conflicts));
  // The source branch of a refresh returns to an earlier version with all its rows.
  if (merged.catalog != nullptr &&
      !manifest::is_of_refresh(inputs.ours->commits().front()->branch.name))
    BRAID_TRY(check_keeps_a_key(inputs.ours->schema(), merged.catalog->schema()));
  return merged;
}

}  // namespace braid::merge
