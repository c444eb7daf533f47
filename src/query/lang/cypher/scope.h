// SPDX-License-Identifier: Apache-2.0
// The variables that an expression can see, and what is known of their types.
// Layer: cypher. Threads: values.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/value/type.h"
#include "query/datum/functions/library.h"
#include "query/lang/cypher/syntax.h"
#include "query/plan/comparison_watch.h"

namespace braid::cypher {

using functions::kAnyType;
using functions::type_set;
using functions::TypeSet;

inline constexpr TypeSet kBoolean = type_set(datum::Type::boolean);
inline constexpr TypeSet kInteger = type_set(datum::Type::integer);
inline constexpr TypeSet kFloat = type_set(datum::Type::real);
inline constexpr TypeSet kString = type_set(datum::Type::string);
inline constexpr TypeSet kBytes = type_set(datum::Type::bytes);
inline constexpr TypeSet kList = type_set(datum::Type::list);
inline constexpr TypeSet kMap = type_set(datum::Type::map);
inline constexpr TypeSet kNode = type_set(datum::Type::node);
inline constexpr TypeSet kEdge = type_set(datum::Type::edge);
inline constexpr TypeSet kPath = type_set(datum::Type::path);
inline constexpr TypeSet kPoint = type_set(datum::Type::point);
inline constexpr TypeSet kMapLike = kMap | kNode | kEdge;
inline constexpr TypeSet kNumber = kInteger | kFloat | type_set(datum::Type::natural);
inline constexpr TypeSet kDate = type_set(datum::Type::date);
inline constexpr TypeSet kDateTime = type_set(datum::Type::date_time);
/// Those that a typed graph compares as instants.
inline constexpr TypeSet kInstant = kDate | kDateTime | type_set(datum::Type::local_date_time);
inline constexpr TypeSet kTemporal =
    type_set(datum::Type::date, datum::Type::local_time, datum::Type::time,
             datum::Type::local_date_time, datum::Type::date_time, datum::Type::duration);

/// For messages: "Integer or Float".
std::string describe(TypeSet types);

/// The texts that the schema allows for a string.
struct Vocabulary {
  /// For messages: "label".
  std::string what;
  /// Sorted.
  std::vector<std::string> words;
  /// Other spellings mean the same word (algebra::loose_name).
  bool is_loose = false;
};

/// A parameter, or a member or element of one.
struct ParameterPart {
  std::string name;
};

/// What else is known of a value. It decides conversions, checks and the types of columns.
struct Inferred {
  /// 0 if it is always null.
  TypeSet types = kAnyType;
  TypeSet elements = kAnyType;
  /// It follows from the schema of a typed graph.
  bool is_declared = false;
  /// It is the value of a property, and not computed from one.
  bool is_property = false;
  /// The value, or each element, is one that properties of this kind hold.
  std::optional<columnar::ScalarKind> stored = {};
  /// Of the value, or of each element.
  std::shared_ptr<const Vocabulary> words = {};
  std::shared_ptr<const ParameterPart> source = {};
  /// In a schemaless graph: the properties that it may come from, and whether it may not.
  std::shared_ptr<const std::vector<algebra::StoredOrigin>> origins = {};
  bool has_other_origin = false;
  /// A label expression that a WHERE requires of a node or edge whose pattern has none.
  const Term* labels = nullptr;
  /// `stored` stands for the elements of a Vector, which are widened by a cast.
  bool is_vector = false;
  /// The literals that coalesce() or CASE may give in place of such a property.
  std::shared_ptr<const std::vector<datum::Datum>> placeholders = {};
};

/// What a value may be, besides null. The compiler rejects a use that fits none of the `types`.
struct StaticType {
  TypeSet types = kAnyType;
  /// Of the elements, if it is a list.
  TypeSet elements = kAnyType;
  /// A label expression that the value, or each element, satisfies.
  const Term* labels = nullptr;
  Inferred inferred = {};

  TypeSet known() const { return types & inferred.types; }
  TypeSet known_elements() const {
    return (known() & kList) != 0 ? elements & inferred.elements : 0;
  }

  /// Of any element. A value that is no list is its only element.
  StaticType element() const;
  /// Of an element or member.
  StaticType part() const;
  StaticType list() const;
  /// Rejects no use, and infers the same.
  StaticType lenient() const;
  /// Infers that the value may also be of that type. Start from null_type().
  void include(const StaticType& other);
  /// The same for an operand of coalesce(), or a result of CASE.
  void include_choice(const StaticType& other, const algebra::Expression& value);
};

inline StaticType null_type() { return {.inferred = {0, 0}}; }

struct Variable {
  algebra::Slot slot = 0;
  StaticType type = {};
};

struct Scope {
  struct Computed {
    const Term* term = nullptr;
    Variable variable;
  };

  /// Its variables stay visible after a WITH in this scope.
  const Scope* parent = nullptr;
  std::map<std::string, Variable, std::less<>> variables = {};

  // After DISTINCT or an aggregation, the input is only visible through the projected expressions.
  /// By Term::hash.
  std::multimap<std::size_t, Computed> computed = {};
  /// The input of an aggregation, while its columns are lowered.
  const Scope* ungrouped = nullptr;
  /// Next to an aggregate, only grouping keys that are variables or properties may be used.
  bool is_beside_aggregate = false;

  /// nullptr if it is not visible.
  const Variable* find(std::string_view name) const;
  /// Of this scope alone.
  const Variable* find_computed(const Term& term) const;
  /// Whether it is an input of an enclosing aggregation.
  bool is_ungrouped(std::string_view name) const;
  std::vector<std::string_view> visible_names() const;
};

/// Whether the term may refer to a variable that this scope itself declares.
bool mentions(const Term& term, const Scope& scope);

}  // namespace braid::cypher
