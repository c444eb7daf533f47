// SPDX-License-Identifier: Apache-2.0
// Marks say what a commit did that its rows cannot show. A counter that falls from 10 to 1 may have
// lost nine, or have been created again, and a merge must know which. Marks without a table form
// the ancestry index. The bytes are in docs/formats/marks.md.
// Threads: values.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/ids.h"
#include "braid/result.h"
#include "storage/state/state.h"

namespace braid::table {

/// A commit, by the branch on which it was made.
struct CommitPlace {
  BranchIncarnation branch = {};
  Position position = {};
  explicit operator bool() const { return position != Position{}; }
  friend auto operator<=>(const CommitPlace&, const CommitPlace&) = default;
};

/// The numbers are stored.
enum class MarkKind : std::uint8_t {
  /// The commit removed the row. Cleanup writes it in place of the expired row version.
  kRemoved = 1,
  /// The origin deleted the row, although the commit's change set may not say so.
  kDeleted,
  /// The row took the place of another one, which was deleted.
  kAbsorbed,
  /// The keyed edge got another id. `detail` has the hashes of its possible successors.
  kMoved,
  /// The origin, which has no footprint, changed the row and assigned the properties in `detail`.
  /// Without a table: the commits up to this one may have recorded only their findings.
  kConfirmed,
  /// The origin changed a number by picking or reverting the commits in `detail`.
  kReplayed,
  /// A join connected the id with the one in `detail`, or that one is its successor (JoinEnd).
  kJoined,
  /// The commit is a merge of the origin.
  kMerged,
  /// The merge brought the origin and the earlier commits of its branch.
  kBrought,
  /// The commit undoes the commits of the origin's branch after `detail`, up to the origin.
  kOmitted,
  /// Every merge and join after the mark's place is in the index.
  kCovered,
  /// The merge brought an undo from a branch other than main. The origin and `detail` are those of
  /// one of its kOmitted marks, followed by its place. Before format 15 they are empty.
  kBroughtUndo,
  /// The origin is a refresh. `detail` says what the inputs said then.
  kRefreshed,
  /// `detail` has the inputs of a refresh that supply the row. Without a table it describes them.
  kSupplied,
  /// The origin gave the row labels, or a type, for which its writer had row rules. `detail` has
  /// them.
  kRuled,
  /// The merge took back a change of the row, or did so because of the row. `detail` has a letter
  /// that says which, and the number of the conflict.
  kOverruled,
  /// `detail` is the footprint of the origin (commit_footprint.h).
  kFootprint,
  /// The origin found the row or some of its values. The index derives it from a footprint.
  kFinding,
  /// The write changed nothing. `row` is a digest of it, so that a repetition need not be logged.
  kIdle,
  /// The merge has seen the idle writes of the origin's branch, whose number is in `row`.
  kCaughtUp,
};

struct Mark {
  MarkKind kind = MarkKind::kRemoved;
  /// 0 for a mark about the whole commit.
  TableId table = {};
  /// row_mark_hash(). 0 stands for any row of the table.
  std::uint64_t row = 0;
  /// Empty for the commit that has the mark. A merge repeats marks of the commits that it brings.
  CommitPlace origin = {};
  std::string detail = {};
  /// Set if a merge must look at the row, which the commit need not have written. Not indexed.
  std::string id = {};
  /// The commit that has the mark. Empty in that commit's own record.
  CommitPlace place = {};
  friend auto operator<=>(const Mark&, const Mark&) = default;
};

/// Never 0. `salt` is content_hash_salt() of the graph.
std::uint64_t row_mark_hash(std::uint64_t salt, std::string_view id);

/// Whether the record of a write that makes no commit keeps such a mark.
inline bool is_kept_when_idle(const Mark& mark) { return mark.kind >= MarkKind::kFootprint; }

/// The item for a property in the detail of a kConfirmed mark.
std::string confirmed_item(std::string_view property);

/// An item in the detail of a kRuled mark. It begins with the confirmed_item() of the label.
/// `scope` is RowFilter::scope() of that label.
std::string ruled_item(std::string_view label, std::string_view scope);
/// The items of all these marks, which are of the kind kRuled.
std::set<std::string> ruled_items_in(const std::vector<Mark>& marks);

/// An item in the detail of a kReplayed mark.
struct Replay {
  /// Empty if the origin returned to an earlier version, and so reverted any number of commits.
  CommitPlace commit;
  bool is_revert = false;
};
std::string replayed_item(const Replay& replay);
std::vector<Replay> replays_in(std::string_view detail);

/// Whether the detail of a kConfirmed mark has this item.
bool has_item(std::string_view detail, std::string_view item);

/// Collects the marks of one commit. If they outgrow a record, those of one kind and table are
/// replaced by a single mark for any row. That can add conflicts to a merge, but hides none.
class MarkCollector {
 public:
  static constexpr std::uint64_t kBytesMax = std::uint64_t{1} << 20U;

  /// A mark that stands for others of several origins gets `common_origin`.
  explicit MarkCollector(CommitPlace common_origin = {}) : common_origin_(common_origin) {}

  /// Requires: the kind is kDeleted, kAbsorbed, kMoved, kConfirmed, kReplayed, kRuled or
  /// kOverruled.
  void add(Mark mark);
  bool is_full() const { return bytes_ > kBytesMax; }
  std::vector<Mark> take() &&;

 private:
  struct Group {
    std::vector<Mark> marks;
    std::uint64_t bytes = 0;
    bool is_widened = false;
    std::set<std::string> items;
  };
  static void add_items(const Mark& mark, Group& group);

  CommitPlace common_origin_;
  std::map<std::pair<MarkKind, TableId>, Group> groups_;
  std::uint64_t bytes_ = 0;
};

/// Section `marks`. Requires: there is at least one.
std::string encode(const std::vector<Mark>& marks);
Result<std::vector<Mark>> decode_marks(std::string_view bytes);

/// The start of the state keys of a table's marks of one kind, on one branch.
std::string mark_kind_prefix(TableId table, BranchIncarnation branch, MarkKind kind);
/// All marks of one kind for one row: for state::newest_at().
std::string mark_version_prefix(TableId table, BranchIncarnation branch, MarkKind kind,
                                std::uint64_t row);

/// Appends the state entries of the marks in the record of the commit `own`, which may be empty.
void append_mark_effects(const std::vector<Mark>& marks, CommitPlace own,
                         std::vector<state::StateWrite>& writes);

/// The marks of one state entry. Each has its place and its origin, and none an id.
Result<std::vector<Mark>> marks_of_entry(std::string_view key, std::string_view value);

/// The inverse of marks_of_entry().
std::string entry_value(const std::vector<Mark>& marks);

/// The detail of a kJoined mark.
struct JoinEnd {
  std::string other_id;
  /// The join replaced the mark's id by the other one.
  bool is_earlier = false;
  /// commit::JoinedRow::is_named.
  bool is_named = false;
  /// The other node has absorbed the mark's node, or it is the absorbed one that had the mark's
  /// key.
  bool is_absorbed = false;

  std::string encode() const;
  static JoinEnd decode(std::string_view detail);
};

}  // namespace braid::table
