// SPDX-License-Identifier: Apache-2.0
#include "txn/load/refresh_history.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "storage/manifest/hidden_branch.h"
#include "txn/history/history.h"
#include "txn/history/side_marks.h"
#include "txn/undo/undo_scope.h"
#include "txn/write/gateway.h"

namespace braid::merge {
namespace {

/// Tells which commits of a branch are undone. It reads no commit unless there is a later undo.
class UndoneCommits {
 public:
  UndoneCommits(const history::Store& store, const history::CommitView& target)
      : graph_(store, *target.root), target_(target) {}

  Status find_undos(const history::SideMarks& marks) {
    for (const auto kind : {table::MarkKind::kOmitted, table::MarkKind::kBroughtUndo}) {
      BRAID_ASSIGN(const auto undos, marks.of_commits(kind));
      for (const table::Mark& undo : undos) {
        last_undo_ = std::max(last_undo_, undo.place.position);
        const bool has_span = kind == table::MarkKind::kOmitted;
        kept_up_to_ =
            std::min(kept_up_to_, Position{has_span ? base::ByteReader(undo.detail).varint() : 0});
      }
    }
    return Unit{};
  }
  Position last_undo() const { return last_undo_; }

  Result<bool> has_all(const std::set<Position>& commits) {
    for (const Position commit : commits) {
      BRAID_ASSIGN(const bool is_undone, has(commit));
      if (!is_undone) return false;
    }
    return true;
  }

  Result<bool> has(Position commit) {
    if (last_undo_ < commit || commit <= kept_up_to_ || !target_.branch.head) return false;
    if (!scope_ || commit < floor_) {
      floor_ = commit;
      BRAID_ASSIGN(undo::Scope scope,
                   undo::Scope::of_undos(graph_, {target_.branch.head->position}, {}, floor_));
      scope_.emplace(std::move(scope));
    }
    const undo::Step* const step = scope_->find(commit);
    return step != nullptr && step->is_omitted[undo::kAfter];
  }

