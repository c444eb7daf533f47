// SPDX-License-Identifier: Apache-2.0
// Rows that are too many to hold in a plan, and are produced when it commits.
// Layer: merge. Threads: one.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "txn/merge/row_files.h"

namespace braid::merge {

class StreamedRows {
 public:
  virtual ~StreamedRows() = default;
  /// A concurrent write to one of these invalidates the plan.
  virtual std::vector<TableId> tables_read() const = 0;
  virtual const history::Store& store() const = 0;
  /// The catalog of the rows.
  virtual const std::shared_ptr<const schema::Catalog>& catalog() const = 0;
  virtual bool fits(const commit::InlineBudget& budget) const = 0;

  // The commit calls one of these three.
  /// The result lacks the rows.
  Result<FinishedRows> count();
  Result<FinishedRows> build();
  /// The files are durable and named by `operation`, a bulk write that has begun, and by ordinals
  /// from `first_ordinal` on.
  Result<WrittenMerge> write_files(const write::Writer& writer, const Ulid& operation,
                                   std::size_t first_ordinal = 0);

 protected:
  using ChangeSink = std::function<Status(schema::TypeRef, table::RowChange)>;
  /// Passes the changes to the sink in the order of their tables and ids.
  virtual Result<FinishedRows> produce(const ChangeSink& sink) = 0;
  /// The number of ranges that produce_ranges() should get, within this memory.
  virtual std::size_t ranges(std::uint64_t /*memory_bytes*/) const { return 1; }
  /// It may divide each table into ranges of ascending ids, one for each sink, and call different
  /// sinks from different threads. It finishes a table before it begins the next.
  virtual Result<FinishedRows> produce_ranges(std::span<const ChangeSink> sinks) {
    return produce(sinks.front());
  }
  /// It is the last step of write_files(), for checks that need the whole result.
  virtual Status check_files(const WrittenMerge& /*written*/) { return Unit{}; }
};

}  // namespace braid::merge
