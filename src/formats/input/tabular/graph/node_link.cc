// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/graph/node_link.h"

#include <algorithm>
#include <charconv>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "base/value/convert.h"
#include "base/value/document.h"
#include "formats/input/tabular/graph/node_link_text.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular {
namespace graph {
namespace {

/// Reads the rows twice: first to find what the endpoints refer to, and then to add them.
class NodeLinkReader {
 public:
  NodeLinkReader(std::shared_ptr<const env::Spool> text, GraphBuilder& out)
      : text_(std::move(text)), out_(out), option_(out.input().options.id_column) {}

  /// Returns false if the text is not node-link JSON.
  Result<bool> run() {
    BRAID_ASSIGN(const bool is_graph, find_arrays());
    if (!is_graph) return false;
    BRAID_TRY(for_each(false, &NodeLinkReader::survey_node));
    BRAID_TRY(for_each(true, &NodeLinkReader::survey_edge));
    BRAID_TRY(choose_reading());
    if (!id_name_.empty()) out_.traits().id_name = id_name_;
    keys_.clear();
    out_.release(memory_);
    BRAID_TRY(for_each(false, &NodeLinkReader::add_node));
    BRAID_TRY(for_each(true, &NodeLinkReader::add_edge));
    return true;
  }

 private:
  /// The value of --id-column that stands for the position in the array of nodes.
  static constexpr std::string_view kPosition = "#";
  static constexpr std::string_view kIdKeys[] = {"id", "key", "nodeid", "node", "name", "label"};

  /// A member of the nodes that endpoints may refer to.
  struct Key {
    std::string name;
    std::unordered_map<std::string, std::uint64_t> positions = {};
    bool has_integers = false;
    /// The endpoints that are one of its values, and those that are also that node's position.
    std::uint64_t matches = 0;
    std::uint64_t agreements = 0;
  };

  static bool has(const Element& row, std::string_view name) {
    return std::ranges::count(row.attributes, name, &Attribute::name) > 0;
  }

  static Value take(Element& row, std::string_view name) {
    const auto found = std::ranges::find(row.attributes, name, &Attribute::name);
    if (found == row.attributes.end()) return {};
    Value value = std::move(found->value);
    row.attributes.erase(found);
    return value.is<double>() ? columnar::convert_exactly(value, columnar::ScalarKind::i64) : value;
  }

  Value take_endpoint(Element& row, std::string_view name) const {
    Value value = take(row, name);
    // D3 replaces each endpoint with its node when it lays out a graph.
    if (const auto* const node = value.as<Value::Object>()) {
      for (const std::string_view key :
           std::initializer_list<std::string_view>{option_, "id", "index", "name"}) {
        if (const Value* const id = columnar::find_member(*node, key)) return *id;
      }
    }
    return value;
  }

  /// Returns whether the first row has endpoints; in a mixed array, whether any row has.
  Result<bool> find_endpoints(Place array, bool& is_empty) {
    constexpr std::array<std::string_view, 2> kPairs[] = {
        {"source", "target"}, {"from", "to"}, {"src", "dst"}, {"sourceid", "targetid"}};
    BRAID_TRY(read_node_link_rows(text_, array, out_, [&](Element& row) -> Result<bool> {
      is_empty = false;
      if (is_mixed_ && group_of(row) == "nodes") return true;
      for (const auto& [from, to] : kPairs) {
        endpoints_ = {name_like(row, from), name_like(row, to)};
        if (!endpoints_[0].empty() && !endpoints_[1].empty()) return false;
      }
      endpoints_ = {};
      return is_mixed_;
    }));
    return !endpoints_[0].empty();
  }

  static std::string name_like(const Element& row, std::string_view key) {
    if (has(row, key)) return std::string(key);
    for (const Attribute& attribute : row.attributes) {
      if (match_key(attribute.name) == key) return attribute.name;
    }
    return {};
  }

  /// Cytoscape's "nodes" or "edges"; otherwise empty.
  static std::string group_of(const Element& row) {
    const auto found = std::ranges::find(row.attributes, "group", &Attribute::name);
    const std::string group = found == row.attributes.end() ? "" : id_text(found->value);
    return is_one_of(group, {"nodes", "edges"}) ? group : "";
  }

  Result<Element> first_row(Place array) {
    Element first;
    BRAID_TRY(read_node_link_rows(text_, array, out_, [&](Element& row) -> Result<bool> {
      first = std::move(row);
      return false;
    }));
    return first;
  }

  /// One array has the nodes and the edges.
  Result<bool> find_elements(Place array, bool is_whole_text) {
    arrays_ = {array, array};
    bool is_empty = true;
    BRAID_ASSIGN(const bool has_edges, find_endpoints(array, is_empty));
    if (has_edges && !is_whole_text) return true;
    const bool has_source = endpoints_[0] == "source";
    if (!has_source) endpoints_ = {"source", "target"};
    BRAID_ASSIGN(const Element first, first_row(array));
    const Input& input = out_.input();
    return has_source || (!group_of(first).empty() && input.options.table != "elements") ||
           (is_whole_text && !has_edges &&
            (input.is_inferred_with_others || !input.options.table.empty()));
  }

