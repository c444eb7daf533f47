// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/graph/graphml_export.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/util/percent.h"
#include "base/util/utf8.h"
#include "formats/input/document_reader.h"

namespace braid::tabular::graph {
namespace {

/// Returns the text itself if the result would not be UTF-8.
std::string without_percent_encoding(const std::string& text) {
  const std::string out = base::percent_decode(text);
  return base::utf8_end(out) == out.size() ? out : text;
}

/// Removes "TYPE:" from an id, and returns the type.
std::string take_type_prefix(Value& id) {
  const std::string text = id_text(id);
  const std::size_t colon = text.find(':');
  if (colon == std::string::npos) return {};
  id = text.substr(colon + 1);
  return text.substr(0, colon);
}

}  // namespace

void GraphmlExport::read_note(std::string_view note, Declaration& declaration) {
  constexpr std::string_view kPrefix = "braid:";
  if (!note.starts_with(kPrefix)) return;
  note.remove_prefix(kPrefix.size());
  if ((note == "typed" || note == "schemaless") && !is_typed_ && out_.is_empty()) {
    is_typed_ = note == "typed";
    GraphTraits& traits = out_.traits();
    traits.id_name.clear();
    traits.checks_ids = false;
    // In a graph of the other kind, the ids of the file identify the nodes.
    if (out_.input().is_schemaless == is_typed_) return;
    traits.layout =
        *is_typed_ ? GraphTraits::Layout::kTypedExport : GraphTraits::Layout::kSchemalessExport;
    return;
  }
  if (constexpr std::string_view kVector = "Vector("; note.starts_with(kVector)) {
    std::int32_t size = 0;
    std::from_chars(note.data() + kVector.size(), note.data() + note.size(), size);
    if (size <= 0) return;
    declaration.type = {
        columnar::ScalarKind::f32, columnar::Shape::vector, static_cast<std::uint32_t>(size), {}};
    return;
  }
  const bool is_list = note.starts_with('[') && note.ends_with(']');
  const auto kind = columnar::scalar_kind_named(is_list ? note.substr(1, note.size() - 2) : note);
  if (kind &&
      !(is_list && (kind == columnar::ScalarKind::json || kind == columnar::ScalarKind::blob)))
    declaration.type = type_of_kind(*kind, is_list);
}

Status GraphmlExport::restore_exact(Element& element, const std::string& json) {
  BRAID_TRY(out_.reserve(element, json.size(),
                         static_cast<std::uint64_t>(std::ranges::count(json, ','))));
  columnar::JsonCursor cursor(json);
  columnar::JsonToken token;
  Value exact;
  if (!json.starts_with('{') || !cursor.value(token) ||
      load::read_properties(cursor, token, exact)) {
    out_.reject(element, "the attribute @exact is not a JSON object", "correct or remove it");
    return Unit{};
  }
  // The other attributes are approximate, and need not be valid.
  element.fault.reset();
  std::map<std::string, std::optional<columnar::PropertyType>> types;
  for (const Attribute& attribute : std::exchange(element.attributes, {}))
    types[attribute.name] = attribute.type;
  const auto& [names, values] = *exact.as<Value::Object>();
  for (std::size_t i = 0; i < names.size(); ++i) {
    const auto* const labels = names[i] == "@type" ? values[i].as<Value::List>() : nullptr;
    if (labels == nullptr) {
      element.attributes.push_back({names[i], values[i], types[names[i]]});
      continue;
    }
    element.labels.clear();
    for (const Value& label : *labels) element.labels.push_back(id_text(label));
  }
  return Unit{};
}

void GraphmlExport::restore_ids(Element& element) const {
  if (out_.traits().layout == GraphTraits::Layout::kTypedExport) {
    take_type_prefix(element.id);
    element.from_type = take_type_prefix(element.from);
    element.to_type = take_type_prefix(element.to);
    const std::string pair = element.from_type + ':' + element.to_type + ':';
    if (const std::string id = id_text(element.id); element.is_edge && id.starts_with(pair))
      element.id = id.substr(pair.size());
  } else if (element.is_edge && !*is_typed_) {
    take_type_prefix(element.id);
  }
  for (Value* id : {&element.id, &element.from, &element.to})
    *id = without_percent_encoding(id_text(*id));
}

Status GraphmlExport::restore(Element& element) {
  const auto exact = std::ranges::find(element.attributes, "@exact", &Attribute::name);
  if (exact != element.attributes.end())
    BRAID_TRY(restore_exact(element, without_percent_encoding(id_text(exact->value))));
  for (Attribute& attribute : element.attributes) {
    if (attribute.name.starts_with("@@")) attribute.name.erase(0, 1);
  }
  restore_ids(element);
  return Unit{};
}

}  // namespace braid::tabular::graph
