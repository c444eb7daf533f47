// SPDX-License-Identifier: Apache-2.0
// The graph of commits: parents, merge bases and revisions.
// Threads: any; an AncestorWalk belongs to one.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <vector>

#include "braid/history.h"
#include "txn/history/ancestry_index.h"
#include "txn/history/store.h"

namespace braid::history {

/// A commit, or none: the empty graph before the first commit.
using Revision = std::optional<manifest::CommitRef>;

struct CommitLinks {
  manifest::CommitMeta meta;
  /// As `meta.parents`, but a merge into an empty branch has its source here.
  std::vector<manifest::CommitRef> parents;
  /// Whether it is a merge whose base is its first parent, or that has no first parent.
  bool is_fast_forward = false;

  Revision first_parent() const { return meta.parents.empty() ? Revision() : meta.parents.front(); }
};
Result<CommitLinks> links_of(const log::Record& record);
/// It reads the record only if the store's cache (outlines.h) lacks them.
Result<CommitLinks> links_at(const Store& store, Position position);

struct Ancestor {
  log::Record record;
  CommitLinks links;
  /// The sides of the starts that lead to it.
  unsigned sides = 0;
};

/// A cursor over commits and their ancestors, newest first. It reads each record once, on demand.
class AncestorWalk {
 public:
  enum Side : std::uint8_t { kFirstSide = 1, kSecondSide = 2 };

  /// The store outlives the walk.
  explicit AncestorWalk(const Store& store, bool has_all_parents = true)
      : store_(&store), has_all_parents_(has_all_parents) {}
  /// The walk ends as soon as one side has no commits left.
  void start_at(const Revision& commit, Side side = kFirstSide);
  /// Omits the commit and its ancestors over all parents.
  void exclude(const Revision& commit) { mark(commit, kExcluded); }
  /// Nullopt at the end, or if the next commit is before `lowest`.
  Result<std::optional<Ancestor>> next(Position lowest = {});

 private:
  static constexpr unsigned kExcluded = 4;
  void mark(const Revision& commit, unsigned marks) {
    if (commit) frontier_[commit->position] |= marks;
  }

  const Store* store_;
  bool has_all_parents_;
  unsigned sides_ = kFirstSide;
  /// A parent has a lower position than its children, so the marks of the last entry are final.
  std::map<Position, unsigned> frontier_;
};

// The following functions ask ancestry_index.h. They walk the log where that has no answer.

/// The common ancestor, over all parents, that was committed last. No other common ancestor
/// descends from it.
Result<Revision> merge_base(const Store& store, const Revision& first, const Revision& second);

/// The common ancestors from which no other common ancestor descends, newest first. There are
/// several after two branches have each merged the other.
Result<std::vector<manifest::CommitRef>> merge_bases(const Store& store, const Revision& first,
                                                     const Revision& second);
/// The same for the heads of two branches at `root`, whose records it need not read.
Result<std::vector<manifest::CommitRef>> merge_bases(const Store& store, const manifest::Root& root,
                                                     const manifest::Branch& first,
                                                     const manifest::Branch& second);
/// The same between a merge of the commits `merged`, which need not exist, and `other`.
Result<std::vector<manifest::CommitRef>> merge_bases(const Store& store,
                                                     std::span<const manifest::CommitRef> merged,
                                                     const manifest::CommitRef& other);

/// Visits the ancestors of `head` that `other` lacks, newest first, until `visit` returns false.
Status visit_own_commits(const Store& store, const Revision& head, const Revision& other,
                         const std::function<Result<bool>(Ancestor&)>& visit);

/// Returns the first parent of the commit at a position, or nullopt to end the walk.
using SpanStep = std::function<Result<std::optional<Position>>(Position)>;
/// Steps through the commits of spans, which AncestryIndex::own_commits() gives, newest first.
Status walk_spans(std::span<const CommitSpan> spans, const SpanStep& step);

/// `bad_request` for a text that is too long to be a revision.
Status check_revision_size(std::string_view text);
/// The commit that a revision text names (braid/history.h). It may be one that changed only domain
/// data. `not_found`; `bad_request` for an ambiguous prefix, and if a branch or tag has a name that
/// check_is_no_revision() refuses and the text also reads as another commit.
Result<Revision> resolve(const Store& store, const manifest::Root& root, std::string_view text,
                         std::string_view head_branch = manifest::kMainBranch);
/// The same for a commit id or its prefix, even if a branch or tag has that name.
Result<Revision> find_by_prefix(const manifest::Root& root, std::string_view prefix);
/// `bad_request` {field, value} for a name that could take the place of a revision or a time. Only
/// new names are checked: a stored graph may have any. `field`: "branch" or "tag".
Status check_is_no_revision(std::string_view name, std::string_view field);
/// The commit at which a listing starts.
Result<Revision> start_of(const Store& store, const manifest::Root& root,
                          const HistoryOptions& options);

}  // namespace braid::history
