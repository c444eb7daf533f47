// SPDX-License-Identifier: Apache-2.0
// clone_graph(), clone_status(), pull() and push().
#include "braid/clone.h"

#include <utility>

#include "base/env/real.h"
#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "base/util/warnings.h"
#include "braid/storage.h"
#include "engine/admin/clone/transfer.h"
#include "engine/admin/transfer/destination.h"
#include "engine/admin/transfer/staged_graph.h"
#include "engine/core/graph_calls.h"

namespace braid {
namespace engine {
namespace {

struct TransferTurn {
  env::Mutex mutex;
};

/// It holds no root afterwards, which would keep an erasure from deleting files.
Result<std::optional<commit::CloneState>> stored_clone_state(GraphCore& core) {
  BRAID_ASSIGN(const auto root, core.root());
  return commit::read_clone_state(*root);
}

Result<std::optional<CloneStatus>> status_of_clone(GraphCore& core) {
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_ASSIGN(const auto state, commit::read_clone_state(*root));
  if (!state) return std::optional<CloneStatus>();
  BRAID_ASSIGN(const auto unmerged, unmerged_commits(core.store(), *root, *state));
  return std::optional(CloneStatus{state->origin, state->branch, state->name, state->name.empty(),
                                   state->is_pinned, state->base, state->pulled_ms,
                                   unmerged.size()});
}

/// Calls `work(transfer)`, and adds the status to its report.
template <class Options, class Work>
Result<TransferReport> run_transfer(Graph& clone, const Origin& origin, const Options& given,
                                    const Work& work) {
  const Graph bulk = Handles::for_bulk_work(clone);
  const Permit permit(bulk);
  const auto run = [&](GraphCore& core) -> Result<TransferReport> {
    if (given.strategy > MergeStrategy::kTheirs)
      return Error(ErrorCode::bad_request,
                   "a transfer takes only the strategies fail, ours and theirs");
    const env::Lock turn(core.slot<TransferTurn>().mutex);
    BRAID_ASSIGN(auto state, stored_clone_state(core));
    if (!state) {
      return Error(ErrorCode::bad_request, "the graph is not a clone, so it has no origin")
          .with("remedy", "create a clone with \"<@clone>\""_refs);
    }
    const auto options = permit.options(given);
    Transfer transfer(core, origin, *options, permit.caller(), *std::move(state));
    BRAID_ASSIGN(TransferReport report, work(transfer));
    BRAID_ASSIGN(const auto status, status_of_clone(core));
    report.status = status.value_or(CloneStatus());
    return report;
  };
  return permit.run({need::all_rows(), need::change(manifest::kMainBranch, "receive")}, run);
}

/// An actor who cannot have a twin gets a replica.
Result<OriginAnswer> first_download(const Origin& origin, const CloneOptions& options,
                                    commit::CloneState& state, std::vector<Warning>& notes) {
  constexpr std::size_t kIdCharacters = 10;
  clones::Request request{.branch = options.branch, .actor = options.actor, .at = options.at};
  if (!options.read_only && options.at.empty()) {
    const env::Env& machine = env::real_env();
    const std::string id = env::make_ulid(machine.clock, machine.random).to_string();
    request.step = clones::Step::kStart;
    request.name = options.name + "/" + base::lower_case(id.substr(id.size() - kIdCharacters));
    Result<OriginAnswer> answer = ask_origin(origin, options, request);
    if (answer) state.name = request.name;
    if (answer || answer.error().code() != ErrorCode::denied) return answer;
    notes.emplace_back(
        base::note("replica",
                   "the clone is a replica, which cannot be changed, because the "
                   "origin has refused it a branch: " +
                       answer.error().message() +
                       "; if a policy allows other names, choose one with <name>"_refs));
    request.step = clones::Step::kFetch;
  }
  return ask_origin(origin, options, request);
}

Result<Descent> descent_of(const OriginAnswer& answer, manifest::Role role) {
  const std::optional<Ulid> graph = Ulid::parse(answer.reply.graph);
  if (!graph || !answer.has_download()) return clones::damaged_stream("it has no download");
  BRAID_ASSIGN(const clones::WriteHead head,
               read_head(*answer.stream, answer.stream->writes().front()));
  Result<schema::Catalog> catalog = schema::decode_catalog(head.after);
  if (!catalog)
    return clones::damaged_stream("a schema is malformed").with("cause", catalog.error().message());
  return Descent{GraphId{*graph}, std::make_shared<const schema::Catalog>(*std::move(catalog)),
                 role};
}

Result<TransferReport> create_clone(const Origin& origin, const std::string& destination,
                                    const CloneOptions& options) {
  if (is_storage_url(destination)) {
    return Error(ErrorCode::unsupported, "a clone is a directory")
        .with("remedy", "to put a graph on shared storage, use \"<@copy>\""_refs);
  }
  const CopyOptions copying{{}, options.open};
  if (const Status is_free = transfer::check_destination(destination, copying); !is_free) {
    if (is_free.error().code() != ErrorCode::already_exists) return is_free.error();
    return base::without_detail(is_free.error(), "remedy")
        .with("remedy", "choose a new or empty directory; \"<@pull>\" updates a clone"_refs);
  }
  commit::CloneState state{.origin = options.location,
                           .branch = options.branch,
                           .is_pinned = !options.at.empty() && options.at != options.branch};
  TransferReport report{{.outcome = MergeResult::Outcome::kFastForward}};
  BRAID_ASSIGN(const OriginAnswer answer,
               first_download(origin, options, state, report.merge.warnings));
  BRAID_ASSIGN(
      const Descent descent,
      descent_of(answer, state.name.empty() ? manifest::Role::kReplica : manifest::Role::kClone));
  const auto fill = [&](Graph& graph) {
    return Permit(graph).run({need::all_rows()}, [&](GraphCore& core) -> Status {
      BRAID_ASSIGN(report.merge.changes,
                   Transfer(core, origin, options, nullptr, state).begin(answer));
      BRAID_ASSIGN(const auto status, status_of_clone(core));
      report.status = status.value_or(CloneStatus());
      return Unit{};
    });
  };
  BRAID_TRY(transfer::create_staged_graph(destination, descent.catalog->text(), options.actor,
                                          copying, fill, &descent));
  return report;
}

}  // namespace
}  // namespace engine

Result<TransferReport> clone_graph(const Origin& origin, std::string_view destination,
                                   const CloneOptions& options) {
  return engine::guarded(
      [&] { return engine::create_clone(origin, std::string(destination), options); });
}

Result<std::optional<CloneStatus>> clone_status(const Graph& graph) {
  return engine::Permit(graph).run({need::read(manifest::kMainBranch)}, engine::status_of_clone);
}

Result<TransferReport> pull(Graph& clone, const Origin& origin, const PullOptions& options) {
  return engine::run_transfer(clone, origin, options,
                              [&](engine::Transfer& transfer) { return transfer.pull(options); });
}

Result<TransferReport> push(Graph& clone, const Origin& origin, const PushOptions& options) {
  return engine::run_transfer(clone, origin, options,
                              [&](engine::Transfer& transfer) { return transfer.push(options); });
}

}  // namespace braid
