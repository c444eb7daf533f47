// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/request_access.h"

#include <utility>

#include "base/util/assert.h"
#include "txn/history/ancestry.h"
#include "txn/write/write_operation.h"

namespace braid::engine {

commit::DomainView review_entries(const manifest::Root& root) {
  return {root.view(), review::kDomain, root.position};
}

Result<domain::StoredRequest> readable_request(const Permit& permit, const manifest::Root& root,
                                               std::uint64_t number) {
  BRAID_ASSIGN(domain::StoredRequest stored, domain::read_request(review_entries(root), number));
  for (const std::string* const branch : {&stored.source, &stored.target}) {
    BRAID_ASSIGN(const bool is_readable, permit.allows(need::read(*branch)));
    if (!is_readable) return domain::no_request(number);
  }
  return stored;
}

Status visit_requests(const Permit& permit, const history::Store& store, const manifest::Root& root,
                      const review::ListOptions& options,
                      const std::function<Status(domain::StoredRequest&&)>& visit) {
  const commit::DomainView entries = review_entries(root);
  const bool is_indexed = options.state == review::State::kOpen;
  std::vector<std::uint64_t> unfinished;
  BRAID_ASSIGN(std::uint64_t left, domain::read_request_number(entries, domain::kLastRequestKey));
  if (is_indexed) {
    BRAID_ASSIGN(unfinished, domain::unfinished_requests(entries));
    left = unfinished.size();
  }
  for (std::uint64_t found = 0; left > 0 && (options.limit == 0 || found < options.limit); --left) {
    const std::uint64_t number = is_indexed ? unfinished[left - 1] : left;
    if (options.before != 0 && number >= options.before) continue;
    BRAID_TRY(store.step_commit());
    auto stored = readable_request(permit, root, number);
    if (!stored && stored.error().code() == ErrorCode::not_found) continue;
    if (!stored) return stored.error();
    if (options.state && domain::present_state(*stored, root.branches) != *options.state) continue;
    BRAID_TRY(visit(*std::move(stored)));
    ++found;
  }
  return Unit{};
}

Result<PresentRequest> present_request(const history::Store& store, const manifest::Root& root,
                                       domain::StoredRequest stored) {
  PresentRequest present{std::move(stored)};
  domain::StoredRequest& request = present.request;
  BRAID_ASSIGN(present.protection,
               domain::bring_up_to_date(request, review_entries(root), root.branches));
  if (request.state == review::State::kOpen) {
    const manifest::Branch& target = *root.branch(request.target_branch);
    const manifest::Branch& source = *root.branch(request.source_branch);
    BRAID_ASSIGN(const auto bases, history::merge_bases(store, root, target, source));
    if (!bases.empty()) request.base = bases.front().id;
    if (bases.size() == 1 && target.catalog == source.catalog) {
      present.base_catalog = target.catalog;
    } else if (!bases.empty()) {
      BRAID_ASSIGN(const auto links, history::links_at(store, bases.front().position));
      present.base_catalog = links.meta.catalog;
    }
    present.has_several_bases = bases.size() > 1;
  }
  domain::count_reviews(request);
  return present;
}

Result<Receipt> commit_review(const Permit& permit, GraphCore& core, const DomainRequest& operation,
                              const WriteOptions& options,
                              const std::function<Status(Value::Object&)>& complete) {
  if (options.if_commit || options.if_version) {
    return Error(ErrorCode::bad_request, "this write changes no branch and takes no precondition")
        .with("field", options.if_commit ? "if_commit" : "if_version");
  }
  WriteOptions own = *permit.options(options);
  own.branch = manifest::kMainBranch;
  own.fence.reset();
  const auto resolve = [&]() -> Result<std::optional<DomainRequest>> {
    DomainRequest resolved = operation;
    if (complete) BRAID_TRY(complete(resolved.arguments));
    return std::optional(std::move(resolved));
  };
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  BRAID_ASSIGN(auto receipt,
               write::commit_resolved(*writer, operation, own, resolve, write::Method::review));
  BRAID_ASSERT(receipt.has_value());
  return *std::move(receipt);
}

}  // namespace braid::engine
