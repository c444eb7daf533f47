// SPDX-License-Identifier: Apache-2.0
// The history of a row by property. A stored row names the commit that wrote it, and that commit's
// parents have the earlier versions, so the commits between two versions are never read.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/schema/evolution.h"
#include "txn/history/branches.h"
#include "txn/history/merge_origins.h"

namespace braid::history {

/// The names under which the other parts of a row are listed among its properties.
inline constexpr const char* kFromField = "@from";
inline constexpr const char* kToField = "@to";
inline constexpr const char* kLabelField = "@label";

/// Null for a merge that is not committed yet.
using TracedCommit = std::shared_ptr<const CommitInfo>;

struct BlamedValue {
  std::string property;
  Value value;
  TracedCommit commit = nullptr;
  /// Null unless a committed merge brought the value in.
  TracedCommit merge = nullptr;
  bool is_complete = true;
  /// PropertyBlame::finders. The id is zero for a write that made no commit.
  std::vector<TracedCommit> finders = {};
};

class Finders;

struct ValueChange {
  /// Of the row. Absent if the earlier version has expired; `before` is then unknown.
  std::optional<RowChange::Kind> kind;
  std::string property;
  Value before;
  Value after;
  TracedCommit commit;
};

/// Results have the property names and types of the image. Under row rules, a hidden version counts
/// as absent. Commits are cached between calls.
class RowTracer {
 public:
  /// The references outlive it. `image` is that of the commit `head`, or of an uncommitted merge of
  /// `merged` into it, under the store's row rules.
  RowTracer(const Store& store, const manifest::Root& root, const table::Image& image,
            const Revision& head, const Revision& merged = std::nullopt)
      : store_(store), root_(root), image_(image), head_(head), merged_(merged) {}

  /// Follows each value to the parent that has it; the first parent takes precedence. Empty if the
  /// row does not exist.
  Result<std::vector<BlamedValue>> blame(schema::TypeRef type, const std::string& id);
  /// Along first parents, newest first, back to the commit that inserted the row.
  Result<std::vector<ValueChange>> changes(schema::TypeRef type, const std::string& id);

  /// Adds the blame of a row that `head` wrote, as MergeOrigins stores it.
  Status add_origins(schema::TypeRef type, const std::string& id,
                     std::vector<MergeOrigins::Entry>& entries);
  /// The commit that wrote the row's previous version along first parents; 0 if there is none.
  Result<Position> written_before(schema::TypeRef type, const std::string& id);
  /// Null if the commit has none.
  using Origins = Result<std::shared_ptr<const MergeOrigins>>;
  /// Calls `read` instead of reading stored origins.
  void read_origins_with(std::function<Origins(Position)> read) { read_origins_ = std::move(read); }

 private:
  struct Step;
  struct RowVersion;
  struct Trail;

  /// Position 0 is the uncommitted merge.
  Result<std::shared_ptr<const Step>> step_at(Position position);
  Origins origins_of(Position commit) const;
  Result<TracedCommit> commit_at(Position position);
  Result<RowVersion> current(schema::TypeRef type, const std::string& id) const;
  /// `step` wrote `later`.
  Result<RowVersion> in_parent(const RowVersion& later, const Step& step, std::size_t parent) const;
  /// The commit that stands for the rows of a table that a merge took from an expired source.
  Result<TracedCommit> merged_commit(const Step& merge, TableId table) const;
  Result<std::vector<BlamedValue>> blame(RowVersion version);
  /// Attributes the values whose origins are stored with the commit of the trail's version.
  Status apply_origins(Trail& trail, const Step& step);
  /// Attributes the values that the trail's commit set, and adds trails for the others.
  Status follow(Trail trail, std::vector<Trail>& trails);

  const Store& store_;
  const manifest::Root& root_;
  const table::Image& image_;
  Revision head_;
  Revision merged_;
  std::map<Position, std::shared_ptr<const Step>> steps_;
  std::function<Origins(Position)> read_origins_;
  /// Null until the first blame.
  std::shared_ptr<Finders> finders_;
};

}  // namespace braid::history
