// SPDX-License-Identifier: Apache-2.0
// The constraints of a schema, evaluated on the final image of a change: one evaluator for whatever
// writes rows.
//
// Threads: a PendingRows belongs to one thread; the functions are pure.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/crew.h"
#include "braid/result.h"
#include "storage/table/change_set.h"
#include "storage/table/footprint.h"
#include "storage/table/image.h"
#include "storage/table/text_index.h"

namespace braid::table {

/// The rows that a change writes, by table and id, over the image that it was built on.
class PendingRows {
 public:
  explicit PendingRows(const Image& image) : image_(&image) {}

  struct Row {
    const schema::RecordType* type = nullptr;
    RowChange change;
    /// The client's ordinal, for errors.
    std::size_t ordinal = 0;
  };
  /// Of one table, by id; an ordinal for each change.
  struct Table {
    const schema::RecordType* type = nullptr;
    std::vector<RowChange> changes;
    std::vector<std::size_t> ordinals;
    /// Whether any of the changes removes its row.
    bool removes = false;
    /// Places in `changes`; without it: search by id.
    std::optional<TextIndex> index;
    /// The builder knows that the endpoints of these edges exist, and has added them to the read
    /// set.
    bool are_endpoints_checked = false;
    /// Every update leaves its row with the unique tuples that it had, so no stored row has them.
    bool updates_keep_tuples = false;
  };

  /// False if the row is there already.
  bool add(Row row);
  /// Takes all rows of one table. Requires: it has none yet; ids ascend.
  void add_table(TableId id, Table table);
  /// Records that an update moves an edge away from `src`. Both texts outlive this object.
  void note_old_source(TableId table, std::string_view id, std::string_view src) {
    old_sources_[{table, id}] = src;
  }
  const std::map<std::pair<TableId, std::string_view>, std::string_view>& old_sources() const {
    return old_sources_;
  }
  /// Makes find() fast where it will be asked often.
  void index(const env::Crew& crew = {});
  const RowChange* find(TableId table, std::string_view id) const;
  /// As find() of each id, all of which wait for memory together. Requires: as much room in `out`.
  void find_all(TableId table, std::span<const std::string_view> ids,
                std::span<const RowChange*> out) const;
  bool removes_of(TableId table) const;
  const std::map<TableId, Table>& tables() const { return tables_; }
  /// nullptr: no rows of it are written.
  const Table* table(TableId id) const;
  std::map<TableId, Table> take() && { return std::move(tables_); }
  const Image& image() const { return *image_; }

  /// The checks call `poll` at intervals, on any thread of their crew, and end with its error.
  void watch(std::function<Status()> poll) { poll_ = std::move(poll); }
  const std::function<Status()>& poll() const { return poll_; }
  /// For each turn of a loop over rows, which `turn` counts.
  Status step(std::size_t turn) const {
    constexpr std::size_t kRowsBetweenPolls = 64;
    return (turn + 1) % kRowsBetweenPolls == 0 && poll_ ? poll_() : Unit{};
  }

  /// Notes tables that were never written: of those, the image need not be asked. Costs a seek for
  /// each type of the schema.
  Status look_for_unwritten();
  /// As the functions of the image.
  Result<std::optional<RowPointer>> find_stored(TableId table, std::string_view id) const;
  Result<std::uint64_t> out_degree(TableId edge_table, std::string_view src) const;
  Result<std::optional<std::string>> unique_holder(TableId table, std::uint32_t ordinal,
                                                   std::string_view tuple) const;

 private:
  const Image* image_;
  std::function<Status()> poll_;
  std::map<TableId, Table> tables_;
  std::set<TableId> unwritten_;
  std::map<std::pair<TableId, std::string_view>, std::string_view> old_sources_;
};

/// The ordinal of a row that the client did not name.
inline constexpr std::size_t kNoOrdinal = std::numeric_limits<std::size_t>::max();

/// A row as it will be, with what errors need.
struct RowRef {
  const schema::RecordType& type;
  const RowChange& change;
  std::size_t ordinal;
};

/// `constraint_violation` (or nothing) for required, range and check of one row.
/// An error of `poll` ends the match of a costly pattern.
Status validate_row(const RowRef& row, const std::function<Status()>& poll = {});
/// Of a change that removes nodes.
enum class EdgesOfRemoved : std::uint8_t {
  kLookedFor,   ///< one that is there and stays is a violation: reads all that may end there
  kRemovedToo,  ///< whoever built the change has removed them and noted what that rests on
};
/// Unique tuples, endpoints of edges and cardinality over the final image; adds what it reads to
/// the footprint.
Status validate_image(const PendingRows& rows, Footprint& footprint, const env::Crew& crew = {},
                      EdgesOfRemoved edges = EdgesOfRemoved::kLookedFor);
/// One unique constraint of one table, as validate_image() checks it. It reads only the values of
/// the constraint's members. Requires: `footprint` is empty.
Status validate_unique(const PendingRows& rows, const PendingRows::Table& table,
                       std::uint32_t ordinal, Footprint& footprint);

/// An error about a row, with the details that every caller needs.
Error row_error(ErrorCode code, std::string message, const schema::RecordType& type,
                std::size_t ordinal, std::string_view id);

}  // namespace braid::table
