// SPDX-License-Identifier: Apache-2.0
// The value of an expression: an RDF term with its XSD interpretation, or an error.
// Layer: sparql. Threads: one.
#pragma once

#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/temporal/calendar.h"
#include "query/lang/sparql/rdf/term.h"

namespace braid::sparql {

using temporal::Wide;

inline constexpr std::string_view kXsd = "http://www.w3.org/2001/XMLSchema#";
inline constexpr std::string_view kRdf = "http://www.w3.org/1999/02/22-rdf-syntax-ns#";
/// Exact numbers have 18 digits after the point and at most 20 before it.
inline constexpr std::int64_t kScale = 1'000'000'000'000'000'000;
inline constexpr Wide kExactEnd = Wide{kScale} * kScale * 100;

/// In the order of ORDER BY and of numeric promotion. kInvalid is a malformed number or boolean.
enum class Type : std::uint8_t {
  kError,
  kBlank,
  kIri,
  kBoolean,
  kInteger,
  kDecimal,
  kFloat,
  kDouble,
  kDateTime,
  kDate,
  kString,
  kLangString,
  kInvalid,
  kOther
};

struct Value {
  /// Times kScale: a boolean, an integer, a decimal, or local seconds since 1970.
  Wide exact = 0;
  double real = 0;
  Type type = Type::kError;
  std::optional<std::int16_t> zone_minutes = {};
  /// A computed number or boolean gets its term on demand.
  mutable const rdf::Term* source = nullptr;
  mutable std::shared_ptr<const rdf::Term> owned = {};

  /// The term must outlive the value.
  static Value view(const rdf::Term& term);
  static Value own(rdf::Term term);
  static Value boolean(std::optional<bool> truth) {
    return truth ? Value{*truth ? kScale : 0, 0, Type::kBoolean} : Value();
  }
  static Value integer(Wide number) { return {number * kScale, 0, Type::kInteger}; }
  static Value floating(double number, Type as) {
    return {0, as == Type::kFloat ? static_cast<double>(static_cast<float>(number)) : number, as};
  }
  static Value string(std::string text, std::string language = {});

  bool is_error() const { return type == Type::kError; }
  bool is_literal() const { return type >= Type::kBoolean; }
  bool is_number() const { return type >= Type::kInteger && type <= Type::kDouble; }
  bool is_floating() const { return type == Type::kFloat || type == Type::kDouble; }
  bool is_string() const { return type == Type::kString || type == Type::kLangString; }
  bool is_time() const { return type == Type::kDateTime || type == Type::kDate; }
  /// Requires: !is_error().
  const rdf::Term& term() const;
  const std::string& text() const { return term().value; }
  double to_double() const;
  /// The effective boolean value.
  std::optional<bool> truth() const;
  std::size_t owned_bytes() const { return owned ? sizeof(rdf::Term) + owned->value.size() : 0; }
};

rdf::Term typed_literal(std::string text, std::string datatype);
rdf::Term xsd_literal(std::string text, std::string_view name);

// These return nothing, or an error value, for a type error or an overflow.
std::optional<bool> equals(const Value& left, const Value& right);
std::optional<std::partial_ordering> compare(const Value& left, const Value& right);
Value arithmetic(char operation, const Value& left, const Value& right);
/// `name` is the local name of an XSD datatype.
Value cast(const Value& value, std::string_view name);
/// The total order of ORDER BY.
std::weak_ordering sort_order(const Value& left, const Value& right);

}  // namespace braid::sparql
