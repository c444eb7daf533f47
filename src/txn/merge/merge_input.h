// SPDX-License-Identifier: Apache-2.0
// What a merge reads: the schemas and rows of commits, or of merges that are never stored.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/table/commit_footprint.h"
#include "txn/history/branches.h"
#include "txn/history/diff.h"
#include "txn/merge/conflicts.h"
#include "txn/merge/merged_catalog.h"
#include "txn/merge/named_merge.h"

namespace braid::merge {

using MaybeRow = std::optional<table::RowImage>;

class MergeInput {
 public:
  MergeInput() = default;
  MergeInput(const MergeInput&) = delete;
  MergeInput& operator=(const MergeInput&) = delete;
  virtual ~MergeInput() = default;

  virtual const std::shared_ptr<const schema::Catalog>& catalog() const = 0;
  virtual Result<MaybeRow> row(TableId table, const std::string& id) const = 0;
  /// The same, but large values may be references (table::brief_row()).
  virtual Result<MaybeRow> brief_row(TableId table, const std::string& id) const {
    return row(table, id);
  }
  /// The ids of the edges that leave a node.
  virtual Result<std::vector<std::string>> edges_from(TableId table,
                                                      const std::string& node) const = 0;
  /// The same for those that reach it.
  virtual Result<std::vector<std::string>> edges_to(TableId table, const std::string& node) const;
  /// Null unless it has exactly the rows of a commit.
  virtual const table::Image* image() const { return nullptr; }
  /// The commits that it merges. A row on which they all agree is its own.
  virtual std::vector<const history::CommitView*> commits() const = 0;

  const schema::Schema& schema() const { return catalog()->schema(); }
};

class CommitInput final : public MergeInput {
 public:
  explicit CommitInput(history::CommitView view) : view_(std::move(view)) {}

  const std::shared_ptr<const schema::Catalog>& catalog() const override {
    return view_.version().catalog;
  }
  Result<MaybeRow> row(TableId table, const std::string& id) const override;
  Result<MaybeRow> brief_row(TableId table, const std::string& id) const override;
  Result<std::vector<std::string>> edges_from(TableId table,
                                              const std::string& node) const override;
  Result<std::vector<std::string>> edges_to(TableId table, const std::string& node) const override;
  const table::Image* image() const override { return &view_.image; }
  std::vector<const history::CommitView*> commits() const override { return {&view_}; }

 private:
  history::CommitView view_;
};

/// The versions of a merge base. There are several if it is a merge of commits (virtual_base.h).
using BaseVersions = std::vector<const MergeInput*>;

/// What the marks say about a row that both sides changed (row_facts.h).
struct RowFacts {
  /// Both sides have deleted it and created it again.
  bool is_recreated = false;
  /// Each side has put the node under a row rule, so its values may have other readers there.
  bool is_ruled_by_both = false;
  /// Both sides have applied or reverted the same commit's change of a number.
  bool repeats_a_commit = false;
  /// On each side the row has taken the place of another, which may be the same one.
  bool has_absorbed_twice = false;
  /// `is_recreated` rests on a mark for any row, so the row may have been only updated.
  bool may_be_updated = false;
  /// For each side, the table::confirmed_item() of each property that it set with a later time.
  Sides<std::string> confirmed = {};
  /// For each side, whether it is unknown what it set.
  Sides<bool> may_confirm_all = {};
  /// The cells that both sides have computed from their earlier values, sorted.
  std::vector<table::CellName> computed = {};
  friend bool operator==(const RowFacts&, const RowFacts&) = default;
};
/// A row, by the table of the result and its id.
using RowId = std::pair<TableId, std::string>;
using RowFactMap = std::map<RowId, RowFacts>;

struct MergeInputs {
  BaseVersions bases;
  const MergeInput* ours = nullptr;
  const MergeInput* theirs = nullptr;
  /// May be null.
  std::shared_ptr<const RowFactMap> facts = nullptr;

