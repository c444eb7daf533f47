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

/// The detail of a kRefreshed mark. The positions are those of commits on the source branch.
struct SourceVersion {
  /// It has what the inputs said.
  manifest::CommitRef commit = {};
  /// The refresh has applied the change from here to `commit`. Absent for the empty graph.
  history::Revision before = {};
  /// The earlier versions that it takes the place of.
  std::vector<Position> supersedes = {};

  std::string encode() const;
  static Result<SourceVersion> decode(std::string_view detail);
};

struct SourceVersions {
  /// Oldest first. There are several if the branch has merged refreshes that were made side by
  /// side.
  std::vector<SourceVersion> current = {};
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
  std::vector<TableId> tables;
  /// Absent if it has not recorded them.
  std::optional<std::vector<write::Supplier>> inputs;
  /// Only loads have written rows before it.
  bool follows_only_loads = false;
};
/// The ordinary loads on the first-parent path that are not undone, oldest first.
Result<std::vector<PastLoad>> past_loads(const history::Store& store,
                                         const history::CommitView& target);
/// The suppliers of `rows`, which are those that the loads have written.
Result<write::SupplyState> supply_state_of(const history::Store& store, const manifest::Root& root,
                                           const std::vector<PastLoad>& loads,
                                           const table::Image& rows);

}  // namespace braid::merge
