// SPDX-License-Identifier: Apache-2.0
// GraphML, with the conventions of APOC, TinkerPop and yEd.
#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "formats/input/tabular/graph/graphml_export.h"
#include "formats/input/tabular/graph/readers.h"
#include "formats/input/tabular/graph/xml_graph.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::graph {
namespace {

class GraphmlReader {
 public:
  GraphmlReader(load::ByteSource text, GraphBuilder& out)
      : file_(std::move(text), "graphml", out), export_(out), out_(out) {}

  Status run() {
    return file_.read_document([&](const XmlEvent& child) {
      if (child.name == "key") return read_key(child);
      return child.name == "graph" ? read_graph(child, {}, true) : leave_out(child);
    });
  }

 private:
  Status read_key(const XmlEvent& tag) {
    const Place place = place_of(tag);
    const std::string id(tag.attribute("id").value_or(""));
    const std::string scope(tag.attribute("for").value_or("all"));
    const auto list = tag.attribute("attr.list");
    Declaration declaration{
        std::string(tag.attribute("attr.name").value_or(tag.attribute("yfiles.type").value_or(id))),
        file_.type_named(list.value_or(tag.attribute("attr.type").value_or("string")), tag)};
    if (list) declaration.type.shape = columnar::Shape::list;
    BRAID_TRY(file_.read_children(tag, [&](const XmlEvent& child) -> Status {
      const bool is_default = child.name == "default";
      if (!is_default && child.name != "desc") return file_.leave_out(child);
      BRAID_ASSIGN(const std::string text, file_.xml().read_text());
      if (!is_default) export_.read_note(text, declaration);
      if (is_default && !base::trim(text).empty()) declaration.fallback = text;
      return Unit{};
    }));
    if (scope == "node" || scope == "all") BRAID_TRY(file_.declare(false, id, declaration, place));
    if (scope == "edge" || scope == "all") BRAID_TRY(file_.declare(true, id, declaration, place));
    key_names_[id] = declaration.name;
    Element owner{.place = place};
    return out_.reserve(owner, id.size() + declaration.name.size());
  }

  Status check_hyperedge(const XmlEvent& tag) {
    if (out_.input().options.skip_hyperedges) return leave_out(tag);
    return out_.error(place_of(tag),
                      "the graph has a hyperedge, but an edge can join only two nodes",
                      "pass <skip_hyperedges> to load the graph without its hyperedges"_refs,
                      ErrorCode::unsupported);
  }

  Status leave_out(const XmlEvent& tag) {
    const auto key = key_names_.find(std::string(tag.attribute("key").value_or("")));
    if (tag.name != "data" || key == key_names_.end()) return file_.leave_out(tag);
    out_.leave_out("the graph's " + key->second, tag.line);
    return Unit{};
  }

  Status read_graph(const XmlEvent& tag, const std::string& parent, bool is_directed) {
    if (const auto stated = tag.attribute("edgedefault")) {
      BRAID_ASSIGN(is_directed, file_.is_directed(*stated, tag));
    }
    return file_.read_children(tag, [&](const XmlEvent& child) {
      if (child.name == "node" || child.name == "edge")
        return read_element(child, parent, is_directed);
      if (child.name == "hyperedge") return check_hyperedge(child);
      return child.name == "key" ? read_key(child) : leave_out(child);
    });
  }

  Status read_element(const XmlEvent& tag, const std::string& parent, bool is_directed) {
    Element element{.is_directed = is_directed};
    std::string labels;
    const auto read_attribute = [&](const std::string& name, const std::string& value) -> Status {
      if (element.is_edge && name == "directed") {
        BRAID_ASSIGN(element.is_directed, file_.is_directed(value, tag));
      } else if (name == (element.is_edge ? "label" : "labels")) {
        labels = value;
      } else {
        return set_own(element, name, value);
      }
      return Unit{};
    };
    BRAID_TRY(file_.begin(tag, element, read_attribute));
    if (!element.is_edge && !parent.empty()) {
      BRAID_TRY(set_own(element, "parent", parent));
      out_.warn("nested_graphs", "nested nodes were loaded with the id of their parent", tag.line,
                element.attributes.back().name);
    }
    BRAID_TRY(file_.read_children(tag, [&](const XmlEvent& child) -> Status {
      if (child.name == "data") return read_data(child, element);
      if (child.name == "graph") return read_graph(child, id_text(element.id), is_directed);
      if (child.name != "desc") return file_.leave_out(child);
      BRAID_ASSIGN(const std::string text, file_.xml().read_text());
      return set_own(element, "description", text);
    }));
    BRAID_TRY(file_.apply_defaults(element));
    BRAID_TRY(take_labels(element, std::move(labels)));
    if (export_.is_recognised()) BRAID_TRY(export_.restore(element));
    return out_.add(std::move(element));
  }

