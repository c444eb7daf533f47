// SPDX-License-Identifier: Apache-2.0
// The role of each column, as far as the header and the options determine it without a schema.
// Layer: input.
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/table_source.h"
#include "formats/input/warnings.h"

namespace braid::tabular {

inline constexpr std::size_t kNoColumn = std::numeric_limits<std::size_t>::max();

enum class ColumnRole : std::uint8_t {
  kProperty,
  kIgnored,
  kIdentity,  ///< `@id`: the id of the row in the graph
  kId,        ///< `:ID` or --id-column: the value by which the edges of this load refer to a node
  kFrom,
  kTo,
  kLabel,
  kEdgeType,
  kFromType,
  kToType,
};

struct HeaderField {
  enum class Scope : std::uint8_t { kAll, kNodes, kEdges };

  ColumnRole role = ColumnRole::kProperty;
  /// As the file spells it, or "column_3" if it has no name. For messages.
  std::string column = {};
  /// After renaming, and without Neo4j's suffix. Empty for `:ID`.
  std::string name = {};
  /// match_key(name).
  std::string key = {};
  /// Neo4j's ID space.
  std::string space = {};
  /// Neo4j's type in lower case, such as "int"; of a list, that of its elements.
  std::string declared = {};
  /// Of points, as in `place:point{crs:WGS-84}`.
  std::string crs = {};
  bool is_list = false;
  /// An option gave the type, not the file.
  bool is_requested = false;
  bool has_time_zone = false;
  bool is_unnamed = false;
  /// A data frame's unnamed index that holds data. A type need not have a property for it.
  bool is_index = false;
  /// APOC writes a name twice if both nodes and edges have it.
  Scope scope = Scope::kAll;

  bool holds_property(bool is_edge) const {
    return (role == ColumnRole::kProperty || (role == ColumnRole::kId && !name.empty())) &&
           scope != (is_edge ? Scope::kNodes : Scope::kEdges);
  }
};

/// Parses `name`, `name:int[]`, `name:ID(Space)` and the like. Any other text is a plain name.
HeaderField parse_header_field(std::string_view text);
/// Whether TableHeader::find_endpoints() knows this match key.
bool is_endpoint_name(std::string_view key);

struct TableHeader {
  /// May read and rewind the chunk. Errors: bad_request if two columns have the same role.
  static Result<TableHeader> of(Chunk& chunk, const InputOptions& options,
                                load::Warnings& warnings);

  /// The first column that has no other role than kProperty and has this match key.
  std::size_t find(std::string_view key) const;
  void assign(std::size_t column, ColumnRole role);
  /// Looks for from/to, src/dst and the like. Returns has_endpoints().
  bool find_endpoints();
  /// Lets columns named `type`, `label` or `edge` give each row's type. Returns whether one does.
  bool find_type_columns();
  /// Fails if an option names an id or endpoint column that does not exist.
  Status check_options(const InputOptions& options, bool is_edge) const;

  bool has_endpoints() const { return from != kNoColumn && to != kNoColumn; }
  bool has_row_types() const { return !labels.empty() || edge_type != kNoColumn; }
  /// Whether these are the columns that a schemaless graph exports.
  bool is_schemaless_export() const;
  /// Empty for kNoColumn.
  std::string_view space_of(std::size_t column) const;
  /// The ID space of the sources or of the targets, which may differ although `from == to`.
  std::string_view endpoint_space(bool is_from) const {
    return !is_from && shared_to_space ? *shared_to_space : space_of(is_from ? from : to);
  }
  bool is_edge_row(const Row& row) const;
  /// Whether the cell has no value. APOC writes "" for a property that a node lacks.
  bool lacks(const Cell& cell) const {
    return cell.kind <= Cell::Kind::kNull ||
           (is_apoc && cell.kind == Cell::Kind::kQuoted && cell.text.empty());
  }
  /// Whether the row stands for no edge, because its foreign key is null.
  bool skips(const Row& row) const {
    if (!is_foreign_key || row.fault) return false;
    const auto is_null = [&](const Cell& cell) {
      return lacks(cell) || (cell.kind == Cell::Kind::kQuoted && cell.text.empty());
    };
    return !has_endpoints() || is_null(row.cells[from]) || is_null(row.cells[to]);
  }
  /// The labels of a node, or the type of an edge, that the row itself gives.
  void names_of(const Row& row, bool is_edge, std::vector<std::string>& out) const;

  std::vector<HeaderField> fields;
  std::size_t identity = kNoColumn;
  std::size_t id = kNoColumn;
  std::size_t from = kNoColumn;
  std::size_t to = kNoColumn;
  std::size_t edge_type = kNoColumn;
  std::size_t from_type = kNoColumn;
  std::size_t to_type = kNoColumn;
  std::vector<std::size_t> labels;
  /// Set if one column holds both endpoints. Its field then has the role and space of the source.
  std::optional<std::string> shared_to_space;
  char list_delimiter = ';';
  bool is_apoc = false;
  /// The table has both nodes and edges.
  bool is_mixed = false;
  bool is_headerless = false;
  bool is_json = false;
  bool is_foreign_key = false;
};

/// The fields as the file has them, without the options.
std::vector<HeaderField> written_fields(const Columns& columns);
/// For each name, whether an option such as InputOptions::skip finds a column by it.
std::vector<bool> has_columns_for_options(const Columns& columns,
                                          std::span<const std::string> names);

}  // namespace braid::tabular
