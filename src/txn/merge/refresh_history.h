// SPDX-License-Identifier: Apache-2.0
// Finds what the inputs of a branch's refreshes said last: in marks, or else in its loads
// (docs/refresh.md).
// Threads: any.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "txn/history/ancestry_index.h"
#include "txn/history/branches.h"
#include "txn/write/refresh_load.h"

namespace braid::merge {

/// Which ordinary loads of the target a version has considered.
struct LoadsSeen {
  /// All up to this commit.
  Position seen = {};
  /// Of those, the ones that count as people's changes until a refresh names their inputs.
  std::vector<Position> waiting = {};
};

/// The detail of a kRefreshed mark.
struct SourceVersion {
  /// The commit of the source branch that has what the inputs said.
  manifest::CommitRef commit = {};
  /// The earlier versions that it takes the place of.
  std::vector<Position> supersedes = {};
  LoadsSeen loads = {};

  std::string encode() const;
  static Result<SourceVersion> decode(std::string_view detail);
};

struct SourceVersions {
  struct Current {
    manifest::CommitRef commit;
    /// The newest version from which both this and the first one descend.
    history::Revision common;
  };
  /// Oldest first. There are several if the branch has merged refreshes that were made side by
  /// side.
  std::vector<Current> current = {};
  LoadsSeen loads = {};
  /// Those, and the versions whose refresh was undone. Ascending.
  std::vector<Position> to_supersede = {};
  friend bool operator==(const SourceVersions& one, const SourceVersions& other) {
    return one.to_supersede == other.to_supersede && one.current.size() == other.current.size();
  }
};
Result<SourceVersions> source_versions(const history::Store& store,
                                       const history::CommitView& target);
/// The versions that each branch needs for its next refresh, also if its last one is reverted.
Result<std::set<Position>> needed_source_versions(const history::AncestryIndex& index);

/// Adds what the commits of `span` have stored on the source branch.
Status read_supply_state(const history::AncestryIndex& index, const history::CommitSpan& span,
                         write::SupplyState& state);
/// The same for the claims alone.
Status read_claims(const history::AncestryIndex& index, const history::CommitSpan& span,
                   write::Claims& claims);
/// The marks that turn the claims `from` into `to`, at the commit `place`.
std::vector<table::Mark> claim_marks(const write::Claims& from, const write::Claims& to,
                                     table::CommitPlace place);

struct PastLoad {
  manifest::CommitRef commit;
  history::Revision parent;
  std::vector<manifest::TableCounts> tables;
  /// Absent if it has not recorded them.
  std::optional<std::vector<write::Supplier>> inputs;
  /// Otherwise a merge has brought it.
  bool is_own = false;
  /// Only loads have written rows before it.
  bool follows_only_loads = false;
};
/// The target's ordinary loads that are new or waiting, and not undone, oldest first.
Result<std::vector<PastLoad>> past_loads(const history::Store& store,
                                         const history::CommitView& target,
                                         const LoadsSeen& earlier);

}  // namespace braid::merge
