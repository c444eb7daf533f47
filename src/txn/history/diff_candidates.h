// SPDX-License-Identifier: Apache-2.0
// Finds the rows that may differ between two commits. Only rows that a commit between them wrote
// are candidates, so the cost follows the changes and not the size of the tables.
// Threads: one.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/value/content_hash.h"
#include "storage/schema/evolution.h"
#include "txn/commit/record.h"
#include "txn/history/branches.h"

namespace braid::history {

struct CommitOutline;

/// Row ids that count against the budget of a Store.
class ChargedIds {
 public:
  explicit ChargedIds(const Store& store) : memory_(store) {}
  Status insert(std::string_view id);
  /// The ids of all rows of a type, if it exists.
  Status insert_all(const table::Image& image, schema::TypeRef type);
  const std::set<std::string>& ids() const { return ids_; }
  std::uint64_t bytes() const { return memory_.bytes(); }

 private:
  std::set<std::string> ids_;
  Charge memory_;
};

/// Merges sorted sources of ids. Of a fragment, only the current id is in memory.
class IdMerge {
 public:
  /// Lower ids are left out.
  explicit IdMerge(std::string first_id = {}) : first_id_(std::move(first_id)) {}
  /// `tag` is returned with each id of the source.
  void add(std::size_t tag, std::shared_ptr<const ChargedIds> set);
  Status add(std::size_t tag, std::shared_ptr<const table::Fragment> fragment);
  const std::string& first_id() const { return first_id_; }

  using Entry = std::pair<std::string, std::size_t>;
  /// Each pair of id and tag once, in ascending order; nullopt at the end.
  Result<std::optional<Entry>> next();
  /// Calls `visit(set, fragment)` for each source that has ids left. One of the two is null.
  template <class Visit>
  Status for_each_source(const Visit& visit) const {
    for (const auto& [entry, source] : sources_) BRAID_TRY(visit(source.set, source.fragment));
    return Unit{};
  }
  /// Passes over the ids below `id`.
  Status skip_to(std::string_view id);
  /// Every `step`th id of each source, sorted.
  Result<std::vector<std::string>> sample(std::uint64_t step) const;
  /// The next id that occurs in more than one group, and in `tags` the sources that have it.
  /// `groups` has the group of each tag. Ranges of ids that only one group has are not read.
  Result<std::optional<std::string>> next_shared(const Store& store,
                                                 std::span<const std::size_t> groups,
                                                 std::vector<std::size_t>& tags);

 private:
  struct Source {
    std::shared_ptr<const ChargedIds> set;
    std::set<std::string>::const_iterator in_set;
    std::optional<table::FragmentCursor> in_fragment;
    std::shared_ptr<const table::Fragment> fragment = nullptr;
  };
  /// Moves the lowest source to its next id, and on to `at_least`.
  Status advance_lowest(std::string_view at_least = {});

  std::string first_id_;
  /// By their current entries.
  std::multimap<Entry, Source> sources_;
};

/// Includes replaced and removed rows.
Result<std::uint64_t> rows_in_fragments(const table::Image& image, TableId table);

/// Adds the ids of all rows of a table, and some of removed rows.
Status add_stored_ids(const Store& store, const table::Image& image, TableId table, std::size_t tag,
                      IdMerge& ids);

/// The rows written on the first-parent paths from two commits to their common first-parent
/// ancestor. No others differ, because a merge commit stores its whole change against its first
/// parent.
class WrittenRows {
 public:
  /// All arguments outlive the result. If the ids in the commits' records take more than
  /// `id_bytes_max`, all rows of their tables are candidates instead.
  static Result<WrittenRows> between(const Store& store, const manifest::Root& root,
                                     const CommitView& from, const CommitView& to,
                                     std::uint64_t id_bytes_max = UINT64_MAX);

  /// As between(), for a merge of `to` with the base `from`. It may leave out the commits that `to`
  /// has merged from the base's side. Then only add_candidates() and extent() can be used.
  static Result<WrittenRows> for_merge(const Store& store, const manifest::Root& root,
                                       const CommitView& from, const CommitView& to,
                                       std::uint64_t id_bytes_max);
  /// As between(), but it also gives up the ids of a table once a scan of it is cheaper.
  static Result<WrittenRows> for_diff(const Store& store, const manifest::Root& root,
                                      const CommitView& from, const CommitView& to);
  /// The same if the image of `to` is the result of merging its commit into `from`.
  static Result<WrittenRows> for_preview(const Store& store, const manifest::Root& root,
                                         const CommitView& from, const CommitView& to);
  /// Whether to compare all rows of the two types instead of calling add_candidates().
  Result<bool> prefers_scan(schema::TypeRef from, schema::TypeRef to) const;

