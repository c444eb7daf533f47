// SPDX-License-Identifier: Apache-2.0
// Where a clause reads what it writes itself.
// Layer: cypher. Threads: pure functions.
#pragma once

#include <set>
#include <span>
#include <string>

#include "query/plan/analysis.h"

namespace braid::cypher {

/// Names of properties. All labels together count as one more.
struct PropertyNames {
  std::set<std::string> names = {};
  bool is_any = false;

  bool is_empty() const { return !is_any && names.empty(); }
  bool overlaps(const PropertyNames& other) const;
  void add_written(const algebra::Update::Item& item);
  /// What it may read of nodes and relationships. The `plain` slots hold neither.
  void add_read(const algebra::Expression& expression, const algebra::SlotSet& plain);
};

bool has_subquery(const algebra::Expression& expression);

/// For the items of a SET that have one target: where their values read a property of it that they
/// assign, they read Update::Item::so_far.
void let_accumulate(std::span<algebra::Update::Item> items, algebra::Statement& statement);

/// Whether it may read what it writes, other than by accumulating.
bool reads_own_writes(const algebra::Update& update, const algebra::SlotSet& plain);

/// Sets Merge::pattern and the members that follow it, as far as they hold.
void prepare_for_join(algebra::Merge& merge, const algebra::SlotSet& plain);

}  // namespace braid::cypher
