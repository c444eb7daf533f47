// SPDX-License-Identifier: Apache-2.0
// The text and vector projections. Each writes one segment for every fragment and indexed property
// that a branch head has, and the second also graphs (vector_graphs.h). Fragments are immutable, so
// there is no cursor: a file exists or not.
#pragma once

#include <memory>

#include "storage/search/field.h"
#include "txn/projection/projection.h"

namespace braid::projection {

std::unique_ptr<Projection> make_search_projection(const Host& host, search::Kind kind);

}  // namespace braid::projection
