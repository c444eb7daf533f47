// SPDX-License-Identifier: Apache-2.0
// The rows and the schema that a planned merge will leave, for queries. It writes nothing to the
// graph: the merge is one record on a private fork of the target.
// Threads: one at a time.
#pragma once

#include <memory>

#include "engine/core/snapshot_core.h"
#include "engine/statements/cross_modal/staging_area.h"
#include "txn/merge/revision_commit.h"
#include "txn/merge/temporary_fragments.h"

namespace braid::engine {

class MergePreview {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// The snapshot, on which the merge was planned, has no row rules. It and the plan outlive the
  /// result. `store` has the budget.
  static Result<std::unique_ptr<MergePreview>> open(const history::Store& store,
                                                    const SnapshotCore& target,
                                                    const merge::PlannedCommit& planned);
  MergePreview(Token token, const history::Store& store, const SnapshotCore& target);
  ~MergePreview();
  MergePreview(const MergePreview&) = delete;
  MergePreview& operator=(const MergePreview&) = delete;

  const std::shared_ptr<const schema::Catalog>& catalog() const { return version_->catalog; }
  runtime::Source source() const;

 private:
  struct Caches;

  Status stage(const merge::PlannedCommit& planned);

  const SnapshotCore& target_;
  history::Charge memory_;
  PrivateFork fork_;
  merge::TemporaryFragments files_;
  history::Revision merged_;
  /// Of a fast-forward, which reads the source's commit.
  std::shared_ptr<const manifest::Root> source_root_;
  std::shared_ptr<const table::SchemaVersion> version_;
  std::unique_ptr<const table::Image> image_;
  /// Null if those of the graph are used.
  std::unique_ptr<Caches> caches_;
  std::shared_ptr<exec::ImageViews> views_;
};

}  // namespace braid::engine
