// SPDX-License-Identifier: Apache-2.0
// The external merge sort. Writers produce sorted runs of pages, which go to a spill file beyond a
// limit. The first key of each page stays in memory, so threads can read separate ranges of keys.
// Threads: one for each Writer, then one for finish(), then any.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "base/env/spool.h"
#include "base/util/coding.h"
#include "base/util/merge_heap.h"

namespace braid::env {

/// By default, an unnamed file in $TMPDIR. Threads: append() by one at a time; read() from any.
class SpillFile {
 public:
  /// Smaller writes are collected.
  static constexpr std::uint64_t kBlockBytes = 16'384;

  explicit SpillFile(std::shared_ptr<SpaceCharge> space = nullptr)
      : spool_(kBlockBytes, std::move(space)) {}
  virtual ~SpillFile() = default;
  /// Returns their offset.
  virtual Result<std::uint64_t> append(std::string_view bytes);
  virtual Result<std::string> read(std::uint64_t offset, std::size_t size_bytes) const {
    return spool_.read_at(offset, size_bytes);
  }
  /// Called after the last append(). From then on, the file depends on no other object.
  virtual void detach() {}
  std::uint64_t size() const { return spool_.size(); }

 private:
  Spool spool_;
};

class RecordSorter {
  struct Page {
    /// A long key is truncated.
    std::string first_key;
    /// Empty if the page is in the file.
    std::string bytes;
    /// In the file, it has a size and a checksum. Without ranges, this covers consecutive pages.
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
  };
  struct Run {
    std::vector<Page> pages;
    /// Of its largest spilled page.
    std::size_t buffer_bytes = 0;
    std::shared_ptr<const SpillFile> file;
  };
  class RunBuilder;
  class RunReader;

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
    /// Otherwise only all records can be read, and the memory does not grow with the pages.
    bool has_ranges = true;
  };
  /// Called for each pass of merges. If it returns a new file, the last one is freed once merged.
  using NextFile = std::function<std::shared_ptr<SpillFile>()>;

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

  /// Reads records in order. The sorter outlives it.
  class Cursor {
   public:
    Cursor(std::span<const Run> runs, Range range);
    ~Cursor();
    /// Moves to the next record, at first to the first. Returns false at the end.
    Result<bool> next();
    const Record& record() const;

   private:
    std::span<const Run> unopened_;
    const Range range_;
    base::MergeHeap<RunReader> heap_;
  };

  explicit RecordSorter(
      const Limits& limits, NextFile next_file = [] { return std::make_shared<SpillFile>(); })
      : limits_(limits), next_file_(std::move(next_file)), file_(next_file_()) {}

  /// Merges runs until a scan can hold one page of each. `go_on` is called for each merged page.
  Status finish(const std::function<Status()>& go_on);
  /// Afterwards this object only reads.
  void detach() { file_->detach(); }
  std::uint64_t resident_bytes() const { return resident_bytes_; }
  /// Divides `range` into at most `count` ranges of about equal size.
  std::vector<Range> split(const Range& range, std::size_t count) const;
  Status scan(const Range& range, const Visitor& visit) const { return merge(runs_, range, visit); }
  std::unique_ptr<Cursor> cursor() const { return std::make_unique<Cursor>(runs_, Range()); }

 private:
  Status add_page(std::string_view bytes, Run& run) BRAID_EXCLUDES(mutex_);
  static Status merge(std::span<const Run> runs, const Range& range, const Visitor& visit);

  const Limits limits_;
  const NextFile next_file_;
  /// Guards the following members while there are Writers.
  Mutex mutex_;
  std::shared_ptr<SpillFile> file_;
  std::uint64_t resident_bytes_ = 0;
  std::vector<Run> runs_;
};

}  // namespace braid::env