  /// Adds the ids of the rows that may differ between a type of `from`, which need not exist, and
  /// its counterpart in `to`. Some may exist in neither. Rows whose change is not among `kinds`, if
  /// any are given, may be omitted.
  Status add_candidates(schema::TypeRef from, schema::TypeRef to, std::size_t tag, IdMerge& ids,
                        std::span<const RowChange::Kind> kinds = {}) const;
  /// Adds only the ids that the commits wrote. Requires: they are known, as for written().
  Status add_written(TableId table, std::size_t tag, IdMerge& ids,
                     std::span<const RowChange::Kind> kinds = {}) const;

  /// Whether the commits of for_merge() wrote more rows, or more bytes of files, than this. Reads
  /// no rows.
  static Result<bool> exceed(const Store& store, const manifest::Root& root, const CommitView& from,
                             const CommitView& to, std::uint64_t rows_max,
                             std::uint64_t file_bytes_max);

  /// Upper bounds on the change of a table from `from` to `to`.
  struct Extent {
    std::uint64_t rows = 0;
    std::uint64_t removed = 0;
  };
  Extent extent(TableId table) const;

  /// The files that one commit wrote to a table.
  struct Files {
    std::vector<table::Pin> pins;
    std::shared_ptr<const schema::Schema> schema;
    manifest::TableCounts counts;
    /// The commit leads to `to`, changes no schema and moves no edge.
    bool is_plain_change = false;
  };
  struct Written {
    /// May be null.
    std::shared_ptr<ChargedIds> in_records;
    std::vector<Files> in_files;
  };
  /// Null if the table was not written, or if its written rows are not known.
  const Written* written(TableId table) const;
  bool knows_all_written() const { return unknown_.empty(); }
  /// The content hash of `to` minus that of `from`, valid for the tables that written() knows.
  /// Nullopt if an erasure or a repair has rewritten one of the commits.
  const std::optional<columnar::ContentHash>& hash_change() const { return hash_change_; }
  /// Whether a schema change has replaced values without writing their rows.
  bool has_replaced_values(schema::TypeRef from, schema::TypeRef to) const;

 private:
  WrittenRows(const Store& store, const CommitView& from, const CommitView& to)
      : store_(&store), from_(&from), to_(&to) {}
  Status add_commits(const manifest::Root& root, std::uint64_t id_bytes_max, bool may_scan);
  /// Whether scanning the table costs less than handling so many ids one by one.
  Result<bool> is_large_part(TableId table, std::uint64_t ids) const;
  Status forget_large_parts();
  /// `is_forward`: the commit is on the path of `to`.
  Status add_commit(const manifest::Root& root, const CommitOutline& commit, bool is_forward);
  /// Adds a commit whose outline does not list its rows.
  Status add_record(const manifest::Root& root, Position position, bool is_forward);
  void add_hash_change(std::span<const table::HashPart> parts, bool is_forward);
  /// Adds the rows that a commit has marked without writing them.
  Status add_marked(const log::Record& record, const std::vector<table::Mark>& marks);
  Status add_id(TableId table, std::string_view id);
  void limit_ids(std::uint64_t id_bytes_max);
  void add_files(const manifest::Root& root, const commit::CommitRecord& commit,
                 bool is_plain_change);
  /// Adds the edges of the written nodes that row-level security hides in only one of the commits.
  Status add_edges_of_hidden_nodes(const schema::EdgeType& type, ChargedIds& edges) const;
  bool needs_scan(schema::TypeRef from, schema::TypeRef to) const;

  const Store* store_;
  const CommitView* from_;
  const CommitView* to_;
  /// Of the common ancestor; null if there is none.
  const schema::Schema* common_ = nullptr;
  std::map<TableId, Written> written_;
  std::map<TableId, Extent> extents_;
  std::optional<columnar::ContentHash> hash_change_{std::in_place};
  std::uint64_t id_bytes_ = 0;
  /// Tables whose written rows are not known, as when cleanup has removed the files.
  std::set<TableId> unknown_;
};

}  // namespace braid::history
