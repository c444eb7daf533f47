// SPDX-License-Identifier: Apache-2.0
// In a schemaless graph, a misspelt label, edge type or property matches nothing.
// Threads: any.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/env/mutex.h"
#include "braid/warning.h"
#include "query/plan/relation.h"
#include "query/runtime/source.h"

namespace braid::engine {

struct NameProbe {
  bool is_property = false;
  bool of_edge = false;
  std::string name;

  Warning warning(const std::string& suggestion = {}) const;
  /// A Cypher query that returns no row if the warning is due.
  std::string query() const;
  friend auto operator<=>(const NameProbe&, const NameProbe&) = default;
};

/// The names that the statement reads and does not write.
std::set<NameProbe> name_probes(const algebra::Statement& statement);
/// Whether the statement may take one of those names from a row.
bool may_remove_names(const algebra::Statement& statement);

/// Looks up the names of one statement in the indexes, and remembers the result.
class MissingNames {
 public:
  /// None under row rules, since even the lack of a warning would tell of a hidden row. A name is
  /// not missing if `staged`, the image of a transaction that began at the source, has it.
  Result<std::vector<Warning>> warnings(const algebra::Statement& statement,
                                        const runtime::Source& source,
                                        const table::Image* staged = nullptr)
      BRAID_EXCLUDES(mutex_);

 private:
  struct State {
    std::optional<table::LineageStep> checked;
    std::uint64_t changes = 0;
    std::map<NameProbe, Warning> missing;
  };
  env::Mutex mutex_;
  State state_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::engine
