// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/graph/xml_graph.h"

#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular::graph {

XmlGraph::XmlGraph(load::ByteSource text, std::string root, GraphBuilder& out)
    : xml_(std::move(text), out.input().name,
           {std::min<std::uint64_t>(out.input().record_bytes_max, out.input().memory_bytes), true}),
      root_(std::move(root)),
      out_(out) {}

Status XmlGraph::read_document(const Visit& visit) {
  BRAID_ASSIGN(const XmlEvent* const root, xml_.next());
  if (root->name != root_) {
    return out_.error(place_of(*root),
                      "the root element is <" + excerpt_of(root->name) + ">, not <" + root_ + '>',
                      "check the file, or name its format with <input_format>"_refs);
  }
  std::uint64_t graphs = 0;
  BRAID_TRY(read_children(*root, [&](const XmlEvent& child) {
    if (child.name == "graph" && ++graphs == 2)
      out_.warn("several_graphs", "the graphs of the file were loaded as one", child.line);
    return visit(child);
  }));
  BRAID_TRY(xml_.next_child(0));
  if (graphs > 0) return Unit{};
  return xml_.error("the file has no <graph>").with("remedy", "put the nodes and edges into one");
}

Status XmlGraph::read_children(const XmlEvent& parent, const Visit& visit) {
  for (const std::size_t depth = parent.depth;;) {
    BRAID_ASSIGN(const XmlEvent* const event, xml_.next());
    if (event->kind >= XmlEvent::Kind::kEnd && event->depth <= depth) return Unit{};
    if (event->depth == depth && !base::trim(event->text).empty())
      out_.leave_out("text between elements", event->line);
    if (event->kind == XmlEvent::Kind::kStart && event->depth == depth + 1)
      BRAID_TRY(visit(*event));
  }
}

Status XmlGraph::leave_out(const XmlEvent& tag) {
  out_.leave_out('<' + tag.name + '>', tag.line);
  return Unit{};
}

columnar::PropertyType XmlGraph::type_named(std::string_view name, const XmlEvent& tag) {
  using columnar::ScalarKind;
  const bool is_list = name.starts_with("list");
  const auto is = [&](std::initializer_list<std::string_view> names) {
    return base::is_one_of(name.substr(is_list ? 4 : 0), names);
  };
  if (is({"int", "integer", "long", "short", "byte"}))
    return type_of_kind(ScalarKind::i64, is_list);
  if (is({"float", "double", "real", "bigdecimal"})) return type_of_kind(ScalarKind::f64, is_list);
  if (is({"boolean", "bool"})) return type_of_kind(ScalarKind::boolean, is_list);
  if (is({"string", "char", "character", "anyURI"}))
    return type_of_kind(ScalarKind::string, is_list);
  out_.warn("attribute_type",
            "values of unsupported types, such as \"" + excerpt_of(name) +
                "\", were read as strings; set a type as in <rename 'NAME=NAME:long'>"_refs,
            tag.line);
  return {};
}

Result<bool> XmlGraph::is_directed(std::string_view value, const XmlEvent& tag) const {
  if (base::is_one_of(value, {"directed", "true", "1", "dir"})) return true;
  if (base::is_one_of(value, {"undirected", "false", "0", "mutual", "sim", "dou"})) return false;
  return out_.error(place_of(tag), "unknown direction \"" + excerpt_of(value) + '"',
                    "write directed or undirected");
}

Status XmlGraph::declare(bool is_edge, const std::string& id, const Declaration& declaration,
                         Place place) {
  Scope& scope = scopes_[is_edge ? 1 : 0];
  const auto [entry, is_new] = scope.by_id.try_emplace(id, declaration);
  const Declaration& held = entry->second;
  if (held.name != declaration.name || held.type != declaration.type ||
      held.fallback != declaration.fallback || (is_new && held.fallback && scope.has_elements)) {
    return out_.error(
        place, "the attribute \"" + excerpt_of(id) + "\" is declared twice, or after its use",
        "declare each attribute once, before the nodes and edges");
  }
  if (!is_new) return Unit{};
  scope.names.insert(held.name);
  if (held.fallback) scope.with_default.push_back(&held);
  Element owner{.place = place};
  return out_.reserve(owner, id.size() + 2 * held.name.size() + held.fallback.value_or("").size(),
                      2);
}

Result<const Declaration*> XmlGraph::declaration_of(bool is_edge, std::string_view id,
                                                    Place place) {
  const auto& own = scopes_[is_edge ? 1 : 0].by_id;
  if (const auto found = own.find(id); found != own.end()) return &found->second;
  const auto& other = scopes_[is_edge ? 0 : 1].by_id;
  Declaration declaration{std::string(id)};
  // GraphML has one set of ids for both.
  if (const auto found = other.find(id); found != other.end() && root_ == "graphml") {
    declaration = {found->second.name, found->second.type};
  } else {
    out_.warn("undeclared_attribute",
              "attributes without a declaration, such as \"" + excerpt_of(id) +
                  "\", were read as strings",
              place.line);
  }
  BRAID_TRY(declare(is_edge, std::string(id), declaration, place));
  return &own.find(id)->second;
}

std::string XmlGraph::own_name(const Element& element, const std::string& name) const {
  return scopes_[element.is_edge ? 1 : 0].names.contains(name) ? root_ + '_' + name : name;
}

Status XmlGraph::begin(const XmlEvent& tag, Element& element,
                       const std::function<Status(const std::string&, const std::string&)>& other) {
  element.is_edge = tag.name == "edge";
  element.place = place_of(tag);
  scopes_[element.is_edge ? 1 : 0].has_elements = true;
  for (const auto& [name, value] : tag.attributes) {
    BRAID_TRY(out_.reserve(element, value.size()));
    if (name == "id") {
      element.id = value;
    } else if (element.is_edge && (name == "source" || name == "target")) {
      (name == "source" ? element.from : element.to) = value;
    } else if (!name.starts_with("xmlns") && !name.starts_with("parse.")) {
      BRAID_TRY(other(name, value));
    }
  }
  return Unit{};
}

Status XmlGraph::apply_defaults(Element& element) {
  const auto& declarations = scopes_[element.is_edge ? 1 : 0].with_default;
  if (declarations.empty()) return Unit{};
  std::set<std::string> given;
  for (const Attribute& attribute : element.attributes) given.insert(attribute.name);
  for (const Declaration* each : declarations) {
    if (given.insert(each->name).second)
      BRAID_TRY(out_.set(element, each->name, *each->fallback, each->type));
  }
  return Unit{};
}

}  // namespace braid::tabular::graph
