// SPDX-License-Identifier: Apache-2.0
// Conversions between property values and literals.
// Layer: sparql. Threads: pure functions.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/temporal/calendar.h"
#include "braid/value.h"
#include "query/lang/sparql/rdf/term.h"

namespace braid::rdf {

inline constexpr std::string_view kJsonDatatype = "http://www.w3.org/1999/02/22-rdf-syntax-ns#JSON";

/// With a language, the datatype is ignored. An empty datatype is xsd:string.
Term make_literal(std::string lexical, std::string_view datatype, std::string_view language = {});
/// Empty for a string with or without a language.
std::string_view stated_datatype(const Term& literal);

/// Lists, vectors and objects become rdf:JSON. Requires: not null.
Term literal_of(const Value& value);
Term json_literal(const Value& value);
/// A canonical document. It is the lexical form if no other value fits the datatype.
Value value_of(const Term& literal);
/// The same for a property of integers or of floats: a whole xsd:decimal is an exact integer, and
/// an xsd:integer of any size is a float. Null if the literal is not such a number.
Value number_of(const Term& literal, bool wants_integer);

/// A datatype that XML Schema derives from xsd:integer.
struct IntegerSubtype {
  std::string_view name;
  temporal::Wide min;
  temporal::Wide max;
};
/// By its name without the namespace, or null.
const IntegerSubtype* integer_subtype(std::string_view name);

/// The elements of a list, nothing for null, and otherwise the value itself.
std::span<const Value> elements_of(const Value& value);

}  // namespace braid::rdf
