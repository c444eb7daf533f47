// SPDX-License-Identifier: Apache-2.0
// Runs the shell's statements and commands, and decides when the graph is locked.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <optional>

#include "base/env/interrupt.h"
#include "clients/cli/context.h"
#include "clients/cli/shell/names.h"
#include "engine/statements/session/session.h"

namespace braid::cli {

class ShellRunner {
 public:
  /// At a terminal, Ctrl-C does not end the process while this object exists.
  explicit ShellRunner(Context& shell);

  /// Returns the exit status; errors have been reported. After a statement that writes, the write
  /// lock may still be held.
  int run(Arguments arguments, bool may_page);
  /// Releases all locks. Errors: those of Context::close().
  Status unlock();
  /// The graph stays locked until the next run() or unlock().
  Result<BranchReader> read(const std::string& branch, bool is_json);
  /// Whether Ctrl-C was pressed since the last call.
  static bool take_interrupt();
  /// How long the last run() took, without the pager.
  std::int64_t elapsed_ns() const { return elapsed_ns_; }

 private:
  Result<int> run_command(Arguments& arguments, bool may_page);
  /// Returns false, without output, unless the query succeeds within a short time.
  Result<bool> try_query_on_writer(Arguments arguments);

  Context& shell_;
  engine::Session session_;
  std::optional<env::InterruptGuard> guard_;
  std::int64_t elapsed_ns_ = 0;
};

}  // namespace braid::cli
