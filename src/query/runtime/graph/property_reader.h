// SPDX-License-Identifier: Apache-2.0
// Reads one property of many stored nodes or edges of a typed graph, straight from the arrays of
// their fragments. A block is decoded as a whole only after many of its rows have been asked for.
// Layer: runtime. Threads: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

class PropertyReader {
 public:
  /// The table of `sample` decides which type of value it can read.
  PropertyReader(GraphView& graph, std::string_view name, Element sample);

  /// Nothing if some value has another type. Requires: the statement has changed nothing.
  /// The caller records the reads.
  Result<std::optional<Column>> read(const Column& elements, Wanted wanted);

 private:
  struct Block {
    Element first = 0;
    std::uint32_t rows = 0;
    bool has_nulls = false;
    const columnar::arrow::Array* array = nullptr;
    /// Of an array of numbers.
    const void* values = nullptr;
    /// Set if unflushed rows replace some of these.
    const table::NumberedRows* changed = nullptr;

    bool contains(Element element) const {
      return static_cast<std::size_t>(element - first) < rows;
    }
  };

  Block& entry_of(Element element);
  /// Puts the element's block into the cache, if it can and so many more rows justify it.
  Status consider_block(Element element, std::size_t rows);
  /// `take_from(block)` returns a function `take(position, offset)`, which is called for the values
  /// that are in cached blocks. Returns the other positions, ascending, which `take` may also have
  /// got.
  template <class TakeFrom>
  Result<Selection> visit(const Column& elements, const TakeFrom& take_from);
  /// Of the property in the element's table.
  std::optional<std::size_t> position_in(const TableReader& table);
  Result<Datum> read_one(const Column& elements, std::size_t position);
  template <class Stored>
  Result<std::optional<Column>> read_packed(const Column& elements, Type type);
  /// visit() for strings.
  Result<Selection> view_bytes(const Column& elements, std::vector<Datum>& values);
  Result<std::optional<Column>> read_text(const Column& elements);
  Result<std::optional<Column>> read_presence(const Column& elements);

  GraphView& graph_;
  const std::string name_;
  std::optional<columnar::ScalarKind> kind_;
  /// Direct-mapped, by the upper bits of an element.
  std::vector<Block> cache_;
  /// The last answer of position_in().
  const TableReader* last_table_ = nullptr;
  std::optional<std::size_t> last_position_;
};

}  // namespace braid::runtime
