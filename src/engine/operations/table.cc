// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/table.h"

namespace braid::ops {

const Operations& all_operations() {
  static const Operations kAll = [] {
    Operations table;
#define BRAID_ADD_GROUP(name) name##_group::declare(table);
    BRAID_OPERATION_GROUPS(BRAID_ADD_GROUP)
#undef BRAID_ADD_GROUP
    return table;
  }();
  return kAll;
}

Access reads_graph() { return {{Action::kRead}}; }

Access reads_domain() { return {{Action::kDomainRead, Action::kRead}}; }

Access changes_domain() {
  using enum Action;
  return {{kDomainChange, kDomainRead, kRead, kChange}, {"commit", "mutate"}};
}

}  // namespace braid::ops
