// SPDX-License-Identifier: Apache-2.0
// The result of merging three snapshots row by row, before any constraint is checked. Nothing is
// stored: each row is merged when it is asked for.
// Threads: one.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/table/spill_map.h"
#include "txn/merge/constraint_resolver.h"
#include "txn/merge/ordered_lookup.h"
#include "txn/merge/row_merge.h"
#include "txn/merge/table_alignment.h"

namespace braid::merge {

/// Whether a value does not have the type of its property. Such a row has no unique tuples.
bool is_mistyped(const schema::RecordType& type, const table::RowImage& row);

/// The three versions of one row after another, in ascending order of id.
class RowVersions {
 public:
  RowVersions(const Sides<const table::Image*>& images, const schema::RecordType& type)
      : RowVersions(images, type,
                    &images[kBase]->schema() == &images[kOurs]->schema() &&
                        &images[kBase]->schema() == &images[kTheirs]->schema()) {}

  Status seek(const std::string& id);
  const OrderedLookup& of(Side side) const { return sides_[side]; }
  /// Whether the side has another version than the base. The values may still be equal.
  bool is_written(Side side) const { return sides_[side].stamp() != sides_[kBase].stamp(); }
  Result<Sides<MaybeRow>> rows() const;

 private:
  RowVersions(const Sides<const table::Image*>& images, const schema::RecordType& type,
              bool is_brief)
      : sides_{{{*images[kBase], type, is_brief},
                {*images[kOurs], type, is_brief},
                {*images[kTheirs], type, is_brief}}} {}

  Sides<OrderedLookup> sides_;
};

class MergedRows {
 public:
  /// All but `conflicts`, whose strategy and resolutions are copied, outlive this. `new_holders`
  /// has a row for each unique value of an unaligned table that our indexes lack, and for each
  /// combined tuple.
  MergedRows(const history::Store& store, const Sides<const table::Image*>& images,
             const schema::Schema& schema, const MergedTables& tables,
             const TableAlignments& alignments, const table::SpillMap& new_holders,
             const Conflicts& conflicts)
      : store_(store),
        images_(images),
        schema_(schema),
        tables_(tables),
        alignments_(alignments),
        new_holders_(new_holders),
        strategy_(conflicts.strategy()),
        is_replay_(conflicts.is_replay()),
        resolutions_(conflicts.resolutions()) {}
  /// The same merge into a later version of ours.
  MergedRows with_ours(const table::Image& ours) const;

  const schema::Schema& schema() const { return schema_; }
  const table::Image& image(Side side) const { return *images_[side]; }
  /// Null if the side lacks the table.
  schema::TypeRef type_on(Side side, TableId table) const {
    return tables_.at(table).slot().types[side];
  }
  const TableAlignment& alignment(TableId table) const { return alignments_.at(table); }
  bool is_aligned(TableId table) const { return alignment(table).is_aligned; }
  /// Of an unaligned table, only the stamps of ours have a meaning.
  RowVersions versions(TableId table) const { return {images_, *tables_.at(table).type().record}; }

  /// An empty list with the strategy and resolutions of this merge, which outlives it.
  Conflicts new_conflicts() const { return {strategy_, resolutions_, is_replay_}; }
  /// merge_row() without reporting conflicts.
  Result<MaybeRow> combine(TableId table, const std::string& id, Sides<MaybeRow> rows) const;
  /// merge_stored_row() without reporting conflicts.
  Result<MergedChange> change(TableId table, const std::string& id) const;
  Result<MaybeRow> row(TableId table, const std::string& id) const;
  Result<bool> exists(TableId table, const std::string& id) const;
  /// The ids of the edges at a node. Adds to `examined` how many the two sides have there.
  Result<std::vector<std::string>> edges(TableId table, const std::string& node,
                                         state::Direction direction,
                                         std::uint64_t* examined = nullptr) const;
  /// The rows that have a unique tuple both in the result and in an index or `new_holders`.
  Result<std::vector<std::string>> holders(TableId table, std::uint32_t constraint,
                                           const std::string& tuple) const;

 private:
  const history::Store& store_;
  Sides<const table::Image*> images_;
  const schema::Schema& schema_;
  const MergedTables& tables_;
  const TableAlignments& alignments_;
  const table::SpillMap& new_holders_;
  MergeStrategy strategy_;
  bool is_replay_;
  Resolutions resolutions_;
};

}  // namespace braid::merge
