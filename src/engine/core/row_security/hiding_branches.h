// SPDX-License-Identifier: Apache-2.0
// A row that `main` never had is judged by the last commit that the graph keeps of its branch
// (withheld_rows.h). To drop that commit would show the row again in the forks of the branch.
// Layer: core. Threads: any.
#pragma once

#include <string_view>

#include "txn/history/store.h"

namespace braid::engine {

/// `denied` if the caller has row rules, and the deletion of this branch may reveal a row to it.
/// `caller` may be null, and `branch` may be that of a tag or not exist.
Status check_deletion_reveals_nothing(const history::Store& store, const Caller* caller,
                                      std::string_view branch);

}  // namespace braid::engine
