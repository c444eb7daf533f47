// SPDX-License-Identifier: Apache-2.0
// The footprint of a write: what it read, assigned, computed and asserted. It has hashes of ids,
// names and looked-up values, and no value or query text. Merges and reverts read it
// (docs/merge.md), and it is stored as a mark (docs/formats/footprints.md).
//
// The read set in footprint.h is another thing: it lasts only until the write commits.
// Layer: table. Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/ids.h"
#include "braid/result.h"

namespace braid::table {

/// Names a cell, which is a property or a label of a row. The type of an edge counts as a label.
using CellName = std::uint32_t;
CellName property_cell(std::string_view property);
CellName label_cell(std::string_view label);

/// What a write did with one row. The numbers of all flags in this file are stored.
struct RowUse {
  enum Flag : std::uint16_t {
    kAsserted = 1U << 0U,  ///< MERGE, an upsert or a load has matched or created the row
    kFound = 1U << 1U,     ///< the row was asserted, and was there already
    kCreated = 1U << 2U,
    kDeleted = 1U << 3U,
    kChangedAll = 1U << 4U,  ///< the row has changed in unknown cells
    kReadAll = 1U << 5U,
    kUsedAll = 1U << 6U,
    kLoaded = 1U << 7U,  ///< a load has matched it
  };
  enum CellFlag : std::uint16_t {
    kWritten = 1U << 0U,  ///< the cell was set, perhaps to the value that it had
    kChanged = 1U << 1U,
    kPattern = 1U << 2U,   ///< the cell is part of the pattern that MERGE asserted
    kAssigned = 1U << 3U,  ///< the cell was set without regard to its value
    kSame = 1U << 4U,      ///< the write is a finder of the value
    kRelative = 1U << 5U,  ///< the cell was set from its own value
    kUsed = 1U << 6U,      ///< the value has entered arithmetic, WITH or RETURN
    kRead = 1U << 7U,
    kSkipped = 1U << 8U,  ///< ON CREATE would have set the cell
    kTested = 1U << 9U,   ///< its old value has entered the new one other than as a term of a sum
  };
  struct Cell {
    CellName name = 0;
    std::uint16_t flags = 0;

    bool has(unsigned any) const { return (flags & any) != 0; }
    bool is_blind() const { return has(kAssigned) || (has(kWritten) && !has(kRelative)); }
    bool is_set() const { return has(kWritten | kAssigned | kRelative); }
    friend auto operator<=>(const Cell&, const Cell&) = default;
  };

  std::uint16_t flags = 0;
  /// The cells are sorted by name.
  std::vector<Cell> cells = {};

  bool has(unsigned any) const { return (flags & any) != 0; }
  /// A cell that is not listed has no flags.
  Cell cell(CellName name) const;
  bool has_cell_with(unsigned any) const;
  /// Whether the cell was set from a value that its old value had entered.
  bool has_computed(CellName name) const;
  bool has_changed(CellName name) const;
  bool has_change() const;
  /// Whether the write set the cell from its own value, and left that as it was.
  bool has_kept(Cell cell) const { return cell.has(kRelative) && !has_changed(cell.name); }
  /// Whether the write would have done more if the row or one of its values had been missing.
  bool has_finding() const;

  void add_cell(CellName name, unsigned more);
  void add(const RowUse& other);
  /// As add_cell(), but a read of what the write itself has assigned earlier is no read.
  void add_later(CellName name, unsigned more);
  void add_later(const RowUse& later);

  friend auto operator<=>(const RowUse&, const RowUse&) = default;
};

/// The rows of one table that a write has used alike.
struct UsedRows {
  TableId table;
  RowUse use;
  /// The row_mark_hash() of each row, ascending. An empty list stands for any row of the table.
  std::vector<std::uint64_t> rows = {};

  friend bool operator==(const UsedRows&, const UsedRows&) = default;
};

/// A node or an edge of a pattern.
struct PatternPart {
  enum Flag : std::uint8_t {
    kOutgoing = 1U << 0U,  ///< the edge may leave the node before it
    kIncoming = 1U << 1U,
    kRepeated = 1U << 2U,  ///< the edge stands for a path of any length
    kReadsAll = 1U << 3U,
    kDeleted = 1U << 4U,  ///< the write deletes the rows that it matches here
  };
  std::uint8_t flags = 0;
  /// A node has all of these labels. An edge has one of these types, unless the list is empty.
  std::vector<CellName> labels = {};
  /// The cells whose values were looked up (row_naming.h).
  std::vector<CellName> keys = {};
  /// The other cells that its conditions read.
  std::vector<CellName> reads = {};

  bool is_deleted() const { return (flags & kDeleted) != 0; }
  friend auto operator<=>(const PatternPart&, const PatternPart&) = default;
};

/// A look-up, scan or traversal: a node, followed by any number of edges with their far nodes.
struct PatternShape {
  enum Flag : std::uint8_t {
    kCounted = 1U << 0U,  ///< the write also relies on the absence of further rows in a scan
    kMerged = 1U << 1U,   ///< the rows that the same write asserts are of no concern
    kOfEdges = 1U << 2U,  ///< the first node matters only as the end of an edge
  };
  std::uint8_t flags = 0;
  std::vector<PatternPart> parts = {};

  /// The number of parts that have keys.
  std::size_t width() const;
  bool deletes() const;
  bool is_merged() const { return (flags & kMerged) != 0; }
  friend auto operator<=>(const PatternShape&, const PatternShape&) = default;
};

struct PatternReads {
  PatternShape shape;
  /// For each look-up, one hash for each part that has keys.
  std::vector<std::uint64_t> keys = {};

  /// Makes it a counted scan of its labels and names, which covers every look-up.
  void widen();
  friend bool operator==(const PatternReads&, const PatternReads&) = default;
};

struct CommitFootprint {
  /// A hash of the actor's pseudonym and the purpose.
  std::uint32_t finder = 0;
  std::vector<UsedRows> rows = {};
  std::vector<PatternReads> patterns = {};
  /// Set for an *idle write*, which made no commit: the head of its branch then, or 0 for none.
  std::optional<Position> idle_after = {};

  bool empty() const { return rows.empty() && patterns.empty(); }
  friend bool operator==(const CommitFootprint&, const CommitFootprint&) = default;
};

std::string encode(const CommitFootprint& footprint);
Result<CommitFootprint> decode_footprint(std::string_view bytes);
/// Sets CommitFootprint::idle_after in an encoded footprint that lacks it.
void append_idle_after(std::string& encoded, Position head);

/// The detail of a kFinding mark: the parts of a RowUse that say what was found. Its cells have
/// only the flags kSame, kSkipped and kRelative.
struct Finding {
  std::uint32_t finder = 0;
  RowUse use = {};

  std::string encode() const;
  static Result<Finding> decode(std::string_view detail);
};

}  // namespace braid::table
