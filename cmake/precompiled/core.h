// SPDX-License-Identifier: Apache-2.0
// What most sources of the group engine include.
#pragma once

#include "braid/caller.h"
#include "braid/graph.h"
#include "commit.h"
#include "query/runtime/views.h"
#include "txn/history/store.h"
