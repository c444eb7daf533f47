// SPDX-License-Identifier: Apache-2.0
// Collects nodes and edges in any order, and makes the tables "nodes" and "edges" of them. It has
// the rules that all graph formats share: ids, missing nodes, direction, column names and types.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/util/warnings.h"
#include "formats/input/tabular/graph/element_table.h"
#include "formats/input/tabular/open_input.h"

namespace braid::tabular::graph {

struct Attribute {
  std::string name;
  /// A canonical document.
  Value value;
  /// Set if the file declares it.
  std::optional<columnar::PropertyType> type = {};
};

/// A node or an edge.
struct Element {
  bool is_edge = false;
  Place place = {};
  /// Each is an integer or a string, or null if the file gives none.
  Value id = {};
  Value from = {};
  Value to = {};
  /// The labels of a node, or the type of an edge.
  std::vector<std::string> labels = {};
  std::string from_type = {};
  std::string to_type = {};
  /// Not set: GraphTraits::is_directed.
  std::optional<bool> is_directed = {};
  std::vector<Attribute> attributes = {};
  /// Makes it a bad row.
  std::optional<Error> fault = {};
  std::uint64_t reserved_bytes = 0;
};

struct GraphTraits {
  enum class Layout : std::uint8_t {
    kAttributes,        ///< a column for each attribute
    kTypedExport,       ///< the same, and node ids are the row ids within each type
    kSchemalessExport,  ///< one column for all attributes
  };
  Layout layout = Layout::kAttributes;
  /// The property that holds a node's id; empty for none.
  std::string id_name = "id";
  bool is_directed = true;
  /// The attribute that is 1.0 for an edge that lacks it; empty for none.
  std::string weight_name;
  /// False leaves repeated ids and missing nodes to the load, and keeps no id in memory.
  bool checks_ids = true;
};

/// Empty for null.
std::string id_text(const Value& id);
columnar::PropertyType type_of_kind(columnar::ScalarKind kind, bool is_list = false);

class GraphBuilder {
 public:
  /// Both arguments outlive the builder, but need not outlive its tables.
  GraphBuilder(const Input& input, load::Warnings& warnings) : input_(input), warnings_(warnings) {}

  const Input& input() const { return input_; }
  GraphTraits& traits() { return traits_; }
  bool is_empty() const { return parts_[0].rows.row_count() + parts_[1].rows.row_count() == 0; }

  /// Counts `count` values with this much text against the memory limit, until the element is
  /// added.
  Status reserve(Element& element, std::uint64_t text_bytes, std::uint64_t count = 1);
  void release(Element& element) { reserved_bytes_ -= std::exchange(element.reserved_bytes, 0); }
  /// Reserves memory and converts the text. Text that is not of the type is returned as a string,
  /// and makes the element a bad row.
  Result<Value> parse(Element& element, const std::string& name, std::string_view text,
                      columnar::PropertyType type);
  /// parse(), and adds the result as an attribute.
  Status set(Element& element, const std::string& name, std::string_view text,
             const columnar::PropertyType& type = {});
  Status add(Element element);

  Error error(Place place, std::string message, std::string remedy,
              ErrorCode code = ErrorCode::parse_error) const;
  /// Makes the element a bad row. The first cause is kept.
  void reject(Element& element, std::string message, std::string remedy,
              ErrorCode code = ErrorCode::parse_error) const;
  void warn(base::WarningCode kind, base::MarkedText message, std::uint64_t line = 0,
            std::string column = {});
  /// One warning lists all that is left out.
  void leave_out(std::string_view what, std::uint64_t line);
  bool has_left_out() const { return !left_out_.empty(); }

  /// `suffix`, such as ".gml", completes a file name by which the mappers would not know a graph.
  Result<std::unique_ptr<TableSet>> finish(const char* suffix);

 private:
  enum Slot : std::uint8_t { kId, kLabels, kFrom, kTo, kFromType, kToType, kDirected, kAttributes };

  struct AttributeColumn {
    std::string name;
    /// Set while all values declare the same type.
    std::optional<columnar::PropertyType> type = {};
    bool has_values = false;
    bool has_documents = false;
    /// The last row that had it, its position in that row, and how often it occurred there.
    std::uint64_t row = 0;
    std::size_t position = 0;
    std::size_t repeats = 0;
  };
  /// The nodes, or the edges.
  struct Part {
    ElementTable rows;
    std::vector<AttributeColumn> columns;
    std::unordered_map<std::string, std::size_t> by_name;
    bool has_labels = false;
    bool has_ids = false;
    bool has_text_ids = false;
  };
  struct KnownId {
    /// Of its first occurrence.
    Place place;
    bool is_integer = false;
    bool is_declared = false;
  };

  Status reserve_bytes(Place place, std::uint64_t bytes);
  Result<KnownId*> remember(const Value& id, Place place);
  Status check_ids(Element& element);
  Result<std::size_t> column_named(Part& part, const std::string& name, Place place);
  Status put_attributes(Part& part, const Element& element);
  Status add_missing_nodes();
  void apply_default_weight(std::vector<SlotColumn>& columns) const;
  SlotColumn column_for(std::size_t slot, std::string name,
                        columnar::ScalarKind kind = columnar::ScalarKind::string) const;
  std::vector<SlotColumn> node_columns();
  std::uint64_t undirected_count() const;
  std::vector<SlotColumn> edge_columns();
  void append_attribute_columns(Part& part, std::vector<SlotColumn>& columns);
  static std::string claim_name(Part& part, std::string name);
  static bool has_attribute_like(const Part& part, std::string_view name);

  const Input& input_;
  load::Warnings& warnings_;
  GraphTraits traits_;
  std::array<Part, 2> parts_;
  std::uint64_t reserved_bytes_ = 0;
  std::unordered_map<std::string, KnownId> node_ids_;
  std::vector<std::size_t> edge_id_hashes_;
  /// The edges that say that they are undirected, and those that say that they are directed.
  std::array<std::uint64_t, 2> stated_directions_ = {};
  std::map<std::string, std::uint64_t> left_out_;
  std::uint64_t left_out_line_ = 0;
};

}  // namespace braid::tabular::graph
