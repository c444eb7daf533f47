// SPDX-License-Identifier: Apache-2.0
// The sources of a load: read once, from end to end, and parsed as they come.
// Layer: write.
// Threads: values; each function belongs to its caller.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "base/budget/budget.h"
#include "base/env/crew.h"
#include "base/env/mutex.h"
#include "base/util/hash.h"
#include "braid/graph_types.h"
#include "braid/result.h"
#include "storage/schema/schema.h"
#include "txn/load/load_bad_rows.h"
#include "txn/load/load_rows.h"
#include "txn/load/planned_rows.h"

namespace braid::write {

class Writer;

/// Tells who asked how far a load is, one thread at a time; `cancelled` if that throws. It
/// also polls the budget, because a few bytes of a source may expand to much work. Threads: any.
class ProgressTeller {
 public:
  ProgressTeller(std::function<void(const LoadProgress&)> told, const base::Budget& budget)
      : told_(std::move(told)), budget_(budget) {}
  Status read_bytes(std::uint64_t size) BRAID_EXCLUDES(mutex_);
  Status parsed_rows(std::uint64_t count) BRAID_EXCLUDES(mutex_);
  Status poll() const { return budget_.poll(); }

 private:
  Status tell() const BRAID_REQUIRES(mutex_);

  const std::function<void(const LoadProgress&)> told_;
  const base::Budget& budget_;
  env::Mutex mutex_;
  LoadProgress progress_ BRAID_GUARDED_BY(mutex_);
};

/// Rows that one load may have.
inline constexpr std::uint64_t kLoadRowsMax = std::uint64_t{1} << 32;

/// Reads the text of the source to its end; what it is known by.
Result<base::Digest> digest_of(LoadSource source, ProgressTeller& progress);

/// Where the sources of a load are read to.
struct LoadTarget {
  env::Env& env;
  const schema::Schema& schema;
  const LoadOptions& options;
  env::Crew crew;
  ProgressTeller& progress;
  LoadRows& rows;
  BadRows& bad_rows;
  PlannedRows& planned;
  const StepLimits& limits;
  /// Grows with the rows, up to `options.memory_bytes`.
  base::Reservation& memory;
  /// Fails once the graph is closed. Called from any thread.
  std::function<Status()> check_open;
  /// The branch before the load.
  std::function<table::Image()> image;
  /// Its graph has the sources whose stored options apply.
  const Writer& writer;
  /// The digest includes the names of the files even if the rows do not depend on them.
  bool counts_file_names = false;
};

/// Reads the sources to their ends, with only a few MiB of their text in memory, and adds their
/// rows. Returns the request digest. Errors: those of the sources and their readers, of
/// LoadRows::add() and of BadRows::add().
Result<base::Digest> read_sources(std::vector<LoadSource> sources, const LoadTarget& target);

}  // namespace braid::write
