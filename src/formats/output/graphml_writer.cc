// SPDX-License-Identifier: Apache-2.0
// GraphML declares all attributes before the first node, so the rows are scanned twice.
#include <algorithm>
#include <map>
#include <tuple>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "base/util/percent.h"
#include "base/util/references.h"
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "formats/output/buffered_sink.h"
#include "formats/output/field_text.h"
#include "formats/output/writers.h"
#include "storage/schema/load_declaration.h"
#include "storage/table/schemaless_row.h"

namespace braid::output {
namespace {

/// The length of the first character if XML 1.0 cannot hold it, otherwise 0.
std::size_t non_xml_bytes(std::string_view text) {
  const char c = text.front();
  if (c == '\xEF') return text.starts_with("\uFFFE") || text.starts_with("\uFFFF") ? 3 : 0;
  return static_cast<unsigned char>(c) < 0x20 && c != '\t' && c != '\n' && c != '\r' ? 1 : 0;
}

/// Percent-encodes what XML cannot hold, so that different names stay different.
std::string percent_encoded(std::string_view name) {
  std::size_t at = 0;
  std::size_t encoded_end = 0;
  return base::percent_encode_if(name, [&](char c) {
    encoded_end = std::max(encoded_end, at + (c == '%' ? 1 : non_xml_bytes(name.substr(at))));
    return at++ < encoded_end;
  });
}

std::string_view graphml_type(const Value& value) {
  if (value.is<bool>()) return "boolean";
  if (value.is<float>() || value.is<double>()) return "double";
  if (const auto* const number = value.as<std::uint64_t>())
    return std::in_range<std::int64_t>(*number) ? "long" : "string";
  const bool is_integer =
      value.is<std::int32_t>() || value.is<std::uint32_t>() || value.is<std::int64_t>();
  return is_integer ? "long" : "string";
}

bool is_xml_text(std::string_view text) {
  while (!text.empty() && non_xml_bytes(text) == 0) text.remove_prefix(1);
  return text.empty();
}

struct GraphmlAttribute {
  std::string name;
  std::string text;
  std::string_view type = "string";
  /// What a load needs besides `type`, such as "Date". It is the description of the key.
  std::string note = {};
  /// Of a property.
  const Value* value = nullptr;
};

GraphmlAttribute typed_attribute(const ExportTable& rows, const schema::Property& property,
                                 const Value& value) {
  columnar::PropertyType type = property.type;
  if (type.kind == columnar::ScalarKind::json)
    return {property.name, rows.json_text(value), "string", "Json", &value};
  type.nullable = false;
  std::string note = type.shape == columnar::Shape::enumeration ? "" : columnar::to_string(type);
  if (note == "String" || note == "Bool" || note == "I64" || note == "F64") note.clear();
  return {property.name, field_text(value, {.blob_prefix = true}), graphml_type(value),
          std::move(note), &value};
}

GraphmlAttribute schemaless_attribute(const std::string& name, const Value& value) {
  const char* note = "";
  if (value.is<Date>()) note = "Date";
  if (value.is<DateTime>()) note = "DateTime";
  if (value.is<Blob>()) note = "Blob";
  if (value.is<std::uint64_t>()) note = "U64";
  if (value.is<Value::List>() || value.is<Value::Object>()) note = "Json";
  return {name.starts_with('@') ? "@" + name : name, field_text(value, {.blob_prefix = true}),
          graphml_type(value), note, &value};
}

/// The labels and the properties as extended JSON.
std::string exact_text(const std::vector<std::string>& labels,
                       const std::vector<GraphmlAttribute>& attributes) {
  std::string json = R"({"@type":)";
  columnar::append_json_array(json, labels, columnar::append_json_string);
  for (const GraphmlAttribute& attribute : attributes) {
    if (attribute.value == nullptr) continue;
    json += ',';
    columnar::append_json_string(json, attribute.name);
    json += ':';
    const Result<Value> document = columnar::canonical_document(*attribute.value);
    columnar::append_extended_json(json, document ? *document : *attribute.value);
  }
  return percent_encoded(json + '}');
}

/// Ends with `@exact` if a load could not restore the row from the other attributes.
std::vector<GraphmlAttribute> graphml_attributes(const ExportTable& rows,
                                                 const table::RowImage& row) {
  const schema::RecordType& type = rows.type();
  std::vector<GraphmlAttribute> attributes = {{"@type", table::shown_type_name(type, row), "string",
                                               type.is_schemaless ? "schemaless" : "typed"}};
  std::vector<std::string> labels = {type.name};
  bool is_exact = true;
  if (type.is_schemaless) {
    labels = table::labels_or_type(row);
    for (const std::string& label : labels)
      is_exact = is_exact && (rows.is_edge() || label.find(':') == std::string::npos);
    const auto& [names, values] = table::schemaless_properties(row);
    for (std::size_t i = 0; i < names.size(); ++i) {
      const auto& added = attributes.emplace_back(schemaless_attribute(names[i], values[i]));
      is_exact = is_exact && values[i].tag() == Value::Tag::kNone &&
                 (added.note != "Json" || added.text == rows.json_text(values[i]));
    }
  } else {
    for (std::size_t i = 0; i < row.values.size(); ++i) {
      if (!row.values[i].is_null())
        attributes.push_back(typed_attribute(rows, type.properties[i], row.values[i]));
    }
  }
  for (const GraphmlAttribute& attribute : attributes)
    is_exact = is_exact && is_xml_text(attribute.name) && is_xml_text(attribute.text);
  if (!is_exact) attributes.push_back({"@exact", exact_text(labels, attributes)});
  return attributes;
}

class GraphmlWriter {
 public:
  GraphmlWriter(const table::Image& image, const ExportOptions& options, const ExportSink& sink)
      : image_(image), types_(options.types), is_lossy_(options.lossy), out_(sink) {}