  /// An object with nothing but nodes, or nothing but edges, unless options describe a plain table.
  Result<bool> find_half(const NodeLinkOutline& outline) {
    const InputOptions& options = out_.input().options;
    if (out_.has_left_out() || outline.elements || outline.edges.size() > 1 || !option_.empty() ||
        options.table == "links" || !is_one_of(options.from_column, {"", ":START_ID"}))
      return false;
    if (outline.nodes) {
      arrays_[0] = *outline.nodes;
      has_array_[1] = false;
      BRAID_ASSIGN(const Element first, first_row(arrays_[0]));
      return has(first, "id");
    }
    if (outline.edges.empty()) return false;
    arrays_[1] = outline.edges.front();
    has_array_[0] = false;
    bool is_empty = true;
    return find_endpoints(arrays_[1], is_empty);
  }

  Result<bool> find_arrays() {
    NodeLinkOutline outline;
    const Result<bool> is_single = outline_node_link(text_, out_, outline);
    if (!is_single && outline.nodes && !outline.edges.empty()) return is_single.error();
    if (!is_single && is_single.error().detail("line") == nullptr) return is_single.error();
    if (!is_single || !*is_single) return false;
    is_mixed_ = outline.elements && !outline.nodes && outline.edges.empty();
    if (is_mixed_) return find_elements(*outline.elements, outline.is_array);
    if (!outline.nodes || outline.edges.empty()) return find_half(outline);
    if (outline.elements) out_.leave_out("the graph's elements", outline.elements->line);
    arrays_ = {*outline.nodes, outline.edges.front()};
    bool is_empty = true;
    bool is_found = false;
    for (const Place array : outline.edges) {
      const auto endpoints = endpoints_;
      BRAID_ASSIGN(const bool has_edges, find_endpoints(array, is_empty));
      if (is_found && has_edges) {
        return out_.error(array, "the graph has two arrays of edges",
                          "join them into one array, or remove one of them");
      }
      if (is_found) endpoints_ = endpoints;
      if (has_edges) arrays_[1] = array;
      if (!has_edges && !is_empty) out_.leave_out("an array of links without ends", array.line);
      is_found = is_found || has_edges;
    }
    return is_found || is_empty;
  }

  Status for_each(bool is_edge, Status (NodeLinkReader::*visit)(Element&)) {
    if (!has_array_[is_edge ? 1 : 0]) return Unit{};
    return read_node_link_rows(
        text_, arrays_[is_edge ? 1 : 0], out_, [&](Element& row) -> Result<bool> {
          row.is_edge = is_mixed_ ? has(row, endpoints_[0]) && has(row, endpoints_[1]) : is_edge;
          if (is_mixed_ && !group_of(row).empty()) row.is_edge = group_of(row) == "edges";
          if (row.is_edge == is_edge) BRAID_TRY((this->*visit)(row));
          return true;
        });
  }

  Status survey_node(Element& row) {
    if (node_count_ == 0 && !option_.empty() && option_ != kPosition) {
      keys_.push_back({option_});
    } else if (node_count_ == 0) {
      for (const std::string_view key : kIdKeys) {
        const std::string name = name_like(row, key);
        keys_.push_back({name.empty() ? std::string(key) : name});
      }
    }
    memory_.place = row.place;
    for (Key& key : keys_) {
      const Value value = take(row, key.name);
      std::string id = id_text(value);
      if (id.empty()) continue;
      BRAID_TRY(out_.reserve(memory_, id.size()));
      key.has_integers = key.has_integers || value.is<std::int64_t>();
      key.positions.try_emplace(std::move(id), node_count_);
    }
    ++node_count_;
    return Unit{};
  }

  std::optional<std::uint64_t> position_in(const std::string& text) const {
    std::uint64_t position = node_count_;
    if (is_plain_integer(text)) std::from_chars(text.data(), text.data() + text.size(), position);
    return position < node_count_ ? std::optional(position) : std::nullopt;
  }

  Status survey_edge(Element& row) {
    for (const std::string& name : endpoints_) {
      const Value value = take_endpoint(row, name);
      const std::string id = id_text(value);
      if (id.empty()) continue;
      const std::optional<std::uint64_t> position = position_in(id);
      ++endpoint_count_;
      if (position) ++position_count_;
      has_text_endpoints_ = has_text_endpoints_ || !value.is<std::int64_t>();
      for (Key& key : keys_) {
        const auto found = key.positions.find(id);
        if (found == key.positions.end()) continue;
        ++key.matches;
        if (found->second == position) ++key.agreements;
      }
    }
    return Unit{};
  }

