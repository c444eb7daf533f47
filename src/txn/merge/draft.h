// SPDX-License-Identifier: Apache-2.0
// The rows that a merge will write, on top of the branch's stored rows and under
// the schema that the commit will have. Unlike table::MutationBuilder it checks nothing as it goes,
// so that violations.h can list every broken constraint instead of the first.
// Threads: one.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "storage/table/change_builder.h"
#include "storage/table/node_finder.h"
#include "storage/table/row_hash.h"
#include "txn/history/store.h"
#include "txn/merge/change_summary.h"

namespace braid::merge {

class MergedRows;
class SchemaStep;

class Draft {
 public:
  /// All outlive the draft. A table or property of `schema` with an id that `stored` has is the
  /// same one, and reads its stored values (T19).
  Draft(const history::Store& store, const table::Image& stored, const schema::Schema& schema)
      : store_(store),
        stored_(stored),
        schema_(schema),
        hash_(table::content_hash_salt(store.graph)),
        memory_(store) {}
  /// A draft whose "stored" rows are those of a bulk merge. It holds only the rows that break a
  /// constraint and their repairs, records no reads, and is not finished.
  Draft(const history::Store& store, const MergedRows& merged);

  struct Row {
    /// As it is stored, converted to the new schema.
    std::optional<table::StoredRow> before;
    std::optional<table::RowImage> after;
    /// Check it although it may be unchanged: the schema's rules have changed.
    bool is_rechecked = false;
    /// Write it although it may be unchanged: that adds it to a new unique index.
    bool is_reindexed = false;
    /// Hold it to the keys of the plan, as if it were new (bound_draft.h).
    bool is_suspect = false;

    bool is_changed() const { return before ? !after || before->row != *after : after.has_value(); }
  };
  using Rows = std::map<std::string, Row, std::less<>>;

  /// Accounts for the difference between the schemas. It scans the tables that lose values or get a
  /// stricter constraint, and no others. Call it once, first.
  Status adopt_schema();

  /// The row, loaded from the stored rows when it is first used.
  Result<Row*> row(TableId table, const std::string& id);
  /// The same for a caller that has read the row from stored() already.
  Result<Row*> enter(TableId table, const std::string& id, std::optional<table::StoredRow> stored);
  /// Counts memory that belongs to the draft against the budget.
  Status hold(std::uint64_t bytes);
  /// Makes hold() fail once the draft is full.
  void limit_memory(std::uint64_t bytes) { bytes_max_ = bytes; }
  bool is_full() const { return memory_.bytes() > bytes_max_; }
  /// The row of the result, without loading it. It is not noted as read.
  Result<std::optional<table::RowImage>> peek(TableId table, const std::string& id);
  /// Whether the row exists in the result, without loading it.
  Result<bool> exists(TableId table, const std::string& id);
  /// The stored edges at a node, whatever the draft does to them.
  Result<std::vector<std::string>> stored_edges(TableId table, const std::string& node,
                                                state::Direction direction);
  /// The stored row with this tuple, whatever the draft does to it. Nullopt for an index that is
  /// rebuilt, because all of its rows are in the draft.
  Result<std::optional<std::string>> stored_holder(TableId table, std::uint32_t constraint,
                                                   const std::string& tuple);
  /// Has the number of edges that leave the node checked, although the draft changes none of them.
  Status recheck_source(TableId edge_table, const std::string& node);
  const std::set<std::string>& rechecked_sources(TableId edge_table) {
    return rechecked_sources_[edge_table];
  }
  /// Whether it has no rows and no rechecked sources.
  bool empty() const;
  /// Forgets them, so that a further batch of rows can be checked. The finders stay.
  void clear();
  /// Makes a concurrent write to a stored table a conflict.
  void depend_on(TableId table) { tables_read_.insert(table); }

  /// Null if the plan binds no row, as on the source branch of a refresh.
  const schema::Bindings* plan() const;
  /// Together they know the keys of all rows that the draft has not changed.
  std::vector<table::NodeFinder*> finders();

  const history::Store& store() const { return store_; }
  const table::Image& stored() const { return stored_; }
  const schema::Schema& schema() const { return schema_; }
  bool is_stored(TableId table) const { return table::type_of(stored_.schema(), table) != nullptr; }
  /// Empty for a table that has no rows in the draft.
  const Rows& rows(TableId table) { return tables_[table]; }
  /// Whether the number of edges must be checked at every node, not only at those that changed.
  bool has_new_cardinality(TableId edge_table) const {
    return new_cardinalities_.contains(edge_table);
  }

  /// Requires: there are no violations.
  Result<FinishedRows> finish() &&;

 private:
  Status adopt_table(const schema::RecordType& before, bool is_edge, const SchemaStep& step);
  bool is_index_kept(TableId table, std::uint32_t constraint) const;
  Status note_key(TableId table, std::string key);

  const history::Store& store_;
  const table::Image& stored_;
  const schema::Schema& schema_;
  const MergedRows* merged_ = nullptr;
  table::RowHash hash_;
  history::Charge memory_;
  std::uint64_t bytes_max_ = UINT64_MAX;
  std::map<TableId, Rows> tables_;
  std::map<TableId, std::set<std::string>> rechecked_sources_;
  std::set<TableId> new_cardinalities_;
  std::set<TableId> tables_read_;
  std::vector<std::string> keys_read_;
  std::list<table::NodeFinder> finders_;
};

bool has_new_required(const schema::RecordType& before, const schema::RecordType& after);
/// Whether a unique constraint of `after` can use the stored index of `before`.
bool keeps_unique_index(const schema::RecordType& before, const schema::RecordType& after,
                        std::uint32_t constraint);

/// An estimate.
std::uint64_t memory_of(const table::RowImage& row);

/// `type_error` or `constraint_violation` {constraint, field} unless the row's own values are
/// valid.
/// An error without the detail "field" is no violation: the check was not completed.
Status check_values(const schema::RecordType& type, const table::RowImage& row,
                    const history::Store& store);

}  // namespace braid::merge
