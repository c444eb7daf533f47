// SPDX-License-Identifier: Apache-2.0
#include "engine/core/access/permit.h"

#include <string>

#include "base/env/real.h"
#include "base/util/error_reason.h"
#include "braid/job_types.h"
#include "braid/kv_requests.h"
#include "braid/series_requests.h"
#include "engine/core/access/snapshot_schema.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/core/snapshot_core.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/history/ancestry.h"
#include "txn/history/history.h"
#include "txn/history/visible_domains.h"
#include "txn/write/callers_function.h"

namespace braid::engine {
namespace {

Error cancelled_by_caller() { return {ErrorCode::cancelled, "the request was cancelled"}; }

/// Removes a final "~N" or "^N".
bool remove_ancestor_step(std::string_view& revision) {
  const std::size_t last = revision.find_last_not_of("0123456789");
  if (last == std::string_view::npos || (revision[last] != '~' && revision[last] != '^'))
    return false;
  revision = revision.substr(0, last);
  return true;
}

/// Whether the read may return rows of other scopes, each with its scope in the first column.
bool lists_scopes(const DomainRequest& request) {
  return (request.domain == kv::kDomain && request.operation == "namespaces") ||
         (request.domain == series::kDomain && request.operation == "list");
}

/// The source branch has rows of every branch that was refreshed, and only a refresh may write it.
Status check_not_of_refresh(const Need& needed) {
  for (const std::string_view name :
       {needed.request.branch, needed.request.target_branch, needed.revision}) {
    if (manifest::is_of_refresh(name))
      return Error(ErrorCode::not_found, "there is no such branch")
          .with("branch", std::string(name));
  }
  return Unit{};
}

}  // namespace

Permit::Permit(const Graph& graph) : Permit(*Handles::core(graph), Handles::caller(graph)) {}

Result<GraphCore*> Permit::core(std::initializer_list<Need> needs) const {
  for (const Need& needed : needs) BRAID_TRY(check_not_of_refresh(needed));
  if (caller_ == nullptr) return &core_;
  for (const Need& needed : needs) BRAID_TRY(check(needed));
  if (caller_->cancellation && caller_->cancellation->is_cancelled()) return cancelled_by_caller();
  return &core_;
}

Status Permit::ask(const ActionRequest& request) const {
  if (manifest::is_of_refresh(request.branch)) return check_all_branches(request.action);
  return write::call_out("authorise", [&] { return caller_->authorise(request); });
}

Result<bool> Permit::allows(const Need& needed) const {
  const Status answer = check(needed);
  if (answer || answer.error().code() == ErrorCode::denied) return answer.ok();
  return answer.error();
}

Status Permit::check_restricted(const Need& needed) const {
  if (needed.kind == Need::Kind::kAllRows)
    return history::require_all_rows(caller_.get(), "make a request that covers all rows");
  const ActionRequest& request = needed.request;
  switch (request.action) {
    case Action::kRead:
    case Action::kExport:
    case Action::kChange:
    case Action::kBranchCreate:
    case Action::kBranchDelete:
    case Action::kTagManage:
    case Action::kInvokeQuery: return Unit{};
    case Action::kDomainRead:
    case Action::kDomainChange:
      if (history::is_independent_of_rows(request.domain) || request.domain == series::kDomain)
        return Unit{};
      return history::require_all_rows(caller_.get(),
                                       "use the domain " + std::string(request.domain));
    default:
      return history::require_all_rows(caller_.get(),
                                       "use the action " + std::string(name_of(request.action)));
  }
}

Status Permit::decide(const Need& needed) const {
  switch (needed.kind) {
    case Need::Kind::kAction: return ask(needed.request);
    case Need::Kind::kRevision: return check_revision(needed);
    case Need::Kind::kCommit: return check_revision(need::revision(needed.commit->to_string()));
    case Need::Kind::kAnyBranch: return check_commit(needed.request.action, std::nullopt);
    case Need::Kind::kAllBranches: return check_all_branches(needed.request.action);
    case Need::Kind::kOperations: return check_operations(needed);
    case Need::Kind::kAllRows:
    case Need::Kind::kNone: break;
  }
  return Unit{};
}

Status Permit::check_operations(const Need& needed) const {
  for (const DomainRequest& request : needed.operations) {
    BRAID_TRY(
        ask(need::domain_change(request.domain, request.scope, needed.request.method).request));
    // These hold the state of pending merges and the manifests of other commits.
    if (request.domain == "merge" || request.domain == "cross_modal" ||
        request.domain == "multi_graph" || request.domain == "review" ||
        request.domain == "fence") {
      return Error(ErrorCode::denied, "only the engine changes this domain")
          .with("domain", request.domain);
    }
    // Their arguments name a branch and a commit, which only the functions of job.h authorise.
    if (request.domain == job::kDomain &&
        (request.operation == "submit" || request.operation == "resume")) {
      return Error(ErrorCode::denied, "a job cannot be submitted or resumed inside a transaction");
    }
  }
  return Unit{};
}

Status Permit::check_all_branches(Action what) const {
  BRAID_TRY(ask({what}));
  BRAID_ASSIGN(const auto root, core_.root());
  for (const manifest::Branch* const branch : root->branches.branches_and_tags()) {
    if (manifest::is_hidden(branch->name) || manifest::is_of_refresh(branch->name)) continue;
    BRAID_ASSIGN(const bool is_allowed, allows(need::action({what, branch->name})));
    if (is_allowed) continue;
    return Error(ErrorCode::denied, "this request needs permission on every branch")
        .with("action", std::string(name_of(what)));
  }
  return Unit{};
}

Status Permit::check_commit(Action what, const std::optional<manifest::CommitRef>& commit) const {
  if (!is_checked()) return Unit{};
  BRAID_ASSIGN(const auto root, core_.root());
  std::optional<manifest::CommitMeta> meta;
  if (commit) {
    BRAID_ASSIGN(const auto read, history::read_commit(core_.store(), commit->position));
    if (!read.commit.meta) return check_all_branches(what);
    meta = *read.commit.meta;
  }
  // The branch of the commit, or main, usually answers, however many others there are.
  const auto* const own = root->branch(meta ? meta->branch : manifest::kMainIncarnation);
  if (own != nullptr && !manifest::is_hidden(own->name) &&
      (!meta || history::is_in_history(*own, *meta, commit->position))) {
    BRAID_ASSIGN(const bool is_allowed, allows(need::action({what, own->name})));
    if (is_allowed) return Unit{};
  }
  std::optional<history::Store> limited;
  // First parents are tested in constant time. Merged commits need a walk of the log.
  for (const bool follows_merges : {false, true}) {
    for (const manifest::Branch* const branch : root->branches.branches_and_tags()) {
      if (manifest::is_hidden(branch->name)) continue;
      const bool is_direct = !meta || history::is_in_history(*branch, *meta, commit->position);
      if (is_direct == follows_merges) continue;
      if (!is_direct && (!branch->head || branch->head->position < commit->position)) continue;
      BRAID_ASSIGN(const bool is_allowed, allows(need::action({what, branch->name})));
      if (!is_allowed) continue;
      if (is_direct) return Unit{};
      if (!limited) limited.emplace(history::with_budget(core_.store(), caller_.get()));
      BRAID_TRY(limited->poll());
      BRAID_ASSIGN(const auto common, history::merge_base(*limited, commit, branch->head));
      if (common && common->position == commit->position) return Unit{};
    }
  }
  return check_all_branches(what);
}

// Every meaning of the text is authorised. Otherwise a branch named like a commit or a tag could
// pass this check, and be deleted before the text is resolved again.
Status Permit::check_revision(const Need& needed) const {
  const Action what = needed.request.action;
  BRAID_TRY(history::check_revision_size(needed.revision));
  BRAID_ASSIGN(const auto root, core_.root());
  std::string_view name = needed.revision;
  bool is_known = false;
  const auto check_named = [&](const history::Revision& commit) -> Status {
    is_known = true;
    Status allowed = check_commit(what, commit);
    if (!allowed) BRAID_TRY(ask({what, name}));  // the same error as for an unknown name
    return allowed;
  };
  for (bool has_more = true; has_more; has_more = remove_ancestor_step(name)) {
    if (const manifest::Branch* const branch = root->branch(name)) {
      is_known = true;
      BRAID_TRY(manifest::is_hidden(name) ? check_named(branch->head) : ask({what, name}));
    }
    if (const manifest::Branch* const tag = root->branch(manifest::tag_branch_name(name)))
      BRAID_TRY(check_named(tag->head));
    if (name == "HEAD") return ask(needed.request);
  }
  const auto commit = history::find_by_prefix(*root, name);
  if (commit) return check_named(*commit);
  const ErrorCode code = commit.error().code();
  if (code != ErrorCode::not_found && code != ErrorCode::bad_request) return commit.error();
  // The function itself reports an unknown name, or answers a retry whose source is gone.
  return is_known ? Status(Unit{}) : ask({what, name});
}

Error Permit::without_hidden_names(const Error& error) const {
  const bool suggests_branch =
      error.code() == ErrorCode::not_found &&
      (error.detail("branch") != nullptr || error.detail("revision") != nullptr);
  const std::string hint = suggests_branch ? "remedy" : "candidates";
  if (!is_checked() || error.detail(hint) == nullptr || check_all_branches(Action::kRead))
    return error;
  return base::without_span(base::without_detail(error, hint));
}

Status Permit::filter_operations(CommitDetail& detail) const {
  return filter(detail.operations, [](const DomainResult& operation) {
    return need::domain_read(operation.domain, operation.scope);
  });
}

Result<QueryResult> Permit::read_domain(const DomainRequest& request,
                                        const std::function<Result<QueryResult>()>& read) const {
  if (is_checked() && request.domain == job::kDomain) {
    BRAID_TRY(check(need::domain_read(request.domain, request.scope)));
    BRAID_ASSIGN(QueryResult status, read());
    for (std::size_t i = 0; i < status.columns.size(); ++i) {
      if (status.columns[i] == "branch")
        BRAID_TRY(check(need::read(*status.rows.front()[i].as<std::string>())));
    }
    return status;
  }
  const Status allowed = check(need::domain_read(request.domain, request.scope));
  const auto read_visible = [&] {
    return history::filter_domain_read(core_.store(), caller_.get(), request, read());
  };
  if (!is_checked() || !lists_scopes(request)) return allowed ? read_visible() : allowed.error();
  BRAID_ASSIGN(QueryResult found, read_visible());
  BRAID_TRY(filter(found.rows, [&](const std::vector<Value>& row) {
    return need::domain_read(request.domain, *row.front().as<std::string>());
  }));
  if (!found.rows.empty() || allowed) return found;
  const bool names_one_series = request.domain == series::kDomain && request.scope != "*";
  if (names_one_series) return allowed.error();
  BRAID_TRY(check(need::any_scope(request.domain)));
  return found;
}

std::shared_ptr<base::Budget> Permit::budget() const {
  const env::Clock& clock = core_.env().clock;
  return std::make_shared<base::Budget>(clock, base::request_limits(clock, caller_.get()));
}

std::function<Status()> Permit::interruption() const {
  if (caller_ == nullptr || (!caller_->cancellation && caller_->time_ms_max == 0)) return {};
  return [limited = budget()] { return limited->poll(); };
}

ExportSink Permit::interruptible(const ExportSink& sink) const {
  return [&sink, interrupted = interruption()](std::string_view piece) -> Status {
    if (interrupted) BRAID_TRY(interrupted());
    return sink(piece);
  };
}

LoadSource Permit::interruptible(LoadSource source) const {
  if (auto interrupted = interruption(); interrupted && source.read) {
    source.read = [poll = std::move(interrupted), read = std::move(source.read)](
                      char* out, std::size_t size) -> Result<std::size_t> {
      BRAID_TRY(poll());
      return read(out, size);
    };
  }
  return source;
}

Result<const SnapshotCore*> authorised_core(const Snapshot& snapshot, Action what) {
  BRAID_TRY(Handles::core(snapshot)->check(what));
  return Handles::core(snapshot).get();
}

Result<GraphCore*> authorised_core(const Snapshot& snapshot, const Need& needed) {
  return permit_of(snapshot).core({needed});
}

const schema::Schema& snapshot_schema(const Snapshot& snapshot) {
  return Handles::core(snapshot)->catalog()->schema();
}

bool has_embedding_endpoint(const Snapshot& snapshot) {
  return Handles::core(snapshot)->core()->embedder() != nullptr;
}

Graph with_actor(const Graph& graph, std::string actor) {
  const CallerPointer& caller = Handles::caller(graph);
  if (caller != nullptr && !caller->actor.empty()) return graph;
  Caller named = caller == nullptr ? Caller() : *caller;
  named.actor = std::move(actor);
  return Handles::graph(Handles::core(graph), std::make_shared<const Caller>(std::move(named)));
}

Permit permit_of(const Snapshot& snapshot) { return Handles::core(snapshot)->permit(); }

datum::Budget::Limits callers_limits(const CallerPointer& caller, datum::Budget::Limits limits) {
  limits.memory_bytes = env::within_group_limit(limits.memory_bytes);
  return caller == nullptr ? limits : base::with_caller(*caller, std::move(limits));
}

}  // namespace braid::engine
