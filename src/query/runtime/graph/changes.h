// SPDX-License-Identifier: Apache-2.0
// The uncommitted changes of a statement, which its later operators see on top of the snapshot.
// Layer: runtime. Threads: one.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "query/runtime/graph/element.h"

namespace braid::runtime {

/// A row that the statement has created, changed or deleted.
struct Draft {
  bool is_new = false;
  bool is_deleted = false;
  bool is_detached = false;
  /// Null removes a property.
  std::map<std::string, Datum, std::less<>> assigned;
  /// In a schemaless graph, if they were set: the sorted labels, or the type of an edge.
  std::optional<std::vector<std::string>> labels;
  // Of a new row. A keyed row has a provisional id until its key is complete.
  std::string id;
  Element source = kNoElement;
  Element target = kNoElement;
  /// Where the statement last wrote it.
  SourceSpan span;
};

struct TableChanges {
  std::vector<Element> created;
  /// Gets an entry each time a row is created or changed.
  std::vector<Element> log;
  /// The created edges by source, and by target.
  std::array<std::unordered_map<Element, std::vector<Element>>, 2> edges_of;

  /// Changed rows by the hash of some of their properties, as of a position in the log. Entries for
  /// values that a row no longer has remain.
  struct Index {
    std::size_t log_size = 0;
    std::set<std::pair<std::uint64_t, Element>> entries;
  };
  std::map<std::vector<std::string>, Index> indexes;
};

struct Changes {
  std::unordered_map<Element, Draft> drafts;
  /// By the position of the table.
  std::map<std::size_t, TableChanges> tables;
  /// Grows with every change.
  std::uint64_t version = 0;

  const Draft* find(Element element) const {
    if (drafts.empty()) return nullptr;
    const auto at = drafts.find(element);
    return at == drafts.end() ? nullptr : &at->second;
  }
  bool is_deleted(Element element) const {
    const Draft* const draft = find(element);
    return draft != nullptr && draft->is_deleted;
  }
  bool is_new(Element element) const {
    const Draft* const draft = find(element);
    return draft != nullptr && draft->is_new;
  }
};

}  // namespace braid::runtime
