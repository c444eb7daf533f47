// SPDX-License-Identifier: Apache-2.0
// What a run checks about the operands of one comparison, so that no statement acts on a comparison
// that can never match. The checks belong to the operands (Expression::watch), so they still apply
// when the optimizer moves an operand into an index lookup or a join.
// Layer: plan. Threads: immutable.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "query/datum/functions/library.h"

namespace braid::algebra {

/// A property of a schemaless graph that a value may come from.
struct StoredOrigin {
  bool is_edge = false;
  /// The row has all of them.
  std::vector<std::string> labels;
  std::string property;
  /// 1 for an element of the property's list, and -1 for a list of the property's values.
  int depth = 0;

  friend bool operator==(const StoredOrigin&, const StoredOrigin&) = default;
};

/// The comparisons in the branches of one OR or CASE, or those that an AND negates.
struct Alternatives {
  struct Member {
    std::size_t branch = 0;
    /// Hashes of the literals, parameters, variables and properties that it compares.
    std::set<std::size_t> values = {};
    /// Those that it looks for. In `n.id = $x`, that is `$x`.
    std::set<std::size_t> given = {};
    bool reads_rows = false;
  };
  std::vector<Member> members = {};
  /// A branch that never matches can only make the statement write less.
  bool only_narrows = false;
};

struct Alternative {
  /// What another branch must share with a comparison that can never match, to make up for it.
  enum class Tie : std::uint8_t { given_value, any_value, nothing };

  /// Null if the comparison has no alternatives.
  std::shared_ptr<const Alternatives> all = {};
  std::size_t index = 0;

  /// Whether such a branch has no comparison in `failed`, which can never match.
  bool is_made_up_for(const std::vector<Alternative>& failed, Tie tie = Tie::given_value) const;
};

struct ComparisonWatch {
  /// When Operand::check applies, and to which values.
  enum class Demand : std::uint8_t {
    none,
    at_start,      ///< the operand depends only on parameters
    each,          ///< each value must pass
    each_written,  ///< the same, but only in a statement that writes
    some_written,  ///< in a statement that writes, one value must pass if there are any
  };
  struct Operand {
    /// Whether the schema of a typed graph lets this value match the other operand.
    std::function<Status(const datum::Datum&)> check = {};
    Demand demand = Demand::none;
    /// All values of these count as values of the operand. Each has the depth 0 or 1.
    std::vector<StoredOrigin> origins = {};
    /// Its other values stand in for missing ones, so they count only if an origin has a value.
    bool has_defaults = false;
    /// The literals among those. They can match only a value that equals them.
    std::vector<datum::Datum> placeholders = {};
    /// A test of its type keeps values of the other types from the comparison.
    functions::TypeSet admitted = functions::kAnyType;
  };

  std::array<Operand, 2> operands = {};
  SourceSpan span = {};
  /// A statement that writes is refused if both operands have values, and no two can match.
  bool compares_types = false;
  /// The elements of the second operand are compared, as by IN.
  bool has_list = false;
  /// Only two strings can match.
  bool needs_texts = false;
  /// Expression::assumes_utc().
  bool assumes_utc = false;
  /// Values of other types are normal here, so only a pair for which is_misspelt() is refused.
  bool admits_other_types = false;
  /// The rows that the statement has created do not count for the first operand.
  bool is_merge = false;
  Alternative alternative = {};
};

/// Whether values of different types look like one value: a number, boolean or time and a text that
/// reads as such, or a date and a datetime.
bool is_misspelt(const datum::Datum& one, const datum::Datum& other);

/// "Integer is compared with String, which never matches", and a remedy.
std::string mismatch_of(functions::TypeSet held, functions::TypeSet given,
                        std::string_view remedy = {});
/// The `type_error` of a comparison that can never match.
Error never_matches(std::string problem, SourceSpan span);

}  // namespace braid::algebra