 private:
  undo::CommitGraph graph_;
  const history::CommitView& target_;
  Position last_undo_;
  /// No commit up to this one was ever undone.
  Position kept_up_to_ = table::kNoLimit;
  Position floor_;
  std::optional<undo::Scope> scope_;
};

struct MarkedVersion {
  SourceVersion version;
  /// Its refresh, and the cherry-picks of that.
  std::set<Position> commits = {};
};
/// The versions of the refreshes that a commit contains, newest first.
using VersionMap = std::map<Position, MarkedVersion, std::greater<>>;

Result<VersionMap> versions_in(const history::SideMarks& side) {
  BRAID_ASSIGN(const auto marks, side.of_commits(table::MarkKind::kRefreshed));
  VersionMap versions;
  for (const table::Mark& mark : marks) {
    BRAID_ASSIGN(SourceVersion version, SourceVersion::decode(mark.detail));
    MarkedVersion& entry = versions[version.commit.position];
    entry.version = std::move(version);
    entry.commits.insert(mark.origin.position);
  }
  return versions;
}

/// The version, and all that it supersedes, directly or not.
std::set<Position> chain_of(const VersionMap& versions, Position newest) {
  std::set<Position> chain{newest};
  for (const auto& [position, entry] : versions) {
    if (chain.contains(position))
      chain.insert(entry.version.supersedes.begin(), entry.version.supersedes.end());
  }
  return chain;
}

/// The newest version in both chains.
history::Revision common_version(const VersionMap& versions, Position one, Position other) {
  const std::set<Position> ones = chain_of(versions, one);
  const std::set<Position> others = chain_of(versions, other);
  for (const auto& [position, entry] : versions) {
    if (ones.contains(position) && others.contains(position)) return entry.version.commit;
  }
  return std::nullopt;
}

Status add_needed_versions(const history::AncestryIndex& index, const history::Lineage& commit,
                           std::set<Position>& needed) {
  BRAID_ASSIGN(const auto side, history::SideMarks::of(index, commit, {}));
  BRAID_ASSIGN(const VersionMap versions, versions_in(side));
  const auto add = [&](Position position) {
    needed.insert(position);
    const auto found = versions.find(position);
    if (found == versions.end()) return;
    if (const history::Revision& base = found->second.version.base) needed.insert(base->position);
  };
  std::set<Position> superseded;
  std::vector<Position> current;
  for (const auto& [position, entry] : versions) {
    const std::vector<Position>& earlier = entry.version.supersedes;
    superseded.insert(earlier.begin(), earlier.end());
    if (superseded.contains(position)) continue;
    add(position);
    std::ranges::for_each(earlier, add);
    for (const Position other : current) {
      if (const auto common = common_version(versions, position, other))
        needed.insert(common->position);
    }
    current.push_back(position);
  }
  return Unit{};
}

void put_revision(base::ByteWriter& out, const history::Revision& commit) {
  out.varint(commit ? commit->position.value : 0);
  if (commit) out.bytes(commit->id.to_string());
}

history::Revision read_revision(base::ByteReader& in) {
  const Position position{in.varint()};
  if (position == Position{}) return std::nullopt;
  const std::optional<Ulid> id = Ulid::parse(in.bytes());
  if (!id) in.fail();
  return manifest::CommitRef{CommitId{id.value_or(Ulid())}, position};
}

/// Nullopt unless the commit is an ordinary load.
std::optional<PastLoad> past_load_of(const history::ReadCommit& read,
                                     const history::CommitLinks& links) {
  const commit::MutationBatch& batch = read.commit.batch;
  if (batch.operations.front().surface != write::traits_of(write::Method::load).surface)
    return std::nullopt;
  PastLoad load{{links.meta.id, read.record.position},
                links.first_parent(),
                links.meta.tables,
                write::LoadTrace::decode(batch.context.trace_id.value_or("")),
                batch.context.principal,
                links.meta.authored_ms};
  for (const table::Mark& mark : read.commit.marks) {
    if (mark.kind == table::MarkKind::kRefreshed) return std::nullopt;
    if (mark.kind == table::MarkKind::kSupplied && mark.table == TableId{})
      load.trace = write::LoadTrace::decode(mark.detail);
  }
  return load;
}

/// The source branch, and the earlier branches of that name whose versions have tags.
std::set<BranchIncarnation> branches_with_versions(const manifest::Root& root) {
  std::set<BranchIncarnation> found;
  for (const manifest::Branch* const branch : root.branches.unordered()) {
    if (branch->name == manifest::kSourceBranch) found.insert(branch->incarnation);
    if (manifest::is_of_refresh(manifest::tag_name_of(branch->name).value_or("")) &&
        !branch->forks.empty())
      found.insert(branch->forks.front().branch);
  }
  return found;
}

/// What the source branch had stored at the version.
Result<write::SupplyState> read_supply_state(const history::AncestryIndex& index,
                                             const std::set<BranchIncarnation>& branches,
                                             const history::Revision& version, bool with_claims) {
  write::SupplyState state;
  if (!version) return state;
  const Position last = version->position;
  for (const BranchIncarnation source : branches) {
    BRAID_ASSIGN(const auto marks, index.marks(table::MarkKind::kSupplied, {}, 0,
                                               {source, Position{last.value - 1}, last}));
    if (marks.empty()) continue;
    BRAID_ASSIGN(state.suppliers, write::Suppliers::decode(marks.front().detail));
    if (with_claims) BRAID_TRY(read_claims(index, {source, {}, last}, state.claims));
  }
  return state;
}

class BasePlanner {
 public:
  BasePlanner(const history::Store& store, const history::CommitView& target,
              const SourceVersions& versions)
      : store_(store), target_(target), versions_(versions), undone_(store, target) {}

