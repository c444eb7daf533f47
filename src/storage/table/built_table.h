// SPDX-License-Identifier: Apache-2.0
// The rows of one table while a change is built: each is made where it will stand, at a place that
// only depends on the order of the client, by whoever builds it; then they are sorted by id there.
// Within table only.
//
// Threads: row() and put() from any, each place by one; the rest by one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "braid/result.h"
#include "storage/schema/types.h"
#include "storage/table/change_builder.h"
#include "storage/table/image.h"
#include "storage/table/row_hash.h"
#include "storage/table/validators.h"

namespace braid::table {

/// Nodes first, whatever the order of the rows, so that the first error does not depend on it.
struct Turn {
  bool is_edge = false;
  std::size_t index = 0;
  friend auto operator<=>(const Turn&, const Turn&) = default;
};

struct Failure {
  Turn turn;
  Error error;
};

void keep_first(std::optional<Failure>& first, Failure failure);

class BuiltTable {
 public:
  BuiltTable(const schema::RecordType& type, bool is_edge) : type_(&type), is_edge_(is_edge) {}

  /// Counts rows that are to come; says where the first of them will stand.
  std::size_t expect(std::size_t rows) { return std::exchange(size_, size_ + rows); }
  std::size_t size() const { return size_; }
  TableId id() const { return type_->id; }
  /// Makes room for what was expected.
  void begin();

  /// A row without values, to be made there.
  RowChange& row(std::size_t place) { return rows_.changes[place]; }
  /// The row is made; without this it counts as refused. `index`: that of the client's row.
  void put(std::size_t place, std::size_t index, std::size_t ordinal, bool is_unchanged);

  /// By id, without those that are unchanged. Where a row was refused, only looks for rows of one
  /// id.
  void sort();
  std::optional<Failure>& failure() { return failure_; }
  /// Removes the other rows of the image that `is_replaced` selects. Requires: sort(), no failure.
  Status remove_others(const Image& image, RowHash& hash, RowCounts& counts,
                       const std::function<bool(const RowImage&)>& is_replaced);
  PendingRows::Table& rows() { return rows_; }

 private:
  enum class State : std::uint8_t { refused, changed, unchanged };
  /// Of a place: which of the client's rows is there, and what became of it.
  struct Origin {
    std::size_t index = 0;
    State state = State::refused;
  };

  const std::string& id_at(std::size_t place) const { return rows_.changes[place].row.id; }
  bool is_sorted() const;
  /// `order`: places by id.
  void find_twice(const std::vector<std::size_t>& order);
  void move_to(std::vector<std::size_t> order);
  void take_out_unchanged();

  const schema::RecordType* type_;
  bool is_edge_;
  std::size_t size_ = 0;
  PendingRows::Table rows_;
  std::vector<Origin> origins_;
  /// Ids of rows that are as the client wants them, ascending.
  std::vector<std::string> unchanged_;
  std::optional<Failure> failure_;
};

}  // namespace braid::table
