// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_scope.h"

#include <algorithm>
#include <iterator>
#include <queue>
#include <ranges>
#include <set>
#include <span>
#include <utility>

#include "storage/manifest/hidden_branch.h"
#include "txn/history/history.h"

namespace braid::merge::undo {
namespace {

/// Each takes about 20 bytes of the record.
constexpr std::size_t kSpansMax = 32'768;

bool has_findings(const table::CommitFootprint& footprint) {
  return std::ranges::any_of(footprint.rows,
                             [](const auto& group) { return group.use.has_finding(); });
}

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
  scope.reach_.emplace(graph.index(), target);
  BRAID_TRY(scope.read_idle_writes(request, selected));
  Position floor = selected.empty() ? table::kNoLimit : selected.back();
  for (const auto& [position, write] : scope.idle_writes_) {
    if (write.is_selected) floor = std::min({floor, position, scope.head_});
  }
  if (floor == table::kNoLimit || scope.head_ == Position{}) return scope;
  BRAID_TRY(scope.read_window({scope.head_}, floor, selected));
  if (!selected.empty() && scope.find(selected.front()) == nullptr) scope.window_.clear();
  BRAID_TRY(scope.find_descendants());
  if (target.incarnation != manifest::kMainIncarnation) scope.find_merges_of_main(target);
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
  if (window_.empty() || position < window_.front().first) return nullptr;
  // It is at this place if no other record lies between the commits, and otherwise before it.
  const std::size_t last =
      std::min(position.value - window_.front().first.value, window_.size() - 1);
  if (window_[last].first == position) return &window_[last].second;
  const auto earlier = std::span(window_).first(last);
  const auto found = std::ranges::lower_bound(earlier, position, {}, &Window::value_type::first);
  return found == earlier.end() || found->first != position ? nullptr : &found->second;
}

/// Newest first.
Result<Commits> Scope::select(const Request& request) {
  const Position named = request.commit ? request.commit->position : Position{};
  if (kind_ == Undo::Kind::kCommit) {
    BRAID_ASSIGN(named_, graph_->at(named));
    named_merges_.insert(named);
    BRAID_ASSIGN(Divergence sides, graph_->diverge({named_->parent}, named_->source));
    sides.brought.insert(sides.brought.begin(), named);
    return std::move(sides.brought);
  }
  BRAID_ASSIGN(Divergence sides, graph_->diverge({named}, head_));
  if (kind_ == Undo::Kind::kVersion) {
    const bool is_ancestor = !request.commit || sides.bases == Commits{named};
    return is_ancestor ? std::move(sides.brought) : Commits();
  }
  if (kind_ == Undo::Kind::kPurpose)
    return select_by_purpose(sides.brought, history::hash_of_purpose(request.selector));
  Commits selected;
  for (const Position position : sides.brought) {
    BRAID_ASSIGN(const Commit* const commit, graph_->at(position));
    if (!commit->is_merge() && commit->principal == request.selector) selected.push_back(position);
  }
  return selected;
}

// An undo may have the purpose that it retracts, and so is not selected by it.
Result<Commits> Scope::select_by_purpose(const Commits& candidates, std::uint64_t purpose) {
  std::set<Position> covered;
  Commits selected;
  for (const Position position : candidates) {
    BRAID_ASSIGN(const Commit* const commit, graph_->at(position));
    const bool has_it = commit->purpose == purpose;
    if (has_it && commit->is_merge()) {
      named_merges_.insert(position);
      BRAID_ASSIGN(const Divergence sides, graph_->diverge({commit->parent}, commit->source));
      covered.insert(sides.brought.begin(), sides.brought.end());
    }
    if ((has_it || covered.contains(position)) && !commit->is_merge() && !commit->is_undo())
      selected.push_back(position);
  }
  return selected;
}

Status Scope::read_idle_writes(const Request& request, const Commits& selected) {
  const history::Store& store = graph_->store();
  const Position named = request.commit ? request.commit->position : Position{};
  const Position after = std::min(named, selected.empty() ? named : selected.back());
  if (!reach_ || (kind_ == Undo::Kind::kVersion && selected.empty())) return Unit{};
  // A version to return to lasted until the branch's next commit, so the idle writes before that
  // commit stay. A tag may have been made after any of them.
  Position last_kept = named;
  if (kind_ == Undo::Kind::kVersion) {
    for (Position at = head_; at > named;) {
      BRAID_ASSIGN(const Commit* const commit, graph_->at(at));
      if (commit->parent == named) last_kept = Position{at.value - 1};
      at = commit->parent;
    }
  }
  // The writes of one finder have the same actor and purpose.
  std::map<std::pair<std::uint32_t, bool>, bool> finders;
  const auto is_named = [&](Position record, std::uint32_t finder, bool is_own) -> Result<bool> {
    if (const auto known = finders.find({finder, is_own}); is_own && known != finders.end())
      return known->second;
    BRAID_ASSIGN(const log::Record read, log::read_one(store.log, record));
    BRAID_ASSIGN(const commit::MutationBatch batch, commit::batch_of(read, store.graph));
    return finders[{finder, is_own}] =
               request.selector == (kind_ == Undo::Kind::kActor
                                        ? batch.context.principal
                                        : batch.context.purpose.value_or(""));
  };
  const Position from{after.value - (after == Position{} ? 0 : 1)};
  return reach_->visit_footprints(nullptr, from, [&](const table::Mark& mark) -> Status {
    BRAID_ASSIGN(table::CommitFootprint footprint, table::decode_footprint(mark.detail));
    const bool is_finder = has_findings(footprint);
    footprint.rows = {};
    std::erase_if(footprint.patterns,
                  [&](const auto& each) { return !may_miss_rows(each.shape, footprint); });
    if (!footprint.empty()) {
      searchers_.try_emplace(mark.origin.position, RecordedWrite{mark.origin, footprint});
      BRAID_TRY(memory_.grow(4 * (sizeof(RecordedWrite) + mark.detail.size())));
    }
    if (!footprint.idle_after || (!is_finder && footprint.empty())) return Unit{};
    IdleWrite& write =
        idle_writes_.try_emplace(mark.origin.position, IdleWrite{mark.origin.branch}).first->second;
    const bool is_later = mark.place.position > last_kept;
    write.is_selected = write.is_selected || named_merges_.contains(mark.place.position) ||
                        (is_later && kind_ == Undo::Kind::kVersion);
    if (!write.is_selected && is_later && kind_ != Undo::Kind::kCommit) {
      BRAID_ASSIGN(write.is_selected, is_named(mark.origin.position, footprint.finder, true));
    }
    if (!write.is_selected && is_later && kind_ == Undo::Kind::kPurpose &&
        mark.place != mark.origin && !history::is_inherited(mark)) {
      BRAID_ASSIGN(write.is_selected, is_named(mark.place.position, 0, false));
    }
    return memory_.grow(4 * sizeof(Position));
  });
}

bool Scope::omits(Stage stage, table::CommitPlace write) const {
  if (const Step* const step = find(write.position)) return step->is_omitted[stage];
  const auto idle = idle_writes_.find(write.position);
  return omitted_[stage].has(write) ||
         (stage == kAfter && idle != idle_writes_.end() && idle->second.is_selected);
}

Result<bool> Scope::may_have_findings(TableId table) const {
  if (!reach_ || table == kDeclarations || window_.empty()) return false;
  const auto [known, is_new] = findings_.try_emplace(table);
  BRAID_ASSIGN(const bool may_have,
               is_new ? reach_->may_have(table::MarkKind::kFinding, table) : Result<bool>(false));
  if (may_have) {
    BRAID_ASSIGN(known->second,
                 reach_->marks(table::MarkKind::kFinding, table, 0, window_.begin()->first));
  }
  return known->second.has_value();
}

Result<std::vector<Found>> Scope::findings(const RowKey& row) const {
  std::vector<Found> all;
  BRAID_ASSIGN(const bool may_have, may_have_findings(row.table));
  if (!may_have || !reach_) return all;
  BRAID_ASSIGN(auto marks, reach_->marks(table::MarkKind::kFinding, row.table,
                                         graph_->hash_of(row.id), window_.begin()->first));
  const std::vector<table::Mark> any = findings_.at(row.table).value_or(std::vector<table::Mark>());
  marks.insert(marks.end(), any.begin(), any.end());
  for (const table::Mark& mark : marks) {
    BRAID_ASSIGN(const table::Finding finding, table::Finding::decode(mark.detail));
    all.push_back({mark.origin, mark.origin, finding, mark.row != 0});
    // A merge repeats a commit's change of the row by itself. Without such a change, the merge need
    // not be a step of the row's history.
    if (mark.origin != mark.place && mark.origin.position > window_.begin()->first &&
        (find(mark.origin.position) == nullptr || !finding.use.has_change()))
      all.push_back({mark.place, mark.origin, finding, mark.row != 0});
    if (mark.place.branch == manifest::kMainIncarnation && mark.place.position > left_main_)
      add_arrival({mark.place, mark.origin, finding, mark.row != 0}, all);
  }
  std::ranges::stable_sort(all, {}, [](const Found& found) { return found.at.position; });
  return all;
}

void Scope::find_merges_of_main(const manifest::Branch& target) {
  left_main_ = {branch_.value};
  for (const manifest::Fork& fork : target.forks) {
    if (fork.branch != manifest::kMainIncarnation) left_main_ = {fork.branch.value};
  }
  for (const auto& [position, step] : window_) {
    if (step.commit->branch == manifest::kMainIncarnation) {
      main_commits_.push_back(position);
      continue;
    }
    const auto newest = std::ranges::find_if(step.brought, [this](Position brought) {
      return std::ranges::binary_search(main_commits_, brought);
    });
    if (newest != step.brought.end())
      merges_of_main_.try_emplace(*newest, table::CommitPlace{step.commit->branch, position});
  }
}

// A merge does not repeat the footprints that stand on main. One that brought only idle writes is
// no commit, so they count at the head.
void Scope::add_arrival(Found found, std::vector<Found>& all) const {
  const auto next = std::ranges::upper_bound(main_commits_, found.at.position);
  if (next == main_commits_.begin()) return;
  found.seen = *std::prev(next);
  auto arrival = merges_of_main_.lower_bound(found.seen);
  while (arrival != merges_of_main_.end() && arrival->second.position < found.at.position)
    ++arrival;
  found.at = arrival != merges_of_main_.end() ? arrival->second
                                              : table::CommitPlace{branch_, table::kNoLimit};
  all.push_back(std::move(found));
}

bool Scope::toggles_findings() const {
  const auto is_toggled = [this](const auto& idle) {
    const table::CommitPlace write{idle.second.branch, idle.first};
    return omits(kBefore, write) != omits(kAfter, write);
  };
  return std::ranges::any_of(idle_writes_, is_toggled) ||
         std::ranges::any_of(window_ | std::views::values, [](const Step& step) {
           return step.is_toggled() &&
                  (step.commit->is_undo() || has_findings(step.commit->footprint));
         });
}

// An undo is newer than what it omits, so one pass from the head decides which are active.
Status Scope::read_window(const Commits& heads, Position floor, const Commits& selected,
                          const Commits& ignored) {
  std::priority_queue<Position> frontier(heads.begin(), heads.end());
  while (!frontier.empty() && frontier.top() >= floor) {
    const Position position = frontier.top();
    while (!frontier.empty() && frontier.top() == position) frontier.pop();
    BRAID_ASSIGN(const Commit* const commit, graph_->at(position));
    BRAID_TRY(memory_.grow(2 * sizeof(Step)));
    Step& step = window_.emplace_back(position, Step()).second;
    step.commit = commit;
    step.is_selected = std::ranges::binary_search(selected, position, std::greater());
    for (const Stage stage : {kBefore, kAfter}) {
      step.is_omitted[stage] =
          omitted_[stage].has({commit->branch, position}) || (stage == kAfter && step.is_selected);
      if (step.is_omitted[stage] || kind_ == Undo::Kind::kVersion) continue;
      if (stage == kBefore && commit->is_undo() && std::ranges::count(ignored, position) > 0)
        continue;
      for (const history::CommitSpan& span : commit->omits) {
        omitted_[stage].add(span);
        floor = std::min(floor, Position{span.after.value + 1});
      }
    }
    frontier.push(commit->parent);
    if (commit->is_merge()) frontier.push(commit->source);
  }
  std::ranges::reverse(window_);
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
  // Later merges rely on the ids that it has given to rows of its own branch.
  const bool keeps_joins = !step.commit->joined.empty() && step.commit->branch != branch();
  for (const Stage stage : {kBefore, kAfter}) {
    const auto is_omitted = [&](Position position) {
      const Step* const own = find(position);
      return own != nullptr && own->is_omitted[stage];
    };
    step.is_emptied[stage] = has_skipped[stage] && !has_other[stage] && !keeps_joins;
    step.has_omitted_side[stage] = std::ranges::any_of(sides.brought, is_omitted) ||
                                   std::ranges::any_of(sides.own, is_omitted);
  }
  step.bases = std::move(sides.bases);
  step.brought = std::move(sides.brought);
  return memory_.grow(step.brought.size() * sizeof(Position));
}

bool Scope::changes_nothing() const {
  const auto is_retracted = [this](const auto& idle) {
    return idle.second.is_selected && !omits(kBefore, {idle.second.branch, idle.first});
  };
  if (!window_.empty() && std::ranges::any_of(idle_writes_, is_retracted)) return false;
  // An actor who repeats the undo of its own commits also selects the first undo.
  return std::ranges::none_of(window_ | std::views::values, [this](const Step& step) {
    return step.is_toggled() && !step.commit->is_merge() &&
           (kind_ != Undo::Kind::kActor || !step.commit->is_undo());
  });
}

Result<std::vector<table::Mark>> Scope::marks() const {
  std::vector<history::CommitSpan> spans;
  std::map<BranchIncarnation, std::size_t> open;
  const auto add = [&](Position position, const IdleWrite& write) {
    if (!write.is_selected) {
      open.erase(write.branch);
      return;
    }
    const auto [last, is_new] = open.try_emplace(write.branch, spans.size());
    if (is_new) spans.push_back({write.branch, Position{position.value - 1}, position});
    spans[last->second].up_to = position;
  };
  auto idle = idle_writes_.begin();
  for (const auto& [position, step] : window_) {
    if (step.commit->is_merge()) continue;  // it is repeated, whether or not a span has it
    for (; idle != idle_writes_.end() && idle->first <= position; ++idle) {
      if (idle->first < position) add(idle->first, idle->second);
    }
    add(position, {step.commit->branch, step.is_selected});
  }
  for (; idle != idle_writes_.end(); ++idle) add(idle->first, idle->second);
  if (spans.size() > kSpansMax) {
    return Error(ErrorCode::resource_limit,
                 "the commits to undo form too many separate runs for one commit")
        .with("limit", kSpansMax)
        .with("actual", spans.size())
        .with("remedy", "undo the newer commits first");
  }
  std::vector<table::Mark> all;
  for (const history::CommitSpan& span : spans) all.push_back(history::omission_of(span));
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
