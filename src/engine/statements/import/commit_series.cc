// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/import/commit_series.h"

#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/script.h"
#include "storage/table/mutation_builder.h"
#include "txn/history/ancestry.h"
#include "txn/history/history.h"
#include "txn/write/key_limit.h"

namespace braid::engine {
namespace {

write::WriteRequest marker_request(std::function<std::string()> returned) {
  write::WriteRequest::Plan plan{
      [](const table::Image& image) { return table::MutationBuilder(image, {}).finish(); },
      write::WhenTouched::kPreparedAgain};
  plan.returned = std::move(returned);
  write::WriteRequest request;
  request.plan = [plan](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
    return plan;
  };
  return request;
}

}  // namespace

CommitSeries::CommitSeries(GraphCore& core, MutateOptions options, const base::Digest& digest)
    : core_(core),
      options_(std::move(options)),
      key_(options_.key.empty() ? env::make_ulid(core.env().clock, core.env().random).to_string()
                                : options_.key),
      digest_(digest) {
  if (options_.key.empty()) options_.stores_rows = false;
}

void CommitSeries::add(const Receipt& receipt) {
  if (receipt.commit) {
    ++commits_;
    if (options_.if_commit) options_.if_commit = receipt.commit;
    if (options_.if_version) options_.if_version = receipt.version;
  }
  if (total_) {
    add_receipt(*total_, receipt);
  } else {
    total_ = receipt;
  }
}

Result<Receipt> CommitSeries::commit(std::string_view content, write::WriteRequest request) {
  if (!request.plan) request = marker_request({});
  request.digest = base::sha256({"in transactions\n", base::as_view(digest_), content});
  BRAID_ASSIGN(Receipt receipt, core_.write(request, options_));
  add(receipt);
  return receipt;
}

bool CommitSeries::has_begun() const {
  const auto use = Handles::graph(core_.shared_from_this()).find_key(key_, options_.actor);
  return use && *use;
}

Result<Receipt> CommitSeries::begin() {
  BRAID_TRY(write::check_key_length(fmt::format("{}/{}", key_, UINT64_MAX)));
  options_.key = key_;
  BRAID_ASSIGN(Receipt marker, commit("begin"));
  // The steps of an attempt whose first key has expired belong to another request.
  digest_ = base::sha256({base::as_view(digest_), std::to_string(marker.position.value)});
  return marker;
}

void CommitSeries::advance() { options_.key = fmt::format("{}/{}", key_, ++step_); }

Status CommitSeries::finish(std::function<std::string()> returned) {
  last_step_ = total_->position;
  options_.key = key_ + "/end";
  BRAID_TRY(commit(std::to_string(step_), marker_request(std::move(returned))));
  return Unit{};
}

Result<bool> CommitSeries::replay_finished() {
  if (!total_->replayed) return false;
  const Graph graph = Handles::graph(core_.shared_from_this());
  BRAID_ASSIGN(const auto end, graph.find_key(key_ + "/end", options_.actor));
  if (!end) return false;
  const history::Store store = history::with_budget(core_.store(), options_.caller.get());
  for (;; ++step_) {
    BRAID_TRY(store.poll());
    BRAID_ASSIGN(const auto use,
                 graph.find_key(fmt::format("{}/{}", key_, step_ + 1), options_.actor));
    if (!use || use->position > end->position || use->position < total_->position) break;
    // A step that changed nothing has a receipt, but no commit.
    BRAID_ASSIGN(const log::Record record, log::read_one(store.log, use->position));
    BRAID_ASSIGN(const commit::CommitRecord step, commit::decode_commit(record, store.graph));
    add(write::to_receipt({step.receipt, true, 1}, key_));
  }
  BRAID_TRY(finish());
  return true;
}

Result<std::shared_ptr<const SnapshotCore>> CommitSeries::snapshot_at(const Receipt& marker) const {
  BRAID_ASSIGN(auto head, core_.snapshot(options_.branch, options_.caller));
  if (head->branch().version == marker.version) return head;
  const history::Store store = history::with_budget(core_.store(), options_.caller.get());
  history::Revision at = head->branch().head;
  while (at && at->position > marker.position) {
    BRAID_TRY(store.poll());
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store, at->position));
    at = links.first_parent();
  }
  ReadAt past;
  past.branch = options_.branch;
  if (at) {
    past.commit = at->id;
  } else {
    past.time_ms = 0;
  }
  return core_.snapshot(past, options_.caller);
}

Receipt CommitSeries::total() const {
  Receipt all = *total_;
  all.key = key_;
  return all;
}

Error CommitSeries::interrupted(const Error& error) const {
  if (!total_) return error;
  Error out =
      base::without_detail(error, "key").with("key", key_).with("transactions_committed", commits_);
  if (commits_ == 0 || out.detail("remedy") != nullptr) return out;
  return out.with("remedy", "correct the cause, and send the statement with this key to continue");
}

}  // namespace braid::engine
