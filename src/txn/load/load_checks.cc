// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_checks.h"

#include <algorithm>

#include "base/env/real.h"
#include "base/util/references.h"
#include "braid/caller.h"
#include "txn/history/visible_domains.h"

namespace braid::write {

std::uint64_t allowed_memory_bytes(const LoadOptions& options) {
  std::uint64_t bytes = env::within_group_limit(options.memory_bytes);
  if (options.caller != nullptr && options.caller->memory != nullptr)
    bytes = std::min(bytes, options.caller->memory->bytes_max / 4 * 3);
  return std::max(bytes, kLoadMemoryBytesMin);
}

Status check_load_options(const LoadOptions& options) {
  if (options.mode == LoadMode::kOverwrite)
    BRAID_TRY(history::require_all_rows(options.caller.get(), "overwrite a type"));
  if (options.skip_bad_rows && options.mode == LoadMode::kOverwrite && !options.dry_run) {
    return Error(ErrorCode::bad_request,
                 "an overwrite cannot skip bad rows: it would delete their stored versions")
        .with("field", "skip_bad_rows")
        .with("remedy", "add <dry_run> to collect the bad rows, or use <mode replace>"_refs);
  }
  if (options.allow_empty && options.mode != LoadMode::kOverwrite) {
    return Error(ErrorCode::bad_request, "<allow_empty> requires <mode overwrite>"_refs)
        .with("field", "allow_empty");
  }
  if (options.memory_bytes >= kLoadMemoryBytesMin) return Unit{};
  return Error(ErrorCode::bad_request, "a load needs more memory than that")
      .with("field", "memory_bytes")
      .with("limit", kLoadMemoryBytesMin)
      .with("actual", options.memory_bytes);
}

Status check_fits_transaction(const LoadRows& rows, const LoadOptions& options,
                              std::uint64_t bytes_max) {
  const bool exceeds_memory = rows.built_bytes() > options.memory_bytes;
  if (!exceeds_memory && rows.bytes() <= bytes_max) return Unit{};
  return Error(ErrorCode::resource_limit,
               "the load is too large for a transaction, which keeps its rows in memory")
      .with("resource", exceeds_memory ? "memory_bytes" : "transaction_bytes")
      .with("limit", exceeds_memory ? options.memory_bytes : bytes_max)
      .with("remedy", "load outside the transaction, or on a branch that you then merge");
}

}  // namespace braid::write
