// SPDX-License-Identifier: Apache-2.0
#include "domain/registry.h"

#include <array>

#include "domain/blob/blob_domain.h"
#include "domain/broker/broker_domain.h"
#include "domain/cross_modal/cross_modal_domain.h"
#include "domain/job/job_domain.h"
#include "domain/kv/kv_domain.h"
#include "domain/merge/merge_domain.h"
#include "domain/multi_graph/multi_graph_domain.h"
#include "domain/outbox/outbox_domain.h"
#include "domain/series/series_domain.h"
#include "domain/sql/sql_domain.h"
#include "domain/work/work_domain.h"

namespace braid::domain {

commit::DomainSet registered() {
  static const std::array handlers = {
      blob_handler(),        job_handler(),  kv_handler(),          merge_handler(),
      outbox_handler(),      work_handler(), series_handler(),      broker_handler(),
      cross_modal_handler(), sql_handler(),  multi_graph_handler(),
  };
  return commit::DomainSet(handlers);
}

}  // namespace braid::domain
