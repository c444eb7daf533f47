// SPDX-License-Identifier: Apache-2.0
// Writes files under temporary names, and renames them when all are complete.
// Threads: one at a time.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "env/env.h"

namespace braid::engine {

class OutputFiles {
 public:
  explicit OutputFiles(env::Env& env) : env_(env) {}
  /// Removes whatever has not been published.
  ~OutputFiles();
  OutputFiles(const OutputFiles&) = delete;
  OutputFiles& operator=(const OutputFiles&) = delete;

  /// Accepts an existing directory.
  Status create_directory(const std::string& path);
  /// `bad_request` if the path is a directory, a device or a pipe, or lies inside a graph.
  Status write(const std::string& path, const std::function<Status(const ExportSink&)>& produce);
  Status publish();

 private:
  struct Pending {
    std::string temporary;
    std::string target;
  };

  env::Env& env_;
  std::vector<Pending> pending_;
  std::string created_directory_;
};

}  // namespace braid::engine
