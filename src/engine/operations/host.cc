// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/host.h"

#include "engine/core/load.h"
#include "engine/data/review/refresh_request.h"

namespace braid::ops {

Result<Receipt> Host::load(Graph& graph, std::vector<LoadSource> sources,
                           const LoadOptions& options, const ProgressFunction& stages,
                           std::vector<LoadSource> requested) const {
  if (!staging_ && options.mode == LoadMode::kRefresh)
    return engine::refresh_or_request(graph, std::move(sources), options, stages,
                                      std::move(requested));
  if (!staging_)
    return engine::load_in_stages(graph, std::move(sources), options, stages, std::move(requested));
  if (options.branch == staging_->branch)
    return staging_->load(graph, std::move(sources), options, std::move(requested));
  return Error(ErrorCode::bad_request, "a load in a transaction cannot write to another branch")
      .with("field", "branch");
}

}  // namespace braid::ops
