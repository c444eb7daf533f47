// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/refresh_history.h"

#include <algorithm>
#include <map>
#include <utility>

#include "storage/manifest/hidden_branch.h"
#include "storage/table/row_hash.h"
#include "txn/history/history.h"
#include "txn/history/side_marks.h"
#include "txn/merge/merge_input.h"
#include "txn/merge/undo_scope.h"
#include "txn/write/gateway.h"

namespace braid::merge {
namespace {

void put_source_commit(base::ByteWriter& out, const manifest::CommitRef& commit) {
  out.varint(commit.position.value);
  if (commit.position != Position{}) out.bytes(commit.id.to_string());
}

history::Revision read_source_commit(base::ByteReader& in) {
  const Position position{in.varint()};
  if (position == Position{}) return std::nullopt;
  const std::optional<Ulid> id = Ulid::parse(in.bytes());
  if (!id) in.fail();
  return manifest::CommitRef{CommitId{id.value_or(Ulid())}, position};
}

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

/// Makes the suppliers of rows from the inputs that loads have recorded.
class LoadedSuppliers {
 public:
  LoadedSuppliers(const history::Store& store, const manifest::Root& root, const table::Image& rows)
      : store_(store), root_(root), rows_(rows), salt_(table::content_hash_salt(store.graph)) {}

  Result<write::SupplyState> run(const std::vector<PastLoad>& loads) && {
    std::vector<write::Suppliers> by_load;
    for (const PastLoad& load : loads) by_load.push_back(add_inputs(load));
    write::Suppliers& all = state_.suppliers;
    for (const write::Suppliers& each : by_load) {
      for (const auto& entry : each.defaults) all.defaults[entry.first];
    }
    std::set<TableId> mixed;
    for (auto& [kind, ids] : all.defaults) {
      std::set<write::SupplierIds> groups;
      for (const write::Suppliers& each : by_load) groups.insert(each.default_of({kind}));
      groups.erase(write::SupplierIds());
      for (const write::SupplierIds& group : groups) ids = write::united(ids, group);
      if (groups.size() > 1) mixed.insert(kind.table);
    }
    for (auto& [id, supplier] : all.by_id) {
      for (auto& [kind, columns] : supplier.columns) {
        if (!mixed.contains(kind.table)) columns.insert(write::Supplier::kAllColumns);
      }
    }
    for (std::size_t i = 0; i < loads.size(); ++i) {
      for (const TableId table : loads[i].tables) {
        if (mixed.contains(table)) BRAID_TRY(claim_written(loads[i], by_load[i], table));
      }
    }
    drop_default_claims();
    state_.is_from_loads = true;
    return std::move(state_);
  }

 private:
  /// Returns the defaults of this load alone.
  write::Suppliers add_inputs(const PastLoad& load) {
    write::Suppliers own;
    if (!load.inputs) {
      for (const TableId table : load.tables) own.defaults[{table}] = {write::kUnknownSupplier};
      return own;
    }
    for (const write::Supplier& input : *load.inputs) {
      const std::uint64_t id = state_.suppliers.id_of(input.name);
      write::Supplier& supplier = state_.suppliers.by_id.at(id);
      supplier.rows = std::max(supplier.rows, input.rows);
      for (const auto& entry : input.columns) {
        supplier.columns[entry.first];
        own.defaults[entry.first] = write::united(own.defaults[entry.first], {id});
      }
    }
    for (auto& [kind, ids] : own.defaults) {
      if (const auto any = own.defaults.find({kind.table}); any != own.defaults.end())
        ids = write::united(ids, any->second);
    }
    return own;
  }

  Status claim_written(const PastLoad& load, const write::Suppliers& own, TableId table) {
    const schema::RecordType* const type = table::type_of(rows_.schema(), table);
    if (type == nullptr) return Unit{};
    undo::CommitGraph graph(store_, root_);
    BRAID_ASSIGN(const undo::Commit* const commit, graph.at(load.commit.position));
    undo::IdsByTable written;
    written[table];
    BRAID_ASSIGN(const bool is_known, graph.add_written(*commit, 0, written));
    if (!is_known) has_unknown_rows_.insert(table);
    return visit_ids(store_, written[table], [&](const std::string& id) -> Status {
      BRAID_ASSIGN(const auto stored, rows_.row(table, id));
      if (!stored) return Unit{};
      const std::vector<write::RowKind> kinds = write::kinds_of(salt_, *type, stored->row);
      const std::uint64_t row = table::row_mark_hash(salt_, id);
      write::SupplierIds& ids = state_.claims[table][row];
      ids = write::united(ids, own.default_of(kinds));
      if (ids == state_.suppliers.default_of(kinds)) defaulted_.emplace_back(table, row);
      return Unit{};
    });
  }

  /// If some writes have expired, every input of the table may have supplied each row.
  void drop_default_claims() {
    for (const auto& [table, row] : defaulted_) {
      if (state_.claims[table][row].size() == 1) state_.claims[table].erase(row);
    }
    for (const TableId table : has_unknown_rows_) state_.claims.erase(table);
  }

