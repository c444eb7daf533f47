// SPDX-License-Identifier: Apache-2.0
// What a prepared change has read and writes, so that the committer can tell whether it still holds
// (docs/architecture.md).
//
// Threads: values.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "braid/ids.h"
#include "storage/table/change_set.h"

namespace braid::table {

/// The hash of a label, or of a property with its value, in a schemaless table (conflict_terms.h).
using Term = std::uint64_t;

/// Selects the rows that have all of these terms.
struct TermQuery {
  std::optional<Term> label;
  std::vector<Term> values = {};
  friend auto operator<=>(const TermQuery&, const TermQuery&) = default;
};

/// The terms of the schemaless rows that a change writes. Nothing stands for all terms.
struct WrittenTerms {
  /// Before and after the change.
  std::optional<std::set<Term>> labels = {};
  /// After the change.
  std::optional<std::vector<Term>> values = {};
};

/// Rows were looked for by what they are like. Those that were found are in the footprint by their
/// keys; this tells of others that would be found now.
struct Predicate {
  TableId table;
  /// Whether one of these rows of the table is, or may be, such a row. Pure; any thread.
  /// Empty: every write that `terms` does not rule out is a conflict, also a removal.
  std::function<bool(std::span<const RowImage>)> may_mean;
  /// Unless it is empty, such a row satisfies one of these.
  std::vector<TermQuery> terms = {};
};

/// Says that one occurrence of a key in a footprint relies on only a part of what the key covers.
struct PartialRead {
  /// key_term() of the key.
  Term key = 0;
  /// Of the edges of a node: label_term() of the one type that was read. Absent: of a row, only
  /// that it exists.
  std::optional<Term> edge_type = {};
  friend auto operator<=>(const PartialRead&, const PartialRead&) = default;
};

struct Footprint {
  /// Version prefixes of state keys (state/keys.h) read or written, each with its branch in it; for
  /// all edges of a node one way, the prefix of that node's adjacency.
  std::vector<std::string> keys;
  /// Tables of which more was read than keys and predicates tell.
  std::vector<TableId> tables;
  std::vector<Predicate> predicates = {};
  /// A key that occurs more often in `keys` than here was read whole. So it is safe to omit these,
  /// but not to omit a repeated key.
  std::vector<PartialRead> partial = {};
  /// The change relies on which indexes and constraints exist.
  bool has_declarations = false;

  void add(Footprint other);
  void add_partial(std::string key, std::optional<Term> edge_type = {});
};

}  // namespace braid::table
