// SPDX-License-Identifier: Apache-2.0
// Joins the rows of a received write with the stored rows, in bounded memory. It reads all stored
// rows of a table only if the write is whole, or if the new schema concerns them.
//
// The rows of a clone are not trusted. A replay is held to every constraint by the checks of a
// merge: a small one in one draft, and a large one in batches, against the files that it has
// written.
// Layer: clone. Threads: one.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "storage/table/row_cursor.h"
#include "txn/clone/sent_rows.h"
#include "txn/history/branches.h"
#include "txn/merge/draft.h"
#include "txn/merge/schema_step.h"
#include "txn/merge/streamed_rows.h"
#include "txn/write/progress_counter.h"

namespace braid::clones {

class ReceivedRows final : public merge::StreamedRows {
 public:
  struct Input {
    std::shared_ptr<const Stream> stream;
    /// It points into `stream`.
    const Stream::Write* write = nullptr;
    bool is_whole = false;
    bool is_checked = false;
    ProgressFunction progress = {};
  };
  /// `catalog` is that of the result. Requires: `target` has no row rules.
  ReceivedRows(history::Store store, history::CommitView target,
               std::shared_ptr<const schema::Catalog> catalog, Input input);

  std::vector<TableId> tables_read() const override;
  const history::Store& store() const override { return store_; }
  const std::shared_ptr<const schema::Catalog>& catalog() const override { return catalog_; }
  bool fits(const commit::InlineBudget& budget) const override;

  /// Checks a write that fits(). `constraint_violation`.
  Status check_small();
  /// They are known once the rows have been produced.
  const std::vector<TypeChange>& totals() const { return totals_; }

 private:
  struct Pair {
    /// It is converted to the new schema.
    std::optional<table::StoredRow> before = {};
    std::optional<table::RowImage> after = {};
    bool is_written = false;
    /// The new schema has stricter rules for its table.
    bool is_rechecked = false;
  };
  using PairVisitor = std::function<Status(schema::TypeRef, Pair&)>;
  /// What belongs to the thread that joins one range of each table.
  struct Lane {
    history::Store store;
    PairVisitor visit;
    /// It may be null.
    table::RowHash* hash = nullptr;
  };

  bool rechecks(TableId table) const;
  bool scans(TableId table) const;
  /// Visits the rows that are written or rechecked.
  Status join(std::span<const Lane> lanes);
  Status join(const PairVisitor& visit) { return join(std::array{Lane{store_, visit}}); }
  Status join_table(schema::TypeRef type, std::size_t position, std::span<const Lane> lanes);
  /// It joins the stored rows from `first_id` up to the end of the range.
  Status join_by_scan(schema::TypeRef type, const table::TableParts& parts,
                      std::string_view first_id, SentRows& sent, const Lane& lane);
  Status join_by_lookup(schema::TypeRef type, SentRows& sent, const Lane& lane);
  Status enter(schema::TypeRef type, Pair& pair, merge::Draft& draft) const;

  Result<merge::FinishedRows> produce(const ChangeSink& sink) override {
    return produce_ranges({&sink, 1});
  }
  std::size_t ranges(std::uint64_t memory_bytes) const override;
  Result<merge::FinishedRows> produce_ranges(std::span<const ChangeSink> sinks) override;
  Status check_files(const merge::WrittenMerge& written) override;

  history::Store store_;
  history::CommitView target_;
  table::Image stored_;
  std::shared_ptr<const schema::Catalog> catalog_;
  const schema::Schema& schema_;
  merge::SchemaStep step_;
  Input input_;
  write::ProgressCounter progress_;
  std::vector<TypeChange> totals_;
};

}  // namespace braid::clones
