// SPDX-License-Identifier: Apache-2.0
// The part of IdentityJoins that pairs the edges which mergeNodes has moved with mergeRels, and
// those of a node that it has kept and this merge joins. Had it run after the other side's work, it
// would have united them with the parallel edges of that side.
#include <algorithm>
#include <iterator>

#include "base/value/derived_id.h"
#include "storage/table/foreign_keys.h"
#include "storage/table/schemaless_row.h"
#include "txn/merge/identity_joins.h"

namespace braid::merge {
namespace {

bool has_united_ends(const table::RowUse& use) {
  return use.cell(table::kEndsCell).has(table::RowUse::kAssigned);
}

bool has_united_edges(const SideFootprints& footprints) {
  return std::ranges::any_of(footprints.writes(), [](const RecordedWrite& write) {
    return std::ranges::any_of(write.footprint.rows, has_united_ends, &table::UsedRows::use);
  });
}

/// Before format 16, the edge of a foreign key had such an id on every branch.
bool is_hashed_edge_id(const std::string& id) {
  return id.size() == 32 && id.find_first_not_of("0123456789abcdef") == std::string::npos;
}

}  // namespace

Status IdentityJoins::join_moved_edges(const MergedTable& table, Renames& renames) {
  BRAID_ASSIGN(const SideFootprints* const footprints, sides_.footprints(yielding_));
  if (!has_united_edges(*footprints)) return Unit{};
  const TableId stored = table.slot().types[yielding_]->id;
  return visit_changed(yielding_, table, [&](const std::string& id) -> Status {
    if (renames.contains({stored, id})) return Unit{};
    auto entries = footprints->of_row(table.type()->id, sides_.hash_of(id));
    const std::size_t created = entries.empty() ? 0 : entries.front().write;
    BRAID_ASSIGN(const std::vector<RowId> nodes, joined_ends(table, id));
    for (const auto& [of, node] : nodes)
      std::ranges::copy(footprints->of_row(of, sides_.hash_of(node)), std::back_inserter(entries));
    bool is_moved = false;
    bool is_certain = false;
    for (const auto& entry : entries) {
      if (entry.write < created || !has_united_ends(*entry.use)) continue;
      is_moved = true;
      is_certain = is_certain || !entry.is_for_any_row;
    }
    return is_moved ? join_moved_edge(table, id, is_certain, renames) : Unit{};
  });
}

Status IdentityJoins::join_hashed_edges(const MergedTable& table, Renames& renames) {
  const TableId stored = table.slot().types[yielding_]->id;
  const auto& references = image(yielding_).schema().bindings().references();
  const auto is_in_table = [&](const schema::Reference& each) { return each.table->id == stored; };
  if (std::ranges::none_of(references, is_in_table)) return Unit{};
  // A large merge reads the edges with derived ids only if the other side may have their twins.
  bool may_have_twins = !sides_.history.is_large;
  if (!may_have_twins && table.slot().types[opposite(yielding_)]) {
    BRAID_TRY(visit_changed(opposite(yielding_), table, [&](const std::string& id) -> Status {
      may_have_twins = may_have_twins || is_hashed_edge_id(id);
      return Unit{};
    }));
  }
  return visit_changed(yielding_, table, [&](const std::string& id) -> Status {
    const bool is_hashed = is_hashed_edge_id(id);
    if (!is_hashed && (!may_have_twins || !columnar::DerivedId::parse(id))) return Unit{};
    BRAID_ASSIGN(const Sides<MaybeRow> rows, table.rows(id));
    BRAID_ASSIGN(const MaybeRow own, row(yielding_, table, id));
    const auto has_edge = [&](const schema::Reference& each) {
      return is_in_table(each) && table::is_edge_of(each, *own);
    };
    if (!own || rows[kBase] || rows[opposite(yielding_)] || renames.contains({stored, id}) ||
        std::ranges::none_of(references, has_edge))
      return Unit{};
    BRAID_ASSIGN(const Rows parallel, parallel_edges(yielding_, table, *own));
    if (parallel.size() != 1) return Unit{};
    const std::string& other = parallel.front().id;
    if (is_hashed ? !columnar::DerivedId::parse(other) : !is_hashed_edge_id(other)) return Unit{};
    return join_moved_edge(table, id, /*is_certain=*/true, renames);
  });
}

Result<std::vector<RowId>> IdentityJoins::joined_ends(const MergedTable& table,
                                                      const std::string& id) const {
  const schema::TypeRef type = table.slot().types[yielding_];
  std::vector<RowId> nodes;
  if (!own_[yielding_]->replaced().contains({type->id, id})) return nodes;
  const MergeInput& input = sides_.inputs.of(yielding_);
  BRAID_ASSIGN(const MaybeRow before, input.row(type->id, id));
  BRAID_ASSIGN(const MaybeRow after, row(yielding_, table, id));
  if (!before || !after) return nodes;
  const auto ends = ends_of(input.schema(), type, *after);
  for (const RowId& node : ends_of(input.schema(), type, *before)) {
    const MergedTable* const of = table_of(yielding_, node.first);
    if (of != nullptr && std::ranges::count(ends, node) == 0)
      nodes.emplace_back(of->type()->id, node.second);
  }
  return nodes;
}

Status IdentityJoins::join_moved_edge(const MergedTable& table, const std::string& id,
                                      bool is_certain, Renames& renames) {
  const Side side = yielding_;
  BRAID_ASSIGN(const MaybeRow own, row(side, table, id));
  BRAID_ASSIGN(const MaybeRow base, row(kBase, table, id));
  BRAID_ASSIGN(const MaybeRow twin, row(opposite(side), table, id));
  if (!own || base || twin) return Unit{};
  BRAID_ASSIGN(const Rows parallel, parallel_edges(side, table, *own));
  for (const table::RowImage& partner : parallel) {
    BRAID_ASSIGN(const bool is_apart, is_kept_apart(side, table, *own, partner));
    if (is_apart) continue;
    if (!is_certain) {
      ambiguous_[{table.type()->id, id}] = side;
      return Unit{};
    }
    const schema::TypeRef type = table.slot().types[side];
    BRAID_TRY(note_identifiers(side, table, *own, partner));
    renames[{type->id, id}] = partner.id;
    survivors_.emplace(table.type()->id, partner.id);
    conflicts_.add_combined({table::shown_type_name(*type.record, *own), true, "from, to", "key"},
                            {partner.id,
                             {},
                             side == kOurs ? id : partner.id,
                             side == kOurs ? partner.id : id,
                             partner.id});
    return Unit{};
  }
  return Unit{};
}

}  // namespace braid::merge
