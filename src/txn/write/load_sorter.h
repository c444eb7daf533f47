// SPDX-License-Identifier: Apache-2.0
// An external merge sort whose result is read by ranges of keys, so that threads can share it.
//
// Writers produce sorted runs of pages. The first key of each page stays in memory, and the pages
// themselves go to a spill file beyond a limit.
// Layer: write. Threads: one for each Writer, then one for finish(), then any.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "base/env/spool.h"
#include "base/util/coding.h"
#include "storage/fragments/fragment_store.h"

namespace braid::write {

class RecordSorter {
 public:
  /// Records are sorted by key, then by order.
  struct Record {
    std::string_view key;
    std::uint64_t order = 0;
    std::string_view payload;
  };
  using Visitor = std::function<Status(const Record&)>;
  /// The keys in [begin, end). An empty `end` is no bound.
  struct Range {
    std::string begin;
    std::string end;
  };
  struct Limits {
    /// For the pages that are not spilled.
    std::uint64_t resident_bytes = 0;
    /// For each Writer and each scan.
    std::uint64_t buffer_bytes = 0;
    std::size_t page_records = SIZE_MAX;
  };

  class Writer {
   public:
    explicit Writer(RecordSorter& sorter) : sorter_(sorter) {}
    /// Records of one key must come in their order, if that matters.
    Status add(const Record& record);
    /// Call it after the last record.
    Status flush();

   private:
    RecordSorter& sorter_;
    base::ByteWriter records_;
    std::vector<std::size_t> offsets_;
  };

  /// `id` names the spill file.
  RecordSorter(fragments::FragmentStore& store, const Ulid& id, const Limits& limits)
      : store_(&store), limits_(limits), operation_(std::in_place, store, id) {}
  /// Spills to $TMPDIR, for a caller that may not write to the graph.
  explicit RecordSorter(const Limits& limits) : limits_(limits) {}

  /// Merges runs until a scan can hold one page of each. `go_on` is called for each merged page.
  Status finish(const std::function<Status()>& go_on);
  /// Removes the name of the spill file, after which this object only reads, and needs no store.
  void detach();
  std::uint64_t resident_bytes() const { return resident_bytes_; }
  /// Divides `range` into at most `count` ranges of about equal size.
  std::vector<Range> split(const Range& range, std::size_t count) const;
  Status scan(const Range& range, const Visitor& visit) const { return merge(runs_, range, visit); }

 private:
  struct Page {
    /// A long key is truncated.
    std::string first_key;
    /// Empty if the page is in the file.
    std::string bytes;
    std::uint64_t offset = 0;
    std::size_t size_bytes = 0;
    std::uint32_t checksum = 0;
  };
  struct Run {
    std::vector<Page> pages;
    /// Of its largest spilled page.
    std::size_t buffer_bytes = 0;
  };
  class RunBuilder;
  class RunReader;

  /// Returns their offset in the file.
  Result<std::uint64_t> spill(std::string_view bytes);
  Status add_page(std::string_view bytes, Run& run) BRAID_EXCLUDES(mutex_);
  Status merge(std::span<const Run> runs, const Range& range, const Visitor& visit) const;

  fragments::FragmentStore* store_ = nullptr;
  const Limits limits_;
  /// Outlives the file (G4).
  std::optional<fragments::FragmentStore::Operation> operation_;
  /// Guards the following members while there are Writers.
  env::Mutex mutex_;
  std::unique_ptr<fragments::RunFile> file_;
  /// In place of `file_` if there is no store.
  env::Spool temporary_;
  std::uint64_t resident_bytes_ = 0;
  std::vector<Run> runs_;
};

}  // namespace braid::write
