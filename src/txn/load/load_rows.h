// SPDX-License-Identifier: Apache-2.0
// The rows of a load, packed, as they come from its texts: in memory as far as they may be, else in
// a private file. Each knows where it came from.
//
// Invariants
//   G9  Of the rows, no more bytes stand in memory than they may, but for the blocks that are being
//       added or built.
// Layer: write.
// Threads: the const methods from any, while no other method runs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/env/crew.h"
#include "base/env/env.h"
#include "braid/result.h"
#include "formats/input/text_rows.h"
#include "storage/fragments/fragment_store.h"
#include "storage/table/change_builder.h"
#include "storage/table/row_source.h"
#include "storage/table/vector_stamps.h"
#include "txn/load/load_texts.h"

namespace braid::write {

class LoadRows {
 public:
  /// `memory_bytes`: how much of the rows may stand in memory.
  LoadRows(env::Env& env, fragments::FragmentStore& store, std::uint64_t memory_bytes)
      : env_(env), store_(store), memory_bytes_max_(memory_bytes), texts_(env, store) {}

  /// The rows that are added from here on come from this file.
  void begin_file(std::string name) {
    file_ = files_.size();
    files_.push_back(std::move(name));
  }
  /// The same for a file that was begun earlier.
  void resume_file(std::size_t file) { file_ = file; }
  /// The index of the file that has the row with this ordinal.
  std::size_t file_of(std::size_t row) const { return block_of(row).file; }
  std::size_t file_of_block(std::size_t index) const { return blocks_[index].file; }
  const std::vector<std::string>& files() const { return files_; }
  std::size_t current_file() const { return file_; }
  Result<load::RowPlace> place_of(std::size_t row) const;
  /// add() fails with the error of `check`, which sees the added rows.
  void limit(std::function<Status()> check) { check_limit_ = std::move(check); }
  /// Draws the ids that rows need. Errors: those of the private file.
  Status add(std::vector<load::RowBlock> blocks, const env::Crew& crew);
  /// These are the two halves of add(), so that a reader can decode more rows during the second.
  Status take(std::vector<load::RowBlock> blocks, const env::Crew& crew);
  Status spill_taken();

  /// Whether the table of some edge depends on the types in which its endpoints exist.
  bool has_unknown_endpoints() const;
  using ChooseTable = std::function<Result<const schema::EdgeType*>(const table::RowWrite&,
                                                                    table::UnknownEndpoints)>;
  /// Moves each such edge to the table that `choose` returns, which runs on the crew's threads.
  Status assign_edge_tables(const ChooseTable& choose, const env::Crew& crew);

  std::size_t size() const { return size_; }
  /// The number of nodes, or of edges.
  std::size_t size(bool of_edges) const;
  bool is_in_memory() const { return !run_ && unspilled_.empty(); }
  /// What the rows take, wherever they are.
  std::uint64_t bytes() const { return bytes_; }
  /// What the elements of lists and objects take in addition, once the rows are built.
  std::uint64_t element_bytes() const { return element_bytes_; }
  /// How many nodes, or edges, have ids that the client chose.
  std::size_t named(bool of_edges) const { return named_[of_edges ? 1 : 0]; }
  table::VectorStamps& stamps() { return stamps_; }
  /// The types of the rows.
  const std::set<const schema::RecordType*>& types() const { return types_; }
  /// The types that empty tables overwrite.
  const std::vector<table::EmptiedType>& emptied() const { return emptied_; }
  void add_emptied(table::EmptiedType type) { emptied_.push_back(std::move(type)); }
  /// types() and those of emptied().
  std::set<const schema::RecordType*> overwritten_types() const {
    std::set<const schema::RecordType*> all = types_;
    for (const table::EmptiedType& each : emptied_) all.insert(each.type);
    return all;
  }

  /// All rows. Errors: those of the private file.
  Result<table::PackedRows> all() const;

  /// The memory for building all rows at once, by an estimate on the high side.
  std::uint64_t built_bytes() const { return built_bytes_ + element_bytes_; }

