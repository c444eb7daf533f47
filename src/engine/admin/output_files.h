// SPDX-License-Identifier: Apache-2.0
// Writes files under temporary names, and renames them when all are complete.
// Threads: one at a time.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "base/env/env.h"
#include "braid/export.h"

namespace braid::engine {

/// Where the files of an export go: to this machine, or to the client of a server.
class OutputTarget {
 public:
  virtual ~OutputTarget() = default;
  virtual bool is_directory(const std::string& path) = 0;
  virtual Result<std::vector<std::string>> list(const std::string& directory) = 0;
  virtual Status create_directory(const std::string& path) = 0;
  virtual Status write(const std::string& path,
                       const std::function<Status(const ExportSink&)>& produce) = 0;
  virtual Status publish() = 0;
};

/// export_file() or export_directory() with any target.
Result<ExportReport> export_to(OutputTarget& target, const Snapshot& snapshot, ExportFormat format,
                               const ExportOptions& options, std::string_view path,
                               bool is_directory);

/// It names no directory, so the files are private.
inline constexpr const char* kUnknownOriginal = "unknown://";
/// The `original` of OutputFiles for an export of the snapshot.
std::string original_of(const Snapshot& snapshot);

class OutputFiles final : public OutputTarget {
 public:
  /// The files are no more open than the graph at `original` (base/env/permissions.h). That is
  /// empty for a graph in memory, which sets no limit.
  OutputFiles(env::Env& env, std::string original) : env_(env), original_(std::move(original)) {}
  /// Removes whatever has not been published.
  ~OutputFiles() override;
  OutputFiles(const OutputFiles&) = delete;
  OutputFiles& operator=(const OutputFiles&) = delete;

  bool is_directory(const std::string& path) override;
  Result<std::vector<std::string>> list(const std::string& directory) override;
  /// Accepts an existing directory.
  Status create_directory(const std::string& path) override;
  /// `bad_request` if the path is a directory, a device or a pipe, or lies inside a graph.
  Status write(const std::string& path,
               const std::function<Status(const ExportSink&)>& produce) override;
  Status publish() override;

 private:
  struct Pending {
    std::string temporary;
    std::string target;
  };

  env::Env& env_;
  const std::string original_;
  std::vector<Pending> pending_;
  std::string created_directory_;
};

}  // namespace braid::engine
