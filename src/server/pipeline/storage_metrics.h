// SPDX-License-Identifier: Apache-2.0
// The metrics of shared storage and of the retention policy.
// Layer: pipeline. Threads: any.
#pragma once

#include <string>
#include <string_view>

#include "server/pipeline/pipeline.h"

namespace braid::server {

/// In the text format of Prometheus. It names only the graphs of `tenant`.
std::string storage_metrics(Pipeline& pipeline, std::string_view tenant);

}  // namespace braid::server