  /// The rows of one type in one block.
  struct TypeRows {
    const schema::RecordType* type = nullptr;
    std::uint32_t rows = 0;
    /// Those with ids that the client chose.
    std::uint32_t named = 0;
    std::uint32_t bytes = 0;
    bool is_edge = false;
  };
  struct BlockRows {
    std::shared_ptr<const table::PackedBlock> packed;
    std::size_t first_ordinal = 0;
  };
  std::size_t block_count() const { return blocks_.size(); }
  std::span<const TypeRows> types_in(std::size_t index) const { return blocks_[index].types; }
  /// Errors: those of the private file.
  Result<BlockRows> block(std::size_t index) const;
  Result<BlockRows> block_with(std::size_t ordinal) const;
  /// Null if the block is spilled.
  const table::PackedBlock* resident(std::size_t index) const {
    return blocks_[index].packed.get();
  }
  std::size_t first_ordinal(std::size_t index) const { return blocks_[index].first_row; }

  /// Says where the row of a validation error stands: it has a detail "row".
  Error locate(const Error& error) const;
  /// The row with this ordinal as a BadRow, without the header.
  Result<BadRow> bad_row(std::size_t row, const Error& error);

  using RowVisitor = std::function<Status(table::RowWrite&, table::UnknownEndpoints)>;
  /// Visits all nodes, or all edges, in order. Rows that `visit` adds are not visited.
  Status for_each(bool of_edges, const RowVisitor& visit) const;
  /// Removes the rows whose ordinals are marked. The others get new ordinals, after which bad_row()
  /// must not be called.
  Status remove(const std::vector<bool>& is_removed);
  using GroupEditor = std::function<Status(std::span<table::RowWrite>)>;
  /// Lets `edit` change the values of all rows, in groups of at most `group_rows`. The rows keep
  /// their ordinals. After an error this object must not be used.
  Status rewrite(std::size_t group_rows, const GroupEditor& edit);

 private:
  struct Block {
    std::size_t file = 0;
    std::size_t first_row = 0;
    load::RowPlace first;
    std::size_t rows = 0;
    std::size_t edges = 0;
    bool has_unknown_endpoints = false;
    /// In the order of PackedBlock::types().
    std::vector<TypeRows> types;
    /// In memory; nullptr: not there any more.
    std::shared_ptr<const table::PackedBlock> packed;
    std::vector<load::RowBlock::Offset> places;
    /// Else: where they are in the private file, one behind the other.
    std::uint64_t at = 0;
    std::size_t packed_bytes = 0;
  };

  /// Empties this object, so that its rows can be added again.
  std::vector<Block> take_blocks();
  const Block& block_of(std::size_t row) const;
  Result<std::vector<load::RowBlock::Offset>> places(const Block& block) const;
  Status spill(Block& block);
  Result<table::PackedBlock> with_edge_tables(const Block& block, const ChooseTable& choose) const;
  Status replace_rows(Block& block, table::PackedBlock rows);
  Result<std::shared_ptr<const table::PackedBlock>> packed(const Block& block) const;
  Result<load::RowBlock::Offset> place(const Block& block, std::size_t row) const;

  env::Env& env_;
  fragments::FragmentStore& store_;
  const std::uint64_t memory_bytes_max_;
  RowTexts texts_;
  table::VectorStamps stamps_;
  std::function<Status()> check_limit_;
  std::vector<std::string> files_;
  /// The file whose rows are being added.
  std::size_t file_ = 0;
  std::vector<Block> blocks_;
  /// The blocks that spill_taken() will spill.
  std::vector<std::size_t> unspilled_;
  std::set<const schema::RecordType*> types_;
  std::vector<table::EmptiedType> emptied_;
  std::size_t size_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t built_bytes_ = 0;
  std::uint64_t element_bytes_ = 0;
  std::uint64_t bytes_in_memory_ = 0;
  /// Nodes and edges.
  std::size_t named_[2] = {0, 0};
  /// Of the first row that needed one; how many rows have.
  std::optional<Ulid> first_id_;
  std::uint64_t drawn_ = 0;
  std::optional<fragments::RunFile> run_;
};

}  // namespace braid::write
