// SPDX-License-Identifier: Apache-2.0
// Turns the rows of tables into nodes and edges.
// Layer: input.
// Threads: see each method.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "formats/input/load_row.h"
#include "formats/input/tabular/bad_node.h"
#include "formats/input/tabular/learned_reading.h"
#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/open_input.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/schema.h"
#include "storage/table/change_builder.h"

namespace braid::tabular {

/// Receives the rows of a chunk in order. Returning false stops the chunk.
struct MappedRows {
  std::function<bool(const Row& source, load::LoadRow& row)> good;
  std::function<bool(const Row& source, Error error)> bad;
  /// Optional. Precedes `bad` for a row that may be a node of a typed graph.
  std::function<void(BadNode)> bad_node = {};
  /// Optional. It may receive all rows of a frame's chunk at once, instead of `good`.
  std::function<void(const table::ColumnRows&, std::uint64_t first_line)> columns = {};
};

/// The ID space that inference gives a label of a schemaless graph if its ids clash. Later loads
/// use it too. Its ids sort after most others, so that a graph without any is quick to check.
using schema::inferred_space;
/// Whether the graph has a node whose id begins with this text.
using IdPrefixTest = std::function<Result<bool>(const std::string& prefix)>;

class Units;

/// What the graph says about the values of its properties.
struct KnownValues {
  /// It outlives the mapper. Without it, units are compared only within a column.
  Units* units = nullptr;
  /// Of a schemaless graph: a value of each property in some stored rows with this label, which is
  /// a string only if they have nothing else. `id` is that of a loaded row, and may be empty.
  std::function<Result<std::map<std::string, Value>>(bool is_edge, const std::string& label,
                                                     const std::string& id)>
      sample = {};
};

/// Whether the table is an export of the graph. The stored options and the plan's names are for
/// the source files, which may have other names for the columns or write 1.500 for 1500.
bool is_exported_table(const Columns& columns, const std::string& file, const InputOptions& options,
                       const InputPlan& plan);
/// Calls InputPlan::add_reading() unless the input is a workbook or a database, and sets
/// Input::has_apostrophes. Call it before the input is opened.
Status choose_reading(Input& input, const InputPlan& plan);

/// Maps the inputs of one load, in order.
class RowMapper {
 public:
  /// `schema` outlives the mapper and its rows.
  explicit RowMapper(const schema::Schema& schema, IdPrefixTest has_ids = {},
                     schema::NamedList plan = {}, KnownValues known = {});
  ~RowMapper();

  /// Call it before the first input. `sources` may be null.
  void use_sources(std::shared_ptr<const KnownSources> sources);
  /// Call it before the input is opened; it sets Input::known_columns.
  Status begin(Input& input);
  /// Call it with the first chunk of an input. Returns whether the chunks may be mapped on several
  /// threads at once; otherwise they must be mapped in order.
  Result<bool> prepare(Chunk& first, load::Warnings& warnings);
  /// An error concerns the whole input, such as a column that matches no property.
  Status map(Chunk& chunk, const MappedRows& out, load::Warnings& warnings);
  /// Call it once after each table, and after records. `warnings` has those of the reader.
  LearnedReading finish(load::Warnings& warnings);
  /// After prepare(): the name of the input, its plan, and its options with those of the plan.
  const Input& planned() const;
  /// After prepare(): whether the rows are schemaless nodes with ids, labelled by --type or the
  /// file name.
  bool has_implied_label() const;
  /// After the input has been read: the type that --type or its name states. If no columns tell
  /// nodes from edges, there may be two: a node type and then an edge type.
  std::vector<table::EmptiedType> stated_types();
  /// The names of the columns, if neither a schema nor their roles show that they are a header.
  std::vector<std::string> unchecked_columns() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace braid::tabular
