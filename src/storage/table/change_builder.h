// SPDX-License-Identifier: Apache-2.0
// From what a client wants written to what changes: resolves ids, compares with the image, builds
// whole rows, validates the final image, sums the content hash and notes the footprint.
//
// Invariants
//   T6  Building is a pure function of (writes, image): the committer repeats it on a newer image
//       and gets what a client that came later would have got.
//   T7  Whatever build() returns satisfies every constraint of the schema on the image with the
//       changes in it.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/env/crew.h"
#include "braid/result.h"
#include "storage/schema/evolution.h"
#include "storage/table/change_set.h"
#include "storage/table/footprint.h"
#include "storage/table/image.h"
#include "storage/table/marks.h"
#include "storage/table/row_marker.h"
#include "storage/table/row_source.h"

namespace braid::table {

enum class WriteMode : std::uint8_t {
  append,     ///< a row that exists is `key_conflict`
  merge,      ///< upsert: named properties are set, others keep their value
  overwrite,  ///< the tables that have rows here have these rows and no others afterwards
  replace,    ///< upsert of the whole row: omitted properties become null, and an edge can move
};

/// The model of the first vector of a property, which the commit records.
struct FirstModel {
  TableId table;
  /// An index into NodeType::embeds.
  std::size_t embed = 0;
  std::string model;
  friend bool operator==(const FirstModel&, const FirstModel&) = default;
};

/// What a write leaves to be done for computed vectors (embedded_vectors.h).
struct VectorGaps {
  /// Null for want of an endpoint.
  std::uint64_t missing = 0;
  std::vector<FirstModel> models = {};
  void add(const VectorGaps& more);
  friend bool operator==(const VectorGaps&, const VectorGaps&) = default;
};

struct RowCounts {
  std::uint64_t nodes_inserted = 0;
  std::uint64_t nodes_updated = 0;
  std::uint64_t edges_inserted = 0;
  std::uint64_t edges_updated = 0;
  /// With those that went because their node did.
  std::uint64_t nodes_deleted = 0;
  std::uint64_t edges_deleted = 0;
  /// Not stored.
  VectorGaps vector_gaps = {};
  friend bool operator==(const RowCounts&, const RowCounts&) = default;
};

/// An edge that a change gives other endpoints.
struct EdgeMove {
  TableId table;
  std::string id;
  /// Empty if that endpoint stays.
  std::string old_src;
  std::string old_dst;
};
/// Appends the move if the two versions of a row differ in an endpoint, and returns whether they
/// do.
bool note_move(TableId table, const RowImage& before, const RowImage& after,
               std::vector<EdgeMove>& moves);

struct BuiltChanges {
  /// Empty when every row is already as the client wants it.
  ChangeSet changes;
  Footprint footprint;
  RowCounts counts;
  /// The commit must record them (commit::MovedEdge).
  std::vector<EdgeMove> moved = {};
  WrittenTerms terms = {};
  /// They are logged if the change makes a commit.
  std::vector<Mark> marks = {};
  /// They take the place of `marks` on the private fork of a transaction.
  WriteNotes notes = {};
  /// finish_footprint() turns these into one of the marks, and sets `entries`.
  FootprintBuilder uses = {};
  std::vector<EntryDigest> entries = {};
  /// A hash of each pattern that MERGE has created. Another MERGE of it waits for the commit.
  std::vector<Term> merged_patterns = {};
};

/// A type that an overwrite replaces although it loads no row of it.
struct EmptiedType {
  const schema::RecordType* type = nullptr;
  /// Only of a schemaless table: the label or the edge type.
  std::string label = {};
  friend bool operator==(const EmptiedType&, const EmptiedType&) = default;
};

/// The edges that a load makes of foreign keys. Whatever its mode, they replace the edges with
/// their ids and no others.
struct DerivedEdges {
  /// They follow all other rows.
  std::size_t first_ordinal = SIZE_MAX;
  /// The ids of stored edges to delete.
  std::map<TableId, std::set<std::string>> removed = {};
};

struct BuildOptions {
  WriteMode mode = WriteMode::append;
  /// content_hash_salt() of the graph.
  std::uint64_t hash_salt = 0;
  /// Who builds: what comes out, errors too, is the same whoever does.
  env::Crew crew = {};
  /// Only with WriteMode::overwrite.
  std::vector<EmptiedType> emptied = {};
  std::shared_ptr<const DerivedEdges> derived = {};

