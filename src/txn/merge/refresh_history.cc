// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/refresh_history.h"

#include <algorithm>
#include <map>
#include <utility>

#include "storage/manifest/hidden_branch.h"
#include "txn/history/history.h"
#include "txn/history/side_marks.h"
#include "txn/merge/undo_scope.h"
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
      for (const table::Mark& undo : undos) last_undo_ = std::max(last_undo_, undo.place.position);
    }
    return Unit{};
  }

  Result<bool> has(Position commit) {
    if (last_undo_ < commit || !target_.branch.head) return false;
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
  Position floor_;
  std::optional<undo::Scope> scope_;
};

/// The versions of the refreshes that a commit contains, with the positions of those refreshes.
using VersionMap = std::map<Position, std::pair<SourceVersion, Position>, std::greater<>>;

Result<VersionMap> versions_in(const history::SideMarks& side) {
  BRAID_ASSIGN(const auto marks, side.of_commits(table::MarkKind::kRefreshed));
  VersionMap versions;
  for (const table::Mark& mark : marks) {
    BRAID_ASSIGN(SourceVersion version, SourceVersion::decode(mark.detail));
    const Position position = version.commit.position;
    versions.try_emplace(position, std::move(version), mark.origin.position);
  }
  return versions;
}

/// The newest version that both supersede, directly or not.
history::Revision common_version(const VersionMap& versions, Position one, Position other) {
  constexpr unsigned kBoth = 3;
  std::map<Position, unsigned> reached{{one, 1}, {other, 2}};
  for (const auto& [position, entry] : versions) {
    if (reached[position] == kBoth) return entry.first.commit;
    for (const Position earlier : entry.first.supersedes) reached[earlier] |= reached[position];
  }
  return std::nullopt;
}

Status add_needed_versions(const history::AncestryIndex& index, const history::Lineage& commit,
                           std::set<Position>& needed) {
  BRAID_ASSIGN(const auto side, history::SideMarks::of(index, commit, {}));
  BRAID_ASSIGN(const VersionMap versions, versions_in(side));
  std::set<Position> superseded;
  std::vector<Position> current;
  for (const auto& [position, entry] : versions) {
    const std::vector<Position>& earlier = entry.first.supersedes;
    superseded.insert(earlier.begin(), earlier.end());
    if (superseded.contains(position)) continue;
    needed.insert(position);
    needed.insert(earlier.begin(), earlier.end());
    for (const Position other : current) {
      if (const auto common = common_version(versions, position, other))
        needed.insert(common->position);
    }
    current.push_back(position);
  }
  return Unit{};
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
                write::parse_input_trace(batch.context.trace_id.value_or(""))};
  for (const table::Mark& mark : read.commit.marks) {
    if (mark.kind == table::MarkKind::kRefreshed) return std::nullopt;
  }
  return load;
}

}  // namespace

std::string SourceVersion::encode() const {
  base::ByteWriter out;
  out.varint(commit.position.value);
  out.bytes(commit.id.to_string());
  out.varint(loads.seen.value);
  for (const auto* const list : {&supersedes, &loads.waiting}) {
    out.varint(list->size());
    for (const Position position : *list) out.varint(position.value);
  }
  return std::move(out).take();
}

