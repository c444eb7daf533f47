// SPDX-License-Identifier: Apache-2.0
// Turns the rows of tables into nodes and edges.
// Layer: input.
// Threads: see each method.
#pragma once

#include <functional>
#include <memory>

#include "formats/input/load_row.h"
#include "formats/input/tabular/bad_node.h"
#include "formats/input/tabular/open_input.h"
#include "storage/schema/schema.h"

namespace braid::tabular {

/// Receives the rows of a chunk in order. Returning false stops the chunk.
struct MappedRows {
  std::function<bool(const Row& source, load::LoadRow& row)> good;
  std::function<bool(const Row& source, Error error)> bad;
  /// Optional. Precedes `bad` for a row that may be a node of a typed graph.
  std::function<void(BadNode)> bad_node = {};
};

/// Maps the inputs of one load, in order.
class RowMapper {
 public:
  /// `schema` outlives the mapper and its rows.
  explicit RowMapper(const schema::Schema& schema);
  ~RowMapper();

  /// Call it before the input is opened; it sets Input::known_columns.
  Status begin(Input& input);
  /// Call it with the first chunk of an input. Returns whether the chunks may be mapped on several
  /// threads at once; otherwise they must be mapped in order.
  Result<bool> prepare(Chunk& first, load::Warnings& warnings);
  /// An error concerns the whole input, such as a column that matches no property.
  Status map(Chunk& chunk, const MappedRows& out, load::Warnings& warnings);
  /// After prepare(): whether the rows are schemaless nodes with ids, labelled by --type or the
  /// file name.
  bool has_implied_label() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace braid::tabular
