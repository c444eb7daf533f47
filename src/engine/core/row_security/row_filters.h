// SPDX-License-Identifier: Apache-2.0
// Compiles row policies into the filters that restricted images apply, and caches them.
// Layer: core. Threads: any.
#pragma once

#include "txn/history/store.h"

namespace braid::exec {
class Views;
}  // namespace braid::exec

namespace braid::engine {

/// Equal policies get the same filter while it is cached. `views` outlives all use of the filters.
history::RowFilterSource make_row_filter_source(exec::Views& views);

}  // namespace braid::engine
