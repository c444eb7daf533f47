// SPDX-License-Identifier: Apache-2.0
// The domain entries that a transaction has read from its snapshot. The sequencer refuses the
// transaction if a later commit has written one of them.
// Threads: one at a time.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "braid/ids.h"
#include "storage/state/state_view.h"

namespace braid::commit {

struct DomainReads {
  struct Entries {
    /// The version prefixes of single entries.
    std::set<std::string> keys;
    /// State keys from the first, inclusive, to the second, exclusive.
    std::set<std::pair<std::string, std::string>> ranges;
  };
  /// Of the snapshot.
  Position position;
  std::map<std::string, Entries, std::less<>> domains;
  /// Reads that cannot conflict, but on which the returned rows may depend: of history or other
  /// branches, and of a file.
  bool has_other_data = false;
  bool has_file = false;

  /// Requires: the same snapshot.
  void add(DomainReads other);
  /// The first domain in which `latest` has a newer version of something that was read; empty if
  /// there is none.
  Result<std::string> changed_domain(const state::StateView& latest) const;
};

}  // namespace braid::commit
