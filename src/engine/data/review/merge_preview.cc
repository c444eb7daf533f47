// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/merge_preview.h"

#include <utility>
#include <vector>

#include "base/env/memory_file_system.h"
#include "engine/core/graph_core.h"
#include "engine/core/origin.h"
#include "storage/search/segment_cache.h"
#include "txn/commit/fragment_uniques.h"
#include "txn/merge/bulk_writer.h"

namespace braid::engine {

/// The graph's caches identify a schema by its position and a property by its id, which a later
/// commit may reuse. They would also keep temporary files open, and save indexes for them. These
/// caches read the stored indexes, and build the missing ones in memory.
struct MergePreview::Caches {
  explicit Caches(GraphCore& core)
      : files(core.path().empty() ? no_files : core.env().files),
        objects(files, env::join(core.path(), "objects")),
        segments({files, env::join(core.path(), "projections")}) {}

  env::MemoryFileSystem no_files;
  env::FileSystem& files;
  /// Only for its secondary indexes.
  fragments::FragmentStore objects;
  search::SegmentCache segments;
  exec::Views views;
};

MergePreview::MergePreview(Token /*token*/, const history::Store& store, const SnapshotCore& target)
    : target_(target),
      memory_(store),
      fork_(target),
      files_(store.fragments, env::make_ulid(store.env.clock, store.env.random)),
      version_(target.root().catalogs->at(target.branch().catalog)) {}

MergePreview::~MergePreview() = default;

Result<std::unique_ptr<MergePreview>> MergePreview::open(const history::Store& store,
                                                         const SnapshotCore& target,
                                                         const merge::PlannedCommit& planned) {
  auto preview = std::make_unique<MergePreview>(Token{}, store, target);
  if (planned.merge) preview->merged_ = planned.merge->fork.head;
  if (planned.merge && planned.merge->base == target.branch().head && planned.joined.empty()) {
    BRAID_ASSIGN(history::CommitView source,
                 history::view_of(store, target.root(), preview->merged_));
    preview->version_ = source.root->catalogs->at(source.branch.catalog);
    preview->source_root_ = std::move(source.root);
    preview->image_ = std::make_unique<const table::Image>(std::move(source.image));
  } else {
    BRAID_TRY(preview->stage(planned));
  }
  preview->views_ = std::make_shared<exec::ImageViews>(preview->caches_ ? preview->caches_->views
                                                                        : target.core()->views());
  return preview;
}

Status MergePreview::stage(const merge::PlannedCommit& planned) {
  const std::shared_ptr<const schema::Catalog> merged =
      planned.catalog != nullptr ? planned.catalog : catalog();
  const schema::Schema& schema = merged->schema();
  const table::RecordPlace place = fork_.add_record(planned.rows.built.changes, schema);
  if (planned.catalog != nullptr) {
    version_ = std::make_shared<const table::SchemaVersion>(place.position, merged, version_);
  }
  std::vector<state::StateWrite> moves;
  commit::append_moved_edges(planned.rows.moved_edges, place, moves);
  table::Pinned pinned{target_.root().layers, &target_.core()->fragments()};
  std::vector<state::BulkWrite> uniques;
  if (planned.bulk != nullptr) {
    BRAID_ASSIGN(const merge::WrittenMerge written, merge::preview_merge(*planned.bulk, files_));
    commit::append_moved_edges(written.rows.moved_edges, place, moves);
    pinned = {pinned.layers->with(place.position, place.branch, written.pins), &files_};
    for (const table::Pin& pin : written.pins) {
      const schema::RecordType* const type = table::type_of(schema, pin.table);
      if (type->uniques.empty()) continue;
      BRAID_ASSIGN(auto rows,
                   files_.fragment(pin, {merged, type}, schema.edge_type(pin.table) != nullptr));
      uniques.push_back({place.position, std::make_shared<commit::FragmentUniques>(
                                             std::move(rows), *type, place.branch)});
    }
  }
  fork_.add_entries(moves, uniques);
  image_ = std::make_unique<const table::Image>(fork_.image(version_, std::move(pinned)));
  if (planned.catalog != nullptr || planned.bulk != nullptr)
    caches_ = std::make_unique<Caches>(*target_.core());
  return memory_.grow(fork_.bytes());
}

// Without stored closures, which are those of the target, transitive edges are searched.
runtime::Source MergePreview::source() const {
  const GraphCore& core = *target_.core();
  runtime::Source made{*image_, *views_, (caches_ ? caches_->objects : core.fragments()).indexes(),
                       nullptr, caches_ ? &caches_->segments : &core.segments()};
  // Domain data is on no branch, so a merge leaves it as it is.
  made.read_domain = [this](const DomainRequest& request) { return target_.read(request); };
  made.origin = [this]() -> Result<StatementOrigin> {
    BRAID_ASSIGN(StatementOrigin origin, target_.source().origin());
    origin.branch.clear();
    origin.merged = merged_;
    return origin;
  };
  return made;
}

}  // namespace braid::engine
