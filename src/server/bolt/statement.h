// SPDX-License-Identifier: Apache-2.0
// What the adapter must know of a statement before it runs. It follows from the syntax alone.
// Layer: bolt. Threads: a Statement is immutable; any thread may use the cache.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/env/cache.h"
#include "braid/result.h"
#include "engine/statements/script.h"

namespace braid::bolt {

struct Statement : engine::StatementShape {
  static Result<Statement> inspect(std::string_view sent);
  std::string_view sent() const { return std::string_view(text).substr(prefix_bytes); }
  std::uint32_t added_lines() const { return calls_id ? 1 : 0; }
  /// With its position in sent(), and the offset in characters.
  Error placed(const Error& error) const;

  /// What the engine runs. If it calls id(), a line before it selects integer ids.
  std::string text;
  std::size_t prefix_bytes = 0;
  /// "r", "w", "rw" or "s"; with EXPLAIN, that of the explained statement.
  const char* type = "r";
};

class StatementCache {
 public:
  Result<std::shared_ptr<const Statement>> find(std::string_view sent);

 private:
  /// By Statement::sent().
  env::Cache<std::string_view, std::shared_ptr<const Statement>> known_{
      {.bytes_max = env::CachePool::of_process().stream_bytes()}};
};

}  // namespace braid::bolt
