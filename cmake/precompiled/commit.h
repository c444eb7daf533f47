// SPDX-License-Identifier: Apache-2.0
// What most sources of the group txn include.
#pragma once

#include "base/budget/budget.h"
#include "schema.h"
#include "storage/manifest/root.h"
#include "txn/commit/change_source.h"
#include "txn/commit/record.h"