  bool is_derived(std::size_t ordinal) const {
    return derived != nullptr && ordinal >= derived->first_ordinal;
  }
  WriteMode mode_of(std::size_t ordinal) const {
    return is_derived(ordinal) ? WriteMode::replace : mode;
  }
};

/// Selects the rows of a schemaless table that an overwrite replaces: those that share a label or
/// edge type with a loaded row. Having no label counts as one more label.
class OverwrittenLabels {
 public:
  /// Consumes the values of `loaded`.
  void add(RowWrite& loaded);
  void add(const EmptiedType& emptied) { names_.insert(emptied.label); }
  bool matches(const RowImage& stored) const;
  /// Records that the write relies on all rows of the table that it overwrites.
  void add_reads(schema::TypeRef type, FootprintBuilder& uses) const;

 private:
  std::set<std::string> names_;
};

inline constexpr std::size_t kRowIdBytesMax = 16 * 1024;

/// Errors, each with detail "row", "type" and where it applies "id" and "field": `type_error`,
/// `constraint_violation` {constraint}, `key_conflict`, `resource_limit` (an id over
/// kRowIdBytesMax). Any thread of the crew calls `poll` at intervals, and its error ends the work.
Result<BuiltChanges> build_changes(const RowSource& rows, const BuildOptions& options,
                                   const Image& image, const std::function<Status()>& poll = {});
inline Result<BuiltChanges> build_changes(const std::vector<RowWrite>& writes,
                                          const BuildOptions& options, const Image& image) {
  return build_changes(PlainRows(writes), options, image);
}

/// The row that a write makes of nothing, with its id; takes the write's ends and values. Errors:
/// as of build_changes(), but for constraints.
Status make_row(RowWrite& write, RowImage& row);
/// Turns `change`, which has the row from make_row(), into an update of `stored`. Returns false if
/// nothing changes. `key_conflict` if the mode does not allow the update.
Result<bool> lay_over(const RowWrite& write, WriteMode mode, StoredRow& stored, RowChange& change);
/// The row and the properties that lay_over() is about to assert. `made` is from make_row().
RowNote note_of_load(const RowWrite& write, WriteMode mode, const RowImage& stored,
                     const RowImage& made);
/// Whether WriteMode::replace can move an edge of this type to another of the type's tables.
bool can_change_table(const schema::EdgeType& type);
/// `type_error` unless the value is null or one of the property's type.
Status check_assigned(const schema::RecordType& type, std::size_t property, const Value& value);
/// Whether two rows of a type have the same values.
bool same_values(const RowImage& left, const RowImage& right);
/// `key_conflict`: an edge cannot be moved to other ends.
Error other_ends(const RowWrite& write, const RowImage& stored);
/// `key_conflict`: the row is there. Pass `stored` only if the caller may read it.
Error exists_already(const RowWrite& write, std::string_view id, const RowImage* stored = nullptr);
/// The id that a row comes to have; errors as of build_changes().
Result<std::string> id_of(RowWrite write);
/// `key_conflict`: the row's id is one of an earlier row of the same load.
Error occurs_twice(const schema::RecordType& type, std::string_view id, std::size_t ordinal);

/// The id of a row under its type's key (docs/inputs/jsonl.md); nullopt for an unkeyed type.
/// `constraint_violation` if a member is null, `type_error` if a float member is not finite.
Result<std::optional<std::string>> key_id(const schema::RecordType& type, const RowImage& row);

}  // namespace braid::table
