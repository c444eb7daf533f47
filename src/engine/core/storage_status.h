// SPDX-License-Identifier: Apache-2.0
// What the operator is told about a graph's files and their maintenance. It reveals no data, so it
// needs no permission. It reads no file and sends no request. Threads: any.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"

namespace braid::engine {

struct StorageStatus {
  /// Of one kind of background maintenance, since the handle was opened.
  struct Failures {
    std::string_view task;
    std::uint64_t count = 0;
    std::string last_error;
  };

  /// The graph's directory, or its cache if it is in shared storage. Empty for a graph in memory.
  std::string directory;
  /// The records after the last packing or truncation, as far as this handle has seen them.
  std::uint64_t unpacked_records = 0;
  std::vector<Failures> failures = {};
};

Result<StorageStatus> storage_status(const Graph& graph);

}  // namespace braid::engine
