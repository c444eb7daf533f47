// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/request_endings.h"

#include <algorithm>

#include "base/value/fields.h"
#include "txn/commit/conditions.h"
#include "txn/commit/protection.h"
#include "txn/domain/review/request_targets.h"
#include "txn/domain/review/review_records.h"
#include "txn/history/ancestry.h"
#include "txn/merge/brought_writes.h"
#include "txn/write/branch_operation.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

/// To delete the source of another actor's request is to object to it, as closing it is. A worker
/// that deletes the branch of a dead attempt judges nothing.
Status add_objections(const history::Store& store, const manifest::Root& root,
                      const manifest::Branch& deleted, const WriteOptions& who,
                      std::vector<DomainRequest>& closes) {
  if (deleted.name.starts_with("work-attempt/")) return Unit{};
  const commit::DomainView entries(root.view(), review::kDomain, root.position);
  for (DomainRequest& close : closes) {
    BRAID_ASSIGN(
        const domain::StoredRequest request,
        domain::read_request(entries, *close.arguments.values.front().as<std::uint64_t>()));
    if (request.source_branch != deleted.incarnation ||
        request.opened.principal == store.names.principal_of(store.graph, who.actor))
      continue;
    BRAID_ASSIGN(Value subjects,
                 subjects_argument(store, root, deleted, *root.branch(request.target_branch),
                                   domain::Objection::kClosed));
    columnar::append_field(close.arguments, domain::kSubjectsArgument, std::move(subjects));
  }
  return Unit{};
}

/// `is_discarded` is false if the branch is deleted because it has been merged.
Status close_requests(const write::Gateway& gateway, const manifest::Branch& branch,
                      const WriteOptions& who, bool is_discarded) {
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  std::vector<DomainRequest> closes;
  BRAID_TRY(append_closes(gateway, *root, branch, who, closes));
  if (closes.empty()) return Unit{};
  if (is_discarded) BRAID_TRY(add_objections(gateway.writer().store(), *root, branch, who, closes));
  WriteOptions own;
  own.actor = who.actor;
  own.purpose = who.purpose;
  BRAID_TRY(write::commit_operations(gateway, closes, own));
  return Unit{};
}

Status close_if_deletable(const write::Gateway& gateway, const manifest::Branch& branch,
                          const WriteOptions& who, bool is_discarded) {
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  BRAID_ASSIGN(const auto batch, gateway.make_batch(write::Method::delete_branch, branch, who));
  BRAID_ASSIGN(const auto hold, commit::find_hold(root->view(), root->position));
  if (!commit::check_fence(batch, branch) || (hold && hold->branch == branch.incarnation) ||
      !commit::check_unprotected(root->view(), root->position, branch))
    return Unit{};
  const Status closed = close_requests(gateway, branch, who, is_discarded);
  // The deletion may be what makes room.
  return !closed && closed.error().code() == ErrorCode::no_space ? Status(Unit{}) : closed;
}

Status close_before_discarding(const write::Gateway& gateway, const manifest::Branch& branch,
                               const WriteOptions& who) {
  return close_if_deletable(gateway, branch, who, /*is_discarded=*/true);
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
  return close_if_deletable(gateway, branch, who, /*is_discarded=*/false);
}

void close_late_requests(const write::Gateway& gateway, const manifest::Branch& deleted,
                         const WriteOptions& who) {
  static_cast<void>(close_requests(gateway, deleted, who, /*is_discarded=*/false).ok());
}

Result<BranchReceipt> delete_branch(const write::Writer& writer, std::string_view name,
                                    const BranchOptions& options) {
  return write::delete_branch(writer, name, options,
                              {close_before_discarding, close_late_requests});
}

}  // namespace braid::merge
