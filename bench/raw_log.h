// SPDX-License-Identifier: Apache-2.0
// The machine's limits that commits are compared with, measured in the same run: small syncs, and a
// bare group-commit log that does nothing but write and sync what waits.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/env/file_system.h"
#include "braid/result.h"

namespace braid::bench {

/// How often something was done, and in what time.
struct Pace {
  std::uint64_t count = 0;
  double seconds = 0;

  double per_second() const { return static_cast<double>(count) / seconds; }
  void add(const Pace& other) {
    count += other.count;
    seconds += other.seconds;
  }
};

/// Works in one file that is written from end to end before, as the log's segments are.
class DiskLimits {
 public:
  static Result<DiskLimits> make(const std::string& directory);

  /// 1/F: one write of 4 KiB and fdatasync after the other. Appends what each took.
  Result<Pace> sync_for(std::int64_t duration_ms, std::vector<double>& times_ms);
  /// Records of 1 KiB made durable by a bare group commit.
  Result<Pace> append_for(std::int64_t duration_ms, std::uint32_t writers);

 private:
  explicit DiskLimits(std::unique_ptr<env::File> file) : file_(std::move(file)) {}

  std::unique_ptr<env::File> file_;
  /// Where the next write goes; from the end it goes on at the start.
  std::uint64_t offset_ = 0;
};

}  // namespace braid::bench