  Status choose_reading() {
    if (node_count_ == 0) return Unit{};
    std::erase_if(keys_, [](const Key& key) { return key.positions.empty(); });
    if (keys_.empty() && !option_.empty() && option_ != kPosition) {
      return out_.error(arrays_[0], "<id_column> names a member that the nodes do not have"_refs,
                        "give a member of the nodes, or '#' for their positions",
                        ErrorCode::bad_request);
    }
    const auto unique =
        std::ranges::find(keys_, node_count_, [](const Key& key) { return key.positions.size(); });
    if (unique != keys_.end()) id_name_ = unique->name;
    is_by_position_ = option_ == kPosition || endpoint_count_ == 0;
    if (is_by_position_) return Unit{};
    const Key none;
    const Key& best = keys_.empty() ? none : *std::ranges::max_element(keys_, {}, &Key::matches);
    const bool may_be_positions = position_count_ == endpoint_count_ && !has_text_endpoints_ &&
                                  best.agreements < endpoint_count_;
    if (best.matches == 0) {
      is_by_position_ = position_count_ > 0;
    } else if (may_be_positions && option_.empty()) {
      is_by_position_ = best.matches < endpoint_count_ || !best.has_integers;
    }
    if (best.matches == 0 && !is_by_position_) {
      return out_.error(arrays_[1], "the endpoints of the edges match none of the nodes",
                        "name the member of the nodes that they refer to with <id_column>"_refs);
    }
    if (!is_by_position_) id_name_ = best.name;
    if (is_by_position_) {
      warn("positions in the array of nodes, from 0",
           best.matches > 0 ? "values of " + best.name : "values of a member",
           best.matches > 0 ? member_in_hint(best.name) : "MEMBER");
    } else if (may_be_positions && option_.empty()) {
      warn("values of " + best.name, "positions in the array of nodes", "'#'");
    } else if (&best != keys_.data() && keys_.front().matches > 0) {
      warn("values of " + best.name, "values of " + keys_.front().name,
           member_in_hint(keys_.front().name));
    }
    return Unit{};
  }

  static std::string member_in_hint(std::string_view name) {
    return '\'' + base::hint_name(name, "MEMBER") + '\'';
  }

  void warn(const std::string& reading, const std::string& other, const std::string& option) {
    out_.warn("endpoint_ids",
              fmt::format("the endpoints were read as {}; if they are {}, pass <id_column {}>"_refs,
                          reading, other, option),
              arrays_[1].line);
  }

  Status add_node(Element& row) {
    row.id = id_name_.empty() ? Value(static_cast<std::int64_t>(ids_.size())) : take(row, id_name_);
    if (is_by_position_) {
      BRAID_TRY(out_.reserve(memory_, id_text(row.id).size() + 2 * sizeof(Value), 0));
      ids_.push_back(row.id);
    }
    return out_.add(std::move(row));
  }

  Status add_edge(Element& row) {
    row.id = take(row, "id");
    row.from = take_endpoint(row, endpoints_[0]);
    row.to = take_endpoint(row, endpoints_[1]);
    for (Value* endpoint : {&row.from, &row.to}) {
      if (!is_by_position_ || endpoint->is_null()) continue;
      if (const auto position = position_in(id_text(*endpoint))) {
        *endpoint = ids_[*position];
        continue;
      }
      out_.reject(
          row, "no node has the position " + excerpt_of(id_text(*endpoint)),
          "count the nodes from 0, or name the member that identifies them with <id_column>"_refs);
    }
    // graphology marks the undirected edges of a mixed graph.
    const auto mark = std::ranges::find(row.attributes, "undirected", &Attribute::name);
    if (mark != row.attributes.end() && mark->value == Value(true)) row.is_directed = false;
    return out_.add(std::move(row));
  }

  std::shared_ptr<const env::Spool> text_;
  GraphBuilder& out_;
  std::string option_;
  /// Of the nodes and of the edges.
  std::array<Place, 2> arrays_;
  std::array<bool, 2> has_array_ = {true, true};
  bool is_mixed_ = false;
  std::array<std::string, 2> endpoints_;
  /// Owns the memory that is reserved for `keys_` and `ids_`.
  Element memory_;
  std::vector<Key> keys_;
  std::uint64_t node_count_ = 0;
  std::uint64_t endpoint_count_ = 0;
  /// The endpoints that are valid positions.
  std::uint64_t position_count_ = 0;
  bool has_text_endpoints_ = false;
  bool is_by_position_ = false;
  /// Empty: the id of a node is its position.
  std::string id_name_;
  std::vector<Value> ids_;
};

}  // namespace
}  // namespace graph

Result<std::unique_ptr<TableSet>> open_node_link(const std::shared_ptr<const env::Spool>& text,
                                                 const Input& input, load::Warnings& warnings) {
  graph::GraphBuilder builder(input, warnings);
  BRAID_ASSIGN(const bool is_graph, graph::NodeLinkReader(text, builder).run());
  if (!is_graph) return std::unique_ptr<TableSet>();
  return builder.finish(".json");
}

}  // namespace braid::tabular
