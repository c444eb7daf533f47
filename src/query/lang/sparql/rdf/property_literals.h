// SPDX-License-Identifier: Apache-2.0
// The literals of one property of a schemaless node.
//
// The property holds plain values. Its *forms*, under kLiteralsProperty, keep the lexical form,
// datatype, language and graph of each literal. A form counts only while the property has the
// form's value, so a write that knows nothing of forms still has its effect.
//
// A list is either the several values of a predicate, each with a form, or a list in its own right,
// whose order, repeats and length the triples do not show. The forms of the latter, while it has
// any, include the entry {"list": true}.
// Layer: sparql. Threads: one.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/value.h"
#include "query/lang/sparql/rdf/term.h"

namespace braid::rdf {

inline constexpr std::string_view kLiteralsProperty = "__rdf_multivalue_literals";

struct PropertyLiteral {
  Value value;
  Term literal;
  /// The graph's name as a node id. Empty for the default graph.
  std::string graph = {};
};

struct LiteralEdit {
  /// Each is a literal and its PropertyLiteral::graph.
  std::vector<std::pair<const Term*, std::string>> removed;
  std::vector<std::pair<const Term*, std::string>> added;
};

/// Either argument may be null. Malformed forms are ignored.
std::vector<PropertyLiteral> read_literals(const Value& property, const Value& forms);
/// Changes only the elements that the edit names: one goes when its last literal does, and new
/// values are appended. Sets each of the two to null if it is not needed.
void edit_literals(const LiteralEdit& edit, Value& property, Value& forms);

/// Null unless `object` is an object with this member.
const Value& member_or_null(const Value& object, std::string_view name);
/// Empty unless that member is a string.
std::string_view text_member(const Value& object, std::string_view name);

}  // namespace braid::rdf