  Status write() {
    BRAID_ASSIGN(tables_, ExportTable::select(image_, {types_}));
    if (!types_.empty()) BRAID_TRY(select_endpoints());
    BRAID_TRY(
        out_.append("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
                    "<graphml xmlns=\"http://graphml.graphdrawing.org/xmlns\">\n"));
    BRAID_TRY(write_rows(&GraphmlWriter::append_new_keys));
    BRAID_TRY(out_.append(fmt::format("<graph edgedefault=\"{}directed\">\n",
                                      is_undirected_.value_or(false) ? "un" : "")));
    BRAID_TRY(write_rows(&GraphmlWriter::append_element));
    BRAID_TRY(out_.append("</graph>\n</graphml>\n"));
    return out_.flush();
  }

 private:
  struct Element {
    const ExportTable& rows;
    const table::RowImage& row;
    const schema::EdgeType* edge;
  };

  static std::string node_id(const schema::RecordType& type, std::string_view id) {
    return type.is_schemaless ? percent_encoded(id) : type.name + ":" + percent_encoded(id);
  }

  /// Collects the endpoints of the selected edges, and adds all node types to tables_.
  Status select_endpoints() {
    const schema::Schema& schema = image_.schema();
    std::vector<ExportTable> tables;
    for (const schema::NodeType& type : schema.node_types())
      tables.emplace_back(image_, type, std::vector<std::string>());
    for (const ExportTable& rows : tables_) {
      if (!rows.is_edge()) continue;
      tables.push_back(rows);
      BRAID_TRY(rows.scan_stored([&](const table::RowImage& row, const schema::EdgeType* edge) {
        endpoints_.insert(node_id(schema.from_type(*edge), row.src));
        endpoints_.insert(node_id(schema.to_type(*edge), row.dst));
        return Status(Unit{});
      }));
    }
    if (!endpoints_.empty()) tables_ = std::move(tables);
    return Unit{};
  }

  bool is_selected_node(const schema::RecordType& type, const table::RowImage& row) const {
    if (endpoints_.empty() || endpoints_.contains(node_id(type, row.id))) return true;
    return type.is_schemaless ? table::has_label_or_type(row, types_)
                              : std::ranges::count(types_, type.name) > 0;
  }

  Status write_rows(Status (GraphmlWriter::*append)(const Element&)) {
    for (const ExportTable& rows : tables_) {
      BRAID_TRY(
          rows.scan_stored([&](const table::RowImage& row, const schema::EdgeType* edge) -> Status {
            text_.clear();
            if (edge != nullptr || is_selected_node(rows.type(), row))
              BRAID_TRY((this->*append)({rows, row, edge}));
            return out_.append(text_);
          }));
    }
    return Unit{};
  }

