// SPDX-License-Identifier: Apache-2.0
// Takes the rows of a branch to a new schema without holding them. The first pass scans the tables
// that lose or convert values or get a stricter constraint, and notes the ranges of rows that must
// be written. The second pass reads those rows again, table by table, and writes them.
// Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "braid/merge.h"
#include "txn/merge/revision_commit.h"
#include "txn/merge/schema_step.h"
#include "txn/migration/migration_checks.h"
#include "txn/migration/outdated_vectors.h"

namespace braid::merge {

class Migration final : public StreamedRows {
 public:
  /// It is a conversion if `stored` is schemaless and the catalog is not. Requires: `stored` has no
  /// row rules.
  Migration(history::Store store, const table::Image& stored,
            std::shared_ptr<const schema::Catalog> catalog);

  /// Makes it clear the vectors that the new schema computes in another way. `version` is that of
  /// the stored rows, and outlives this. Call it first.
  void clear_outdated_vectors(const table::SchemaVersion& version) {
    vectors_ = {version, schema_};
  }

  /// The first pass. The plan gets the dropped data, and the rows that a conversion cannot place.
  Result<ViolationList> check(SchemaPlan& plan, std::size_t listed_max);

  std::vector<TableId> tables_read() const override {
    return {tables_read_.begin(), tables_read_.end()};
  }
  const history::Store& store() const override { return store_; }
  const std::shared_ptr<const schema::Catalog>& catalog() const override { return catalog_; }
  bool fits(const commit::InlineBudget& budget) const override {
    return written_rows_ <= budget.rows_max && written_bytes_ <= budget.bytes_max;
  }
  /// Of the new schema.
  const std::set<TableId>& tables_written() const { return tables_written_; }
  /// Visits all rows of such a table as the second pass leaves them, with their present stamps.
  /// Requires: it is no conversion.
  Status scan_migrated(TableId table, const std::function<Status(table::StoredRow)>& visit) const;

  /// Asked for the rows of each table in the order of their ids.
  using IsWritten = std::function<Result<bool>(TableId table, const std::string& id)>;
  /// For a commit that also writes some of the rows itself, in files with lower ordinals. The
  /// second pass adds their migration to the content hash, but omits them.
  void share_commit(IsWritten is_written) { is_written_ = std::move(is_written); }

 private:
  /// Consecutive stored rows that go to one table.
  struct Range {
    TableId table;
    std::string first_id;
    std::uint64_t rows = 0;
  };
  /// Returns the table to which the row must be written, if any.
  using RowCheck = std::function<Result<std::optional<TableId>>(table::StoredRow)>;

  /// `labels` are those of a table::LabelScan.
  Status scan(TableId table, std::vector<std::string> labels, const RowCheck& visit);
  Status end_range(Range& range);
  Status check_conversion(MigrationChecks& checks, SchemaPlan& plan);
  Status check_tables(MigrationChecks& checks, SchemaPlan& plan);
  /// Fills in the defaults, and returns whether that or a new unique index requires a write.
  Result<bool> check_row(const TableStep& step, table::RowImage& row, MigrationChecks& checks);
  Status check_endpoints(const schema::EdgeType& type, const table::RowImage& row,
                         MigrationChecks& checks);
  /// The second pass. Requires: there are no violations.
  Result<FinishedRows> produce(const ChangeSink& sink) override;

  history::Store store_;
  table::Image stored_;
  std::shared_ptr<const schema::Catalog> catalog_;
  const schema::Schema& schema_;
  bool is_conversion_;
  OutdatedVectors vectors_;
  table::RowHash hash_;
  TemporarySorter ranges_;
  std::uint64_t written_rows_ = 0;
  std::uint64_t written_bytes_ = 0;
  std::set<TableId> tables_read_;
  std::set<TableId> tables_written_;
  IsWritten is_written_;
};

}  // namespace braid::merge
