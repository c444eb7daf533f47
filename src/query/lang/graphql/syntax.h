// SPDX-License-Identifier: Apache-2.0
// The syntax tree of an executable GraphQL document (October 2021), and its parser.
// Layer: graphql. Threads: values and pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::graphql {

inline constexpr std::size_t kTextBytesMax = std::size_t{16} << 20U;
inline constexpr std::size_t kTokensMax = 500'000;
inline constexpr std::size_t kNameBytesMax = 1'024;
/// Of brackets in the text, of fragments within each other, and of a variable's value.
inline constexpr std::size_t kNestingMax = 64;
inline constexpr std::size_t kFieldDepthMax = 20;
/// After fragments are expanded.
inline constexpr std::size_t kSelectionsMax = 10'000;

struct Literal {
  /// kExternal is a scalar or an enum value from outside the document.
  enum class Kind : std::uint8_t { kNull, kScalar, kExternal, kEnum, kVariable, kList, kObject };
  Kind kind = Kind::kObject;
  /// Of an enum value or a variable, its name.
  Value value = {};
  /// The parser sorts an object's members by name.
  std::vector<Literal> items = {};
  /// Set for a member of an object.
  std::string name = {};
  SourceSpan span = {};
};

struct Directive {
  std::string name;
  Literal arguments;
};

struct Selection {
  enum class Kind : std::uint8_t { kField, kSpread, kFragment };
  Kind kind = Kind::kField;
  /// Of the field or the spread fragment. For kFragment, the type condition, which may be empty.
  std::string name;
  /// The field's name in the response.
  std::string key;
  Literal arguments;
  std::vector<Directive> directives;
  std::vector<Selection> selections;
  SourceSpan span;
};

struct Variable {
  std::string type;
  std::optional<Literal> fallback;
  std::vector<Directive> directives;
  SourceSpan span;
};

struct Operation {
  bool is_mutation = false;
  std::map<std::string, Variable> variables;
  /// A fragment on the root type.
  Selection body;

  /// A query in a staged transaction counts, because the transaction records it.
  bool writes() const {
    return is_mutation || (!body.directives.empty() && body.directives[0].name == "transaction");
  }
};

struct Document {
  /// An anonymous operation has the empty name.
  std::map<std::string, Operation> operations;
  std::map<std::string, Selection> fragments;

  /// `name` may be empty if there is one operation.
  Result<const Operation*> operation(std::string_view name) const;
};

/// `parse_error`; `type_error` for a duplicate name; `resource_limit`; `unsupported`.
Result<Document> parse(std::string_view text);

/// `type_error` at this place.
Error invalid(const SourceSpan& span, std::string message);
/// `resource_limit`. The resource is "graphql_" followed by `what`.
Error over_limit(std::string_view what, std::uint64_t limit);

}  // namespace braid::graphql
