// SPDX-License-Identifier: Apache-2.0
// The body of a command's request: its arguments and input files as frames.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/env/file_handle.h"
#include "clients/cli/context.h"
#include "clients/cli/remote/endpoint.h"

namespace braid::cli::remote {

class Upload {
 public:
  /// Expands the patterns in `arguments`. Pipes are copied to temporary files, because the body is
  /// read again for a signature or a retry, and a server does not wait for a slow producer.
  static Result<Upload> prepare(Context& context, Arguments& arguments);

  /// Begins the body again, with these arguments.
  void start(const Arguments& arguments, Console& console);
  std::size_t read(char* out, std::size_t size);
  /// Whether the last byte has been read. The server runs nothing before it has that byte.
  bool is_complete() const { return has_ended_ && offset_ == pending_.size(); }
  bool has_streams() const;

 private:
  struct Input {
    std::string name;
    std::optional<env::FileHandle> copy = {};
  };

  void add_next_frame();

  std::vector<Input> inputs_;
  std::size_t next_input_ = 0;
  local::ReadBytes read_input_;
  std::string pending_;
  std::size_t offset_ = 0;
  bool has_ended_ = false;
};

}  // namespace braid::cli::remote
