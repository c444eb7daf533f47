// SPDX-License-Identifier: Apache-2.0
// The end mark: a file outside the log that holds the position of its last durable record. A log
// that ends before the mark has lost records (docs/formats/directory.md).
//
// The mark is written after each group is synced and is never synced itself. It may therefore be
// behind the log, torn or absent, but no crash leaves it ahead.
// Threads: an EndMark has one user at a time.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/env/file_system.h"
#include "braid/ids.h"

namespace braid::log {

/// Its name in the graph's directory.
inline constexpr std::string_view kEndMarkName = "LOG_END";

/// `not_found` if there is no file; `corrupt` {file} unless it is a mark of this graph.
Result<Position> read_end_mark(env::FileSystem& files, const std::string& path,
                               const GraphId& graph);
/// The same, with 0 in place of an error.
Position marked_end(env::FileSystem& files, const std::string& path, const GraphId& graph);

class EndMark {
 public:
  EndMark(env::FileSystem& files, std::string path, const GraphId& graph)
      : files_(files), path_(std::move(path)), graph_(graph) {}

  /// A failure leaves the mark behind the log and is not reported.
  void advance(Position durable);

 private:
  Status open();

  env::FileSystem& files_;
  const std::string path_;
  const GraphId graph_;
  std::unique_ptr<env::File> file_;
};

}  // namespace braid::log
