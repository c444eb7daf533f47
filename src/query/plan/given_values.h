// SPDX-License-Identifier: Apache-2.0
// Finds the values that a statement writes as they were given in its parameters. Only those can
// have lost their types on the way (runtime/stages/type_keeper.h).
// Layer: plan. Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "query/plan/relation.h"

namespace braid::algebra {

/// Which parts of a value come from parameters. Of a list, it describes each element.
struct GivenValue {
  enum class Origin : std::uint8_t {
    computed,  ///< by a function of a parameter, which passes on only the members of lists and maps
    parameter,
    members,  ///< a map literal, of which only `members` do
  };
  Origin origin = Origin::parameter;
  std::map<std::string, std::shared_ptr<const GivenValue>, std::less<>> members = {};
  /// The position of the parameter that names the notation. It follows those of the statement, and
  /// is absent if their types are exact.
  std::size_t notation = 0;
};

/// Null if that member of the map does not come from a parameter.
std::shared_ptr<const GivenValue> member_of(const std::shared_ptr<const GivenValue>& map,
                                            std::string_view name);

/// The same for an element of a list, or any member of a map.
std::shared_ptr<const GivenValue> part_of_given(const std::shared_ptr<const GivenValue>& value);

/// Calls `visit` for each value that the operator itself may write to properties.
void for_each_written(Operator& op,
                      const std::function<void(const Expression&, ValueOrigin&)>& visit);

/// Sets ValueOrigin::given in each operator that writes.
void find_given_values(Statement& statement);

}  // namespace braid::algebra
