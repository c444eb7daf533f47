// SPDX-License-Identifier: Apache-2.0
// The quads that each row has put into an index. They are retracted when the row changes, so an
// index needs no earlier snapshot to follow a commit.
// Layer: sparql. Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/lang/sparql/rdf/sorted_quads.h"

namespace braid::rdf {

class RowQuads {
 public:
  /// The table's place in the schema, with nodes before edges; and the row's id.
  using Key = std::pair<std::uint32_t, std::string_view>;
  struct Row {
    Key key;
    /// False for a row that was deleted or is hidden.
    bool is_visible = false;
    std::span<const IdQuad> quads = {};
  };

  /// Rows of `newer` replace those of `older`.
  static RowQuads merge(const RowQuads& older, const RowQuads& newer);

  /// Requires: keys ascend.
  void append(const Row& row);
  std::optional<Row> find(const Key& key) const;
  std::size_t size() const { return entries_.size(); }
  std::uint64_t size_bytes() const {
    return (entries_.size() * sizeof(Entry)) + ids_.size() + (quads_.size() * sizeof(IdQuad));
  }

 private:
  struct Entry {
    std::uint64_t id_end = 0;
    std::uint32_t quads_end = 0;
    std::uint32_t table = 0;
    bool is_visible = false;
  };
  /// Requires: an element of `entries_`.
  Row row_of(const Entry& entry) const;

  std::vector<Entry> entries_;
  std::string ids_;
  std::vector<IdQuad> quads_;
};

}  // namespace braid::rdf
