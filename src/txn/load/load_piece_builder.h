// SPDX-License-Identifier: Apache-2.0
// Builds one piece of a load: the rows of one table within a range of ids. It joins them with the
// stored rows, validates them and writes them to fragments, and holds one row at a time.
// Layer: load. Threads: one.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "storage/table/piece_writer.h"
#include "storage/table/row_hash.h"
#include "storage/table/row_view.h"
#include "txn/load/load_node_checks.h"
#include "txn/load/load_unique_checks.h"
#include "txn/write/working_memory.h"

namespace braid::write {

/// Keeps the error of the invalid row that comes first in the input (G10). Threads: any.
class FirstRowError {
 public:
  void add(std::size_t ordinal, Error error) BRAID_EXCLUDES(mutex_);
  /// table::kNoOrdinal while there is none.
  std::size_t ordinal() const { return ordinal_.load(std::memory_order_relaxed); }
  Status status() BRAID_EXCLUDES(mutex_);

 private:
  std::atomic<std::size_t> ordinal_ = table::kNoOrdinal;
  env::Mutex mutex_;
  Status status_ BRAID_GUARDED_BY(mutex_) = Unit{};
};

struct BuiltPiece {
  std::vector<table::Pin> pins;
  manifest::TableCounts counts;
  std::vector<table::HashPart> hash_parts;
  std::vector<std::string> keys;
  std::vector<table::EdgeMove> moved;
  std::set<table::Term> labels;
  /// The stored rows that it has matched.
  table::FootprintBuilder uses;
  /// Each table::newly_ruled_labels() of a row.
  std::set<std::string> ruled;
};

/// What all pieces share.
struct PieceContext {
  const LoadPlan& plan;
  NodeChecks& checks;
  UniqueChecks& uniques;
  fragments::FragmentStore& store;
  Ulid operation;
  std::atomic<std::size_t> files = 0;
  std::atomic<std::uint64_t> moved_bytes = 0;
  FirstRowError error = {};
  /// Of each table of the plan. No entry is added while pieces are built.
  std::map<TableId, table::TableSize> sizes = {};
};

/// An invalid row goes to PieceContext::error, after which all builders only validate. The
/// functions return the other errors.
class PieceBuilder {
 public:
  /// `number` ascends with the ranges of a table.
  PieceBuilder(PieceContext& context, const TablePlan& table, std::uint64_t number);

  /// Call it first if the table needs a sort.
  Status begin(std::string_view first_id);
  /// The rows come in the order of their ids, and then of their ordinals.
  Status add(std::string_view id, const table::PackedRow& row, std::size_t ordinal);
  /// Removes a stored edge that moves to another table, unless add() was just called with its id.
  Status add_departure(std::string_view id);
  /// Adds the table's rows of a block. Requires: the table needs no sort.
  Status add_block(std::size_t block);
  /// `end_id` is where the next range begins, if there is one.
  Result<BuiltPiece> finish(std::optional<std::string_view> end_id);

 private:
  Status next_row();
  Result<const table::RowPointer*> find_stored(std::string_view id);
  /// Removes the stored rows before `end_id` that an overwrite replaces.
  Status remove_before(std::optional<std::string_view> end_id);
  Status remove(table::StoredRow stored);
  Status add_new(std::string_view id, const table::PackedRow& packed);
  Status add_values(const table::PackedRow& packed, const table::RowPointer* pointer);
  /// Makes `change_`, and returns whether it differs from `stored`.
  Result<bool> make_change(table::StoredRow* stored);
  Status note_insert(std::string_view id, std::string_view src, std::string_view dst);
  Status note_update(const table::RowImage& before);
  Status note_move(table::EdgeMove move);
  Status note_endpoints(std::string_view src, std::string_view dst);
  Status count_edge(std::string_view src, NodeChecks::Fact fact);
  Status write_change();
  /// Leaves `file_` null if the row is not to be written.
  Status prepare_file(std::size_t packed_bytes);
  Result<std::unique_ptr<table::FragmentTarget>> begin_file(const table::FragmentOptions& format);

  PieceContext& context_;
  const LoadPlan& plan_;
  const TablePlan& table_;
  const schema::RecordType& type_;
  const bool is_edge_;
  /// Whether each row is needed as a RowImage.
  const bool needs_values_;
  const FragmentCost cost_;
  table::RowViewReader views_;
  table::RowCursor stored_;
  table::RowHash hash_;
  NodeChecks::Writer checks_;
  UniqueChecks::Writer uniques_;
  table::FragmentOptions format_;
  table::PieceWriter files_;
  /// The last one of `files_`.
  fragments::FragmentFile* file_ = nullptr;
  BuiltPiece out_;
  std::string previous_id_;
  // Of the current row.
  NodeChecks::Origin origin_;
  table::RowWrite write_;
  table::RowChange change_;
};

}  // namespace braid::write
