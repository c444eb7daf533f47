// SPDX-License-Identifier: Apache-2.0
// Row-level security as the storage layers see it: a predicate on single rows, for one schema.
// Image::restricted() applies it, and adds that an edge is hidden if either endpoint is.
// Layer: table. Threads: any.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "storage/table/footprint.h"
#include "storage/table/marks.h"
#include "storage/table/row_numbers.h"

namespace braid::base {
class Budget;
}  // namespace braid::base

namespace braid::table {

struct ChangeSet;
struct RowRef;

class RowFilter : public std::enable_shared_from_this<RowFilter> {
 public:
  /// A decoded row, or a position in a batch of a fragment.
  struct Row {
    const RowImage* image = nullptr;
    const RowBlock* block = nullptr;
    std::size_t offset = 0;
  };

  virtual ~RowFilter() = default;
  virtual bool has_rules(TableId table) const = 0;
  /// Equal for two filters that have the same rules and parameters for a row of the table, and
  /// empty without any. `labels` are those of a schemaless row; if null, all rules count.
  virtual std::string scope(TableId table, const std::vector<std::string>* labels) const = 0;
  /// Whether each row satisfies the rules. The answer depends on that row alone.
  virtual Result<std::vector<bool>> test(const Image& image, TableId table,
                                         std::span<const Row> rows) const = 0;
  /// The same for all live rows of a table's fragments. The result is cached.
  virtual Result<RowBits> test_fragments(const Image& image, TableId table,
                                         const std::shared_ptr<const FragmentRows>& rows,
                                         const MayGoOn& may_go_on) const = 0;

  /// The filter for the image of the commit at `head`. It also rejects the ids of the *withheld*
  /// rows, whose latest version is hidden (engine/core/row_security/withheld_rows.h). If they
  /// cannot be found within the budget, which may be null, its tests fail.
  virtual std::shared_ptr<const RowFilter> for_image(
      const Image& /*image*/, Position /*head*/,
      const std::shared_ptr<base::Budget>& /*budget*/) const {
    return shared_from_this();
  }
  /// Whether a row that is inserted into the image with this id would be withheld.
  virtual Result<bool> withholds(const Image& /*image*/, TableId /*table*/,
                                 std::string_view /*id*/) const {
    return false;
  }
  /// No row that this filter withholds was hidden by a later commit. 0 if there is none.
  virtual Position last_withheld() const { return {}; }
};

/// The rows whose visibility a transaction has tested. They belong to its read set: a concurrent
/// update of a node can reveal or hide an edge without writing that edge.
class VisibilityReads {
 public:
  /// Returns whether the whole table now counts as read.
  bool add_row(TableId table, std::string_view id) BRAID_EXCLUDES(mutex_);
  void add_table(TableId table) BRAID_EXCLUDES(mutex_);
  void append_to(Footprint& footprint, BranchIncarnation branch) BRAID_EXCLUDES(mutex_);

 private:
  env::Mutex mutex_;
  std::map<TableId, std::set<std::string>> rows_ BRAID_GUARDED_BY(mutex_);
  std::set<TableId> tables_ BRAID_GUARDED_BY(mutex_);
};

/// `denied` if the writer could not see the row that it writes; `key_conflict` if a hidden row has
/// the id of an inserted one, here or on `main`.
Status check_row_security(const Image& image, const RowRef& row);

/// The detail of the mark kRuled for a write of a row: its new labels that have rules. Empty if no
/// other branch can have the row without them. `before` is null for an insert.
std::string newly_ruled_labels(const Image& image, TableId table, const RowImage* before,
                               const RowImage& after);
/// Appends those marks for the changes to `image`. `salt` is content_hash_salt().
Status mark_newly_ruled(const Image& image, std::uint64_t salt, const ChangeSet& changes,
                        std::vector<Mark>& marks);

/// For a restricted image, removes the ids and counts from a unique or cardinality violation.
Error without_hidden_rows(const Image& image, const Error& error);

}  // namespace braid::table