Result<SourceVersion> SourceVersion::decode(std::string_view detail) {
  base::ByteReader in(detail);
  SourceVersion version;
  version.commit.position = Position{in.varint()};
  const std::optional<Ulid> id = Ulid::parse(in.bytes());
  if (!id) in.fail();
  version.commit.id = CommitId{id.value_or(Ulid())};
  version.loads.seen = Position{in.varint()};
  for (auto* const list : {&version.supersedes, &version.loads.waiting}) {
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
  SourceVersions found;
  std::set<Position> superseded;
  for (const auto& [position, entry] : newest_first) {
    const auto& [version, refresh] = entry;
    if (!superseded.contains(position)) {
      found.to_supersede.insert(found.to_supersede.begin(), position);
      BRAID_ASSIGN(const bool is_undone, undone.has(refresh));
      if (is_undone) continue;
      found.current.insert(found.current.begin(), {version.commit, {}});
      if (found.loads.seen < version.loads.seen) found.loads = version.loads;
    }
    superseded.insert(version.supersedes.begin(), version.supersedes.end());
  }
  for (SourceVersions::Current& each : found.current) {
    each.common =
        common_version(newest_first, found.current.front().commit.position, each.commit.position);
  }
  return found;
}

Result<std::set<Position>> needed_source_versions(const history::AncestryIndex& index) {
  std::set<Position> needed;
  std::set<history::CommitPlace> seen;
  for (const manifest::Branch* const branch : index.root().branches.unordered()) {
    if (manifest::is_hidden(branch->name) || manifest::is_of_refresh(branch->name)) continue;
    // The version at a fork is the common one after a merge.
    for (history::Lineage commit = history::lineage_of(*branch);
         !commit.empty() && seen.insert(commit.front()).second; commit.erase(commit.begin()))
      BRAID_TRY(add_needed_versions(index, commit, needed));
  }
  return needed;
}

Status read_supply_state(const history::AncestryIndex& index, const history::CommitSpan& span,
                         write::SupplyState& state) {
  constexpr table::MarkKind kKind = table::MarkKind::kSupplied;
  const Position last = span.up_to;
  BRAID_ASSIGN(const auto now,
               index.marks(kKind, {}, 0, {span.branch, Position{last.value - 1}, last}));
  if (now.empty()) return Unit{};
  BRAID_ASSIGN(const write::Suppliers stored, write::Suppliers::decode(now.front().detail));
  BRAID_ASSIGN(const auto then, index.marks(kKind, {}, 0, {span.branch, {}, span.after}));
  BRAID_ASSIGN(const write::Suppliers earlier,
               then.empty() ? write::Suppliers() : write::Suppliers::decode(then.front().detail));
  for (const auto& [id, supplier] : stored.by_id) {
    const auto was = earlier.by_id.find(id);
    if (was == earlier.by_id.end() || was->second != supplier) state.suppliers.by_id[id] = supplier;
  }
  for (const auto& [kind, ids] : stored.defaults)
    state.suppliers.defaults[kind] = write::united(state.suppliers.defaults[kind], ids);
  return read_claims(index, span, state.claims);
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

Result<std::vector<PastLoad>> past_loads(const history::Store& store,
                                         const history::CommitView& target,
                                         const LoadsSeen& earlier) {
  std::vector<PastLoad> loads;
  std::set<Position, std::greater<>> unread(earlier.waiting.begin(), earlier.waiting.end());
  Position on_path = target.branch.head ? target.branch.head->position : Position{};
  if (on_path > earlier.seen) unread.insert(on_path);
  Position first_other_write = table::kNoLimit;
  while (!unread.empty()) {
    const Position at = unread.extract(unread.begin()).value();
    BRAID_TRY(store.step_commit());
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, at));
    BRAID_ASSIGN(const history::CommitLinks links, history::links_of(read.record));
    if (std::optional<PastLoad> load = past_load_of(read, links)) {
      load->is_own = at == on_path || links.meta.branch == target.branch.incarnation;
      loads.push_back(*std::move(load));
    } else if (at == on_path && !links.meta.tables.empty()) {
      first_other_write = at;
    }
    if (at == on_path) on_path = links.first_parent().value_or(manifest::CommitRef()).position;
    for (const manifest::CommitRef& parent : links.parents) {
      if (parent.position > earlier.seen) unread.insert(parent.position);
    }
  }
  std::ranges::reverse(loads);
  const history::AncestryIndex index(store, *target.root);
  BRAID_ASSIGN(const auto own,
               history::SideMarks::of(index, history::lineage_of(target.branch), {}));
  UndoneCommits undone(store, target);
  BRAID_TRY(undone.find_undos(own));
  std::vector<PastLoad> kept;
  bool has_gap = false;
  for (PastLoad& load : loads) {
    BRAID_ASSIGN(const bool is_undone, undone.has(load.commit.position));
    has_gap = has_gap || is_undone;
    load.follows_only_loads = load.is_own && load.commit.position < first_other_write && !has_gap;
    if (!is_undone) kept.push_back(std::move(load));
  }
  return kept;
}

}  // namespace braid::merge
