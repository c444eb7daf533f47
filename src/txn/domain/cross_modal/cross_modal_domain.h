// SPDX-License-Identifier: Apache-2.0
// Logs the manifest of a cross-modal transaction. The domain stores no entries.
// Threads: any.
#pragma once

#include <cstdint>

#include "base/util/hash.h"
#include "txn/commit/domain.h"

namespace braid::domain {

/// How much of each kind was staged.
struct ModalityCounts {
  std::uint64_t graph_operations = 0;
  std::uint64_t statements = 0;
  std::uint64_t vectors = 0;
  std::uint64_t blob_references = 0;
  std::uint64_t measurements = 0;
  std::uint64_t other_operations = 0;
  friend bool operator==(const ModalityCounts&, const ModalityCounts&) = default;
};

/// The scope is the branch's incarnation, so its fence ends when the branch is deleted.
DomainRequest manifest_request(BranchIncarnation branch, const ModalityCounts& counts,
                               const base::Digest& digest);

const commit::DomainHandler* cross_modal_handler();

}  // namespace braid::domain
