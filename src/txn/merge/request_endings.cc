// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/request_endings.h"

#include <algorithm>

#include "base/value/fields.h"
#include "txn/commit/conditions.h"
#include "txn/commit/protection.h"
#include "txn/domain/review/request_targets.h"
#include "txn/domain/review/review_records.h"
#include "txn/history/ancestry.h"
#include "txn/write/branch_operation.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

Status close_requests(const write::Gateway& gateway, const manifest::Branch& branch,
                      const WriteOptions& who) {
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  std::vector<DomainRequest> closes;
  BRAID_TRY(append_closes(gateway, *root, branch, who, closes));
  if (closes.empty()) return Unit{};
  WriteOptions own;
  own.actor = who.actor;
  own.purpose = who.purpose;
  BRAID_TRY(write::commit_operations(gateway, closes, own));
  return Unit{};
}

}  // namespace

Status append_closes(const write::Gateway& gateway, const manifest::Root& root,
                     const manifest::Branch& deleted, const WriteOptions& who,
                     std::vector<DomainRequest>& operations) {
  const commit::DomainView entries(root.view(), review::kDomain, root.position);
  BRAID_ASSIGN(const auto numbers, domain::requests_of_branch(entries, deleted.incarnation));
  for (const std::uint64_t number : numbers) {
    const auto ends_it = [&](const DomainRequest& each) {
      return each.domain == review::kDomain && each.arguments.values.front() == Value(number);
    };
    if (std::ranges::any_of(operations, ends_it)) continue;
    BRAID_ASSIGN(const domain::StoredRequest request, domain::read_request(entries, number));
    const auto find = [&](BranchIncarnation branch) {
      return branch == deleted.incarnation ? &deleted : root.branch(branch);
    };
    const manifest::Branch* const source = find(request.source_branch);
    const manifest::Branch* const target = find(request.target_branch);
    if (source == nullptr || target == nullptr) continue;  // it has ended earlier
    BRAID_ASSIGN(const auto base,
                 history::merge_base(gateway.writer().store(), target->head, source->head));
    BRAID_TRY(write::keep_closed_source(gateway, *source, who.actor));
    const auto text = [](const history::Revision& at) { return at ? at->id.to_string() : ""; };
    operations.push_back({review::kDomain, "close", std::string(domain::kRequestScope),
                          columnar::make_fields({{"request", number},
                                                 {"head", text(source->head)},
                                                 {"base", text(base)},
                                                 {"if_open", true}})});
  }
  return Unit{};
}

Status close_before_deletion(const write::Gateway& gateway, const manifest::Branch& branch,
                             const WriteOptions& who) {
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  BRAID_ASSIGN(const auto batch, gateway.make_batch(write::Method::delete_branch, branch, who));
  BRAID_ASSIGN(const auto hold, commit::find_hold(root->view(), root->position));
  if (!commit::check_fence(batch, branch) || (hold && hold->branch == branch.incarnation) ||
      !commit::check_unprotected(root->view(), root->position, branch))
    return Unit{};
  const Status closed = close_requests(gateway, branch, who);
  // The deletion may be what makes room.
  return !closed && closed.error().code() == ErrorCode::no_space ? Status(Unit{}) : closed;
}

void close_late_requests(const write::Gateway& gateway, const manifest::Branch& deleted,
                         const WriteOptions& who) {
  static_cast<void>(close_requests(gateway, deleted, who).ok());
}

Result<BranchReceipt> delete_branch(const write::Writer& writer, std::string_view name,
                                    const BranchOptions& options) {
  return write::delete_branch(writer, name, options, {close_before_deletion, close_late_requests});
}

}  // namespace braid::merge
