// SPDX-License-Identifier: Apache-2.0
// Gives the rows that joins have connected one id in all inputs of a merge.
//
// If A joined B on one side and C on the other, all three are one Ann. An input may have her under
// any of these ids, which would look like deletions and insertions. So each input is read as if it
// had one of them: that of ours, unless a join of theirs has replaced it. If an input has two of
// the ids, none is replaced here (see identity_joins.h).
// Threads: one.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "txn/commit/revision_change.h"
#include "txn/history/ancestry_index.h"
#include "txn/merge/merge_input.h"
#include "txn/merge/type_definition.h"

namespace braid::merge {

class JoinedInputs {
 public:
  /// Both outlive this.
  JoinedInputs(const history::AncestryIndex& index, SideChanges& changes)
      : index_(index), changes_(changes), memory_(index.store()) {}

  /// Finds the joined ids of the rows that theirs changed. Call it once, first. Each input is a
  /// commit, and outlives this. `is_large`: looking up each of those rows would be expensive.
  /// `is_replay`: theirs need not descend from the base, whose joins are then no part of the
  /// change.
  Status find(const MergeInputs& commits, bool is_large, bool is_replay = false);
  /// A commit with those ids. It is `input` itself, or lives as long as this.
  Result<const MergeInput*> rename(const MergeInput& input, Side side);

  /// By the table of any input: the old and new ids of the renamed rows and of their edges.
  const std::map<TableId, std::set<std::string>>& affected() const { return affected_; }
  /// The rows of ours or theirs that got another id, by the table of that side.
  const std::set<commit::JoinedRow>& renamed() const { return renamed_; }

 private:
  struct Join {
    std::string earlier_id;
    std::string id;
    table::CommitPlace commit;
    friend auto operator<=>(const Join&, const Join&) = default;
  };
  /// The ids that are one row.
  struct Entity {
    const TypeSlot* slot = nullptr;
    std::set<std::string> ids;
    std::set<Join> joins;
    bool has_named_pairs = false;
    /// Empty if the inputs keep their ids.
    std::string chosen_id;
    /// No base has it.
    bool is_new = false;
  };

  Result<bool> has_unshared_joins(bool is_large) const;
  Result<std::vector<TableId>> tables_with_joins(const TypeSlot& slot) const;
  Status add_changed_rows(const TypeSlot& slot);
  Status add_entity(const TypeSlot* slot, const std::string& id);
  /// The ids under which a commit has the row.
  Result<std::vector<std::string>> ids_in(const MergeInput& input, const Entity& entity) const;
  /// Whether joins that only this side contains lead from one id to the other.
  Result<bool> leads_to(const Entity& entity, Side side, const Sides<std::string>& ids) const;
  Result<bool> is_changed(Side side, const TypeSlot& slot, const std::string& id) const;
  Result<std::string> choose_id(const Entity& entity) const;
  const TypeSlot* slot_of(Side side, TableId table) const;

  const history::AncestryIndex& index_;
  SideChanges& changes_;
  history::Charge memory_;
  MergeInputs commits_;
  Sides<history::Lineage> lineages_;
  std::uint64_t salt_ = 0;
  bool is_replay_ = false;
  std::vector<TypeSlot> slots_;
  /// The ids under which each slot with joins has marks.
  std::map<const TypeSlot*, std::vector<TableId>> marked_tables_;
  std::set<std::pair<const TypeSlot*, std::string>> seen_;
  std::vector<Entity> entities_;
  std::map<TableId, std::set<std::string>> affected_;
  std::set<commit::JoinedRow> renamed_;
  std::vector<std::unique_ptr<MergeInput>> owned_;
};

}  // namespace braid::merge
