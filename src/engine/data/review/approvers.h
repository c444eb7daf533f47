// SPDX-License-Identifier: Apache-2.0
// Decides whose approval of a merge request counts.
// Threads: any.
#pragma once

#include <set>
#include <string>

#include "engine/data/review/request_access.h"

namespace braid::engine {

/// The principals who cannot approve an open request because they have committed to its source.
Result<std::set<std::string>> barred_writers(const history::Store& store,
                                             const manifest::Root& root,
                                             const PresentRequest& present);

/// As present_request(), but an approval counts only if its actor could give it now.
Result<PresentRequest> assessed_request(const Permit& permit, const history::Store& store,
                                        const manifest::Root& root, domain::StoredRequest stored);

}  // namespace braid::engine
