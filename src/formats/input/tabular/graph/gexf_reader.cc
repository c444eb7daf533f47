// SPDX-License-Identifier: Apache-2.0
// GEXF 1.0 to 1.3.
#include <utility>

#include "base/util/ascii.h"
#include "base/value/document.h"
#include "formats/input/tabular/graph/readers.h"
#include "formats/input/tabular/graph/xml_graph.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::graph {
namespace {

class GexfReader {
 public:
  GexfReader(load::ByteSource text, GraphBuilder& out)
      : file_(std::move(text), "gexf", out), out_(out) {}

  Status run() {
    BRAID_TRY(file_.read_document([&](const XmlEvent& child) -> Status {
      if (child.name == "meta") return Unit{};
      return child.name == "graph" ? read_graph(child) : file_.leave_out(child);
    }));
    out_.traits().weight_name = file_.own_name({.is_edge = true}, "weight");
    return Unit{};
  }

 private:
  using Kind = columnar::ScalarKind;
  /// The attributes of one element that collect several values.
  using Lists = std::map<std::string, Value::List>;

  static bool is_time(std::string_view name) {
    return is_one_of(name, {"start", "end", "startopen", "endopen", "timestamp"});
  }

  Status read_graph(const XmlEvent& tag) {
    BRAID_ASSIGN(is_directed_,
                 file_.is_directed(tag.attribute("defaultedgetype").value_or("undirected"), tag));
    time_format_ = match_key(tag.attribute("timeformat").value_or(""));
    for (const auto& [name, value] : tag.attributes) {
      if ((is_time(name) || name == "name" || name == "timezone") && !value.empty())
        out_.leave_out("the graph's " + name, tag.line);
    }
    return file_.read_children(tag, [&](const XmlEvent& child) {
      return child.name == "attributes" ? read_declarations(child) : read_elements(child, {});
    });
  }

  Status read_declarations(const XmlEvent& tag) {
    const std::string scope = match_key(tag.attribute("class").value_or("node"));
    if (scope != "node" && scope != "edge") return file_.leave_out(tag);
    return file_.read_children(tag, [&](const XmlEvent& child) -> Status {
      if (child.name != "attribute") return file_.leave_out(child);
      const Place place = place_of(child);
      const std::string id(child.attribute("id").value_or(""));
      Declaration declaration{std::string(child.attribute("title").value_or(id)),
                              file_.type_named(child.attribute("type").value_or("string"), child)};
      BRAID_TRY(file_.read_children(child, [&](const XmlEvent& part) -> Status {
        if (part.name != "default") return file_.leave_out(part);
        BRAID_ASSIGN(declaration.fallback, file_.xml().read_text());
        return Unit{};
      }));
      return file_.declare(scope == "edge", id, declaration, place);
    });
  }

  Status read_elements(const XmlEvent& tag, const std::string& parent) {
    if (tag.name == "node" || tag.name == "edge") return read_element(tag, parent);
    if (tag.name != "nodes" && tag.name != "edges") return file_.leave_out(tag);
    return file_.read_children(tag,
                               [&](const XmlEvent& child) { return read_elements(child, parent); });
  }

  /// Of a value that GEXF itself defines. Dates stay text: files write them in many precisions.
  columnar::PropertyType own_type(std::string_view name, std::string_view text) const {
    if (is_one_of(name, {"weight", "x", "y", "z", "a", "alpha", "size", "thickness"}))
      return type_of_kind(Kind::f64);
    if (is_one_of(name, {"r", "g", "b"})) return type_of_kind(Kind::json);
    if (!is_time(name) || time_format_.starts_with("date") || !looks_like_number(text)) return {};
    const bool is_integer = is_one_of(time_format_, {"integer", "long"}) && base::is_digits(text);
    return type_of_kind(is_integer ? Kind::i64 : Kind::f64);
  }

  Status set_own(Element& element, const std::string& name, std::string_view text) {
    return out_.set(element, file_.own_name(element, name), text, own_type(name, text));
  }

