// SPDX-License-Identifier: Apache-2.0
// A DateTime property stores UTC milliseconds, and a float property rounds. A value that is
// compared with such a property is converted in the same way, so that a statement finds what
// another has written. This holds for every operator, so `=` implies `>=` and excludes `<`. Beside
// an instant, a date is its midnight in UTC. Only the value is converted, so that the property can
// be looked up in an index.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "base/value/type.h"
#include "query/lang/cypher/scope.h"
#include "query/plan/expression.h"

namespace braid::cypher {

/// The instant that ISO 8601 text names, with all its digits and its zone. A date is its midnight,
/// and the zone defaults to UTC.
std::optional<datum::Datum> read_instant(std::string_view text);

/// Converts a value, or each element of a list. What it cannot convert stays as it is.
struct Conversion {
  /// What an instant other than midnight becomes beside a Date.
  enum class Day : std::uint8_t { none, same, next };

  std::optional<columnar::ScalarKind> kind = {};
  Day day = Day::none;
  /// An instant keeps its digits after the millisecond, because it is beside a computed one. An F32
  /// is widened by a cast, because it is beside a Vector.
  bool is_exact = false;
  /// ISO 8601 text is a date or an instant, since JSON has no other way to give one.
  bool reads_text = false;
  /// If set, other spellings become these words.
  std::shared_ptr<const Vocabulary> spellings = {};

  /// Whether it can change a value of these types.
  bool changes(TypeSet types) const;
  datum::Datum of(const datum::Datum& value) const;
  algebra::Expression of(algebra::Expression value) const;
  /// Takes the kind from each value of `other` that could be a stored date or instant. If `value`
  /// `may_be_stored` too, an instant is not converted for a date.
  algebra::Expression beside(algebra::Expression value, algebra::Expression other,
                             bool may_be_stored) const;
};

}  // namespace braid::cypher
