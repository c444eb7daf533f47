// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/property_literals.h"

#include <cstdint>
#include <map>
#include <set>

#include "base/util/ascii.h"
#include "base/value/document.h"
#include "base/value/fields.h"
#include "query/lang/sparql/rdf/literals.h"
#include "query/lang/sparql/rdf/naming.h"
#include "query/lang/sparql/rdf/writer.h"
#include "storage/schema/schema.h"

namespace braid::rdf {
namespace {

Value stored_form(const PropertyLiteral& entry) {
  Value::Object form;
  const auto add = [&](const char* name, Value value) {
    columnar::append_field(form, name, std::move(value));
  };
  const Term& literal = entry.literal;
  if (!stated_datatype(literal).empty()) add("datatype", std::string(stated_datatype(literal)));
  if (!entry.graph.empty()) add("graph", entry.graph);
  if (!literal.language.empty()) add("language", literal.language);
  if (entry.value != Value(literal.value)) add("lexical", literal.value);
  add("value", entry.value);
  return form;
}

std::string literal_key(Term literal) {
  literal.language = base::lower_case(literal.language);
  return term_text(literal);
}

/// What a property is apart from its literals. kEmptyList had no element before it got literals.
enum class PropertyShape : std::uint8_t { kValues, kList, kEmptyList };

PropertyShape shape_of(const Value& property, const Value& forms) {
  using enum PropertyShape;
  const auto* const list = property.as<Value::List>();
  if (list == nullptr) return kValues;
  if (list->empty()) return kEmptyList;
  std::set<std::string> described;
  for (const Value& form : elements_of(forms)) {
    if (!member_or_null(form, "list").is_null())
      return member_or_null(form, "empty").is_null() ? kList : kEmptyList;
    described.insert(columnar::encode_document(member_or_null(form, "value")));
  }
  for (const Value& element : *list) {
    if (described.erase(columnar::encode_document(element)) == 0) return kList;
  }
  return list->size() > 1 ? kValues : kList;
}

/// By the encoding of their value.
using LiteralsByValue = std::map<std::string, std::vector<PropertyLiteral>>;

/// Applies the edit to the literals of `values`, and appends the values that are new.
LiteralsByValue edited_literals(std::vector<PropertyLiteral> before, const LiteralEdit& edit,
                                Value::List& values) {
  std::set<std::pair<std::string, std::string>> unwanted;
  for (const auto& [literal, graph] : edit.removed) unwanted.emplace(literal_key(*literal), graph);
  // A literal need not give its value back: a map is JSON text, and a datetime has no zone name.
  std::map<std::string, std::map<std::string, Value>> meanings;
  LiteralsByValue after;
  for (PropertyLiteral& old : before) {
    const std::string key = literal_key(old.literal);
    const std::string encoded = columnar::encode_document(old.value);
    meanings[key].emplace(encoded, old.value);
    std::vector<PropertyLiteral>& own = after[encoded];
    const bool is_repeat =
        !own.empty() && own.back().literal == old.literal && own.back().graph == old.graph;
    if (!is_repeat && !unwanted.contains({key, old.graph})) own.push_back(std::move(old));
  }
  for (const auto& [literal, graph] : edit.added) {
    const auto known = meanings.empty() ? meanings.end() : meanings.find(literal_key(*literal));
    if (known != meanings.end()) {
      for (const auto& [encoded, value] : known->second)
        after[encoded].push_back({value, *literal, graph});
      continue;
    }
    Value value = value_of(*literal);
    const auto [own, is_new] = after.try_emplace(columnar::encode_document(value));
    if (is_new) values.push_back(value);
    own->second.push_back({std::move(value), *literal, graph});
  }
  return after;
}

/// Whether the value alone gives these literals back.
bool is_implied(const std::vector<PropertyLiteral>& literals) {
  return literals.size() == 1 && literals[0].graph.empty() &&
         literal_of(literals[0].value) == literals[0].literal;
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

void edit_literals(const LiteralEdit& edit, Value& property, Value& forms) {
  const PropertyShape shape = shape_of(property, forms);
  const std::span<const Value> elements = elements_of(property);
  Value::List values(elements.begin(), elements.end());
  LiteralsByValue literals = edited_literals(read_literals(property, forms), edit, values);
  std::erase_if(values, [&](const Value& value) {
    return !value.is_null() && literals[columnar::encode_document(value)].empty();
  });
  const bool is_own_list = shape != PropertyShape::kValues;
  const bool describes_all = !is_own_list && values.size() > 1;
  Value::List stored;
  for (const Value& value : values) {
    const auto own = literals.extract(columnar::encode_document(value));
    if (own.empty() || (!describes_all && is_implied(own.mapped()))) continue;
    for (const PropertyLiteral& entry : own.mapped()) stored.push_back(stored_form(entry));
  }
  if (is_own_list && !stored.empty()) {
    stored.emplace_back(shape == PropertyShape::kList
                            ? columnar::make_fields({{"list", true}})
                            : columnar::make_fields({{"empty", true}, {"list", true}}));
  }
  forms = stored.empty() ? Value() : Value(std::move(stored));
  if (values.empty() && shape != PropertyShape::kEmptyList) {
    property = Value();
  } else if (is_own_list || values.size() > 1 || values.front().is<Value::List>()) {
    property = std::move(values);
  } else {
    property = std::move(values.front());
  }
}

}  // namespace braid::rdf