  const history::Store& store_;
  const manifest::Root& root_;
  const table::Image& rows_;
  std::uint64_t salt_;
  write::SupplyState state_;
  std::vector<std::pair<TableId, std::uint64_t>> defaulted_;
  std::set<TableId> has_unknown_rows_;
};

}  // namespace

std::string SourceVersion::encode() const {
  base::ByteWriter out;
  put_source_commit(out, commit);
  put_source_commit(out, before.value_or(manifest::CommitRef()));
  out.varint(supersedes.size());
  for (const Position position : supersedes) out.varint(position.value);
  return std::move(out).take();
}

Result<SourceVersion> SourceVersion::decode(std::string_view detail) {
  base::ByteReader in(detail);
  SourceVersion version;
  const history::Revision commit = read_source_commit(in);
  if (!commit) in.fail();
  version.commit = commit.value_or(manifest::CommitRef());
  version.before = read_source_commit(in);
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
    version.supersedes.push_back(Position{in.varint()});
  BRAID_TRY(in.finish("the mark of a refresh"));
  return version;
}

Result<SourceVersions> source_versions(const history::Store& store,
                                       const history::CommitView& target) {
  const history::AncestryIndex index(store, *target.root);
  BRAID_ASSIGN(const auto own,
               history::SideMarks::of(index, history::lineage_of(target.branch), {}));
  BRAID_ASSIGN(const auto marks, own.of_commits(table::MarkKind::kRefreshed));
  std::map<Position, std::pair<SourceVersion, Position>, std::greater<>> newest_first;
  for (const table::Mark& mark : marks) {
    BRAID_ASSIGN(SourceVersion version, SourceVersion::decode(mark.detail));
    const Position position = version.commit.position;
    newest_first.try_emplace(position, std::move(version), mark.origin.position);
  }
  UndoneCommits undone(store, target);
  BRAID_TRY(undone.find_undos(own));
  SourceVersions found;
  std::set<Position> superseded;
  for (auto& [position, entry] : newest_first) {
    auto& [version, refresh] = entry;
    if (!superseded.contains(position)) {
      found.to_supersede.insert(found.to_supersede.begin(), position);
      BRAID_ASSIGN(const bool is_undone, undone.has(refresh));
      if (is_undone) continue;
      found.current.insert(found.current.begin(), version);
    }
    superseded.insert(version.supersedes.begin(), version.supersedes.end());
  }
  return found;
}

Result<std::set<Position>> needed_source_versions(const history::AncestryIndex& index) {
  constexpr std::size_t kNewest = 2;
  std::set<Position> needed;
  for (const manifest::Branch* const branch : index.root().branches.unordered()) {
    if (!branch->head || manifest::is_hidden(branch->name)) continue;
    BRAID_ASSIGN(const auto marks, index.marks(table::MarkKind::kRefreshed, {}, 0,
                                               {branch->incarnation, {}, branch->head->position}));
    for (std::size_t i = 0; i < std::min(marks.size(), kNewest); ++i) {
      BRAID_ASSIGN(const SourceVersion version, SourceVersion::decode(marks[i].detail));
      needed.insert(version.commit.position);
      if (i == 0) needed.insert(version.supersedes.begin(), version.supersedes.end());
    }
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
                                         const history::CommitView& target) {
  std::vector<PastLoad> loads;
  std::size_t after_other_writes = 0;
  for (history::Revision at = target.branch.head; at;) {
    BRAID_TRY(store.step_commit());
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, at->position));
    BRAID_ASSIGN(const history::CommitLinks links, history::links_of(read.record));
    const commit::MutationBatch& batch = read.commit.batch;
    if (batch.operations.front().surface == write::traits_of(write::Method::load).surface &&
        std::ranges::count(read.commit.marks, table::MarkKind::kRefreshed, &table::Mark::kind) ==
            0) {
      PastLoad& load = loads.emplace_back(
          PastLoad{*at,
                   links.first_parent(),
                   {},
                   write::parse_input_trace(batch.context.trace_id.value_or(""))});
      for (const manifest::TableCounts& counts : links.meta.tables)
        load.tables.push_back(counts.table);
    } else if (!links.meta.tables.empty()) {
      after_other_writes = loads.size();
    }
    at = links.first_parent();
  }
  for (std::size_t i = after_other_writes; i < loads.size(); ++i)
    loads[i].follows_only_loads = true;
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
    load.follows_only_loads = load.follows_only_loads && !has_gap;
    if (!is_undone) kept.push_back(std::move(load));
  }
  return kept;
}

Result<write::SupplyState> supply_state_of(const history::Store& store, const manifest::Root& root,
                                           const std::vector<PastLoad>& loads,
                                           const table::Image& rows) {
  return LoadedSuppliers(store, root, rows).run(loads);
}

}  // namespace braid::merge
