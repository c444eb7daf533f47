// SPDX-License-Identifier: Apache-2.0
// Checks the unique constraints of a load in pieces. The values that rows take and give up are
// sorted, so that equal ones are adjacent. The same sorted records become the commit's state
// entries. Layer: load. Threads: one for each Writer; finish() runs while there is none.
#pragma once

#include <cstddef>
#include <memory>
#include <utility>

#include "storage/fragments/run_file.h"
#include "storage/state/bulk_entries.h"
#include "txn/load/load_plan.h"

namespace braid::write {

class UniqueChecks {
 public:
  class Writer {
   public:
    Writer(UniqueChecks& checks, const schema::RecordType& type)
        : type_(type), branch_(checks.plan_.image.branch()), records_(*checks.sorter_) {}

    /// A row that the load writes.
    Status take(const table::RowImage& row, std::size_t ordinal) {
      return add(row, ordinal, row.id);
    }
    /// A stored row that the load replaces or removes.
    Status give_up(const table::RowImage& row) { return add(row, 0, {}); }
    Status finish() { return records_.flush(); }

   private:
    Status add(const table::RowImage& row, std::size_t ordinal, std::string_view taker);

    const schema::RecordType& type_;
    const BranchIncarnation branch_;
    env::RecordSorter::Writer records_;
  };

  UniqueChecks(const LoadPlan& plan, std::shared_ptr<env::RecordSorter> sorter)
      : plan_(plan), sorter_(std::move(sorter)) {}

  /// Returns the entries, null if there are none, or the violation that table::validate_image()
  /// would report. If the plan has keys, it adds those of the entries to `footprint`.
  Result<std::shared_ptr<state::BulkEntries>> finish(table::Footprint& footprint);

 private:
  const LoadPlan& plan_;
  std::shared_ptr<env::RecordSorter> sorter_;
};

}  // namespace braid::write
