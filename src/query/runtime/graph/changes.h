// SPDX-License-Identifier: Apache-2.0
// The uncommitted changes of a statement, which its later operators see on top of the snapshot.
// Layer: runtime. Threads: one.
#pragma once

#include <array>
#include <forward_list>
#include <map>
#include <memory>
#include <memory_resource>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "braid/ids.h"
#include "query/runtime/graph/element.h"
#include "query/runtime/graph/element_map.h"
#include "query/runtime/graph/hash_chains.h"
#include "storage/table/pattern_ids.h"

namespace braid::runtime {

class DerivedIds;

using table::IdBasis;

/// What a changed row and an assigned property take until they are committed.
inline constexpr std::uint64_t kDraftBytes = 1024;
inline constexpr std::uint64_t kAssignmentBytes = 256;

/// A row that the statement has created, changed or deleted.
struct Draft {
  explicit Draft(std::pmr::memory_resource* arena) : assigned(arena) {}

  bool is_new = false;
  bool is_deleted = false;
  bool is_detached = false;
  /// Of a new row without a key: another commit may use the same id.
  bool has_given_id = false;
  /// The id of this new node follows from the key that the plan gives it.
  bool has_planned_id = false;
  /// Of a new edge: it continues a committed edge under that edge's id.
  bool is_moved = false;
  /// Unless it is 0, the id may still change (derived_ids.h).
  std::uint32_t pattern = 0;
  /// Its position in TableChanges::rows.
  std::uint32_t number = 0;
  /// Null removes a property.
  std::pmr::map<std::string_view, Datum> assigned;
  /// In a schemaless graph, if they were set: the sorted labels, or the type of an edge.
  const std::vector<std::string>* labels = nullptr;
  // Of a new row. A keyed row has a provisional id until its key is complete.
  std::string id;
  Element source = kNoElement;
  Element target = kNoElement;
  /// Of a deleted edge: the new edge that has inherited its id.
  const Draft* heir = nullptr;
  /// Where the statement last wrote it.
  SourceSpan span;

  /// Whether the row is deleted, and no edge that has inherited its id exists.
  bool has_freed_id() const {
    const Draft* last = this;
    while (last->heir != nullptr) last = last->heir;
    return last->is_deleted;
  }
};

struct TableChanges {
  /// In the order of their first change.
  std::vector<std::pair<Element, const Draft*>> rows;
  std::vector<Element> created;
  /// Gets the Draft::number each time a row is created or changed.
  std::vector<std::uint32_t> log;
  /// What the statement has done to any committed row. Readers keep their fast paths without it.
  bool has_deleted = false;
  bool has_relabelled = false;

  /// Rows by a hash, as of a position in the log. changed_rows.h updates an index when it is read.
  struct Index {
    std::size_t log_size = 0;
    HashChains chains;
  };
  Index by_id;
  /// The created edges by source, by target, and by both.
  std::array<Index, 3> by_ends;
  std::map<std::vector<std::string>, Index> by_properties;
};

class Changes {
 public:
  // The property names and labels that the drafts refer to, other than those of the schema.
  std::set<std::string, std::less<>> names;
  std::set<std::vector<std::string>> label_sets;
  /// By the position of the table.
  std::map<std::size_t, TableChanges> tables;
  /// Each row that has taken the place of another one, and that other row, in the order of events.
  std::vector<std::pair<Element, Element>> absorptions;
  /// Grows with every change.
  std::uint64_t version = 0;
  /// Null unless the graph has branches that a merge could bring together.
  std::shared_ptr<DerivedIds> derived_ids;

  /// The number of drafts.
  std::size_t size() const { return drafts_.size(); }
  bool empty() const { return drafts_.empty(); }
  /// Null if the statement has changed no row of the table.
  TableChanges* of_table(std::size_t position) {
    const auto at = tables.find(position);
    return at == tables.end() || at->second.rows.empty() ? nullptr : &at->second;
  }
  /// Adds a draft if the row has none.
  Draft& draft_of(Element element) {
    const std::uint32_t at = positions_.insert(element, static_cast<std::uint32_t>(size()));
    if (at < size()) return *drafts_[at];
    Draft& draft = *drafts_.emplace_back(&owned_.emplace_front(&arena_));
    auto& rows = tables[table_position(element)].rows;
    draft.number = static_cast<std::uint32_t>(rows.size());
    rows.emplace_back(element, &draft);
    return draft;
  }
  const Draft* find(Element element) const {
    const std::uint32_t at = positions_.find(element);
    return at == ElementMap::kAbsent ? nullptr : drafts_[at];
  }
  bool is_deleted(Element element) const {
    const Draft* const draft = find(element);
    return draft != nullptr && draft->is_deleted;
  }
  bool is_new(Element element) const {
    const Draft* const draft = (element & kLocalBit) == 0 ? nullptr : find(element);
    return draft != nullptr && draft->is_new;
  }
  /// Whether reading the property from the snapshot would be wrong.
  bool overrides(Element element, std::string_view name) const {
    const Draft* const draft = find(element);
    return draft != nullptr &&
           (draft->is_new || draft->is_deleted || draft->assigned.contains(name));
  }

 private:
  std::pmr::monotonic_buffer_resource arena_;
  std::pmr::forward_list<Draft> owned_{&arena_};
  std::vector<Draft*> drafts_;
  ElementMap positions_;
};

}  // namespace braid::runtime
