// SPDX-License-Identifier: Apache-2.0
#include "txn/revise/request_holds.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "txn/domain/review/review_domain.h"
#include "txn/domain/review/review_rules.h"
#include "txn/history/ancestry.h"
#include "txn/merge/merge_input.h"

namespace braid::merge {
namespace {

/// The rows that a request changes.
class ProposedRows {
 public:
  ProposedRows(const history::Store& store, const manifest::Root& root)
      : store_(store), root_(root), changes_(store, root) {}

  Status open(const domain::StoredRequest& request) {
    const manifest::Branch& source = *root_.branch(request.source_branch);
    BRAID_ASSIGN(const auto bases,
                 history::merge_bases(store_, root_, *root_.branch(request.target_branch), source));
    BRAID_ASSIGN(
        auto before,
        history::view_of(store_, root_, bases.empty() ? history::Revision() : bases.front()));
    BRAID_ASSIGN(auto after, history::view_of(store_, root_, source.head));
    inputs_.bases = {&base_.emplace(std::move(before))};
    inputs_.theirs = &source_.emplace(std::move(after));
    return Unit{};
  }

  Result<bool> shares_a_row(ProposedRows& other) {
    for (const schema::TypeRef type : schema::types_of(inputs_.theirs->schema())) {
      BRAID_ASSIGN(history::IdMerge ids, changes_.candidates(inputs_, kTheirs, type));
      bool is_shared = false;
      BRAID_TRY(visit_ids(store_, ids, [&](const std::string& id) -> Status {
        BRAID_ASSIGN(const bool by_other,
                     is_shared ? Result<bool>(false) : other.changes(type->id, id));
        if (!by_other) return Unit{};
        BRAID_ASSIGN(is_shared, changes(type->id, id));
        return Unit{};
      }));
      if (is_shared) return true;
    }
    return false;
  }

 private:
  Result<bool> changes(TableId table, const std::string& id) const {
    Sides<MaybeRow> rows;
    for (const Side side : {kBase, kTheirs}) {
      if (table::type_of(inputs_.of(side).schema(), table) == nullptr) continue;
      BRAID_ASSIGN(rows[side], inputs_.of(side).brief_row(table, id));
    }
    return rows[kBase] != rows[kTheirs];
  }

  const history::Store& store_;
  const manifest::Root& root_;
  SideChanges changes_;
  std::optional<CommitInput> base_;
  std::optional<CommitInput> source_;
  MergeInputs inputs_;
};

}  // namespace

Result<std::uint64_t> holder_of_rows(const history::Store& store, const manifest::Root& root,
                                     const domain::StoredRequest& request) {
  const commit::DomainView entries(root.view(), review::kDomain, root.position);
  BRAID_ASSIGN(const auto holds, domain::read_holds(entries, store.env.clock.now_ms()));
  for (const domain::RequestHold& hold : holds) {
    if (hold.number == request.number) break;
    BRAID_ASSIGN(const domain::StoredRequest holder, domain::read_request(entries, hold.number));
    if (holder.target_branch != request.target_branch ||
        domain::present_state(holder, root.branches) != review::State::kOpen)
      continue;
    ProposedRows own(store, root);
    ProposedRows held(store, root);
    Status opened = own.open(request);
    if (opened) opened = held.open(holder);
    if (!opened && opened.error().code() == ErrorCode::history_reclaimed)
      continue;  // it cannot merge
    BRAID_TRY(opened);
    BRAID_ASSIGN(const bool is_held, own.shares_a_row(held));
    if (is_held) return hold.number;
  }
  return std::uint64_t{0};
}

review::Blocker held_blocker(std::uint64_t holder) {
  return {
      "held",
      fmt::format("the conflicts of request {} are being resolved, and it changes the same rows",
                  holder),
      "wait until that request is merged or closed, at most 15 minutes"};
}

Result<std::optional<DomainRequest>> hold_operation(const history::Store& store,
                                                    const history::CommitView& branch,
                                                    std::string_view merged) {
  const manifest::Root& root = *branch.root;
  const manifest::Branch* const target = root.branch(merged);
  if (target == nullptr) return std::optional<DomainRequest>();
  const commit::DomainView entries(root.view(), review::kDomain, root.position);
  BRAID_ASSIGN(const auto protection, domain::read_protection(entries, target->incarnation));
  BRAID_ASSIGN(
      const std::uint64_t number,
      domain::read_request_number(
          entries, domain::open_request_key(branch.branch.incarnation, target->incarnation)));
  if (number == 0 || !protection || protection->conditions.empty())
    return std::optional<DomainRequest>();
  BRAID_ASSIGN(const domain::StoredRequest request, domain::read_request(entries, number));
  BRAID_ASSIGN(const std::uint64_t holder, holder_of_rows(store, root, request));
  if (holder != 0) return domain::refusal_of(request, held_blocker(holder)).with("holder", holder);
  return std::optional(domain::request_operation("hold", number));
}

}  // namespace braid::merge
