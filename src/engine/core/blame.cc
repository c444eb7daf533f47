// SPDX-License-Identifier: Apache-2.0
#include "braid/blame.h"

#include <array>
#include <utility>

#include "engine/core/graph_core.h"
#include "engine/core/row_resolver.h"
#include "engine/core/snapshot_core.h"
#include "engine/core/written_key.h"
#include "storage/schema/evolution.h"
#include "txn/commit/clone_state.h"
#include "txn/history/blame.h"

namespace braid {
namespace {

struct BlamedRow {
  schema::TypeRef type;
  std::string id;
};

/// In a schemaless graph, `row` has the id that resolve_row() found.
Result<BlamedRow> blamed_row(const table::Image& image, const RowName& row) {
  const std::string kind = row.is_edge ? "edge" : "node";
  bool is_declared = false;
  BlamedRow holder;
  for (const schema::TypeRef type : schema::types_of(image.schema())) {
    if (type.is_edge != row.is_edge || (!type->is_schemaless && type->name != row.type)) continue;
    is_declared = true;
    std::string id = row.id;
    BRAID_ASSIGN(auto found, image.find(type->id, id));
    if (!found) {
      const auto of_key = engine::id_of_written_key(image.schema(), *type.record, row.id);
      if (!of_key) continue;
      id = *of_key;
      BRAID_ASSIGN(found, image.find(type->id, id));
    }
    if (found && holder.type) {
      return Error(ErrorCode::bad_request, "edges between several pairs of types have this id")
          .with("id", row.id)
          .with("remedy", "match the edge in Cypher and call history.blame()");
    }
    if (found) holder = {type, std::move(id)};
  }
  if (holder.type) return holder;
  if (!is_declared) {
    return Error(ErrorCode::bad_request, "the schema has no " + kind + " type with this name")
        .with("type", row.type);
  }
  return Error(ErrorCode::not_found, "there is no such " + kind)
      .with("type", row.type)
      .with("id", row.id)
      .with("remedy", "write the id as diff prints it; for a deleted row, read an earlier commit");
}

}  // namespace

Result<std::vector<PropertyBlame>> blame(const Snapshot& snapshot, const RowName& row) {
  return engine::guarded([&]() -> Result<std::vector<PropertyBlame>> {
    BRAID_ASSIGN(const auto* const read, engine::authorised_core(snapshot, Action::kRead));
    BRAID_ASSIGN(const auto root, read->core()->root());
    const history::Store store = history::seen_by(read->core()->store(), read->caller().get());
    BRAID_TRY(store.poll());
    BRAID_ASSIGN(const engine::FoundRow found,
                 engine::resolve_row(store, std::array{&read->image()}, row));
    BRAID_ASSIGN(const BlamedRow named,
                 blamed_row(read->image(), {row.type, found.id, row.is_edge}));
    history::RowTracer tracer(store, *root, read->image(), read->branch().head);
    BRAID_ASSIGN(std::vector<history::BlamedValue> values, tracer.blame(named.type, named.id));
    std::vector<PropertyBlame> out;
    for (history::BlamedValue& one : values) {
      BRAID_TRY(store.keep(sizeof(PropertyBlame) + base::memory_of(one.value)));
      out.push_back({std::move(one.property), std::move(one.value), *one.commit,
                     one.merge ? std::optional(*one.merge) : std::nullopt,
                     one.is_complete && one.commit->surface != commit::kDownloadSurface});
      for (const history::TracedCommit& finder : one.finders) {
        BRAID_TRY(store.keep(sizeof(Finder) + finder->purpose.size()));
        out.back().finders.push_back(
            {finder->actor, finder->purpose,
             finder->id == CommitId{} ? std::nullopt : std::optional(finder->id)});
      }
    }
    return out;
  });
}

}  // namespace braid
