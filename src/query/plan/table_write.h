// SPDX-License-Identifier: Apache-2.0
// Inserts, updates and deletes that address one table and look at one row at a time, as in SQL.
// Their conditions do not read the graph, so they can also be tested against the rows of concurrent
// commits, which gives precise conflict detection.
// Layer: plan. Threads: values.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "query/plan/relation.h"

namespace braid::algebra {

struct TableWrite {
  enum class Kind : std::uint8_t { insert, update, remove };
  /// A part of the row, which conditions and assignments see in a slot.
  struct Field {
    enum class Part : std::uint8_t { property, id, source, target };
    Part part = Part::property;
    std::size_t property = 0;
    Slot slot = 0;
  };
  struct Assignment {
    std::size_t property = 0;
    Expression value;
    /// As Statement::Output::convert.
    std::function<Value(Value)> convert = {};
  };

  Kind kind = Kind::insert;
  /// For the insert of an edge, any table of its type.
  TableId table;
  /// The position of the statement that it comes from.
  std::size_t ordinal = 0;
  std::vector<Field> fields;
  std::vector<Expression> conditions;
  std::vector<Assignment> assignments;

  // Values that an insert gives to the row, or that the conditions require of it.
  std::optional<Expression> id;
  std::optional<Expression> source;
  std::optional<Expression> target;
  /// For all members of a node's key, or empty.
  std::vector<Expression> key;

  /// One Match, with the row in slot 0, that finds at least the rows that meet the conditions.
  Statement search;
};

/// Each write sees the effects of those before it.
struct TableWrites {
  std::vector<TableWrite> writes;
  /// By parameter: whether it has any use other than being assigned as it is.
  std::vector<bool> is_evaluated;
};

}  // namespace braid::algebra
