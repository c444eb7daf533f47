// SPDX-License-Identifier: Apache-2.0
// What GraphML and GEXF share: a tree of elements, and attributes that are declared before use.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/graph/graph_builder.h"
#include "formats/input/tabular/xml_reader.h"

namespace braid::tabular::graph {

struct Declaration {
  std::string name;
  columnar::PropertyType type = {};
  std::optional<std::string> fallback = {};
};

inline Place place_of(const XmlEvent& event) { return {event.line, event.byte}; }

class XmlGraph {
 public:
  using Visit = std::function<Status(const XmlEvent&)>;

  /// `root`: the name of the root element.
  XmlGraph(load::ByteSource text, std::string root, GraphBuilder& out);

  XmlReader& xml() { return xml_; }
  /// Visits the children of the root, and checks the rest of the file.
  Status read_document(const Visit& visit);
  /// Requires: `parent` is the latest event.
  Status read_children(const XmlEvent& parent, const Visit& visit);
  /// Reports an element that is not loaded.
  Status leave_out(const XmlEvent& tag);

  /// For a name such as "int" or "liststring". An unknown type is String, with a warning.
  columnar::PropertyType type_named(std::string_view name, const XmlEvent& tag);
  /// Whether a value such as "undirected" or "true" means a directed edge.
  Result<bool> is_directed(std::string_view value, const XmlEvent& tag) const;
  Status declare(bool is_edge, const std::string& id, const Declaration& declaration, Place place);
  /// An id without a declaration is the name of a string attribute.
  Result<const Declaration*> declaration_of(bool is_edge, std::string_view id, Place place);
  /// The name for a value that the format itself defines. It yields to a declared attribute.
  std::string own_name(const Element& element, const std::string& name) const;
  /// A node or edge with the id and the endpoints in its tag. `other` gets the rest of the tag.
  Status begin(const XmlEvent& tag, Element& element,
               const std::function<Status(const std::string&, const std::string&)>& other);
  Status apply_defaults(Element& element);

 private:
  /// Of the nodes, or of the edges.
  struct Scope {
    std::map<std::string, Declaration, std::less<>> by_id;
    std::set<std::string> names;
    std::vector<const Declaration*> with_default;
    bool has_elements = false;
  };

  XmlReader xml_;
  std::string root_;
  GraphBuilder& out_;
  std::array<Scope, 2> scopes_;
};

}  // namespace braid::tabular::graph
