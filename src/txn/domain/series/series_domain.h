// SPDX-License-Identifier: Apache-2.0
// The series domain (docs/user/data/series.md). include/braid/series_requests.h builds its
// requests. Threads: any.
#pragma once

#include "txn/commit/domain.h"

namespace braid::domain {

const commit::DomainHandler* series_handler();

}  // namespace braid::domain
