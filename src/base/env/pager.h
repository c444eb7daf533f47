// SPDX-License-Identifier: Apache-2.0
// Shows long output through the user's pager.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace braid::env {

struct ScreenSize {
  std::size_t rows = 0;
  std::size_t columns = 0;
};

/// Nothing unless standard output is a terminal that reports its size.
std::optional<ScreenSize> screen_size();

/// Runs $PAGER, or `less`, and waits until it exits. Returns false if there is no pager to run.
/// Requires: SIGPIPE is ignored.
bool run_pager(std::string_view text);

}  // namespace braid::env