  Result<BasePlan> run() && {
    const history::AncestryIndex index(store_, *target_.root);
    BRAID_ASSIGN(const auto own,
                 history::SideMarks::of(index, history::lineage_of(target_.branch), {}));
    BRAID_ASSIGN(marked_, versions_in(own));
    BRAID_TRY(undone_.find_undos(own));
    BRAID_TRY(read_new_commits());
    BRAID_TRY(drop_undone_loads());
    for (const SourceVersion& version : versions_.current) {
      lacks_.insert(version.lacks.begin(), version.lacks.end());
      for (const Position each : chain_of(marked_, version.commit.position)) {
        if (marked_.contains(each)) ++chain_counts_[each];
      }
    }
    add_other_chains();
    if (has_new_undo_) BRAID_TRY(add_undos());
    for (const Position each : versions_.to_supersede) {
      if (!chain_counts_.contains(each)) lacks_.insert(each);
    }
    plan_.lacks.assign(lacks_.begin(), lacks_.end());
    return std::move(plan_);
  }

 private:
  /// Who contains a commit: the target, and each current version by its index.
  struct Reach {
    bool is_in_target = false;
    std::set<std::size_t> seen_by = {};
  };

  bool is_new_to_some(const Reach& reach) const {
    return reach.is_in_target &&
           (reach.seen_by.empty() || reach.seen_by.size() < versions_.current.size());
  }
  bool waits_in(std::size_t version, Position load) const {
    return std::ranges::binary_search(versions_.current[version].loads.waiting, load);
  }

  /// Walks back from the head until every current version has seen all that remains.
  Status read_new_commits() {
    std::map<Position, Reach, std::greater<>> frontier;
    on_path_ = target_.branch.head.value_or(manifest::CommitRef()).position;
    frontier[on_path_].is_in_target = true;
    Reach all{true};
    for (std::size_t i = 0; i < versions_.current.size(); ++i) {
      frontier[versions_.current[i].loads.seen].seen_by.insert(i);
      all.seen_by.insert(i);
    }
    frontier.erase(Position{});
    Position lowest = table::kNoLimit;
    while (
        std::ranges::any_of(frontier, [&](const auto& at) { return is_new_to_some(at.second); })) {
      const auto next = frontier.extract(frontier.begin());
      lowest = next.key();
      BRAID_ASSIGN(const auto parents, read_one(lowest, next.mapped()));
      for (const manifest::CommitRef& parent : parents) {
        Reach& reach = frontier[parent.position];
        reach.is_in_target = reach.is_in_target || next.mapped().is_in_target;
        reach.seen_by.insert(next.mapped().seen_by.begin(), next.mapped().seen_by.end());
      }
    }
    if (versions_.current.empty()) return Unit{};
    for (const Position load : std::views::reverse(versions_.current.front().loads.waiting)) {
      if (load < lowest) BRAID_TRY(read_one(load, all));
    }
    return Unit{};
  }

  /// Returns its parents.
  Result<std::vector<manifest::CommitRef>> read_one(Position at, const Reach& reach) {
    BRAID_TRY(store_.step_commit());
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store_, at));
    BRAID_ASSIGN(const history::CommitLinks links, history::links_of(read.record));
    has_new_undo_ =
        has_new_undo_ ||
        (is_new_to_some(reach) &&
         std::ranges::count(read.commit.marks, table::MarkKind::kOmitted, &table::Mark::kind) > 0);
    const bool is_open =
        reach.is_in_target &&
        std::ranges::all_of(reach.seen_by, [&](std::size_t each) { return waits_in(each, at); });
    if (std::optional<PastLoad> load = past_load_of(read, links); load && is_open) {
      load->is_own = at == on_path_ || links.meta.branch == target_.branch.incarnation;
      plan_.loads.push_back(*std::move(load));
    } else if (at == on_path_ && !links.meta.tables.empty()) {
      first_other_write_ = at;
    }
    if (at == on_path_) on_path_ = links.first_parent().value_or(manifest::CommitRef()).position;
    return std::vector(links.parents.begin(), links.parents.end());
  }

  Status drop_undone_loads() {
    std::vector<PastLoad> newest_first = std::exchange(plan_.loads, {});
    bool has_gap = false;
    for (PastLoad& load : std::views::reverse(newest_first)) {
      BRAID_ASSIGN(const bool is_undone, undone_.has(load.commit.position));
      has_gap = has_gap || is_undone;
      load.follows_only_loads =
          load.is_own && load.commit.position < first_other_write_ && !has_gap;
      if (!is_undone) plan_.loads.push_back(std::move(load));
    }
    return Unit{};
  }

