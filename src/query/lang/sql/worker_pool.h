// SPDX-License-Identifier: Apache-2.0
// Starts SQL worker processes, and keeps a few idle ones for later statements.
// Layer: sql. Threads: any.
#pragma once

#include <memory>
#include <string>

#include "base/env/confined_process.h"

namespace braid::sql {

struct Worker {
  /// A process serves one owner for its whole life, so it never holds another's data.
  std::string owner;
  std::size_t threads = 1;
  std::unique_ptr<env::ConfinedProcess> process = nullptr;
};

/// Errors: `unsupported` in a build without DuckDB; `unavailable`.
Result<Worker> take_worker(const std::string& owner, std::size_t threads);
/// Requires: its statement has ended.
void return_worker(Worker worker);

}  // namespace braid::sql
