// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/kept_versions.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "txn/commit/intent_change.h"
#include "txn/maintenance/cleanup_cache.h"

namespace braid::maintenance {
namespace {

/// The first parent of a commit of the branch; 0 if that is no commit of the branch.
Result<Position> previous_commit(CleanupCache& cache, BranchIncarnation branch, Position commit) {
  BRAID_ASSIGN(const CleanupCache::Commit links, cache.commit(commit));
  return links.first_parent.value < branch.value ? Position{} : links.first_parent;
}

/// Sorts the spans, and joins those that overlap or have no commit between them.
Result<std::vector<Span>> join_spans(CleanupCache& cache, BranchIncarnation branch,
                                     std::vector<Span> spans) {
  std::ranges::sort(spans, {}, &Span::first);
  std::vector<Span> joined;
  for (const Span& span : spans) {
    Position before = span.first;
    if (!joined.empty() && before > joined.back().last) {
      BRAID_ASSIGN(before, previous_commit(cache, branch, before));
    }
    if (joined.empty() || before > joined.back().last) {
      joined.push_back(span);
    } else {
      joined.back().last = std::max(joined.back().last, span.last);
    }
  }
  return joined;
}

/// manifest::readers_of(), without the forks that were created after `whole_after` and have no
/// files.
table::Readers readers_to_plan(const manifest::Root& root, Position whole_after) {
  std::set<BranchIncarnation> with_files;
  for (const auto& [key, files] : root.layers->tables()) with_files.insert(key.second);
  table::Readers readers{{manifest::kMainIncarnation, table::kNoLimit}};
  const auto add = [&](BranchIncarnation branch, Position up_to) {
    if (branch.value <= whole_after.value || with_files.contains(branch))  // C11
      readers[branch] = std::max(readers[branch], up_to);
  };
  for (const manifest::Branch* const branch : root.branches.unordered()) {
    add(branch->incarnation, table::kNoLimit);
    for (const manifest::Fork& fork : branch->forks) add(fork.branch, fork.position);
  }
  return readers;
}

}  // namespace

Result<KeptVersions> kept_versions(const RetentionPlan& plan,
                                   const std::vector<std::shared_ptr<const manifest::Root>>& held,
                                   Position since) {
  KeptVersions kept;
  if (!plan.expires()) return kept;
  CleanupCache& cache = *plan.cache;
  const manifest::Root& root = *held.back();
  const Position whole_after = std::min(plan.position, plan.kept_after);
  const table::Readers readers = readers_to_plan(root, whole_after);
  const auto keep = [&](BranchIncarnation branch, Span span) {
    const auto reader = readers.find(branch);
    if (reader == readers.end() || span.first > reader->second) return;
    if (span.first.value < branch.value) span.first = {};  // C11
    span.last = std::min(span.last, reader->second);
    std::vector<Span>& spans = kept[branch];
    if (spans.empty() || span.first < spans.front().first || span.last > spans.front().last)
      spans.push_back(span);
  };
  for (const auto& [branch, horizon] : plan.horizons) keep(branch, {horizon, table::kNoLimit});
  for (const auto& [branch, up_to] : readers) {
    if (branch.value > whole_after.value) keep(branch, {{}, up_to});
  }
  for (const Hold& hold : plan.holds) keep(hold.branch, hold.span);
  for (const auto& reader : held) {
    since = std::min(since, reader->position);
    for (const manifest::Branch* const branch : reader->branches.unordered()) {
      for (const manifest::Fork& fork : branch->forks)
        keep(fork.branch, {fork.position, fork.position});
    }
  }
  const ExpiredVersions expired = expired_versions(*root.layers);
  for (auto& [branch, spans] : kept) {
    BRAID_ASSIGN(spans, join_spans(cache, branch, std::move(spans)));
    while (spans.back().first > since) {
      BRAID_ASSIGN(spans.back().first, previous_commit(cache, branch, spans.back().first));
    }
    BRAID_ASSIGN(const std::vector<Span> joined,
                 join_spans(cache, branch, std::exchange(spans, {})));
    for (const Span& span : joined)
      std::ranges::copy(readable_parts(expired, branch, span), std::back_inserter(spans));
  }
  return kept;
}

Result<std::vector<Hold>> confirmed_writes(const history::Store& store,
                                           const manifest::Root& root) {
  std::vector<Hold> writes;
  for (const manifest::Intent& intent : root.intents->all()) {
    if (intent.phase != manifest::IntentPhase::confirmed) continue;
    const auto change = commit::read_confirmed(
        store.log, intent, root.catalogs->schema_at(manifest::kFirstCatalog), store.env.random);
    if (change) {
      writes.push_back({CleanupHolder::Kind::kBulkWrite,
                        intent.operation.to_string(),
                        change->token.branch,
                        {change->token.based_on, table::kNoLimit}});
    }
    // One whose record is damaged may never end.
    if (!change && change.error().code() != ErrorCode::corrupt) return change.error();
  }
  return writes;
}

ExpiredVersions expired_versions(const table::Layers& layers) {
  ExpiredVersions expired;
  for (const auto& [key, files] : layers.tables()) {
    for (const table::Gap& gap : files->expired()) expired[key.second].push_back(gap);
  }
  for (auto& [branch, joined] : expired) {
    std::vector<table::Gap> gaps = std::exchange(joined, {});
    std::sort(gaps.begin(), gaps.end());
    for (const table::Gap& gap : gaps) {
      if (joined.empty() || gap.after >= joined.back().until) joined.push_back(gap);
      joined.back().until = std::max(joined.back().until, gap.until);
    }
  }
  return expired;
}

std::vector<Span> readable_parts(const ExpiredVersions& expired, BranchIncarnation branch,
                                 Span span) {
  std::vector<Span> parts;
  if (const auto gaps = expired.find(branch); gaps != expired.end()) {
    for (auto gap = std::ranges::upper_bound(gaps->second, span.first, {}, &table::Gap::until);
         gap != gaps->second.end() && gap->after < span.last; ++gap) {
      if (gap->after != Position{} && span.first <= gap->after)
        parts.push_back({span.first, gap->after});
      span.first = gap->until;
    }
  }
  if (span.first <= span.last) parts.push_back(span);
  return parts;
}

std::vector<table::Gap> gaps_since(const table::Layers& before, const table::Layers& now) {
  std::vector<table::Gap> gaps;
  for (const auto& [key, files] : now.tables()) {
    const std::vector<table::Gap>& known = before.of(key.first, key.second).gaps;
    std::set_difference(files->gaps.begin(), files->gaps.end(), known.begin(), known.end(),
                        std::back_inserter(gaps));
  }
  return gaps;
}

}  // namespace braid::maintenance
