// SPDX-License-Identifier: Apache-2.0
// Runs the operation `export` for a library, into files of this process. The graph is open here, or
// in a holder or a server.
// Layer: local. Threads: any.
#pragma once

#include <string>

#include "braid/graph.h"
#include "engine/local/frames.h"
#include "engine/operations/arguments.h"

namespace braid::local {

struct ExportedFiles {
  Parts paths = {};
  Parts notes = {};
};

class FileExport {
 public:
  /// `fields` are those of the route commands/export.
  static Result<FileExport> of(const std::string& output, const Value::Object& fields);

  Result<ExportedFiles> run(const Graph& graph, const Cancellation& cancellation) const;
  /// The frames to send to another process.
  std::string request() const;
  /// Reads the frames of its response.
  Result<ExportedFiles> receive(const ReadBytes& read) const;

 private:
  explicit FileExport(ops::Arguments arguments);

  ops::Arguments arguments_;
};

/// A server may write only the file `output`, or a visible file directly inside it.
Status check_output_path(std::string output, const std::string& path);
/// Passes on the data frames of a file, up to its end.
Status receive_file(const std::function<Result<Frame>()>& next_frame, const ExportSink& sink);

}  // namespace braid::local