  /// Whether the base of the version has the rows of the `earlier` one, in the same chains.
  bool continues(const SourceVersion& version, Position earlier) const {
    return !version.adopts && version.supersedes == std::vector{earlier} &&
           version.lacks == marked_.at(earlier).version.lacks &&
           chain_counts_.at(earlier) == chain_counts_.at(version.commit.position);
  }

  /// A load that two chains have adopted comes in twice, and so takes back what a refresh of the
  /// first chain did to its rows. The refreshes of the chains are then repeated.
  void add_other_chains() {
    const std::vector<SourceVersion>& current = versions_.current;
    for (std::size_t i = 1; i < current.size(); ++i) {
      plan_.changes.push_back(
          {common_version(marked_, current.front().commit.position, current[i].commit.position),
           current[i].commit, true});
    }
    std::vector<VersionChange> refreshes;
    std::size_t adoptions = 0;
    for (const auto& [position, count] : chain_counts_) {
      if (count == current.size()) continue;
      const SourceVersion& version = marked_.at(position).version;
      adoptions += version.adopts ? 1 : 0;
      if (lacks_.contains(position)) continue;
      // A merge sees only the sum of a branch's refreshes, in which one may take back another.
      history::Revision base = version.base;
      const auto previous = std::ranges::find_if(refreshes, [&](const VersionChange& each) {
        return continues(version, each.to.value_or(manifest::CommitRef()).position);
      });
      if (previous != refreshes.end()) {
        base = previous->from;
        refreshes.erase(previous);
      }
      refreshes.push_back({base, version.commit, true});
    }
    if (adoptions > 1)
      plan_.changes.insert(plan_.changes.end(), refreshes.begin(), refreshes.end());
  }

  /// Takes out the refreshes that were undone below a current one. As a revert does, it then
  /// repeats the later ones, and those that were restored.
  Status add_undos() {
    std::vector<VersionChange> repeated;
    const auto first = std::ssize(plan_.changes);
    bool follows_change = false;
    for (const auto& entry : chain_counts_) {
      const auto& [version, commits] = marked_.at(entry.first);
      BRAID_ASSIGN(const bool is_undone, undone_.has_all(commits));
      const bool is_toggled =
          is_undone ? lacks_.insert(entry.first).second : lacks_.erase(entry.first) > 0;
      follows_change = follows_change || is_toggled;
      if (is_undone && is_toggled)
        plan_.changes.insert(plan_.changes.begin() + first, {version.commit, version.base});
      if (!is_undone && follows_change) repeated.push_back({version.base, version.commit, true});
    }
    plan_.changes.insert(plan_.changes.end(), repeated.begin(), repeated.end());
    return Unit{};
  }

  const history::Store& store_;
  const history::CommitView& target_;
  const SourceVersions& versions_;
  UndoneCommits undone_;
  VersionMap marked_;
  /// For each version, the number of current ones in whose chain it is.
  std::map<Position, std::size_t> chain_counts_;
  std::set<Position> lacks_;
  /// The next commit among the first parents of the head.
  Position on_path_;
  Position first_other_write_ = table::kNoLimit;
  bool has_new_undo_ = false;
  BasePlan plan_;
};

}  // namespace

std::string SourceVersion::encode() const {
  base::ByteWriter out;
  put_revision(out, commit);
  put_revision(out, base);
  out.u8(adopts ? 1 : 0);
  out.varint(loads.seen.value);
  for (const auto* const list : {&supersedes, &lacks, &loads.waiting}) {
    out.varint(list->size());
    for (const Position position : *list) out.varint(position.value);
  }
  return std::move(out).take();
}

