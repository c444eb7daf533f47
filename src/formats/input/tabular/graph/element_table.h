// SPDX-License-Identifier: Apache-2.0
// The nodes or the edges of a graph file. Their columns are known only at the end of the file, so
// the rows wait in a spool as pairs of a slot and a value.
// Layer: input.
// Threads: as TableSource.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/env/spool.h"
#include "base/util/coding.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular::graph {

struct Place {
  std::uint64_t line = 1;
  std::uint64_t byte = 0;
};

struct SlotColumn {
  std::size_t slot = 0;
  Column column;
  /// The value of the rows that have none.
  Value fallback = {};
  /// Strings are given as values, so that a Json property does not parse them.
  bool has_documents = false;
  /// Left out unless the type of the rows has this property. Only the last column can be.
  bool is_optional = false;
};

class ElementTable {
 public:
  void begin_row(Place place, const std::optional<Error>& fault);
  /// Requires: a canonical document.
  void put(std::size_t slot, const Value& value);
  Status end_row();
  std::uint64_t row_count() const { return row_count_; }
  /// Slots without a column are skipped.
  std::unique_ptr<TableSource> into_source(std::vector<SlotColumn> columns, const Input& input) &&;

 private:
  env::Spool spool_{std::size_t{1} << 20U};
  /// The offsets in the spool at which chunks end.
  std::vector<std::uint64_t> bounds_ = {0};
  base::ByteWriter row_;
  std::uint64_t row_count_ = 0;
};

}  // namespace braid::tabular::graph
