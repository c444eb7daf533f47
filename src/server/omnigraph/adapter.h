// SPDX-License-Identifier: Apache-2.0
// Serves the requests that have OmniGraph's version header (docs/user/start/omnigraph.md).
// Layer: omnigraph. Threads: any.
#pragma once

#include <memory>

#include "server/pipeline/pipeline.h"

namespace braid::omnigraph {

/// For PipelineOptions::adapt.
std::unique_ptr<server::RouteCall> adapt(server::Pipeline& pipeline, net::Exchange& exchange);

}  // namespace braid::omnigraph