Result<SourceVersion> SourceVersion::decode(std::string_view detail) {
  base::ByteReader in(detail);
  const history::Revision commit = read_revision(in);
  if (!commit) in.fail();
  SourceVersion version{commit.value_or(manifest::CommitRef()), read_revision(in)};
  version.adopts = in.u8() != 0;
  version.loads.seen = Position{in.varint()};
  for (auto* const list : {&version.supersedes, &version.lacks, &version.loads.waiting}) {
    for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
      list->push_back(Position{in.varint()});
  }
  BRAID_TRY(in.finish("the mark of a refresh"));
  return version;
}

Result<SourceVersions> source_versions(const history::Store& store,
                                       const history::CommitView& target) {
  const history::AncestryIndex index(store, *target.root);
  BRAID_ASSIGN(const auto own,
               history::SideMarks::of(index, history::lineage_of(target.branch), {}));
  BRAID_ASSIGN(const VersionMap newest_first, versions_in(own));
  UndoneCommits undone(store, target);
  BRAID_TRY(undone.find_undos(own));
  SourceVersions found{.last_undo = undone.last_undo()};
  std::set<Position> superseded;
  for (const auto& [position, entry] : newest_first) {
    const auto& [version, commits] = entry;
    found.first_refresh = *commits.begin();
    if (!superseded.contains(position)) {
      found.to_supersede.insert(found.to_supersede.begin(), position);
      BRAID_ASSIGN(const bool is_undone, undone.has_all(commits));
      if (is_undone) continue;
      found.current.insert(found.current.begin(), version);
    }
    superseded.insert(version.supersedes.begin(), version.supersedes.end());
  }
  return found;
}

Result<PickedRefreshes> picked_refreshes(const history::Store& store,
                                         const history::CommitView& target, Position commit) {
  BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, commit));
  PickedRefreshes picked;
  std::vector<Position> wanted;
  std::set<Position> known;
  for (const table::Mark& mark : read.commit.marks) {
    if (mark.kind != table::MarkKind::kRefreshed) continue;
    BRAID_ASSIGN(const SourceVersion version, SourceVersion::decode(mark.detail));
    known.insert(version.commit.position);
    wanted.insert(wanted.end(), version.supersedes.begin(), version.supersedes.end());
    picked.marks.push_back({.kind = mark.kind, .detail = mark.detail});
  }
  if (wanted.empty()) return picked;
  const history::AncestryIndex index(store, *target.root);
  BRAID_ASSIGN(const auto own,
               history::SideMarks::of(index, history::lineage_of(target.branch), {}));
  BRAID_ASSIGN(const VersionMap versions, versions_in(own));
  const auto is_known = [&](Position each) {
    return known.contains(each) || versions.contains(each);
  };
  if (std::ranges::all_of(wanted, is_known)) return picked;
  return PickedRefreshes{.is_whole = false};
}

Result<std::set<Position>> needed_source_versions(const history::AncestryIndex& index) {
  std::set<Position> needed;
  std::set<history::CommitPlace> seen;
  for (const manifest::Branch* const branch : index.root().branches.unordered()) {
    const std::string_view name = manifest::tag_name_of(branch->name).value_or(branch->name);
    if (manifest::is_hidden(name) || manifest::is_of_refresh(name)) continue;
    // The version at a fork is the common one after a merge.
    for (history::Lineage commit = history::lineage_of(*branch);
         !commit.empty() && seen.insert(commit.front()).second; commit.erase(commit.begin()))
      BRAID_TRY(add_needed_versions(index, commit, needed));
  }
  return needed;
}

