// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/kept_versions.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/manifest/hidden_branch.h"
#include "txn/commit/intent_change.h"
#include "txn/history/history.h"

namespace braid::maintenance {
namespace {

/// The first parent of a commit of the branch; 0 if that is no commit of the branch.
Result<Position> previous_commit(const log::CommitLog& log, BranchIncarnation branch,
                                 Position commit) {
  BRAID_ASSIGN(const manifest::CommitMeta meta, history::meta_at(log, commit));
  if (meta.parents.empty() || meta.parents.front().position.value < branch.value) return Position{};
  return meta.parents.front().position;
}

/// Sorts the spans, and joins those that overlap or have no commit between them.
Result<std::vector<Span>> join_spans(const log::CommitLog& log, BranchIncarnation branch,
                                     std::vector<Span> spans) {
  std::ranges::sort(spans, {}, &Span::first);
  std::vector<Span> joined;
  for (const Span& span : spans) {
    Position before = span.first;
    if (!joined.empty() && before > joined.back().last) {
      BRAID_ASSIGN(before, previous_commit(log, branch, before));
    }
    if (joined.empty() || before > joined.back().last) {
      joined.push_back(span);
    } else {
      joined.back().last = std::max(joined.back().last, span.last);
    }
  }
  return joined;
}

}  // namespace

Result<KeptVersions> kept_versions(const log::CommitLog& log, const RetentionPlan& plan,
                                   const std::vector<std::shared_ptr<const manifest::Root>>& held,
                                   Position since) {
  KeptVersions kept;
  if (!plan.expires()) return kept;
  const manifest::Root& root = *held.back();
  const table::Readers readers = manifest::readers_of(root.branches);
  const auto keep = [&](BranchIncarnation branch, Span span) {
    const auto reader = readers.find(branch);
    if (reader == readers.end() || span.first > reader->second) return;
    if (span.first.value < branch.value) span.first = {};  // C11
    kept[branch].push_back({span.first, std::min(span.last, reader->second)});
  };
  for (const auto& [branch, horizon] : plan.horizons) keep(branch, {horizon, table::kNoLimit});
  for (const auto& [branch, up_to] : readers) {
    if (branch.value > plan.position.value) keep(branch, {{}, up_to});
  }
  for (const Hold& hold : plan.holds) keep(hold.branch, hold.span);
  for (const auto& reader : held) {
    since = std::min(since, reader->position);
    for (const manifest::Branch* const branch : reader->branches.list()) {
      for (const manifest::Fork& fork : branch->forks)
        keep(fork.branch, {fork.position, fork.position});
    }
  }
  const ExpiredVersions expired = expired_versions(*root.layers);
  for (auto& [branch, spans] : kept) {
    BRAID_ASSIGN(spans, join_spans(log, branch, std::move(spans)));
    while (spans.back().first > since) {
      BRAID_ASSIGN(spans.back().first, previous_commit(log, branch, spans.back().first));
    }
    BRAID_ASSIGN(const std::vector<Span> joined, join_spans(log, branch, std::exchange(spans, {})));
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
