// SPDX-License-Identifier: Apache-2.0
// The functions of review.h that open, comment on, review and close a request.
#include <deque>
#include <string>
#include <utility>

#include "base/value/fields.h"
#include "engine/core/label_keys.h"
#include "engine/core/merges.h"
#include "engine/core/row_resolver.h"
#include "engine/data/review/approvers.h"
#include "txn/domain/review/review_domain.h"
#include "txn/history/branches.h"
#include "txn/merge/brought_writes.h"
#include "txn/revise/merge_operation.h"
#include "txn/write/branch_operation.h"
#include "txn/write/rehearsal.h"

namespace braid::review {
namespace {

Status require_text(std::string_view text, const std::string& field) {
  if (text.find_first_not_of(" \t\r\n") != std::string_view::npos) return Unit{};
  return Error(ErrorCode::bad_request, "the " + field + " is empty").with("field", field);
}

/// For domain::note_opener(). `caller` may be null.
void describe_opener(const Caller* caller, Value::Object& arguments) {
  if (caller == nullptr) return;
  if (caller->rows != nullptr) columnar::append_field(arguments, "restricted", true);
  if (caller->describe_identity)
    columnar::append_field(arguments, "identity", caller->describe_identity());
}

/// One write to a request, by a caller who may read it.
struct RequestWrite {
  const engine::Permit& permit;
  engine::GraphCore& core;
  const manifest::Root& root;
  const WriteOptions& options;
  domain::StoredRequest request = {};

  engine::Need participation() const {
    return need::on_target(Action::kRead, request.source, {}, engine::kReviewMethod);
  }
  engine::Need on_target(Action action) const {
    return need::on_target(action, request.source, request.target, engine::kReviewMethod);
  }

  Result<ReviewReceipt> submit(std::string_view operation, Value::Object arguments,
                               const std::function<Status(Value::Object&)>& complete = {}) const {
    const DomainRequest sent{kDomain, std::string(operation), std::string(domain::kRequestScope),
                             std::move(arguments)};
    BRAID_ASSIGN(Receipt receipt, engine::commit_review(permit, core, sent, options, complete));
    const auto number = [&](std::string_view name) {
      const auto* const found =
          columnar::find_field_as<std::uint64_t>(receipt.results.front().values, name);
      return found == nullptr ? 0 : *found;
    };
    return ReviewReceipt{number("request"), number("comment"), receipt};
  }

  /// Adds the merge base, which takes too long to find in the sequencer.
  Status add_base(Value::Object& arguments, const std::optional<CommitId>& expected = {},
                  const std::optional<CommitId>& expected_base = {}) const {
    const history::Store store = history::with_budget(core.store(), permit.caller().get());
    BRAID_ASSIGN(const auto present, engine::present_request(store, root, request));
    if (const auto blocker = domain::state_blocker(present.request, expected))
      return domain::refusal_of(request, *blocker);
    if (expected_base && expected_base != present.request.base) {
      return domain::refusal_of(request, {"base_moved", "the request has another merge base now",
                                          "read its changes again"});
    }
    arguments.names.insert(arguments.names.end(), {"head", "base"});
    arguments.values.push_back(domain::commit_argument(present.request.commit));
    arguments.values.push_back(domain::commit_argument(present.request.base));
    return Unit{};
  }

  /// Adds what the request brings, which the queue then merges only with an approval. It follows
  /// add_base(), which finds the request open.
  Status add_objection(Value::Object& arguments, domain::Objection objection) const {
    const history::Store store = history::with_budget(core.store(), permit.caller().get());
    if (objection == domain::Objection::kClosed &&
        request.opened.principal ==
            store.names.principal_of(store.graph, (*permit.options(options)).actor))
      return Unit{};
    BRAID_ASSIGN(Value subjects,
                 merge::subjects_argument(store, root, *root.branch(request.source_branch),
                                          *root.branch(request.target_branch), objection));
    columnar::append_field(arguments, domain::kSubjectsArgument, std::move(subjects));
    return Unit{};
  }

  Status add_approver(Value::Object& arguments) const {
    const history::Store store = history::with_budget(core.store(), permit.caller().get());
    BRAID_ASSIGN(const auto present, engine::present_request(store, root, request));
    BRAID_ASSIGN(const auto writers, engine::barred_writers(store, root, present));
    if (writers.contains(store.names.principal_of(store.graph, (*permit.options(options)).actor))) {
      return domain::refusal_of(
          request,
          {"own_request", "the target takes no approval from an actor who wrote to the source",
           "ask another actor to review it"});
    }
    if (permit.caller() == nullptr || !permit.caller()->describe_identity) return Unit{};
    columnar::append_field(arguments, "identity", permit.caller()->describe_identity());
    return Unit{};
  }