Result<std::optional<Position>> settled_source_version(
    const history::AncestryIndex& index, const std::map<BranchIncarnation, Position>& horizons) {
  std::optional<Position> settled;
  for (const manifest::Branch* const branch : index.root().branches.unordered()) {
    const std::string_view name = manifest::tag_name_of(branch->name).value_or(branch->name);
    if (manifest::is_hidden(name) || manifest::is_of_refresh(name)) continue;
    BRAID_ASSIGN(const auto side, history::SideMarks::of(index, history::lineage_of(*branch), {}));
    BRAID_ASSIGN(const VersionMap versions, versions_in(side));
    if (versions.empty()) return std::optional<Position>();
    const Position newest = versions.begin()->first;
    const Position last_commit = *versions.begin()->second.commits.rbegin();
    const std::set<Position> chain = chain_of(versions, newest);
    bool is_settled = settled.value_or(newest) == newest && chain.size() >= versions.size();
    const auto horizon = horizons.find(manifest::kMainIncarnation);
    for (const auto kind :
         {table::MarkKind::kRefreshed, table::MarkKind::kOmitted, table::MarkKind::kBroughtUndo}) {
      BRAID_ASSIGN(const auto marks, side.of_commits(kind));
      is_settled = is_settled && std::ranges::all_of(marks, [&](const table::Mark& mark) {
                     if (kind != table::MarkKind::kRefreshed)
                       return mark.place.position < last_commit;
                     return horizon != horizons.end() && mark.place.position <= horizon->second;
                   });
    }
    if (!is_settled) return std::optional<Position>();
    settled = newest;
  }
  return settled;
}

Status read_claims(const history::AncestryIndex& index, const history::CommitSpan& span,
                   write::Claims& claims) {
  std::set<TableId> tables;
  for (const manifest::Branch* const branch : index.root().branches.unordered()) {
    if (!manifest::is_of_refresh(manifest::tag_name_of(branch->name).value_or(branch->name)))
      continue;
    for (const schema::TypeRef type :
         schema::types_of(index.root().catalogs->schema_at(branch->catalog)))
      tables.insert(type->id);
  }
  Status status = Unit{};
  for (const TableId table : tables) {
    // The newest entry of a row comes first.
    std::uint64_t settled = 0;
    const auto add = [&](table::Mark&& mark) {
      const Position at = mark.place.position;
      if (at <= span.after || at > span.up_to || std::exchange(settled, mark.row) == mark.row)
        return;
      if (mark.detail.empty()) {
        claims[table].erase(mark.row);
      } else if (auto ids = write::decode_supplier_ids(mark.detail)) {
        claims[table][mark.row] = *std::move(ids);
      } else {
        status = ids.error();
      }
    };
    BRAID_TRY(
        index.scan(table::mark_kind_prefix(table, span.branch, table::MarkKind::kSupplied), add));
  }
  return status;
}

std::vector<table::Mark> claim_marks(const write::Claims& from, const write::Claims& to,
                                     table::CommitPlace place) {
  std::vector<table::Mark> marks;
  const auto add = [&](TableId table, std::uint64_t row, std::string detail) {
    marks.push_back({table::MarkKind::kSupplied, table, row, {}, std::move(detail), {}, place});
  };
  for (const auto& [table, rows] : to) {
    for (const auto& [row, ids] : rows) {
      const write::SupplierIds* const earlier = write::find_claim(from, table, row);
      if (earlier == nullptr || *earlier != ids) add(table, row, write::encode_supplier_ids(ids));
    }
  }
  for (const auto& [table, rows] : from) {
    for (const auto& entry : rows) {
      if (write::find_claim(to, table, entry.first) == nullptr) add(table, entry.first, {});
    }
  }
  std::sort(marks.begin(), marks.end());
  return marks;
}

Result<BasePlan> plan_base(const history::Store& store, const history::CommitView& target,
                           const SourceVersions& versions) {
  return BasePlanner(store, target, versions).run();
}

Result<write::SupplyState> state_of_base(const history::AncestryIndex& index,
                                         const SourceVersions& versions, const BasePlan& plan,
                                         bool with_claims) {
  if (versions.current.empty()) return write::SupplyState();
  const std::set<BranchIncarnation> branches = branches_with_versions(index.root());
  const auto read = [&](const history::Revision& version) {
    return read_supply_state(index, branches, version, with_claims);
  };
  BRAID_ASSIGN(write::SupplyState state, read(versions.current.front().commit));
  for (const VersionChange& change : plan.changes) {
    BRAID_ASSIGN(const auto from, read(change.from));
    BRAID_ASSIGN(const auto to, read(change.to));
    state.add_change(from, to, change.prevails);
  }
  write::make_names_unique(state.suppliers);
  return state;
}

}  // namespace braid::merge
