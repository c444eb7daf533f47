// SPDX-License-Identifier: Apache-2.0
// The functions of ancestry.h that compare the ancestors of two commits.
#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "txn/history/ancestry.h"

namespace braid::history {
namespace {

using Bases = std::vector<manifest::CommitRef>;

struct IndexedCommit {
  manifest::CommitRef commit;
  /// Empty if no branch has the commit any more.
  Lineage lineage;
};

Result<IndexedCommit> indexed_commit(const AncestryIndex& index, Position position) {
  BRAID_ASSIGN(const CommitLinks links, links_at(index.store(), position));
  const auto fork = manifest::fork_at(index.root().branches, links.meta, position);
  return IndexedCommit{{links.meta.id, position}, fork ? lineage_of(*fork) : Lineage()};
}

/// Nullopt unless the commit is a graph commit at the index's root that some branch has.
std::optional<IndexedCommit> try_indexed(const AncestryIndex& index, const Revision& commit) {
  if (!commit || commit->position > index.root().position) return std::nullopt;
  // The walk of the log meets the same error, and explains it.
  auto found = indexed_commit(index, commit->position);
  if (!found || found->lineage.empty()) return std::nullopt;
  return *std::move(found);
}

/// The common commits of the last head with each other one, newest first.
Result<std::optional<std::vector<CommitPlace>>> common_with_last(
    const AncestryIndex& index, std::span<const IndexedCommit> heads) {
  std::vector<CommitPlace> common;
  for (const IndexedCommit& head : heads.first(heads.size() - 1)) {
    BRAID_ASSIGN(const bool is_covered, index.covers(head.lineage, heads.back().lineage));
    if (!is_covered) return std::optional<std::vector<CommitPlace>>();
    BRAID_ASSIGN(const auto found, index.common_commits(head.lineage, heads.back().lineage));
    common.insert(common.end(), found.begin(), found.end());
  }
  std::ranges::sort(common, std::greater<>(), &CommitPlace::position);
  return std::optional(std::move(common));
}

Result<std::optional<Bases>> indexed_bases(const AncestryIndex& index,
                                           std::span<const IndexedCommit> heads) {
  BRAID_ASSIGN(const auto common, common_with_last(index, heads));
  if (!common) return std::optional<Bases>();
  BRAID_ASSIGN(const Position covered, index.covered_after());
  std::vector<IndexedCommit> newest;
  for (const CommitPlace place : *common) {
    bool is_inside = false;
    for (auto base = newest.begin(); base != newest.end() && !is_inside; ++base) {
      if (base->lineage.empty()) return std::optional<Bases>();
      BRAID_ASSIGN(is_inside, index.contains(base->lineage, place));
    }
    if (is_inside) continue;
    if (!newest.empty() && place.position <= covered) return std::optional<Bases>();
    const auto head = std::ranges::find(
        heads, place.position, [](const IndexedCommit& one) { return one.commit.position; });
    BRAID_ASSIGN(newest.emplace_back(), head != heads.end()
                                            ? Result<IndexedCommit>(*head)
                                            : indexed_commit(index, place.position));
  }
  Bases bases;
  for (const IndexedCommit& base : newest) bases.push_back(base.commit);
  return std::optional(std::move(bases));
}

Result<Bases> walked_bases(const Store& store, std::span<const manifest::CommitRef> merged,
                           const manifest::CommitRef& other) {
  AncestorWalk walk(store);
  for (const manifest::CommitRef& commit : merged) walk.start_at(commit);
  walk.start_at(other, AncestorWalk::kSecondSide);
  Bases bases;
  for (;;) {
    BRAID_ASSIGN(const auto at, walk.next());
    if (!at) return bases;
    if (at->sides != (AncestorWalk::kFirstSide | AncestorWalk::kSecondSide)) continue;
    bases.push_back({at->links.meta.id, at->record.position});
    for (const manifest::CommitRef& parent : at->links.parents) walk.exclude(parent);
  }
}

Result<std::optional<std::vector<CommitSpan>>> indexed_own_commits(const Store& store,
                                                                   const Revision& head,
                                                                   const Revision& other) {
  using Spans = std::optional<std::vector<CommitSpan>>;
  const auto root = store.roots.get();
  const AncestryIndex index(store, *root);
  const auto source = try_indexed(index, head);
  const auto target = try_indexed(index, other);
  if (!source || !target) return Spans();
  BRAID_ASSIGN(const bool is_covered, index.covers(source->lineage, target->lineage));
  if (!is_covered) return Spans();
  BRAID_ASSIGN(const Position covered, index.covered_after());
  BRAID_ASSIGN(auto spans, index.own_commits(source->lineage, target->lineage));
  // The target may have merged a part of an older branch before the index began.
  const auto is_older = [&](const CommitSpan& span) {
    return span.after < covered && span.branch.value < covered.value;
  };
  return std::ranges::any_of(spans, is_older) ? Spans() : Spans(std::move(spans));
}

}  // namespace

Result<Revision> merge_base(const Store& store, const Revision& first, const Revision& second) {
  BRAID_ASSIGN(const auto bases, merge_bases(store, first, second));
  return bases.empty() ? Revision() : bases.front();
}

Result<Bases> merge_bases(const Store& store, const Revision& first, const Revision& second) {
  if (!first || !second) return Bases();
  return merge_bases(store, std::span(&*first, 1), *second);
}

Result<Bases> merge_bases(const Store& store, const manifest::Root& root,
                          const manifest::Branch& first, const manifest::Branch& second) {
  if (!first.head || !second.head) return Bases();
  const IndexedCommit heads[] = {{*first.head, lineage_of(first)},
                                 {*second.head, lineage_of(second)}};
  BRAID_ASSIGN(auto bases, indexed_bases(AncestryIndex(store, root), heads));
  if (bases) return *std::move(bases);
  return walked_bases(store, std::span(&*first.head, 1), *second.head);
}

Result<Bases> merge_bases(const Store& store, std::span<const manifest::CommitRef> merged,
                          const manifest::CommitRef& other) {
  const auto root = store.roots.get();
  const AncestryIndex index(store, *root);
  std::vector<IndexedCommit> heads;
  for (std::size_t i = 0; i <= merged.size(); ++i) {
    auto head = try_indexed(index, i < merged.size() ? merged[i] : other);
    if (!head) return walked_bases(store, merged, other);
    heads.push_back(*std::move(head));
  }
  BRAID_ASSIGN(auto bases, indexed_bases(index, heads));
  if (bases) return *std::move(bases);
  return walked_bases(store, merged, other);
}

Status walk_spans(std::span<const CommitSpan> spans, const SpanStep& step) {
  std::map<Position, const CommitSpan*> next;
  for (const CommitSpan& span : spans) next[span.up_to] = &span;
  while (!next.empty()) {
    auto newest = next.extract(std::prev(next.end()));
    const CommitSpan& span = *newest.mapped();
    BRAID_ASSIGN(const std::optional<Position> parent, step(newest.key()));
    if (!parent) break;
    newest.key() = *parent;
    if (*parent > span.after && parent->value > span.branch.value)  // C11
      next.insert(std::move(newest));
  }
  return Unit{};
}

Status visit_own_commits(const Store& store, const Revision& head, const Revision& other,
                         const std::function<Result<bool>(Ancestor&)>& visit) {
  BRAID_ASSIGN(const auto spans, indexed_own_commits(store, head, other));
  const auto read = [&](Position position) -> Result<std::optional<Position>> {
    BRAID_TRY(store.step_commit());
    BRAID_ASSIGN(log::Record record, log::read_one(store.log, position));
    BRAID_ASSIGN(CommitLinks links, links_of(record));
    const Position parent = links.first_parent().value_or(manifest::CommitRef()).position;
    Ancestor commit{std::move(record), std::move(links), AncestorWalk::kFirstSide};
    BRAID_ASSIGN(const bool continues, visit(commit));
    return continues ? std::optional(parent) : std::nullopt;
  };
  if (spans) return walk_spans(*spans, read);
  AncestorWalk walk(store);
  walk.start_at(head);
  walk.exclude(other);
  for (;;) {
    BRAID_ASSIGN(auto own, walk.next());
    BRAID_ASSIGN(const bool continues, own ? visit(*own) : Result<bool>(false));
    if (!continues) return Unit{};
  }
}

}  // namespace braid::history
