// SPDX-License-Identifier: Apache-2.0
// The working data of one verification, which overflows into unnamed temporary files.
//
// The first error of a file or of the budget is kept in the Scratch. From then on writes have no
// effect and cursors end early, so the caller must return that error instead of its findings.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <memory_resource>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/budget/budget.h"
#include "base/env/spool.h"

namespace braid::verify {

class Scratch {
 public:
  /// Takes at most a quarter of the memory of the process and of `budget`, which may be null.
  explicit Scratch(std::shared_ptr<base::Budget> budget = nullptr);

  const Status& status() const { return status_; }
  void keep(const Status& status);
  /// Counts one unit of work, and checks the budget at intervals.
  const Status& step();
  const Status& poll();
  std::uint64_t steps() const { return steps_; }

  void hold(std::uint64_t bytes);
  void release(std::uint64_t bytes);
  /// Whether a buffer of this size must be written to a file.
  bool must_spill(std::uint64_t bytes) const;

 private:
  std::shared_ptr<base::Budget> budget_;
  std::uint64_t bytes_max_;
  std::uint64_t held_bytes_ = 0;
  std::uint64_t steps_ = 0;
  Status status_ = Unit{};
};

/// Append-only. The file is created when the bytes no longer fit in memory.
class ScratchFile {
 public:
  explicit ScratchFile(Scratch& scratch);
  ~ScratchFile() { scratch_.release(spool_.buffer().size()); }
  ScratchFile(const ScratchFile&) = delete;
  ScratchFile& operator=(const ScratchFile&) = delete;

  /// Returns the offset.
  std::uint64_t append(std::string_view bytes);
  /// The bytes of one append(); empty after an error.
  std::string read(std::uint64_t offset, std::size_t size_bytes) const;
  void flush();

 private:
  Scratch& scratch_;
  env::Spool spool_;
};

/// An ordered map, stored as a log-structured merge tree.
class ScratchMap {
  class Run;
  class RunCursor;
  using Buffer = std::pmr::map<std::string_view, std::span<char>>;

 public:
  /// Invalid after the next put().
  class Cursor {
   public:
    /// Reads the buffer and the runs from `first_run` on.
    Cursor(const ScratchMap& map, std::string_view from, std::size_t first_run = 0);
    ~Cursor();
    Cursor(const Cursor&) = delete;
    Cursor& operator=(const Cursor&) = delete;

    /// Moves to the first key that is not below `target`. Requires: next() has not been called.
    void seek(std::string_view target);
    void next();
    bool valid() const { return is_buffered_ || !current_.empty(); }
    bool starts_with(std::string_view prefix) const { return valid() && key_.starts_with(prefix); }
    std::string_view key() const { return key_; }
    std::string_view value() const { return value_; }

   private:
    void choose();

    const ScratchMap& map_;
    Buffer::const_iterator buffered_;
    /// The newest first.
    std::vector<RunCursor> runs_;
    /// Those that are at `key_`.
    std::vector<RunCursor*> current_;
    bool is_buffered_ = false;
    std::string target_;
    std::string_view key_;
    std::string_view value_;
  };

  explicit ScratchMap(std::shared_ptr<Scratch> scratch);
  ~ScratchMap();
  ScratchMap(const ScratchMap&) = delete;
  ScratchMap& operator=(const ScratchMap&) = delete;

  /// Replaces an earlier value.
  void put(std::string_view key, std::string_view value = {});
  /// Valid until the next call on this map. It is cheapest for ascending keys.
  const Cursor& seek(std::string_view target);
  std::optional<std::string> get(std::string_view key);

 private:
  Buffer::const_iterator buffered_from(std::string_view key) const;
  void spill();

  std::shared_ptr<Scratch> scratch_;
  std::pmr::monotonic_buffer_resource arena_;
  Buffer buffer_{&arena_};
  std::uint64_t buffer_bytes_ = 0;
  /// The oldest first.
  std::vector<std::unique_ptr<Run>> runs_;
  std::uint64_t spills_ = 0;
  std::unique_ptr<Cursor> lookup_;
};

/// Appends numbers below 2^48 so that the keys sort by them.
std::string with_numbers(std::string key, std::initializer_list<std::uint64_t> numbers);
inline constexpr std::size_t kKeyNumberBytes = 6;

}  // namespace braid::verify
