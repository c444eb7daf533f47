// SPDX-License-Identifier: Apache-2.0
// A file log on a simulated disk whose calls are counted.
#pragma once

#include <functional>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "log_test_support.h"
#include "storage/log/file_log.h"

namespace braid::log {

using env::FileOperation;

inline constexpr const char* kDirectory = "/log";

/// Calls that cost something on a disk.
struct Calls {
  std::uint64_t opens = 0;
  std::uint64_t writes = 0;
  std::uint64_t syncs = 0;
  std::uint64_t truncates = 0;
  std::uint64_t renames = 0;
  std::uint64_t removes = 0;
  std::uint64_t directory_syncs = 0;
  friend bool operator==(const Calls&, const Calls&) = default;
  friend std::ostream& operator<<(std::ostream& out, const Calls& calls) {
    return out << "opens " << calls.opens << ", writes " << calls.writes << ", syncs "
               << calls.syncs << ", truncates " << calls.truncates << ", renames " << calls.renames
               << ", removes " << calls.removes << ", directory syncs " << calls.directory_syncs;
  }
};

inline LogOptions segments_of(std::uint64_t bytes) {
  LogOptions options;
  options.segment_bytes_min = options.segment_bytes_max = bytes;
  return options;
}

class FileLogTest : public testing::Test {
 protected:
  std::unique_ptr<FileLog> create(LogOptions options = {}) {
    auto log = FileLog::create(machine_.env, kDirectory, test_graph(), options);
    EXPECT_TRUE(log) << text_of(log);
    return log ? *std::move(log) : nullptr;
  }
  std::unique_ptr<FileLog> open(LogOptions options = {}) {
    auto log = FileLog::open(machine_.env, kDirectory, test_graph(), options);
    EXPECT_TRUE(log) << text_of(log);
    return log ? *std::move(log) : nullptr;
  }
  std::unique_ptr<FileLog> follow() {
    auto log = FileLog::open_read_only(machine_.env, kDirectory, test_graph());
    EXPECT_TRUE(log) << text_of(log);
    return log ? *std::move(log) : nullptr;
  }
  AppendResult append_some(FileLog& log, std::size_t body_bytes = 500) {
    return append(log, make_group(machine_.random, 1, body_bytes, "g"));
  }
  void expect_done(const AppendResult& result) {
    ASSERT_EQ(result.outcome, AppendOutcome::kDone)
        << (result.error ? to_string(*result.error) : "");
  }
  /// Time passes and the background jobs run.
  void idle() {
    for (int i = 0; i < 4; ++i) {
      machine_.workers.run_due();
      machine_.clock.advance_ms(25);
    }
    machine_.workers.run_due();
  }
  Calls calls_of(const std::function<void()>& work) {
    machine_.files.reset_counters();
    work();
    const env::FileCounters counters = machine_.files.counters();
    return {.opens = counters.of(FileOperation::open),
            .writes = counters.of(FileOperation::write),
            .syncs = counters.of(FileOperation::sync),
            .truncates = counters.of(FileOperation::truncate),
            .renames = counters.of(FileOperation::rename),
            .removes = counters.of(FileOperation::remove),
            .directory_syncs = counters.of(FileOperation::sync_directory)};
  }
  std::vector<std::string> names() { return *machine_.files.list(kDirectory); }

  SimMachine machine_;
};

}  // namespace braid::log