  Status append_new_keys(const Element& element) {
    const bool is_edge = element.edge != nullptr;
    if (is_edge && is_undirected_.value_or(true)) {
      is_undirected_ = schema::is_undirected(
          image_.schema(), table::shown_type_name(element.rows.type(), element.row));
    }
    for (const GraphmlAttribute& each : graphml_attributes(element.rows, element.row)) {
      if (!is_lossy_ && !(is_xml_text(each.name) && is_xml_text(each.text))) {
        return Error(ErrorCode::unsupported,
                     "GraphML cannot hold a control character in this row, so it would be replaced")
            .with("type", table::shown_type_name(element.rows.type(), element.row))
            .with("id", element.row.id)
            .with("field", each.name)
            .with("remedy",
                  "export JSON Lines, or pass <lossy> to write U+FFFD for such characters"_refs);
      }
      const std::size_t number = keys_.size();
      if (!keys_.try_emplace({is_edge, each.name, each.type, each.note}, number).second) continue;
      text_ += fmt::format(R"(<key id="d{}" for="{}")", number, is_edge ? "edge" : "node");
      append_xml_attribute("attr.name", each.name);
      append_xml_attribute("attr.type", each.type);
      text_ += each.note.empty() ? "/>\n" : "><desc>braid:" + each.note + "</desc></key>\n";
    }
    return Unit{};
  }

  Status append_element(const Element& element) {
    const schema::EdgeType* const edge = element.edge;
    if (edge == nullptr) {
      text_ += "<node";
      append_xml_attribute("id", node_id(element.rows.type(), element.row.id));
    } else {
      const schema::NodeType& from = image_.schema().from_type(*edge);
      const schema::NodeType& to = image_.schema().to_type(*edge);
      const std::string pair = from.name + ":" + to.name + ":";
      std::string id = percent_encoded(element.row.id);
      // A load removes this prefix from every id that has it.
      if (edge->table_count > 1 || (!edge->is_schemaless && id.starts_with(pair)))
        id.insert(0, pair);
      text_ += "<edge";
      append_xml_attribute("id", edge->name + ":" + id);
      append_xml_attribute("source", node_id(from, element.row.src));
      append_xml_attribute("target", node_id(to, element.row.dst));
    }
    text_ += '>';
    for (const GraphmlAttribute& each : graphml_attributes(element.rows, element.row)) {
      text_ += fmt::format(R"(<data key="d{}">)",
                           keys_.at({edge != nullptr, each.name, each.type, each.note}));
      append_escaped(each.text);
      text_ += "</data>";
    }
    text_ += edge == nullptr ? "</node>\n" : "</edge>\n";
    return Unit{};
  }

  void append_xml_attribute(std::string_view name, std::string_view value) {
    text_.append(" ").append(name).append("=\"");
    append_escaped(value);
    text_ += '"';
  }

  void append_escaped(std::string_view text) {
    for (std::size_t i = 0; i < text.size(); ++i) {
      if (const std::size_t bytes = non_xml_bytes(text.substr(i)); bytes > 0) {
        text_ += "\uFFFD";
        i += bytes - 1;
        continue;
      }
      switch (text[i]) {
        case '&': text_ += "&amp;"; break;
        case '<': text_ += "&lt;"; break;
        case '>': text_ += "&gt;"; break;
        case '"': text_ += "&quot;"; break;
        // XML parsers normalise literal white space.
        case '\t': text_ += "&#9;"; break;
        case '\n': text_ += "&#10;"; break;
        case '\r': text_ += "&#13;"; break;
        default: text_ += text[i];
      }
    }
  }

  const table::Image& image_;
  const std::vector<std::string>& types_;
  bool is_lossy_;
  /// Whether the plan has the types of all edges as undirected. It is unset without an edge.
  std::optional<bool> is_undirected_;
  BufferedSink out_;
  std::vector<ExportTable> tables_;
  std::unordered_set<std::string> endpoints_;
  /// The number of each key, by whether it is for edges, its name, its type and its note.
  std::map<std::tuple<bool, std::string, std::string_view, std::string>, std::size_t> keys_;
  std::string text_;
};

}  // namespace

Status write_graphml(const table::Image& image, const ExportOptions& options,
                     const ExportSink& sink) {
  return GraphmlWriter(image, options, sink).write();
}

}  // namespace braid::output