  /// Looks for a schemaless row in the source, the merge base and the target, in that order.
  Result<engine::FoundRow> find_row(const RowName& row) const {
    if (!root.catalogs->schema_at(manifest::kFirstCatalog).is_schemaless())
      return engine::FoundRow{.id = row.id};
    const history::Store store = history::seen_by(core.store(), permit.caller().get());
    BRAID_ASSIGN(const auto present, engine::present_request(store, root, request));
    std::vector<std::optional<CommitId>> commits{present.request.commit, present.request.base};
    if (const auto* const target = root.branch(request.target_branch); target && target->head)
      commits.emplace_back(target->head->id);
    std::deque<history::CommitView> views;
    std::vector<const table::Image*> images;
    for (const std::optional<CommitId>& commit : commits) {
      if (!commit) continue;
      BRAID_ASSIGN(const history::Revision at, history::find_by_prefix(root, commit->to_string()));
      Result<history::CommitView> view = history::view_of(store, root, at);
      if (!view && view.error().code() != ErrorCode::history_reclaimed) return view.error();
      if (view) images.push_back(&views.emplace_back(*std::move(view)).image);
    }
    return engine::resolve_row(store, images, row);
  }

  Status keep_source() const {
    const auto own = permit.options(options);
    BRAID_ASSIGN(const write::Gateway gateway, core.enter(write::Method::review, *own));
    return write::keep_closed_source(gateway, *root.branch(request.source_branch), (*own).actor);
  }

