// SPDX-License-Identifier: Apache-2.0
// Keeps one assessment of each merge request for each set of row rules. Listing, checking and
// merging share it.
//
// An assessment names all that it follows from, and is used only while that is unchanged. So it is
// never older than a fresh one. Approvals, fences and permissions are no part of it.
// Threads: any.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "base/env/cache.h"
#include "engine/data/review/request_access.h"

namespace braid::engine {

/// What the merge of a request would do, and what the checks find in its result.
struct PlanVerdict {
  /// It has only the blockers that follow from the plan and the checks.
  review::Readiness found = {};
  /// The merged schema, if the merge changes the target's.
  std::shared_ptr<const schema::Catalog> catalog = nullptr;
  /// CheckOptions::warns.
  bool warns = false;
};

/// The versions from which the assessment of an open request follows.
struct AssessedVersions {
  /// The inputs of the size.
  struct Change {
    std::optional<CommitId> base;
    std::optional<CommitId> commit;
    Position erased_at;
    /// Under row rules, the heads of the branches that can withhold a row (withheld_rows.h).
    std::vector<Position> deciding_heads = {};
    friend bool operator==(const Change&, const Change&) = default;
  };

  /// Requires: the request is open at `root`.
  static Result<AssessedVersions> of(const history::Store& store, const manifest::Root& root,
                                     const PresentRequest& present, const Caller* caller);
  bool has_same_plan(const AssessedVersions& other) const;

  std::uint64_t number = 0;
  /// Null without row rules.
  std::shared_ptr<const RowPolicy> rules;
  Change change;
  /// The head of the target, and the last writes of both branches that made no commit.
  std::vector<Position> writes = {};
  std::vector<review::Check> checks = {};
  /// A cleanup changes these two, and may remove what a plan has read.
  std::weak_ptr<const table::Layers> layers = {};
  Position log_generation = {};
};

class Assessments {
 public:
  /// Null unless one is kept for exactly these versions.
  std::shared_ptr<const PlanVerdict> verdict(const AssessedVersions& versions);
  /// It stays valid while only the target moves.
  std::optional<std::uint64_t> size(const AssessedVersions& versions);

  /// Requires: the verdict depends on nothing but the versions.
  void keep(const AssessedVersions& versions, std::shared_ptr<const PlanVerdict> verdict);
  void keep(const AssessedVersions& versions, std::uint64_t size);
  /// Drops the assessments of a request that has ended.
  void forget(std::uint64_t number);
  void clear() { kept_.clear(); }

 private:
  struct Kept {
    AssessedVersions versions;
    std::optional<std::uint64_t> size = {};
    std::shared_ptr<const PlanVerdict> verdict = nullptr;
  };
  using Cache = env::Cache<std::uint64_t, Kept>;

  static Cache::Place find(Cache::Access& entries, const AssessedVersions& versions);
  /// Adds the parts that `fresh` has, and drops those that its versions outdate.
  void renew(Kept fresh);

  Cache kept_;
};

}  // namespace braid::engine