  /// `labels`: those in the tag, which APOC repeats as data.
  Status take_labels(Element& element, std::string labels) {
    std::string_view separator = ":";
    const auto states_labels = [&](const Attribute& attribute) {
      const auto* const text = attribute.value.as<std::string>();
      if (text == nullptr || (!labels.empty() && *text != labels)) return false;
      if (attribute.name == "@type") return true;
      if (export_.is_recognised()) return false;
      if (element.is_edge)
        return attribute.name == "labelE" || (attribute.name == "label" && !labels.empty());
      return attribute.name == "labelV" || (attribute.name == "labels" && text->starts_with(':'));
    };
    const auto stated = std::ranges::find_if(element.attributes, states_labels);
    if (stated != element.attributes.end()) {
      if (stated->name == "labelV") separator = "::";
      labels = id_text(stated->value);
      element.attributes.erase(stated);
    }
    for (std::string_view rest = labels; !rest.empty();) {
      const std::string_view label = element.is_edge ? rest : rest.substr(0, rest.find(separator));
      BRAID_TRY(out_.reserve(element, label.size()));
      element.labels.emplace_back(label);
      rest.remove_prefix(std::min(label.size() + separator.size(), rest.size()));
    }
    return Unit{};
  }

  Status set_own(Element& element, const std::string& name, std::string_view text,
                 const columnar::PropertyType& type = {}) {
    return out_.set(element, file_.own_name(element, name), text, type);
  }

  Status read_data(const XmlEvent& tag, Element& element) {
    const Place place = place_of(tag);
    const std::size_t depth = tag.depth;
    BRAID_ASSIGN(const Declaration* const key,
                 file_.declaration_of(element.is_edge, tag.attribute("key").value_or(""), place));
    std::string text;
    bool has_markup = false;
    bool has_position = false;
    for (;;) {
      BRAID_ASSIGN(const XmlEvent* const event, file_.xml().next());
      if (event->kind >= XmlEvent::Kind::kEnd && event->depth <= depth) break;
      BRAID_TRY(out_.reserve(element, event->text.size(), 0));
      text += event->text;
      if (event->kind != XmlEvent::Kind::kStart) continue;
      has_markup = true;
      BRAID_TRY(read_drawing(*event, element, has_position));
    }
    if (has_markup) out_.leave_out("the markup in " + key->name, place.line);
    if (has_markup && base::trim(text).empty()) return Unit{};
    return out_.set(element, key->name, text, key->type);
  }

  /// Takes the labels and the position from yEd's markup.
  Status read_drawing(const XmlEvent& tag, Element& element, bool& has_position) {
    if (tag.name == "Geometry" && !std::exchange(has_position, true)) {
      for (const char* axis : {"x", "y"}) {
        BRAID_TRY(set_own(element, axis, tag.attribute(axis).value_or(""),
                          type_of_kind(columnar::ScalarKind::f64)));
      }
    }
    if (const auto text = tag.attribute("Text"); text && tag.name == "Label")
      return set_own(element, "label", *text);
    if (!is_one_of(tag.name, {"NodeLabel", "EdgeLabel", "Label.Text"})) return Unit{};
    BRAID_ASSIGN(std::string label, file_.xml().read_text());
    label.erase(label.find_last_not_of(" \t\r\n") + 1);  // the indentation of its children
    return label.empty() ? Status(Unit{}) : set_own(element, "label", label);
  }

  XmlGraph file_;
  GraphmlExport export_;
  GraphBuilder& out_;
  std::map<std::string, std::string> key_names_;
};

}  // namespace

Status read_graphml(load::ByteSource text, GraphBuilder& out) {
  return GraphmlReader(std::move(text), out).run();
}

}  // namespace braid::tabular::graph
