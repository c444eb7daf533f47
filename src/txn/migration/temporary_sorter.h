// SPDX-License-Identifier: Apache-2.0
// A RecordSorter that spills to $TMPDIR and counts against the budget of a Store. It takes up to
// 3/16 of the working memory.
// Threads: one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string_view>

#include "base/env/record_sorter.h"
#include "txn/write/working_memory.h"

namespace braid::merge {

class TemporarySorter {
 public:
  using Record = env::RecordSorter::Record;

  /// `store` outlives it.
  explicit TemporarySorter(const history::Store& store)
      : store_(store),
        share_bytes_(std::min(write::working_bytes(store) / 16, std::uint64_t{8} << 20U)),
        memory_(store),
        sorter_(
            {.resident_bytes = share_bytes_, .buffer_bytes = share_bytes_, .has_ranges = false}) {}

  /// Records with the same key keep their order.
  Status add(std::string_view key, std::string_view payload) {
    if (memory_.bytes() < 3 * share_bytes_)
      BRAID_TRY(memory_.grow(2 * (sizeof(Record) + key.size() + payload.size())));
    return writer_->add({key, count_++, payload});
  }

  /// Call it once, last.
  Status scan(const env::RecordSorter::Visitor& visit) {
    BRAID_TRY(writer_->flush());
    writer_.reset();
    BRAID_TRY(sorter_.finish([this] { return store_.poll(); }));
    return sorter_.scan({}, visit);
  }

 private:
  const history::Store& store_;
  std::uint64_t share_bytes_;
  history::Charge memory_;
  env::RecordSorter sorter_;
  std::unique_ptr<env::RecordSorter::Writer> writer_ =
      std::make_unique<env::RecordSorter::Writer>(sorter_);
  std::uint64_t count_ = 0;
};

}  // namespace braid::merge
