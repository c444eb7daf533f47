// SPDX-License-Identifier: Apache-2.0
// Which keys and tables were written lately, and by which position: what the committer asks to tell
// whether a prepared change still holds, without touching the state.
//
// A table of positions without keys: a key's slot holds the last position at which it, or another
// key of the same slot, was written. It therefore never forgets, never grows past its limit, and
// errs on one side only: a change is then prepared once more for nothing.
//
// Invariants
//   C2  touched() never answers "no" when something of the footprint was written after `since`:
//       what it cannot tell counts as touched.
// Threads: under the sequencer's mutex; a copy belongs to who made it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "braid/ids.h"
#include "storage/state/state.h"
#include "storage/state/state_view.h"
#include "storage/table/footprint.h"
#include "txn/commit/recent_terms.h"

namespace braid::commit {

/// Keys by their hashes: it may take another key for one of its own, never the other way round.
class KeySet {
 public:
  explicit KeySet(std::vector<std::uint64_t> hashes);
  static std::uint64_t hash_of(std::string_view key);
  bool may_have(std::uint64_t hash) const;
  std::size_t size() const { return hashes_.size(); }

 private:
  std::vector<std::uint64_t> hashes_;  // ascending
};

/// In place of what was touched, where that cannot be told any more.
inline constexpr char kForgottenHistory[] = "history";

class RecentWrites {
 public:
  /// Rows of staged records that are remembered.
  static constexpr std::size_t kStagedRowsMax = std::size_t{1} << 20;

  /// Remembers what is written after `floor` in at most `slots_max` slots, a power of two.
  explicit RecentWrites(Position floor, std::size_t slots_max = std::size_t{1} << 18);

  /// Notes what the record at `position` writes: a versioned key counts by its version prefix, one
  /// of an edge also for all edges of its node; `tables` are those of `branch`. Positions ascend,
  /// but for those of a group that did not come to be and are used again.
  void add(Position position, std::span<const state::StateWrite> writes,
           std::span<const TableId> tables, BranchIncarnation branch = {},
           const table::WrittenTerms& terms = {});

  /// The staged record at `position` wrote these rows, which the state does not show: a key among
  /// them counts as touched without asking. Of too many the oldest are forgotten: then, and if
  /// `rows` is nullptr, any key of their tables may be one. Requires: add() has noted the record.
  void add_staged(Position position, std::shared_ptr<const KeySet> rows,
                  std::span<const TableId> tables, BranchIncarnation branch);

  /// What was written up to `position` cannot be told any more: the state may have forgotten it.
  void forget_before(Position position);

  /// Whether a key that may have been written after `since` was.
  using Confirm = std::function<bool(std::string_view key)>;
  /// Names the first key or table of the footprint that was, or may have been, written after
  /// `since`; empty if none was. Asks `confirm`, if given, about keys that the state would show,
  /// and `in_files` about those that staged rows may have which are not remembered. The tables are
  /// those of `branch`.
  std::string touched(const table::Footprint& footprint, Position since,
                      const Confirm& confirm = nullptr, BranchIncarnation branch = {},
                      const Confirm& in_files = nullptr) const;
  /// The positions after `since` at which the branch's table was written, ascending; nullopt: not
  /// all of them are remembered.
  std::optional<std::vector<Position>> writes_to(TableId table, BranchIncarnation branch,
                                                 Position since) const;
  /// False if the terms of the predicate show that no write after `since` concerns it.
  bool may_concern(const table::Predicate& predicate, BranchIncarnation branch,
                   Position since) const;
  /// Whether the key, a version prefix or one without versions, was or may have been written after
  /// `since`.
  bool may_be_written_after(Position since, std::string_view key) const;

  /// The record at `position` changes much of what a build reads, without many state writes.
  void add_large(Position position) { last_large_ = std::max(last_large_, position); }
  /// Whether the records after `since` and up to `last` are few and small.
  bool is_little_after(Position since, Position last) const {
    return std::max(last_large_, last_staged_) <= since && last.value <= since.value + kFewRecords;
  }

  /// False if the graph is known to have no hold (hold.h), which spares commits the lookup.
  bool may_have_hold() const { return may_have_hold_; }
  void set_may_have_hold(bool may_have) { may_have_hold_ = may_have; }
  /// The same for protected branches (protection.h). Absent until it is known; true is final.
  std::optional<bool>& may_have_protection() { return may_have_protection_; }

 private:
  static constexpr std::uint64_t kFewRecords = 256;
  static constexpr std::size_t kSmallRecordWrites = 64;
  using Table = std::pair<TableId, BranchIncarnation>;
  struct HashOfTable {
    std::size_t operator()(const Table& table) const noexcept {
      return table.first.value * 0x9E3779B97F4A7C15 + table.second.value;
    }
  };
  /// Of one table of a branch.
  struct TableWrites {
    Position last;
    /// The latest of them, ascending.
    std::deque<Position> positions;
    Position forgotten;
    /// The last one of which it is not known which rows it wrote.
    Position any_row;
    /// The last ones that did not report their labels, and their values.
    Position any_label;
    Position any_value;
  };
  struct Staged {
    Position position;
    std::shared_ptr<const KeySet> rows;
    std::vector<TableId> tables;
    BranchIncarnation branch;
  };

  std::size_t slot_of(std::string_view key) const;
  void grow();
  /// Of too many the half that was written least lately, with all that is older.
  void forget_old_tables();
  void forget_rows_of(const Staged& staged);
  bool may_be_staged_after(Position since, std::string_view key, const Confirm& in_files) const;

  Position floor_;
  std::size_t slots_max_;
  std::size_t keys_noted_ = 0;
  std::vector<Position> slots_;  // a power of two
  std::unordered_map<Table, TableWrites, HashOfTable> tables_;
  RecentTerms terms_;
  std::deque<Staged> staged_;  // oldest first
  std::size_t staged_rows_ = 0;
  Position last_staged_;
  Position last_large_;
  bool may_have_hold_ = true;
  std::optional<bool> may_have_protection_;
};

/// What of the footprint was written after `since` and up to `up_to`; empty if nothing. Where two
/// keys share a slot, the view, made when it is first needed, tells them apart; what cannot be told
/// counts as touched (C2). `in_files`: as of RecentWrites::touched().
std::string touched_part(const RecentWrites& recent, const table::Footprint& footprint,
                         BranchIncarnation branch, Position since, Position up_to,
                         const std::function<state::StateView()>& view,
                         const RecentWrites::Confirm& in_files = nullptr);

}  // namespace braid::commit
