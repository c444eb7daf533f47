// SPDX-License-Identifier: Apache-2.0
// The rows of a graph as verify follows them through the log: each row's predecessor, each commit's
// content hash recomputed from values, each fold against what the commits before it left.
//
// Of a table whose older fragments were given up, rows are unknown until a fold whose fragments are
// there stands for them; until then its commits are not checked.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/fragments/fragment_store.h"
#include "storage/manifest/root.h"
#include "storage/table/row_hash.h"
#include "txn/commit/record.h"

namespace braid::verify {

class VerifiedRows {
 public:
  using Note = std::function<void(const Error&)>;

  /// `live`: the layers as they are now, whose files must be there.
  VerifiedRows(std::uint64_t salt, const table::Layers& live,
               const fragments::FragmentStore& fragments, Note note);

  void commit(Position position, const commit::CommitRecord& commit,
              const table::ChangeSet& changes, const table::SchemaVersion& version);
  /// A commit whose rows cleanup has removed.
  void skip(Position position, const manifest::CommitMeta& meta);
  void fold(Position position, const table::Fold& fold,
            const std::shared_ptr<const schema::Catalog>& catalog);
  /// The hash and the counts of the next commit include rows that were erased from it.
  void expect_erased_rows(Position commit) { with_erased_rows_ = commit; }
  /// The content hash of main can no longer be checked.
  void forget_erased_hash() { knows_erased_hash_ = false; }
  /// What erased rows contribute to the content hash of main.
  void add_erased(const base::Hash128& hash) {
    erased_hash_ += hash;
    has_erasure_ = true;
  }
  /// Before the first commit: what the branch was forked from is needed as it was then.
  void expect_forks(const manifest::Branch& branch);
  /// A branch came or went. One that comes has the content hash of the commit where it begins.
  void branch(Position position, const commit::BranchChange& change);
  /// After the last commit: the content hash of the branch's head is that of its rows (of a fork,
  /// that follows from its commits'), each edge has both of its ends, and unique values are unique.
  void finish(const manifest::Branch& branch, const schema::Schema& schema);

  /// The rows of the finished branches. A row version that several branches share counts once.
  std::uint64_t count() const;

 private:
  using Table = std::pair<BranchIncarnation, TableId>;
  struct RowKey {
    Table table;
    std::string id;
    friend auto operator<=>(const RowKey&, const RowKey&) = default;
  };
  struct LiveRow {
    Position stamp;
    table::RowImage row;
    /// The version of its type that it was written under. The catalogs outlive this object.
    const schema::RecordType* type = nullptr;

    table::RowImage as(const schema::RecordType& later) const {
      return table::convert_row(row, *type, later);
    }
  };
  /// What a row was before it was replaced, from one position up to another; nullopt: removed.
  struct OlderRow {
    Position from;
    Position until;
    std::optional<LiveRow> row;
  };
  /// A table while one commit is looked at.
  struct Scope {
    Position position;
    Table table;
    const schema::RecordType& type;
    bool is_edge;
    table::RowHash& hash;
  };

  std::shared_ptr<const schema::RecordType> type_of(
      TableId table, const std::shared_ptr<const schema::Catalog>& catalog) const;
  /// The file is whole and in order, and its index agrees with it; once for each file.
  Status check_file(const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
                    bool is_edge);
  Result<manifest::TableCounts> read_fragment(
      const table::Pin& pin, const Scope& scope,
      const std::shared_ptr<const schema::RecordType>& type);
  /// Takes what a schema change drops out of the hash. False if rows that it drops are unknown.
  bool drop_values(BranchIncarnation branch, const table::SchemaVersion& version,
                   table::RowHash& hash);
  void change_row(const table::RowChange& change, const Scope& scope);
  /// The row as the branch has it now, its own or of what it was forked from; nullptr: none.
  const LiveRow* find(const RowKey& key) const;
  /// The same of one branch alone, as of a position; nullopt: it says nothing of the row.
  std::optional<const LiveRow*> find_own(const RowKey& key, Position at) const;
  /// The row is this one, or gone, from the position on.
  void replace(const RowKey& key, Position position, std::optional<LiveRow> row);
  /// Keeps what a row was where a fork needs it.
  void keep_older(const RowKey& key, OlderRow older);
  /// When what the branch had of the row at the position was replaced or removed; kNoLimit: it is
  /// there still.
  Position replaced_after(const RowKey& key, Position at) const;
  /// What is remembered of older rows counts up to a fold only that tells them.
  void end_older(const Table& table, Position up_to);
  /// Of every row that the branch may show, or has shown: its own and what it was forked from.
  std::vector<std::string> ids_of(const Table& table) const;
  /// All that the branch shows of the table, by id.
  std::vector<const LiveRow*> shown(const Table& table) const;
  /// Whether the branch has written the table, and all of its rows are known.
  bool can_be_checked(const Table& table) const;
  void count_rows(const Table& table);
  void check_hash(const manifest::Branch& branch, const schema::Schema& schema);
  void check_ends(const manifest::Branch& branch, const schema::EdgeType& type,
                  const schema::Schema& schema);
  void check_constraints(const manifest::Branch& branch, const schema::RecordType& type);
  /// Whether rows of the table, or of what it was forked from, may be missing here.
  bool is_unknown(const Table& table) const;
  /// The same of one branch alone, as of a position.
  bool was_unknown(const Table& table, Position at) const;
  /// Whether the branch's own rows here are all that it showed at the position.
  bool is_whole(const Table& table, Position at) const;
  Status read_fold(const table::Fold& fold, const std::shared_ptr<const schema::RecordType>& type,
                   bool is_edge, std::map<std::string, LiveRow>& out);
  void compare(Position position, const table::Fold& fold, std::map<std::string, LiveRow> folded);
  bool is_live(std::string_view object) const { return live_.contains(object); }

  const std::uint64_t salt_;
  const fragments::FragmentStore& fragments_;
  const Note note_;
  std::set<std::string, std::less<>> live_;
  std::set<std::string, std::less<>> checked_;
  std::map<RowKey, LiveRow> rows_;
  /// Of rows that are not there any more, who removed them.
  std::map<RowKey, Position> removed_;
  std::map<RowKey, std::vector<OlderRow>> older_;
  std::map<BranchIncarnation, std::vector<manifest::Fork>> forks_;
  /// Where branches were forked from this one, and the content hash there once it is known.
  std::map<BranchIncarnation, std::map<Position, base::Hash128>> fork_points_;
  /// From where on rows may be missing.
  std::map<Table, Position> unknown_;
  /// The last commit whose rows are missing. No earlier fold stands for them.
  std::map<Table, Position> last_unknown_;
  /// From where on they were, up to the fold that stands for them.
  std::map<Table, std::vector<std::pair<Position, Position>>> once_unknown_;
  /// From where on nothing of what a branch was forked from counts: rows were unknown there, and a
  /// fold told them.
  std::map<Table, Position> whole_;
  Position with_erased_rows_;
  base::Hash128 erased_hash_;
  bool knows_erased_hash_ = true;
  bool has_erasure_ = false;
  /// Row ids by table and row version.
  std::map<std::pair<TableId, Position>, std::set<std::string_view>> counted_;
};

}  // namespace braid::verify
