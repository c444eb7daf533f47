// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_retry.h"

#include <string>
#include <utility>

#include "txn/commit/replay.h"
#include "txn/write/write_operation.h"
#include "txn/write/writer.h"

namespace braid::write {

Result<LoadRequest> unparsed_request(std::vector<LoadSource>& sources, const LoadOptions& options,
                                     ProgressTeller& progress) {
  LoadRequest request(sources, options);
  for (LoadSource& source : sources) {
    BRAID_ASSIGN(const base::Digest content, digest_of(std::move(source), progress));
    request.add_content(content);
  }
  return request;
}

base::Digest planned_digest(const LoadRequest& request) {
  return base::sha256({"planned load\n", base::as_view(request.digest(/*with_file_names=*/true))});
}

Result<std::optional<Receipt>> answer_of_retry(
    const Gateway& gateway, const commit::MutationBatch& batch, std::vector<LoadSource>& sources,
    std::vector<LoadSource>& requested, const LoadOptions& options, ProgressTeller& progress) {
  if (options.key.empty()) return std::optional<Receipt>();
  BRAID_ASSIGN(const auto root, gateway.root_for_key(batch));
  BRAID_ASSIGN(const auto used, root->view().get(commit::idempotency_state_key(batch.batch_id)));
  const bool is_planned = !requested.empty();
  if (!used && is_planned && sources.empty())
    return Error(ErrorCode::unavailable,
                 "the idempotency key has just expired; nothing was loaded");
  if (!used) return std::optional<Receipt>();
  BRAID_ASSIGN(const LoadRequest request,
               unparsed_request(is_planned ? requested : sources, options, progress));
  const auto find = [&](const base::Digest& digest) {
    commit::MutationBatch retry = batch;
    retry.request_digest = digest;
    // On the same root: the graph may have been closed while the texts were read.
    return commit::find_outcome(*root, gateway.writer().store().log, retry);
  };
  // The first run may have inferred where this one has a plan, and only parsing shows whether the
  // file names count. So the stored digest can be any of three.
  auto found = find(request.digest(false));
  for (const base::Digest& digest : {request.digest(true), planned_digest(request)}) {
    const std::string* const differs = found ? nullptr : found.error().detail("differs");
    if (differs != nullptr && *differs == "request") found = find(digest);
  }
  BRAID_ASSIGN(const auto outcome, std::move(found));
  BRAID_ASSERT(outcome.has_value());  // the key is in there
  return std::optional(to_receipt(*outcome, batch.idempotency_key));
}

}  // namespace braid::write
