// SPDX-License-Identifier: Apache-2.0
// Collects what the statements of one mutation do to rows, one after another, and makes one
// validated change set of it. Reading, resolving and checking of single rows is change_builder's.
//
// Invariants
//   T17 Each statement finds what the earlier ones left: pending() over the image. What comes out
//       depends on where the rows end, not on the way there.
//   T18 No row stays without what it rests on: an edge goes with either of its ends.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"
#include "braid/warning.h"
#include "storage/table/change_builder.h"
#include "storage/table/image.h"
#include "storage/table/row_hash.h"
#include "storage/table/rows_by_id.h"
#include "storage/table/validators.h"

namespace braid::table {

struct NodeWrite;
class NumberedRows;
class VectorSource;

class MutationBuilder {
 public:
  struct Options {
    /// content_hash_salt() of the graph.
    std::uint64_t hash_salt = 0;
    /// Computes the vectors of inserts and updates. Null: that of a changed text is cleared.
    VectorSource* vectors = nullptr;
    /// Whether the keys of the plan hold for the rows (plan_binder.h).
    bool is_bound = true;
    /// finish() appends the notes about the rows, unless it is null.
    std::vector<Warning>* warnings = nullptr;
  };
  /// The image outlives the builder.
  MutationBuilder(const Image& image, const Options& options);

  /// Every loop over rows calls `poll` at intervals, and ends with its error.
  void watch(std::function<Status()> poll) { poll_ = std::move(poll); }
  /// Prepares for so many calls of edit(), and writes to other rows. `stored`, unless null, is the
  /// table in this image, and replaces the lookups there.
  Status expect(TableId table, std::size_t rows, std::size_t edits,
                std::shared_ptr<const NumberedRows> stored);

  /// Adds a row, and takes the values of `row`. If a visible row has its key, it adds nothing and
  /// returns that row's id. Requires: the ends of an edge are the ids of nodes that exist, and the
  /// caller has reported reading them. Errors: as insert().
  /// An edge with the `id` of a removed edge may have other ends. `is_move` says that it is the
  /// same edge, and not one that was created again. No node may be removed afterwards.
  Result<std::optional<std::string>> create(RowWrite& row, bool is_move = false);
  /// Of a keyed type an upsert by id: named properties are set, others keep their value. Of another
  /// type a new row, with row.fresh_id unless row.id is given; `key_conflict` if it is there.
  /// Errors: as build_changes().
  Status insert(const RowWrite& row);
  /// As insert(), but `row.type` may be any table of an edge type: the table is chosen by the types
  /// in which the endpoints exist now. Errors: also those of choose_edge_table().
  Status insert_resolving_endpoints(const RowWrite& row);
  /// Sets the assigned properties, by index; null clears. `constraint_violation` {constraint: key}
  /// for another value of a member of the row's key, `type_error`, `not_found`.
  /// `named`, unless null, has the properties that the client set. Otherwise, assigning the column
  /// of a schemaless row's properties sets all of them. `reading` says what pending() may show.
  Status update(TableId table, std::string_view id,
                const std::vector<std::pair<std::size_t, Value>>& assigned,
                const std::vector<std::string>* named = nullptr,
                Reading reading = Reading::kValues);
  /// What edit() changes.
  struct Edit {
    /// As for update().
    std::vector<std::pair<std::size_t, Value>> assigned;
    /// Single properties of a schemaless row, ascending. Null removes one.
    std::vector<std::pair<std::string_view, Value>> members;
    /// The row in the image, if the caller has found it already. It may have references.
    std::optional<StoredRow> stored;
  };
  /// As update(), but in place: it takes the values, and neither copies nor compares the others.
  /// Returns the memory that the row holds. Requires: no other call changes this row, and no node
  /// is removed afterwards. pending() does not show it.
  Result<std::uint64_t> edit(TableId table, std::string_view id, Edit& changes);
  /// A node goes with its edges of every type, both ways. Nothing if the row is not there.
  Status remove(TableId table, std::string_view id);
  /// As remove() of each. Of many nodes, the edges are found by going over each type of them once,
  /// where that is less than to look each node up.
  Status remove_all(TableId table, std::span<const std::string> ids);
  /// Only for the commit's marks: the caller changes and removes the rows itself.
  void note_absorption(Absorption absorption) { marker_.add_absorption(std::move(absorption)); }

  /// The caller adds what its statements have read and asserted, before it changes the rows.
  FootprintBuilder& uses() { return marker_.uses(); }

  /// Where the rows stand that statements have looked at or changed; nullopt: not there.
  using Pending = RowsById;
  /// Until the next statement changes something.
  const Pending& pending(TableId table) const;

  /// The caller looked at more than single rows of the table: whoever writes it meanwhile matters.
  void read_table(TableId table) { tables_read_.insert(table); }
  /// The caller looked at all rows of a table for such as these, and will update or remove each
  /// that it found.
  void read_rows_like(Predicate predicate) {
    footprint_.predicates.push_back(std::move(predicate));
  }
  /// The caller looked at this row, or saw that it is not there.
  void read_key(TableId table, std::string_view id);
  /// The caller looked for all edges of the table that leave the node (kOut) or reach it (kIn).
  /// In a schemaless table, `type` is the label_term() of the only ones that matter.
  void read_edges(TableId table, std::string_view node, state::Direction direction,
                  std::optional<Term> type = {});
  /// The caller relies on this row being there, whatever its values.
  void read_existence(TableId table, std::string_view id);
  void read_declarations() { footprint_.has_declarations = true; }

  /// The table's type if it has computed vectors, otherwise null.
  const schema::NodeType* embedding_type(TableId table) const;