  /// kBase is the first version of the base.
  const MergeInput& of(Side side) const {
    if (side == kBase) return *bases.front();
    return side == kOurs ? *ours : *theirs;
  }
};

/// The node table at one end of an edge table.
inline TableId end_table(const schema::Schema& types, schema::TypeRef edges, state::Direction end) {
  return end == state::Direction::kOut ? types.from_type(*edges.edge()).id
                                       : types.to_type(*edges.edge()).id;
}

inline constexpr std::array kEdgeEnds{state::Direction::kOut, state::Direction::kIn};
constexpr state::Direction opposite(state::Direction end) {
  return end == state::Direction::kOut ? state::Direction::kIn : state::Direction::kOut;
}
inline const std::string& node_at(const table::RowImage& edge, state::Direction end) {
  return end == state::Direction::kOut ? edge.src : edge.dst;
}
/// The source and the target of an edge.
inline std::array<RowId, 2> ends_of(const schema::Schema& types, schema::TypeRef edges,
                                    const table::RowImage& edge) {
  return {RowId{end_table(types, edges, state::Direction::kOut), edge.src},
          RowId{end_table(types, edges, state::Direction::kIn), edge.dst}};
}

/// Calls `visit(id)` for each id that is left, until it fails.
template <class Visit>
Status visit_ids(const history::Store& store, history::IdMerge& ids, const Visit& visit) {
  for (;;) {
    BRAID_TRY(store.step_row());
    BRAID_ASSIGN(const auto entry, ids.next());
    if (!entry) return Unit{};
    BRAID_TRY(visit(entry->first));
  }
}

/// For the ids that one side wrote in log records. Beyond it, their tables are scanned.
std::uint64_t written_id_bytes_max(const history::Store& store);

/// Finds the rows that a side may have changed, and remembers what it has read for that.
class SideChanges {
 public:
  /// Both outlive this, as do the inputs that it is given.
  SideChanges(const history::Store& store, const manifest::Root& root)
      : store_(store), root_(root) {}

  const history::Store& store() const { return store_; }
  /// The ids of the rows of `type`, a type of the side, that may differ from a version of the base.
  Result<history::IdMerge> candidates(const MergeInputs& inputs, Side side, schema::TypeRef type);
  /// False if the side's commits have removed no row of the type.
  Result<bool> may_remove(const MergeInputs& inputs, Side side, schema::TypeRef type);
  /// Null if `from` has no counterpart of `type`, a type of `to`.
  schema::TypeRef counterpart(const schema::Schema& from, const schema::Schema& to,
                              schema::TypeRef type);

 private:
  using View = history::CommitView;
  /// Visits what a commit of the side wrote since one of the base, and the type in each.
  using WrittenVisitor =
      std::function<Status(const history::WrittenRows&, schema::TypeRef from, schema::TypeRef to)>;
  Status visit_written(const MergeInputs& inputs, Side side, schema::TypeRef type,
                       const WrittenVisitor& visit);
  Result<const history::WrittenRows*> written_between(const View& from, const View& to);

  const history::Store& store_;
  const manifest::Root& root_;
  std::map<std::pair<const View*, const View*>, history::WrittenRows> written_;
  std::map<std::pair<const schema::Schema*, const schema::Schema*>,
           std::map<TableId, schema::TypeRef>>
      counterparts_;
};

struct MergedSchema {
  std::vector<TypeSlot> slots;
  std::shared_ptr<const schema::Catalog> catalog;
};

/// Merges the definitions, as merge_definitions() does, into a catalog. Errors: merged_catalog().
Result<MergedSchema> merge_schemas(const MergeInputs& inputs, SideChanges& changes,
                                   const std::map<std::size_t, Side>& relaxed,
                                   const RelaxedNames& relaxed_names, const IdSupply& supply,
                                   Conflicts& conflicts);

}  // namespace braid::merge
