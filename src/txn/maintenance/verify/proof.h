// SPDX-License-Identifier: Apache-2.0
// Audit heads and the proofs that tools/braid-verify-proof checks (docs/formats/proof.md). Each
// function implements the method of Graph with the same name, on the log up to `root`.
// Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "braid/graph_types.h"
#include "txn/history/store.h"

namespace braid::verify {

Result<AuditHead> audit_head(const history::Store& store, const manifest::Root& root,
                             Position up_to);
Result<std::string> prove(const history::Store& store, const manifest::Root& root,
                          std::string_view commit, Position up_to);
Result<std::string> prove_continuation(const history::Store& store, const manifest::Root& root,
                                       Position since, Position up_to);

}  // namespace braid::verify
