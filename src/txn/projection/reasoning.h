// SPDX-License-Identifier: Apache-2.0
// The reasoning projection: a snapshot of the transitive closure for each branch and each edge type
// that is marked @transitive. A snapshot serves every commit that is separated from its watermark
// only by commits that change neither those edges nor the schema, so a new branch needs no copy.
// Threads: as Projection.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "storage/index/closure.h"
#include "txn/projection/projection.h"
#include "txn/projection/snapshot_file.h"

namespace braid::projection {

class ReasoningProjection final : public Projection {
 public:
  static constexpr std::string_view kName = "reasoning";
  static constexpr std::uint32_t kFormatVersion = 2;
  using ClosurePointer = std::shared_ptr<const index::Closure>;

  explicit ReasoningProjection(const Host& host) : Projection(host, kName) {}

  std::string_view description() const override {
    return "The transitive closure of @transitive edge types";
  }
  bool applies_to(const schema::Schema& schema) const override;
  Result<ProjectionProgress> status(const RootPointer& root) const override;
  Status advance(const RootPointer& root, ProjectionEffort effort,
                 const MayGoOn& may_go_on) override;
  Status drop() override;

  /// The closure at the head of `branch`, which has this schema. Null if none is stored for it.
  Result<ClosurePointer> stored(const manifest::Branch& branch, const schema::Schema& schema,
                                const schema::EdgeType& edge) const BRAID_EXCLUDES(mutex_);

 private:
  /// One transitive edge type at the head of one branch.
  struct Target {
    const manifest::Branch& branch;
    Position head;
    std::span<const schema::EdgeType> tables;
    /// Its own file, then those of the branches that it was forked from.
    std::vector<std::string> files;
  };
  /// A snapshot that serves a target.
  struct Match {
    std::string name;
    SnapshotFile file;
    std::uint64_t distance = 0;
  };
  /// Whether the file with this watermark served the commit at `head`.
  struct Cached {
    Position head;
    Position watermark;
    ClosurePointer closure;
  };

  static Target target_of(const manifest::Branch& branch, std::span<const schema::EdgeType> tables,
                          Position erased_at);
  static std::vector<Target> targets_of(const manifest::Root& root);
  /// The number of commits between `commit` and the head. Nullopt if the closures may differ.
  Result<std::optional<std::uint64_t>> distance_to(const Target& target, Position commit) const;
  Result<std::optional<SnapshotFile>> open(const Target& target, const std::string& file) const;
  Result<ClosurePointer> decode(const std::string& file, const SnapshotFile& snapshot) const;
  Result<std::optional<Match>> find_match(const Target& target) const;
  Result<ClosurePointer> load(const Target& target, const std::string& file) const;
  Status advance_target(const RootPointer& root, const Target& target, ProjectionEffort effort,
                        const MayGoOn& may_go_on, std::uint64_t& brief_edges) const;
  Status replace(const Target& target, const Watermark& previous, std::string_view body) const;

  mutable env::Mutex mutex_;
  /// By file name.
  mutable std::map<std::string, Cached> cache_ BRAID_GUARDED_BY(mutex_);
};

/// Visits the selected pairs in order. Computes the closure in memory if none is stored.
Status list_closure(const ReasoningProjection& projection, const manifest::Branch& branch,
                    const table::Image& image, const ClosureFilter& filter,
                    const ProjectionVisitor<ClosurePair>& visit);

}  // namespace braid::projection
