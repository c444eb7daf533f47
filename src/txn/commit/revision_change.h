// SPDX-License-Identifier: Apache-2.0
// What a merge or a schema change adds to a commit: a second parent, a new catalog, and edges that
// were given other endpoints (docs/formats/records.md).
//
// Invariants
//   C25 A commit that changes the schema is validated against the graph's newest catalog,
//       so two branches never give one id to different types or properties.
// Threads: pure functions.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/log/record.h"
#include "storage/manifest/branch.h"
#include "storage/state/state.h"
#include "storage/table/effects.h"

namespace braid::commit {

struct Heads;
struct MutationBatch;

/// Section `merge`.
struct MergeSource {
  /// A branch as it would be if it were forked from the merged commit. It has a head.
  manifest::Branch fork;
  /// Absent if the two sides have no common commit.
  std::optional<manifest::CommitRef> base;
  /// The source branch, if the same record deletes it; otherwise 0.
  BranchIncarnation deleted;
  friend bool operator==(const MergeSource&, const MergeSource&) = default;
};
std::string encode(const MergeSource& source);
Result<MergeSource> decode_merge_source(std::string_view bytes);

/// An entry of section `moved_edges`.
struct MovedEdge {
  TableId table;
  std::string id;
  /// The endpoint that the edge no longer has, and which one it was.
  std::string node;
  state::Direction direction = state::Direction::kOut;
  friend bool operator==(const MovedEdge&, const MovedEdge&) = default;
};

/// An estimate of all copies that a commit makes of one MovedEdge: in its record and its effects.
inline std::uint64_t moved_edge_memory(std::string_view id, std::string_view node) {
  return 512 + 8 * (id.size() + node.size());
}
std::string encode(const std::vector<MovedEdge>& edges);
Result<std::vector<MovedEdge>> decode_moved_edges(std::string_view bytes);

/// An entry of section `joined`: the commit deletes a row and inserts it with another id. In a
/// merge, a row of one side becomes that row; the ids are equal if it has only given up an
/// identifier.
struct JoinedRow {
  TableId table;
  std::string id;
  std::string earlier_id;
  /// The caller named the pair, or that of an endpoint. It may be a mistake.
  bool is_named = false;
  friend auto operator<=>(const JoinedRow&, const JoinedRow&) = default;
};
/// Requires: they are ascending.
std::string encode(const std::vector<JoinedRow>& rows);
Result<std::vector<JoinedRow>> decode_joined_rows(std::string_view bytes);
/// Also of an expired commit.
Result<std::vector<JoinedRow>> joined_rows_of(const log::Record& record);

struct RevisionChange {
  /// Section `schema`: the encoded catalog that the commit's own rows are written under.
  std::optional<std::string> catalog = {};
  std::optional<MergeSource> merge = {};
  std::vector<MovedEdge> moved_edges = {};
  std::vector<JoinedRow> joined = {};

  bool empty() const { return !catalog && !merge && moved_edges.empty() && joined.empty(); }
};

/// The parents of a commit on `branch`. A merge into a branch without commits has none; its source
/// is named by the `merge` section alone.
std::vector<manifest::CommitRef> parents_for(const manifest::Branch& branch,
                                             const RevisionChange* change);

/// Whether the merged commit is still readable, and a source branch that is to be deleted is still
/// at that commit. `read_set_changed`, `stale_fence`, `not_found`, `history_reclaimed`.
Status check_merge(const Heads& heads, const MergeSource& source, const MutationBatch& batch);

/// Adds the catalog of the commit at `place` to the heads. Call it before advance().
void advance_catalogs(Heads& heads, std::shared_ptr<const schema::Catalog> catalog,
                      std::string_view stored, table::RecordPlace place,
                      std::vector<state::StateWrite>& writes);
/// Moves the merge reference and deletes the source branch. Call it after advance(). Requires:
/// check_merge() passed.
void advance_merge(Heads& heads, const MergeSource& source, Position position,
                   std::vector<state::StateWrite>& writes);
/// Marks the adjacency entries of earlier endpoints as removed (T12).
void append_moved_edges(const std::vector<MovedEdge>& edges, table::RecordPlace place,
                        std::vector<state::StateWrite>& writes);

}  // namespace braid::commit
