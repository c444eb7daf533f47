// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/undo_scope.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "storage/manifest/hidden_branch.h"
#include "txn/history/history.h"

namespace braid::merge::undo {
namespace {

/// Each takes about 20 bytes of the record.
constexpr std::size_t kSpansMax = 32'768;

/// The spans of active undos, for a walk that asks about ever older commits.
class ActiveSpans {
 public:
  void add(const history::CommitSpan& span) { ahead_.emplace(span.up_to, span); }
  bool has(const Commit& commit) {
    while (!ahead_.empty() && ahead_.rbegin()->first >= commit.position) {
      const history::CommitSpan span = ahead_.extract(std::prev(ahead_.end())).mapped();
      Position& after = reached_.try_emplace(span.branch, span.after).first->second;
      after = std::min(after, span.after);
    }
    const auto found = reached_.find(commit.branch);
    return found != reached_.end() && found->second < commit.position;
  }

 private:
  std::multimap<Position, history::CommitSpan> ahead_;
  /// The lowest start of the spans that the walk has reached.
  std::map<BranchIncarnation, Position> reached_;
};

}  // namespace

Scope::Scope(CommitGraph& graph, const manifest::Branch& target, Undo::Kind kind)
    : graph_(&graph),
      branch_(target.incarnation),
      head_(target.head ? target.head->position : Position{}),
      kind_(kind),
      memory_(graph.store()) {}

Result<Scope> Scope::of(CommitGraph& graph, const manifest::Branch& target,
                        const Request& request) {
  Scope scope(graph, target, request.kind);
  BRAID_ASSIGN(const Commits selected, scope.select(request));
  if (selected.empty()) return scope;
  BRAID_TRY(scope.read_window({scope.head_}, selected.back(), selected));
  if (scope.find(selected.front()) == nullptr) scope.window_.clear();
  BRAID_TRY(scope.find_descendants());
  return scope;
}

Result<Scope> Scope::of_undos(CommitGraph& graph, const Commits& heads, const Commits& undos,
                              Position floor) {
  Scope scope(graph, {}, Undo::Kind::kCommit);
  BRAID_TRY(scope.read_window(heads, floor, {}, undos));
  BRAID_TRY(scope.find_descendants());
  return scope;
}

const Step* Scope::find(Position position) const {
  const auto found = window_.find(position);
  return found == window_.end() ? nullptr : &found->second;
}

/// Newest first.
Result<Commits> Scope::select(const Request& request) {
  const Position named = request.commit ? request.commit->position : Position{};
  if (kind_ == Undo::Kind::kCommit) {
    BRAID_ASSIGN(const Commit* const commit, graph_->at(named));
    BRAID_ASSIGN(Divergence sides, graph_->diverge({commit->parent}, commit->source));
    sides.brought.insert(sides.brought.begin(), named);
    return std::move(sides.brought);
  }
  BRAID_ASSIGN(Divergence sides, graph_->diverge({named}, head_));
  if (kind_ == Undo::Kind::kVersion) {
    const bool is_ancestor = !request.commit || sides.bases == Commits{named};
    return is_ancestor ? std::move(sides.brought) : Commits();
  }
  Commits selected;
  for (const Position position : sides.brought) {
    BRAID_ASSIGN(const Commit* const commit, graph_->at(position));
    if (!commit->is_merge() && commit->principal == request.principal) selected.push_back(position);
  }
  return selected;
}

// An undo is newer than what it omits, so one pass from the head decides which are active.
Status Scope::read_window(const Commits& heads, Position floor, const Commits& selected,
                          const Commits& ignored) {
  Stages<ActiveSpans> spans;
  std::set<Position> frontier(heads.begin(), heads.end());
  while (!frontier.empty() && *frontier.rbegin() >= floor) {
    const Position position = frontier.extract(std::prev(frontier.end())).value();
    BRAID_ASSIGN(const Commit* const commit, graph_->at(position));
    BRAID_TRY(memory_.grow(2 * sizeof(Step)));
    Step& step = window_[position];
    step.commit = commit;
    step.is_selected = std::ranges::binary_search(selected, position, std::greater());
    for (const Stage stage : {kBefore, kAfter}) {
      step.is_omitted[stage] = spans[stage].has(*commit) || (stage == kAfter && step.is_selected);
      if (step.is_omitted[stage] || kind_ == Undo::Kind::kVersion) continue;
      if (stage == kBefore && commit->is_undo() && std::ranges::count(ignored, position) > 0)
        continue;
      for (const history::CommitSpan& span : commit->omits) {
        spans[stage].add(span);
        floor = std::min(floor, Position{span.after.value + 1});
      }
    }
    frontier.insert({commit->parent, commit->source});
  }
  return Unit{};
}

Status Scope::find_descendants() {
  for (auto& [position, step] : window_) {
    const Commit& commit = *step.commit;
    step.has_selected = step.is_selected;
    step.is_recomputed =
        !commit.is_merge() && (step.is_skipped(kBefore) || step.is_skipped(kAfter));
    for (const Step* const parent : {find(commit.parent), find(commit.source)}) {
      if (parent == nullptr) continue;
      step.has_selected = step.has_selected || parent->has_selected;
      step.is_recomputed = step.is_recomputed || parent->is_recomputed;
    }
    const Step* const parent = find(commit.parent);
    const bool continues =
        parent != nullptr && parent->is_recomputed && parent->commit->branch == commit.branch;
    step.fork = continues ? parent->fork : commit.parent;
    if (step.is_recomputed && commit.is_merge() && kind_ != Undo::Kind::kVersion)
      BRAID_TRY(examine_merge(step));
  }
  return Unit{};
}

Status Scope::examine_merge(Step& step) {
  BRAID_ASSIGN(Divergence sides,
               graph_->diverge({step.commit->parent}, step.commit->source, window_.begin()->first));
  Stages<bool> has_skipped = {};
  Stages<bool> has_other = {};
  for (const Position position : sides.brought) {
    BRAID_ASSIGN(const Commit* const commit, graph_->at(position));
    if (commit->is_merge()) continue;
    const Step* const brought = find(position);
    for (const Stage stage : {kBefore, kAfter})
      (brought != nullptr && brought->is_skipped(stage) ? has_skipped : has_other)[stage] = true;
  }
  for (const Stage stage : {kBefore, kAfter}) {
    const auto is_omitted = [&](Position position) {
      const Step* const own = find(position);
      return own != nullptr && own->is_omitted[stage];
    };
    step.is_emptied[stage] = has_skipped[stage] && !has_other[stage];
    step.has_omitted_side[stage] = std::ranges::any_of(sides.brought, is_omitted) ||
                                   std::ranges::any_of(sides.own, is_omitted);
  }
  step.bases = std::move(sides.bases);
  step.brought = std::move(sides.brought);
  return memory_.grow(step.brought.size() * sizeof(Position));
}

bool Scope::changes_nothing() const {
  // An actor who repeats the undo of its own commits also selects the first undo.
  return std::ranges::none_of(window_ | std::views::values, [this](const Step& step) {
    return step.is_toggled() && !step.commit->is_merge() &&
           (kind_ != Undo::Kind::kActor || !step.commit->is_undo());
  });
}

Result<std::vector<table::Mark>> Scope::marks() const {
  std::vector<history::CommitSpan> spans;
  std::map<BranchIncarnation, std::size_t> open;
  for (const auto& [position, step] : window_) {
    const BranchIncarnation branch = step.commit->branch;
    if (step.commit->is_merge()) continue;  // it is repeated, whether or not a span has it
    if (!step.is_selected) {
      open.erase(branch);
      continue;
    }
    const auto [last, is_new] = open.try_emplace(branch, spans.size());
    if (is_new) spans.push_back({branch, Position{position.value - 1}, position});
    spans[last->second].up_to = position;
  }
  if (spans.size() > kSpansMax) {
    return Error(ErrorCode::resource_limit,
                 "the commits to undo form too many separate runs for one commit")
        .with("limit", kSpansMax)
        .with("actual", spans.size())
        .with("remedy", "undo the newer commits first");
  }
  std::vector<table::Mark> all;
  for (const history::CommitSpan& span : spans) all.push_back(omission_of(span));
  return all;
}

Result<bool> Scope::contains_selected(Position start, std::map<Position, bool>& known) const {
  const auto answer = [&](Position position) -> std::optional<bool> {
    if (position < window_.begin()->first) return false;
    if (const Step* const step = find(position)) return step->has_selected;
    const auto found = known.find(position);
    return found == known.end() ? std::nullopt : std::optional(found->second);
  };
  for (Commits path{start}; !answer(start);) {
    BRAID_ASSIGN(const Commit* const commit, graph_->at(path.back()));
    const std::optional<bool> first = answer(commit->parent);
    const std::optional<bool> second = answer(commit->source);
    const bool is_found = first.value_or(false) || second.value_or(false);
    if (is_found || (first && second)) {
      known[path.back()] = is_found;
      path.pop_back();
    } else {
      path.push_back(first ? commit->source : commit->parent);
    }
  }
  return answer(start).value_or(false);
}

Result<BuiltOn> Scope::built_on() const {
  BuiltOn found;
  if (window_.empty()) return found;
  std::set<std::string_view> principals;
  for (const auto& [position, step] : std::views::reverse(window_)) {
    if (!step.has_selected || step.commit->is_merge() || step.is_skipped(kAfter)) continue;
    if (++found.commit_count <= BuiltOn::kListed) found.commits.push_back(step.commit->id);
    principals.insert(step.commit->principal);
  }
  for (const std::string_view principal : principals) {
    found.actors.push_back(
        history::signer_of(graph_->store(), principal).value_or(std::string(principal)));
  }
  std::map<Position, bool> known;
  for (const manifest::Branch* const branch : graph_->root().branches.list()) {
    if (manifest::is_hidden(branch->name) || manifest::is_of_refresh(branch->name) ||
        branch->incarnation == branch_ || !branch->head)
      continue;
    const Step* const merged = find(branch->head->position);
    if (merged != nullptr && merged->commit->branch == branch->incarnation) continue;
    BRAID_ASSIGN(const bool has_it, contains_selected(branch->head->position, known));
    if (has_it) found.branches.push_back(branch->name);
  }
  std::ranges::sort(found.actors);
  std::ranges::sort(found.branches);
  return found;
}

}  // namespace braid::merge::undo