  /// Checks every constraint on the final image (T7). No changes if every row ends as it was.
  Result<BuiltChanges> finish() &&;

 private:
  /// A row as the image has it.
  struct Before {
    /// 0: it has none.
    Position stamp;
    /// Without values once the row was removed: then they are out of the content hash already.
    RowImage row;
    bool is_out_of_hash = false;
    /// The client's ordinal of the write that was last.
    std::size_t ordinal = 0;
  };
  struct Table {
    const schema::RecordType* type = nullptr;
    bool is_edge = false;
    Pending rows;
    /// One for each of `rows`.
    std::vector<Before> before;
    /// Of some of the stored rows, by their position in `rows`.
    std::map<std::size_t, RowNote> notes;
    /// The results of edit() and add_fresh(), and the client's ordinal of each.
    std::vector<RowChange> edited;
    std::vector<std::size_t> edited_ordinals;
    bool has_fresh_rows = false;
    /// The writes that expect() has announced besides the edits.
    std::size_t expected_rows = 0;
    /// The positions of those that may have changed a key or a foreign key.
    std::vector<std::size_t> bound_edits;
    /// Whether an update gives a row other unique tuples.
    bool changes_tuples = false;
    std::shared_ptr<const NumberedRows> stored;
    /// The positions of the edges that the image does not have, by source and by destination.
    /// They wait in `unindexed_edges` until a node is removed.
    std::multimap<std::string, std::size_t, std::less<>> new_edges[2];
    std::vector<std::size_t> unindexed_edges;
    bool has_unchecked_endpoints = false;
    /// The image has no row of it. Absent: nobody looked.
    std::optional<bool> is_unwritten;
    std::size_t removed = 0;
  };
  /// Valid until another row of its table is entered.
  struct Row {
    std::size_t position;
    const std::string& id;
    std::optional<RowImage>& now;
    Before& before;
  };
  /// Of one table, by id.
  using Nodes = std::vector<std::string_view>;
  using Directions = std::vector<state::Direction>;

  Table& table_of(TableId table);
  Status step();
  Status assign_vectors(NodeWrite write);
  static Row row_at(Table& table, std::size_t position);
  Result<std::optional<StoredRow>> stored_row(const Table& table, std::string_view id,
                                              Reading reading) const;
  /// The row if a statement has looked at it.
  static std::optional<Row> known(Table& table, std::string_view id);
  /// Notes how the image has a row that no statement has looked at; `now` is left to the caller.
  static Row enter(Table& table, std::string_view id, std::optional<StoredRow> stored);
  /// The row, from the image when it is first asked for.
  Result<Row> row_of(Table& table, std::string_view id, Reading reading = Reading::kValues);
  /// row_of() for the id of a row that is about to be inserted.
  Result<Row> claim_id(Table& table, const RowWrite& write, std::string_view id);
  /// What a row is that takes the id of a removed one.
  enum class Successor : std::uint8_t { kSameEnds, kAnyEnds, kMovedEdge };
  /// Inserts or upserts `made`, which make_row() has made of `write`.
  Status put(Table& table, Row found, RowWrite& write, RowImage& made, Successor successor);
  /// A row that was removed comes back: its values count again.
  Status bring_back(const Table& table, Before& before);
  Status take_away(Table& table, Row row);

  // The edges that nodes have which go.
  /// `directions`: in which the type's edges may lie from such a node.
  Status remove_edges(const schema::EdgeType& type, const Directions& directions,
                      const Nodes& nodes, bool by_node);
  Status remove_new_edges(Table& edges, std::string_view node, state::Direction direction);
  Status remove_stored_edges(Table& edges, std::string_view node, state::Direction direction);
  Status remove_by_scan(Table& edges, const Directions& directions, const Nodes& nodes);
  /// Whether to go over all edges is less than so many look-ups of a node's.
  Result<bool> is_scan_less(TableId edges, std::size_t look_ups) const;
  /// Appends the row unless it ends as it was.
  Status settle(Table& table, Row row, PendingRows::Table& out);

  // mutation_edits.cc
  static Status check_update(const schema::RecordType& type, const RowImage& row, std::size_t index,
                             const Value& value);
  /// Call it before the row gets the values. `named` is as for update().
  static void note_assigned(Table& table, Row row,
                            const std::vector<std::pair<std::size_t, Value>>& assigned,
                            const std::vector<std::string>* named);
  /// These two return whether the row has changed.
  Result<bool> edit_values(const Table& table, RowImage& row, Edit& changes, RowNote& note);
  Result<bool> edit_members(const Table& table, RowImage& row, Edit& changes);
  /// create() for a row whose id was drawn for it, and which nothing else can concern.
  Status add_fresh(Table& table, const RowWrite& write, RowImage made);
  /// Merges the edited rows into the settled ones.
  Status settle_edited(Table& table, PendingRows::Table& out);

  /// Checks the keys of the plan, and notes the changed foreign keys (mutation_bindings.cc).
  class Binding;
  Status bind_to_plan();

  const Image& image_;
  /// Null if the plan binds no row.
  const schema::Bindings* plan_;
  std::vector<Warning>* warnings_;
  VectorSource* vectors_;
  /// Those of the image. Null until assign_vectors() is first called.
  std::shared_ptr<VectorSource> stored_vectors_;
  std::map<TableId, Table> tables_;
  std::set<TableId> tables_read_;
  Footprint footprint_;
  RowHash hash_;
  RowMarker marker_;
  RowCounts counts_;
  std::vector<EdgeMove> moved_;
  std::function<Status()> poll_;
  std::uint64_t steps_ = 0;
};

}  // namespace braid::table
