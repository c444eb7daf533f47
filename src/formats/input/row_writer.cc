// SPDX-License-Identifier: Apache-2.0
#include "formats/input/row_writer.h"

#include "base/util/assert.h"
#include "base/value/document_text.h"
#include "base/value/value_text.h"
#include "formats/input/omnigraph_id.h"
#include "storage/schema/schemaless.h"

namespace braid::load {
namespace {

void append_schemaless_data(std::string& out, std::string_view id, const Value& properties) {
  out += ",\"id\":";
  columnar::append_json_string(out, id);
  out += ",\"data\":";
  if (const auto* object = properties.as<Value::Object>()) {
    columnar::append_json_object(out, object->names, object->values,
                                 columnar::append_extended_json);
  } else {
    out += "{}";
  }
  out += "}\n";
}

/// `,"data":{…}` and the end of the record.
void append_data(std::string& out, const schema::RecordType& type, std::string_view id,
                 std::span<const Value> values, bool needs_id = false) {
  BRAID_ASSERT(values.size() == type.properties.size());
  if (type.is_schemaless)
    return append_schemaless_data(out, id, values[schema::kPropertiesProperty]);
  std::string_view before = ",\"data\":{";
  const auto member = [&](std::string_view name) {
    out += before;
    before = ",";
    columnar::append_json_string(out, name);
    out += ':';
  };
  if (needs_id || !type.is_keyed()) {
    BRAID_ASSERT(!id.empty());
    member(type.property_index("id") ? "@id" : "id");
    columnar::append_json_string(out, id);
  }
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (values[i].is_null()) continue;  // J6: what is left out is read as null
    member(type.properties[i].name);
    if (type.properties[i].type.kind == columnar::ScalarKind::json) {
      columnar::append_plain_json(out, values[i]);
    } else {
      columnar::append_json(out, values[i], {.blob_prefix = true});
    }
  }
  out += before == "," ? "}}\n" : "}\n";
}

}  // namespace

void append_node(std::string& out, const schema::NodeType& type, std::string_view id,
                 std::span<const Value> values, std::string_view stamp) {
  if (type.is_schemaless) {
    out += "{\"labels\":";
    columnar::append_json(out, values[schema::kLabelsProperty]);
  } else {
    out += "{\"type\":";
    columnar::append_json_string(out, type.name);
  }
  if (!stamp.empty()) {
    out += ",\"stamp\":";
    columnar::append_json_string(out, stamp);
  }
  // The id shows a load in which order the endpoints of edges have the members of this key.
  append_data(out, type, id, values, !is_key_sorted_by_name(type));
}

void append_edge(std::string& out, const schema::EdgeType& type, std::string_view id,
                 std::string_view from, std::string_view to, std::span<const Value> values,
                 std::string_view from_type, std::string_view to_type) {
  out += "{\"edge\":";
  if (type.is_schemaless) {
    columnar::append_json(out, values[schema::kTypeProperty]);
  } else {
    columnar::append_json_string(out, type.name);
  }
  out += ",\"from\":";
  columnar::append_json_string(out, from);
  out += ",\"to\":";
  columnar::append_json_string(out, to);
  if (!from_type.empty()) {
    out += ",\"from_type\":";
    columnar::append_json_string(out, from_type);
    out += ",\"to_type\":";
    columnar::append_json_string(out, to_type);
  }
  append_data(out, type, id, values);
}

}  // namespace braid::load