  Status read_element(const XmlEvent& tag, const std::string& parent) {
    Element element{.is_directed = is_directed_};
    const auto read_attribute = [&](const std::string& name, const std::string& value) -> Status {
      if (element.is_edge && name == "type") {
        // Some programs write a type of their own here.
        if (const Result<bool> is_directed = file_.is_directed(value, tag)) {
          element.is_directed = *is_directed;
          return Unit{};
        }
      }
      return set_own(element, name == "pid" ? "parent" : name, value);
    };
    BRAID_TRY(file_.begin(tag, element, read_attribute));
    if (!element.is_edge && !parent.empty()) {
      BRAID_TRY(set_own(element, "parent", parent));
      out_.warn("nested_graphs", "nested nodes were loaded with the id of their parent", tag.line,
                element.attributes.back().name);
    }
    Lists lists;
    BRAID_TRY(file_.read_children(
        tag, [&](const XmlEvent& child) { return read_part(child, element, lists); }));
    for (auto& [name, list] : lists) element.attributes.push_back({name, std::move(list)});
    BRAID_TRY(file_.apply_defaults(element));
    return out_.add(std::move(element));
  }

  Status read_part(const XmlEvent& tag, Element& element, Lists& lists) {
    if (is_one_of(tag.name, {"attvalues", "spells", "slices", "parents"})) {
      return file_.read_children(
          tag, [&](const XmlEvent& child) { return read_part(child, element, lists); });
    }
    if (tag.name == "attvalue") {
      BRAID_TRY(read_value(tag, element, lists));
    } else if (tag.name == "parent") {
      BRAID_ASSIGN(lists[file_.own_name(element, "parents")].emplace_back(),
                   out_.parse(element, "parents", tag.attribute("for").value_or(""), {}));
    } else if (tag.name == "spell" || tag.name == "slice") {
      BRAID_ASSIGN(lists[file_.own_name(element, "spells")].emplace_back(),
                   object_of(tag, element, {"spells"}));
    } else if (is_one_of(tag.name, {"position", "color", "size", "thickness", "shape"})) {
      BRAID_TRY(read_drawing(tag, element, lists));
    } else {
      return read_elements(tag, id_text(element.id));
    }
    return file_.read_children(tag, [&](const XmlEvent& child) { return file_.leave_out(child); });
  }

  static bool has_time(const XmlEvent& tag) {
    for (const auto& [name, value] : tag.attributes) {
      if (is_time(name)) return true;
    }
    return false;
  }

  /// The attributes of a tag. `declaration` describes the one that is called "value".
  Result<Value> object_of(const XmlEvent& tag, Element& element, const Declaration& declaration) {
    BRAID_TRY(out_.reserve(element, 0));
    Value::Object object;
    for (const auto& [name, text] : tag.attributes) {
      if (name == "for" || name == "id" || name.starts_with("xmlns")) continue;
      object.names.push_back(name);
      BRAID_ASSIGN(object.values.emplace_back(),
                   out_.parse(element, declaration.name, text,
                              name == "value" ? declaration.type : own_type(name, text)));
    }
    columnar::sort_members(object);
    return Value(std::move(object));
  }

  Status add_timed(const XmlEvent& tag, Element& element, const Declaration& declaration,
                   Lists& lists) {
    out_.warn("dynamic_values",
              "values that change over time were loaded as lists of objects, each with a value "
              "and its times",
              tag.line);
    BRAID_ASSIGN(lists[declaration.name].emplace_back(), object_of(tag, element, declaration));
    return Unit{};
  }

  Status read_value(const XmlEvent& tag, Element& element, Lists& lists) {
    auto id = tag.attribute("for");
    if (!id) id = tag.attribute("id");
    BRAID_ASSIGN(const Declaration* const declaration,
                 file_.declaration_of(element.is_edge, id.value_or(""), place_of(tag)));
    if (has_time(tag)) return add_timed(tag, element, *declaration, lists);
    const auto text = tag.attribute("value");
    if (!text) return file_.leave_out(tag);
    return out_.set(element, declaration->name, *text, declaration->type);
  }

  Status read_drawing(const XmlEvent& tag, Element& element, Lists& lists) {
    const Declaration declaration{file_.own_name(element, tag.name), own_type(tag.name, "")};
    if (has_time(tag)) return add_timed(tag, element, declaration, lists);
    if (tag.name == "color") {
      BRAID_ASSIGN(Value color, object_of(tag, element, declaration));
      element.attributes.push_back({declaration.name, std::move(color)});
      return Unit{};
    }
    for (const auto& [name, text] : tag.attributes) {
      if (!name.starts_with("xmlns"))
        BRAID_TRY(set_own(element, name == "value" ? tag.name : name, text));
    }
    return Unit{};
  }

  XmlGraph file_;
  GraphBuilder& out_;
  bool is_directed_ = false;
  std::string time_format_;
};

}  // namespace

Status read_gexf(load::ByteSource text, GraphBuilder& out) {
  return GexfReader(std::move(text), out).run();
}

}  // namespace braid::tabular::graph
