// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/registry.h"

#include <array>

#include "txn/domain/blob/blob_domain.h"
#include "txn/domain/cross_modal/cross_modal_domain.h"
#include "txn/domain/job/job_domain.h"
#include "txn/domain/merge/merge_domain.h"
#include "txn/domain/multi_graph/multi_graph_domain.h"
#include "txn/domain/outbox/outbox_domain.h"
#include "txn/domain/review/review_domain.h"
#include "txn/domain/sql/sql_domain.h"
#include "txn/domain/work/work_domain.h"

namespace braid::domain {

commit::DomainSet registered() {
  static const std::array handlers = {
      blob_handler(),        job_handler(),   kv_handler(),          merge_handler(),
      outbox_handler(),      work_handler(),  series_handler(),      broker_handler(),
      cross_modal_handler(), sql_handler(),   multi_graph_handler(), review_handler(),
      fence_handler(),       clone_handler(), source_handler(),
  };
  return commit::DomainSet(handlers);
}

}  // namespace braid::domain
