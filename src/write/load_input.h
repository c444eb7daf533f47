// SPDX-License-Identifier: Apache-2.0
// The sources of a load: read once, from end to end, and parsed as they come.
// Layer: write.
// Threads: values; each function belongs to its caller.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/hash.h"
#include "braid/graph_types.h"
#include "braid/result.h"
#include "env/crew.h"
#include "env/mutex.h"
#include "schema/schema.h"
#include "write/load_rows.h"

namespace braid::write {

/// Tells who asked how far a load is, one thread at a time; `cancelled` if that throws. Threads:
/// any.
class ProgressTeller {
 public:
  explicit ProgressTeller(std::function<void(const LoadProgress&)> told) : told_(std::move(told)) {}
  Status read_bytes(std::uint64_t size) BRAID_EXCLUDES(mutex_);
  Status parsed_rows(std::uint64_t count) BRAID_EXCLUDES(mutex_);

 private:
  Status tell() const BRAID_REQUIRES(mutex_);

  const std::function<void(const LoadProgress&)> told_;
  env::Mutex mutex_;
  LoadProgress progress_ BRAID_GUARDED_BY(mutex_);
};

/// Rows that one load may have.
inline constexpr std::uint64_t kLoadRowsMax = std::uint64_t{1} << 32;

/// Reads the text of the source to its end; what it is known by.
Result<base::Digest> digest_of(LoadSource source, ProgressTeller& progress);

/// Reads the source to its end, with no more than a few MiB of its text in memory, and adds its
/// rows. What its text is known by. Errors: those of the source, of load::TextReader, and of
/// LoadRows::add().
Result<base::Digest> read_rows(LoadSource source, const schema::Schema& schema,
                               const env::Crew& crew, ProgressTeller& progress, LoadRows& rows,
                               std::size_t record_bytes_max = load::kRecordBytesMax);

}  // namespace braid::write
