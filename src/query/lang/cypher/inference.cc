// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/inference.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "base/util/ascii.h"
#include "query/lang/cypher/schema_names.h"

namespace braid::cypher {
namespace {

constexpr TypeSet kDuration = type_set(datum::Type::duration);

bool is_only(TypeSet types, TypeSet allowed) { return types != 0 && (types & ~allowed) == 0; }

bool is_among(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

TypeSet arithmetic_result(std::string_view name, TypeSet left, TypeSet right) {
  if (is_only(left, kNumber) && is_only(right, kNumber)) {
    if (left == kFloat || right == kFloat) return kFloat;
    return ((left | right) & kFloat) == 0 ? kInteger : kNumber;
  }
  if (name == "+" && (left == kList || right == kList)) return kList;
  if (name == "+" && (left == kString || right == kString))
    return ((left | right) & kList) == 0 ? kString : kString | kList;
  if (name == "+" && left == kDuration && is_only(right, kTemporal)) return right;
  const bool is_shift = is_only(left, kTemporal) && (right == kDuration || name == "-");
  return is_shift ? left : kAnyType;
}

Inferred inferred_result(std::string_view name, std::span<const StaticType> arguments) {
  const StaticType& first = arguments[0];
  if (is_among(name, {"min", "max", "percentiledisc", "nullif", "tail", "reverse", "[..]",
                      "[from..]", "[..to]"})) {
    Inferred same = first.lenient().inferred;
    same.source.reset();
    if (name == "reverse") same.words.reset();
    return same;
  }
  Inferred out;
  out.is_declared = std::ranges::any_of(
      arguments, [](const StaticType& argument) { return argument.inferred.is_declared; });
  if (is_among(name, {"+", "-", "*", "/", "%"})) {
    out.types = arithmetic_result(name, first.known(), arguments[1].known());
    if (first.known() == kList && arguments[1].known() == kList)
      out.elements = first.known_elements() | arguments[1].known_elements();
  } else if (is_among(name, {"abs", "unary -", "unary +", "sum"})) {
    out.types = first.known() == 0 ? kAnyType : first.known();
  } else if (name == "avg" && is_only(first.known(), kNumber)) {
    out.types = kFloat;
  }
  constexpr std::pair<std::string_view, TypeSet> kLists[] = {
      {"split", kString},          {"range", kInteger},     {"tostringlist", kString},
      {"tointegerlist", kInteger}, {"tofloatlist", kFloat}, {"tobooleanlist", kBoolean}};
  for (const auto& [function, elements] : kLists) {
    if (name == function) out.elements = elements;
  }
  return out;
}

std::optional<columnar::ScalarKind> scalar_kind(TypeSet types) {
  using columnar::ScalarKind;
  constexpr std::pair<TypeSet, ScalarKind> kKinds[] = {
      {kString, ScalarKind::string},     {kBytes, ScalarKind::blob},
      {kBoolean, ScalarKind::boolean},   {kNumber & ~kFloat, ScalarKind::i64},
      {kFloat, ScalarKind::f64},         {kDate, ScalarKind::date},
      {kDateTime, ScalarKind::date_time}};
  for (const auto& [allowed, kind] : kKinds) {
    if (is_only(types, allowed)) return kind;
  }
  return std::nullopt;
}

}  // namespace

StaticType result_type(std::string_view name, TypeSet declared,
                       std::span<const StaticType> arguments) {
  if (arguments.empty()) return {declared};
  // Nodes and relationships are followed through lists, so that their properties can be checked.
  if (name == "collect") return arguments[0].list();
  if (name == "nodes") return {kList, kNode};
  if (name == "relationships") return {kList, kEdge};
  if (name != "head" && name != "last")
    return {.types = declared, .inferred = inferred_result(name, arguments)};
  StaticType element = arguments[0].element();
  element.inferred.source.reset();
  return element;
}

StaticType member_type(const schema::Schema& schema, const StaticType& owner,
                       std::string_view name) {
  if (owner.inferred.source != nullptr) return owner.part();
  if (!is_only(owner.known(), kTemporal)) return property_type(schema, owner, name);
  return {.inferred = {base::is_one_of(name, {"timezone", "offset"}) ? kString : kInteger, 0,
                       owner.inferred.is_declared}};
}

std::optional<columnar::PropertyType> column_type(const StaticType& type) {
  const bool is_list = type.known() == kList;
  const auto kind = scalar_kind(is_list ? type.known_elements() : type.known());
  if (!kind) return std::nullopt;
  columnar::PropertyType out;
  out.kind = type.inferred.stored.value_or(*kind);
  if (is_list) out.shape = columnar::Shape::list;
  return out;
}

}  // namespace braid::cypher
