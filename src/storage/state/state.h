// SPDX-License-Identifier: Apache-2.0
// The state: an ordered key-value image of the log. Derived and rebuildable: it never decides
// whether something happened, it only says where in the log to find it.
//
// Invariants
//   S1  A batch is applied whole or not at all, together with the position and chain hash of the
//       last record it reflects. Only the entries of bulk_entries.h come before their record.
//   S2  Only durable records are applied, in order of position.
//   S3  Keys that carry a position (keys.h) are written once and never changed: a reader of an
//       older position only skips what is newer, and needs no snapshot of the store. They go only
//       when nobody looks at them any more (erase()).
// Threads: one applier at a time; reads from any thread, also during apply().
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/hash.h"
#include "braid/ids.h"
#include "braid/result.h"

namespace braid::state {

/// The record up to which (inclusive) the state reflects the log.
struct Applied {
  Position position;
  base::Digest hash{};
  friend bool operator==(const Applied&, const Applied&) = default;
};

/// For the batches that fill a new state, except the last. No record has this hash.
inline constexpr Applied kLoading{Position{1}, {}};

/// One effect of a record: sets `key` to `value`, or removes it when there is no value.
struct StateWrite {
  std::string key;
  std::optional<std::string> value;
};

/// Receives entries in key order; false ends the scan.
using EntryVisitor = std::function<bool(std::string_view key, std::string_view value)>;

class State {
 public:
  virtual ~State() = default;
  virtual Applied applied() const = 0;
  /// Applies the writes in order and moves to `applied` (S1). For bulk entries, that is applied().
  virtual Status apply(const std::vector<StateWrite>& writes, const Applied& applied) = 0;
  /// Removes entries that no reader looks at any more; the position stays. After a crash some may
  /// be there again. Never while something is applied.
  virtual Status erase(const std::vector<std::string>& keys) = 0;
  virtual Result<std::optional<std::string>> get(std::string_view key) const = 0;
  /// The first entry with from <= key whose key begins with `prefix`.
  virtual Result<std::optional<std::pair<std::string, std::string>>> seek(
      std::string_view from, std::string_view prefix) const = 0;
  /// All entries whose key begins with `prefix`, from `from` (inclusive) on.
  virtual Status scan(std::string_view from, std::string_view prefix,
                      const EntryVisitor& visit) const = 0;
  /// As scan(), for who passes over much, once: what it reads is not kept in any cache.
  virtual Status scan_uncached(std::string_view from, std::string_view prefix,
                               const EntryVisitor& visit) const {
    return scan(from, prefix, visit);
  }
  /// The last key below `end` that begins with `prefix`. The default implementation scans.
  virtual Result<std::optional<std::string>> key_before(std::string_view end,
                                                        std::string_view prefix) const {
    std::optional<std::string> last;
    BRAID_TRY(scan(prefix, prefix, [&](std::string_view key, std::string_view) {
      if (key < end) last = key;
      return key < end;
    }));
    return last;
  }
  /// Makes what was applied survive a restart. Never needed for correctness.
  virtual Status flush() = 0;
  /// Flushes, and rewrites the files that may still hold erased entries.
  virtual Status purge() { return flush(); }
  /// A byte copy at the present position in the new directory `directory`.
  virtual Status checkpoint(std::string_view directory) = 0;
};

}  // namespace braid::state