  /// Ends the manual merge of the target into the source, which resolves the request's conflicts.
  Status end_pending_update() const {
    if (root.branch(request.source_branch) == nullptr ||
        write::is_rehearsed(*permit.options(options)))
      return Unit{};
    WriteOptions own;
    own.branch = request.source;
    own.actor = (*permit.options(options)).actor;
    const auto end = [&](const write::Writer& writer, merge::RevisionLock&) -> Result<MergeResult> {
      BRAID_ASSIGN(const auto now, core.root());
      BRAID_ASSIGN(const auto source, merge::head_view(core.store(), now, request.source));
      BRAID_ASSIGN(const auto pending, merge::pending_source(core.store(), source));
      if (!pending.is_replay && pending.source == request.target)
        BRAID_TRY(merge::abort_merge(writer, own));
      return MergeResult();
    };
    BRAID_TRY(engine::run_merge(core, request.source, engine::MergeWork(end)));
    return Unit{};
  }
};

Result<ReviewReceipt> write_to_request(
    Graph& graph, std::uint64_t number, const WriteOptions& options,
    const std::function<Result<ReviewReceipt>(const RequestWrite&)>& work) {
  const engine::Permit permit(graph);
  return permit.run({need::any_branch()}, [&](engine::GraphCore& core) -> Result<ReviewReceipt> {
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(auto stored, engine::readable_request(permit, *root, number));
    return work({permit, core, *root, options, std::move(stored)});
  });
}

}  // namespace

Result<ReviewReceipt> open(Graph& graph, const Proposal& proposal, const WriteOptions& options) {
  const engine::Permit permit(graph);
  const auto work = [&](engine::GraphCore& core) -> Result<ReviewReceipt> {
    BRAID_TRY(require_text(proposal.title, "title"));
    if (proposal.source == proposal.target) {
      return Error(ErrorCode::bad_request, "the source and the target are the same branch")
          .with("branch", proposal.source)
          .with("remedy", "make the change on a new branch, and name that as the source");
    }
    BRAID_ASSIGN(const auto root, core.root());
    const auto check_branches = [&](Value::Object& completed) -> Status {
      describe_opener(permit.caller().get(), completed);
      BRAID_ASSIGN(const auto* const source, history::find_branch(*root, proposal.source));
      BRAID_ASSIGN(const auto* const target, history::find_branch(*root, proposal.target));
      if (root->catalogs->schema_at(source->catalog).is_schemaless() ==
          root->catalogs->schema_at(target->catalog).is_schemaless())
        return Unit{};
      return Error(ErrorCode::unsupported, "a typed and a schemaless branch cannot be merged")
          .with("remedy",
                "convert the target itself, which needs its protection removed meanwhile, and fork "
                "new branches afterwards");
    };
    Value::Object arguments = columnar::make_fields({{"source", proposal.source},
                                                     {"target", proposal.target},
                                                     {"title", proposal.title},
                                                     {"description", proposal.description}});
    if (proposal.needs_approval) columnar::append_field(arguments, "needs_approval", true);
    return RequestWrite{permit, core, *root, options}.submit("open", std::move(arguments),
                                                             check_branches);
  };
  return engine::then_advance(graph,
                              permit.run({need::change(proposal.source, engine::kReviewMethod),
                                          need::read(proposal.source), need::read(proposal.target)},
                                         work));
}

Result<ReviewReceipt> comment(Graph& graph, std::uint64_t number, std::string_view text,
                              const std::optional<RowName>& row, const WriteOptions& options) {
  const auto work = [&](const RequestWrite& to) -> Result<ReviewReceipt> {
    BRAID_TRY(to.permit.check(to.participation()));
    BRAID_TRY(require_text(text, "comment"));
    if (row && row->id.empty()) BRAID_TRY(require_text(row->id, "id"));
    const RowName about = row.value_or(RowName{});
    const auto fields_for = [&](const std::string& type, const std::string& id) {
      return columnar::make_fields({{"request", number},
                                    {"text", std::string(text)},
                                    {"type", type},
                                    {"id", id},
                                    {"is_edge", about.is_edge}});
    };
    // The comment stores the row's id. A retry is compared with the name as it was written.
    const auto resolve = [&](Value::Object& arguments) -> Status {
      if (!row) return Unit{};
      BRAID_ASSIGN(const engine::FoundRow found, to.find_row(about));
      arguments = fields_for(about.type == engine::kAnyLabel ? found.labels : about.type, found.id);
      return Unit{};
    };
    return to.submit("comment", fields_for(about.type, about.id), resolve);
  };
  return write_to_request(graph, number, options, work);
}

Result<ReviewReceipt> delete_comment(Graph& graph, std::uint64_t number, std::uint64_t id,
                                     const WriteOptions& options) {
  const auto work = [&](const RequestWrite& to) -> Result<ReviewReceipt> {
    BRAID_ASSIGN(const Comment found,
                 domain::read_comment(engine::review_entries(to.root), number, id));
    const bool is_own =
        found.by.principal ==
        to.core.store().names.principal_of(to.core.graph(), (*to.permit.options(options)).actor);
    if (!is_own && to.permit.caller() != nullptr && to.permit.caller()->is_mcp)
      return Error(ErrorCode::denied, "MCP cannot delete the comment of another actor");
    BRAID_TRY(
        to.permit.check(is_own ? to.participation()
                               : need::on_target(Action::kAdmin, {}, {}, engine::kReviewMethod)));
    return to.submit("delete_comment",
                     columnar::make_fields({{"request", number}, {"comment", id}}));
  };
  return write_to_request(graph, number, options, work);
}

Result<ReviewReceipt> give_verdict(Graph& graph, std::uint64_t number, Verdict verdict,
                                   const CommitId& commit, std::string_view text,
                                   const WriteOptions& options,
                                   const std::optional<CommitId>& base) {
  const auto work = [&](const RequestWrite& to) -> Result<ReviewReceipt> {
    BRAID_TRY(to.permit.check(to.on_target(Action::kBranchReview)));
    if (verdict == Verdict::kNone || verdict > Verdict::kWithdraw)
      return Error(ErrorCode::bad_request, "the verdict must be approve, reject or withdraw");
    return to.submit(
        name_of(verdict),
        columnar::make_fields(
            {{"request", number}, {"commit", commit.to_string()}, {"text", std::string(text)}}),
        [&](Value::Object& arguments) -> Status {
          BRAID_TRY(to.add_base(arguments, commit, base));
          if (verdict == Verdict::kReject)
            return to.add_objection(arguments, domain::Objection::kRejected);
          return verdict == Verdict::kApprove ? to.add_approver(arguments) : Status(Unit{});
        });
  };
  return engine::then_advance(graph, write_to_request(graph, number, options, work));
}

Result<ReviewReceipt> close(Graph& graph, std::uint64_t number, const WriteOptions& options) {
  const auto work = [&](const RequestWrite& to) -> Result<ReviewReceipt> {
    BRAID_ASSIGN(const bool is_writer,
                 to.permit.allows(need::change(to.request.source, engine::kReviewMethod)));
    if (!is_writer) BRAID_TRY(to.permit.check(to.on_target(Action::kBranchReview)));
    const auto complete = [&](Value::Object& arguments) -> Status {
      BRAID_TRY(to.add_base(arguments));
      BRAID_TRY(to.add_objection(arguments, domain::Objection::kClosed));
      return to.keep_source();
    };
    auto closed = to.submit("close", columnar::make_fields({{"request", number}}), complete);
    // The request is closed even if this fails, and "branch abort" then ends the merge.
    if (closed && !closed->receipt.replayed) static_cast<void>(to.end_pending_update().ok());
    return closed;
  };
  return engine::then_advance(graph, write_to_request(graph, number, options, work));
}

Status make_home_branch(Graph& graph, std::string_view branch, std::string_view actor) {
  const engine::Permit permit(graph);
  const auto work = [&](engine::GraphCore& core) -> Status {
    BRAID_ASSIGN(const auto root, core.root());
    if (const manifest::Branch* const found = root->branch(branch)) {
      BRAID_ASSIGN(const auto known,
                   engine::review_entries(*root).get(domain::kRequestScope,
                                                     domain::home_key(found->incarnation)));
      if (known) return Unit{};
    } else if (const auto made = graph.create_branch(branch, {.actor = std::string(actor)});
               !made && made.error().code() != ErrorCode::already_exists) {
      return made.error();
    }
    WriteOptions options;
    options.actor = actor;
    BRAID_TRY(engine::commit_review(permit, core,
                                    {kDomain, "home", std::string(domain::kRequestScope),
                                     columnar::make_fields({{"branch", std::string(branch)}})},
                                    options));
    return Unit{};
  };
  return permit.run({need::on_target(Action::kBranchCreate, manifest::kMainBranch, branch,
                                     engine::kReviewMethod)},
                    work);
}

}  // namespace braid::review
