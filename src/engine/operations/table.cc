// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/table.h"

#include <algorithm>

#include "engine/operations/vectors.h"

namespace braid::ops {
namespace {

bool is_offered_in(const Operations& table, const Operation& row,
                   std::string_view Omissions::* interface) {
  const auto group = std::ranges::find(table, row.parent_name(), &Operation::name);
  return row.is_served() && (row.not_in.*interface).empty() &&
         (group == table.end() || (group->not_in.*interface).empty());
}

/// A mutation may do whatever one of its procedures may.
void widen_mutate(Operations& table) {
  const auto add = [](auto& list, const auto& more) {
    for (const auto& each : more) {
      if (std::ranges::count(list, each) == 0) list.push_back(each);
    }
  };
  Access& all = std::ranges::find(table, "mutate", &Operation::name)->access;
  for (const Operation& row : table) {
    if (!row.access.writes() || !is_offered_in(table, row, &Omissions::cypher)) continue;
    add(all.actions, row.access.actions);
    add(all.commit_owners, row.access.commit_owners);
  }
}

void offer_vectors(Operations& table) {
  constexpr std::string_view kWithRows[] = {"query", "mutate", "search", "log", "show", "feed"};
  for (Operation& row : table) {
    if (row.has_property_values || std::ranges::count(kWithRows, row.name) > 0)
      row.fields.push_back(kVectors);
  }
}

}  // namespace

const Operations& all_operations() {
  static const Operations kAll = [] {
    Operations table;
#define BRAID_ADD_GROUP(name) name##_group::declare(table);
    BRAID_OPERATION_GROUPS(BRAID_ADD_GROUP)
#undef BRAID_ADD_GROUP
    widen_mutate(table);
    offer_vectors(table);
    return table;
  }();
  return kAll;
}

const Operation* row_named(std::string_view name) {
  const auto found = std::ranges::find(all_operations(), name, &Operation::name);
  return found == all_operations().end() ? nullptr : &*found;
}

bool is_offered(const Operation& row, std::string_view Omissions::* interface) {
  return is_offered_in(all_operations(), row, interface);
}

Access reads_graph() { return {{Action::kRead}}; }

Access reads_domain() { return {{Action::kDomainRead, Action::kRead}}; }

Access changes_domain() {
  using enum Action;
  return {{kDomainChange, kDomainRead, kRead, kChange}, {"commit", "mutate"}};
}

}  // namespace braid::ops
