// SPDX-License-Identifier: Apache-2.0
// A graph that is being filled with the records and files of another one. It cannot be opened
// before finish(), and an interrupted one may be started again. Threads: one.
#pragma once

#include <span>
#include <string>

#include "storage/directory/graph_directory.h"
#include "storage/log/log.h"

namespace braid::backend {

class NewGraph {
 public:
  virtual ~NewGraph() = default;

  /// The files lie below path() as in a graph directory. Each is written under a name that ends in
  /// `.new` or `.tmp`, synced and renamed.
  virtual env::FileSystem& files() = 0;
  virtual const std::string& path() const = 0;
  /// The next records of the log, which keep their hashes and times. A few MiB at a time.
  virtual Status append(std::span<const log::Record> records) = 0;
  virtual Status finish() = 0;
};

}  // namespace braid::backend
