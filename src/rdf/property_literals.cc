// SPDX-License-Identifier: Apache-2.0
#include "rdf/property_literals.h"

#include <map>
#include <set>

#include "columnar/document.h"
#include "rdf/literals.h"
#include "rdf/naming.h"

namespace braid::rdf {
namespace {

Value stored_form(const PropertyLiteral& entry) {
  Value::Object form;
  const auto add = [&](const char* name, Value value) {
    form.names.emplace_back(name);
    form.values.push_back(std::move(value));
  };
  const Term& literal = entry.literal;
  if (!stated_datatype(literal).empty()) add("datatype", std::string(stated_datatype(literal)));
  if (!entry.graph.empty()) add("graph", entry.graph);
  if (!literal.language.empty()) add("language", literal.language);
  if (entry.value != Value(literal.value)) add("lexical", literal.value);
  add("value", entry.value);
  return form;
}

}  // namespace

const Value& member_or_null(const Value& object, std::string_view name) {
  static const Value kNull;
  const auto* const members = object.as<Value::Object>();
  const Value* const found = members == nullptr ? nullptr : columnar::find_member(*members, name);
  return found == nullptr ? kNull : *found;
}

std::string_view text_member(const Value& object, std::string_view name) {
  const auto* const text = member_or_null(object, name).as<std::string>();
  return text == nullptr ? std::string_view() : *text;
}

std::vector<PropertyLiteral> read_literals(const Value& property, const Value& forms) {
  std::map<std::string, std::vector<PropertyLiteral>> by_value;
  for (const Value& form : elements_of(forms)) {
    const Value& value = member_or_null(form, "value");
    const Value& lexical = member_or_null(form, "lexical");
    const auto* const text = (lexical.is_null() ? value : lexical).as<std::string>();
    const std::string_view datatype = text_member(form, "datatype");
    const std::string_view language = text_member(form, "language");
    if (text == nullptr || !(datatype.empty() || is_valid_iri(datatype)) ||
        !(language.empty() || is_valid_language(language)))
      continue;
    by_value[columnar::encode_document(value)].push_back(
        {value, make_literal(*text, datatype, language), std::string(text_member(form, "graph"))});
  }
  std::vector<PropertyLiteral> literals;
  for (const Value& value : elements_of(property)) {
    if (value.is_null()) continue;
    const auto found =
        by_value.empty() ? by_value.end() : by_value.find(columnar::encode_document(value));
    if (found == by_value.end()) {
      literals.push_back({value, literal_of(value)});
      continue;
    }
    for (PropertyLiteral& literal : found->second) literals.push_back(std::move(literal));
    found->second.clear();
  }
  return literals;
}

void write_literals(const std::vector<PropertyLiteral>& literals, Value& property, Value& forms) {
  const bool was_plain_list = property.is<Value::List>() && forms.is_null();
  property = forms = Value();
  if (literals.empty()) return;
  bool needs_forms = literals.size() > 1 && !was_plain_list;
  for (const PropertyLiteral& entry : literals)
    needs_forms = needs_forms || !entry.graph.empty() || literal_of(entry.value) != entry.literal;
  Value::List values;
  Value::List stored;
  std::set<std::string> seen;
  for (const PropertyLiteral& entry : literals) {
    if (needs_forms) stored.push_back(stored_form(entry));
    if (!needs_forms || seen.insert(columnar::encode_document(entry.value)).second)
      values.push_back(entry.value);
  }
  if (needs_forms) forms = std::move(stored);
  const bool is_list = was_plain_list || values.size() > 1 || values.front().is<Value::List>();
  property = is_list ? Value(std::move(values)) : std::move(values.front());
}

}  // namespace braid::rdf
