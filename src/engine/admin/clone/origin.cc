// SPDX-License-Identifier: Apache-2.0
// answer_clone(): the origin's side of a transfer (docs/clones.md).
#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "base/util/references.h"
#include "braid/clone.h"
#include "engine/admin/clone/twins.h"
#include "engine/core/handles.h"
#include "engine/core/merges.h"
#include "engine/statements/stored_rows.h"
#include "txn/clone/continuation.h"
#include "txn/clone/erased_ids.h"
#include "txn/clone/received_write.h"
#include "txn/clone/sent_writes.h"
#include "txn/commit/clone_state.h"
#include "txn/history/picks.h"
#include "txn/load/source_readings.h"

namespace braid {
namespace engine {
namespace {

using clones::Reply;
using clones::Step;
using history::CommitView;

/// A request that a killed clone has left may still run when its repetition arrives.
struct CloneTurns {
  std::array<env::Mutex, 61> by_name;
};

constexpr unsigned kPositionBits = 44;
constexpr std::uint64_t kPositionMask = (std::uint64_t{1} << kPositionBits) - 1;

/// Returns the number by which a clone knows the erasure at this position. A restored graph uses
/// positions again, so the high bits come from the record's time. If the clone has given the bare
/// position, as one of 0.2.0 does, that stays its number.
Result<std::uint64_t> number_of_erasure(const history::Store& store, const manifest::Root& root,
                                        Position erasure, std::uint64_t given) {
  if (given == erasure.value || erasure < store.log.first() || erasure > root.position)
    return std::uint64_t{erasure.value};
  constexpr std::uint64_t kStamps = (std::uint64_t{1} << (64U - kPositionBits)) - 1;
  BRAID_ASSIGN(const log::Record record, log::read_one(store.log, erasure));
  const std::uint64_t stamp = static_cast<std::uint64_t>(record.time_ms) % kStamps + 1;
  return (stamp << kPositionBits) | erasure.value;
}

/// What follows the reply.
struct Download {
  std::optional<CommitView> from;
  CommitView to;
  clones::Contents contents = clones::Contents::kRowsAndSuccessors;
};

class OriginCall {
 public:
  OriginCall(Graph& graph, GraphCore& core, std::shared_ptr<const clones::Stream> stream,
             const clones::Request& request)
      : permit_(graph),
        core_(core),
        store_(history::seen_by(core.store(), permit_.caller().get())),
        stream_(std::move(stream)),
        request_(request),
        twins_(graph, core, request) {}

  Status answer(clones::StreamWriter& out) {
    BRAID_TRY(
        permit_.core({need::read(request_.branch), need::revision(request_.at, request_.branch)}));
    reply_.graph = core_.graph().to_string();
    if (!request_.graph.empty() && request_.graph != reply_.graph) {
      return Error(ErrorCode::precondition_failed,
                   "the location has another graph than the clone's origin")
          .with("expected", request_.graph)
          .with("actual", reply_.graph)
          .with("remedy", "if the origin has moved, give its place with <origin>"_refs);
    }
    BRAID_ASSIGN(const auto root, core_.root());
    BRAID_TRY(history::find_branch(*root, request_.branch));
    erased_at_ = root->layers->erased_at();
    BRAID_ASSIGN(reply_.erased_at,
                 number_of_erasure(store_, *root, erased_at_, request_.erased_at));
    BRAID_TRY(request_.step == Step::kFetch ? fetch(root) : serve_writer(*root));
    reply_.now_ms = store_.log.now_ms();
    BRAID_TRY(out.add(clones::Part::kMessage, encode(std::move(reply_))));
    for (const std::string& list : erased_ids_) BRAID_TRY(out.add(clones::Part::kErasedIds, list));
    if (!download_) return Unit{};
    return clones::send_download(store_, download_->from ? &*download_->from : nullptr,
                                 download_->to, download_->contents, out);
  }

 private:
  Need exporting() const { return need::action({Action::kExport, request_.branch}); }

  /// The result is absent if the commit is gone, or if the caller may not export it.
  Result<std::optional<CommitView>> exported_view(const history::Store& store,
                                                  const std::optional<CommitId>& commit) const {
    BRAID_ASSIGN(const auto root, core_.root());
    const auto view = [&]() -> Result<CommitView> {
      history::Revision found;
      if (commit) {
        BRAID_ASSIGN(found, history::find_by_prefix(*root, commit->to_string()));
        BRAID_TRY(permit_.check_commit(Action::kExport, found));
      }
      return history::view_of(store, *root, found);
    }();
    if (view) return std::optional(*view);
    const ErrorCode code = view.error().code();
    if (code != ErrorCode::not_found && code != ErrorCode::history_reclaimed &&
        code != ErrorCode::denied)
      return view.error();
    return std::optional<CommitView>();
  }

  Result<CommitView> wanted_view(const std::shared_ptr<const manifest::Root>& root) const {
    if (request_.at.empty()) return merge::head_view(store_, root, request_.branch);
    BRAID_TRY(permit_.check(need::revision(request_.at, request_.branch, Action::kExport)));
    BRAID_ASSIGN(const history::Revision commit,
                 history::resolve(store_, *root, request_.at, request_.branch));
    return history::view_of(store_, *root, commit);
  }

  Status fetch(const std::shared_ptr<const manifest::Root>& root) {
    BRAID_TRY(permit_.check(exporting()));
    BRAID_ASSIGN(CommitView to, wanted_view(root));
    reply_.commit = history::info_of(to.branch).commit;
    reply_.rules = base::hex(digest_of_row_rules(permit_.caller().get()));
    // Elsewhere than at the head of main, the rows that the rules hide depend on that head too.
    const bool depends_on_main =
        store_.rows != nullptr && to.branch.incarnation != manifest::kMainIncarnation;
    if (depends_on_main)
      reply_.rules += " " + std::to_string(root->branch(manifest::kMainIncarnation)->version.value);
    // A replica of a clone must also expire its history whenever that clone does.
    BRAID_ASSIGN(const auto upstream, commit::read_clone_state(*root));
    if (upstream) reply_.rules += " " + std::to_string(upstream->erased_at.value) + upstream->rules;
    const bool has_copy = !request_.graph.empty() && request_.rules == reply_.rules &&
                          request_.erased_at == reply_.erased_at;
    if (has_copy && request_.base == reply_.commit) return Unit{};
    std::optional<CommitView> from;
    if (has_copy && request_.base && !depends_on_main) {
      BRAID_ASSIGN(from, exported_view(core_.store(), request_.base));
    }
    // The replica has the rows that passed the rules then, even if they are withheld now.
    if (from && store_.rows != nullptr) {
      from->image = from->image.restricted(store_.row_filter(store_, from->version()));
      BRAID_ASSIGN(const CommitView seen, history::view_of(store_, *root, from->branch.head));
      BRAID_ASSIGN(const bool hides, clones::has_hidden_rows(store_, *from, seen.image, to));
      if (hides) from.reset();
    }
    reply_.must_forget = !request_.graph.empty() && !from && (!has_copy || store_.rows != nullptr);
    download_ = {std::move(from), std::move(to), clones::Contents::kRows};
    return Unit{};
  }

  Status serve_writer(const manifest::Root& root) {
    const bool is_question = request_.step == Step::kCount || request_.step == Step::kName;
    BRAID_TRY(permit_.core(
        {need::all_rows(), exporting().only_if(request_.step != Step::kPush && !is_question)}));
    BRAID_TRY(manifest::check_branch_name(request_.name));
    if (store_.roots.get()->branches.role() != manifest::Role::kPlain) {
      return Error(ErrorCode::unsupported, "a clone can be the origin only of replicas")
          .with("remedy", "clone its origin instead, or pass <read_only>"_refs);
    }
    auto& turns = core_.slot<CloneTurns>().by_name;
    const env::Lock turn(turns.at(base::xxh3_128(request_.name).low % turns.size()));
    if (request_.step == Step::kName) {
      BRAID_TRY(name_picks());
    } else {
      BRAID_TRY(request_.step == Step::kStart ? start() : send_and_merge(root));
    }
    return count_merged();
  }

  /// Each pick of a commit has the next id of a sequence that begins with the commit's own. So the
  /// origin recognises the work that it has merged, even if the clone has forgotten the rebase.
  Status name_picks() {
    for (CommitId id : request_.unmerged) {
      for (bool is_used = true; is_used;) {
        BRAID_ASSIGN(const bool is_merged, twins_.contains(request_.branch, id));
        if (is_merged) reply_.merged = reply_.picks.size() + 1;
        id = history::id_of_rebased(id);
        BRAID_ASSIGN(is_used, knows(id));
      }
      reply_.picks.push_back(id);
    }
    return Unit{};
  }

  /// Returns whether the target, or the clone's open request, has this work under another id.
  Result<bool> is_delivered_otherwise(CommitId id, const CommitId& sent_as,
                                      bool has_request) const {
    for (bool is_used = true; is_used;) {
      if (id != sent_as) {
        BRAID_ASSIGN(const bool is_merged, twins_.contains(request_.branch, id));
        BRAID_ASSIGN(const bool is_proposed,
                     has_request ? twins_.contains(request_.name, id) : Result<bool>(false));
        if (is_merged || is_proposed) {
          BRAID_ASSIGN(const bool is_done, twins_.contains(request_.branch, sent_as));
          return !is_done;
        }
      }
      id = history::id_of_rebased(id);
      BRAID_ASSIGN(is_used, knows(id));
    }
    return false;
  }

  /// Two copies of a clone have the same commits, which a rebase of either one renames.
  Result<bool> repeats_delivered_work() const {
    BRAID_ASSIGN(const std::uint64_t open, twins_.open_request());
    for (std::size_t i = 0; i < request_.unmerged.size(); ++i) {
      BRAID_ASSIGN(const bool repeats,
                   is_delivered_otherwise(request_.unmerged[i], request_.sent_as[i], open != 0));
      if (repeats) return true;
    }
    return false;
  }

  Status start() {
    BRAID_ASSIGN(const std::uint64_t open, twins_.open_request());
    if (open != 0 && !request_.unmerged.empty()) {
      return Error(ErrorCode::precondition_failed,
                   "a rebase would repeat the commits of the clone's open merge request")
          .with("request", open)
          .with("remedy", "have the request merged or closed, and then pull again");
    }
    BRAID_ASSIGN(const std::string twin, twins_.begin_at(request_.branch));
    BRAID_TRY(twins_.delete_others(twin));
    BRAID_ASSIGN(CommitView to, describe(twin));
    download_ = {std::nullopt, std::move(to)};
    return Unit{};
  }

  /// Sets the reply's commit to the head of the twin, and returns that.
  Result<CommitView> describe(const std::string& twin) {
    BRAID_ASSIGN(const auto root, core_.root());
    // The clone would take a row that has an erased key again for the erased one.
    if (root->layers->erased_at() != erased_at_) {
      return Error(ErrorCode::busy, "the origin has erased rows during the transfer")
          .with("remedy", "repeat the command");
    }
    BRAID_ASSIGN(CommitView head, merge::head_view(store_, root, twin));
    reply_.commit = history::info_of(head.branch).commit;
    if (!request_.name.empty()) {
      BRAID_ASSIGN(reply_.sources, write::sources_for_clone(store_, head));
    }
    const auto& names = root->catalogs->first_names();
    if (names == nullptr) return head;
    const std::vector<std::uint64_t> ids = clones::schema_ids(head.image.schema());
    for (std::size_t i = 0; i < ids.size(); ++i) {
      if (names->contains(ids[i])) reply_.first_names.push_back({i, names->at(ids[i])});
    }
    return head;
  }

  /// Sets the reply's base, and returns the number of writes that the origin has already.
  Result<std::size_t> skip_replayed() {
    BRAID_ASSIGN(const auto root, core_.root());
    reply_.base = request_.base;
    std::size_t count = 0;
    for (std::size_t i = 0; i < stream_->writes().size(); ++i) {
      BRAID_ASSIGN(const clones::WriteHead head, read_head(*stream_, stream_->writes()[i]));
      if (!head.id) continue;
      BRAID_ASSIGN(const bool is_known, clones::has_replayed(store_, *root, head));
      if (!is_known) break;
      reply_.base = head.id;
      count = i + 1;
    }
    return count;
  }

  Status replay(const std::string& twin, const clones::Stream::Write& frames) {
    BRAID_ASSIGN(const clones::WriteHead head, read_head(*stream_, frames));
    BRAID_TRY(permit_.check(need::change(twin, "receive")));
    WriteOptions options;
    options.branch = twin;
    const clones::Replay replay{stream_, &frames, reply_.base, erased_at_};
    const auto commit = [&](const write::Writer& writer,
                            merge::RevisionLock& lock) -> Result<MergeResult> {
      BRAID_TRY(clones::replay_write(writer, lock, replay, head, *permit_.options(options)));
      return MergeResult();
    };
    const Result<MergeResult> done = run_merge(core_, twin, MergeWork(commit));
    if (!head.id) return done ? Status(Unit{}) : done.error();
    if (!done) return done.error().with("commit", head.id->to_string());
    reply_.base = head.id;
    reply_.replayed += 1;
    return Unit{};
  }

  /// If an erasure has no list, the clone compares its ids with those that remain at the base.
  Status tell_erasures(const manifest::Root& root, bool knows_base) {
    Position followed{request_.erased_at & kPositionMask};
    BRAID_ASSIGN(const std::uint64_t number,
                 number_of_erasure(store_, root, followed, request_.erased_at));
    // The followed erasure was lost in a restore, and another one may have its position.
    const bool is_lost = number != request_.erased_at;
    if (is_lost && followed.value > 0) followed.value -= 1;
    BRAID_ASSIGN(clones::ErasuresSince since, clones::erasures_since(root, followed));
    since.is_complete = since.is_complete && !is_lost;
    erased_ids_ = std::move(since.lists);
    reply_.kind = since.is_complete || knows_base ? Reply::Kind::kErased : Reply::Kind::kUnknown;
    if (since.is_complete || !knows_base) return Unit{};
    BRAID_ASSIGN(std::optional<CommitView> base, exported_view(store_, reply_.base));
    if (!base) reply_.kind = Reply::Kind::kLost;
    if (base) download_ = {std::nullopt, *std::move(base), clones::Contents::kIds};
    return Unit{};
  }

  /// An expired commit stays known, even if its branch is deleted.
  Result<bool> knows(const std::optional<CommitId>& commit) const {
    if (!commit) return true;
    BRAID_ASSIGN(const auto root, core_.root());
    const auto found = history::find_by_prefix(*root, commit->to_string());
    if (found || found.error().code() == ErrorCode::not_found) return found.ok();
    return found.error();
  }

  Result<bool> is_converted_since(const std::string& twin) const {
    BRAID_ASSIGN(const auto root, core_.root());
    BRAID_ASSIGN(const CommitView own, merge::head_view(store_, root, twin));
    BRAID_ASSIGN(const CommitView target, merge::head_view(store_, root, request_.branch));
    return own.image.schema().is_schemaless() != target.image.schema().is_schemaless();
  }

  Status send_and_merge(const manifest::Root& root) {
    BRAID_ASSIGN(const std::size_t known, skip_replayed());
    BRAID_ASSIGN(const bool is_known, knows(reply_.base));
    if (request_.erased_at != reply_.erased_at) return tell_erasures(root, is_known);
    if (!is_known) {
      reply_.kind = Reply::Kind::kUnknown;
      return Unit{};
    }
    // A part that the origin has already needs no twin, and its commits may have expired.
    if (request_.step == Step::kCount ||
        (request_.step == Step::kSend && known > 0 && known == stream_->writes().size()))
      return Unit{};
    BRAID_ASSIGN(const std::optional<std::string> twin, twins_.find(reply_.base));
    BRAID_ASSIGN(const bool repeats, repeats_delivered_work());
    if (!twin || repeats) {
      reply_.kind = twin ? Reply::Kind::kRepeated : Reply::Kind::kLost;
      return Unit{};
    }
    for (const clones::Stream::Write& frames : std::span(stream_->writes()).subspan(known))
      BRAID_TRY(replay(*twin, frames));
    BRAID_TRY(twins_.delete_others(*twin));
    if (request_.step == Step::kSend) {
      BRAID_TRY(describe(*twin));
      return Unit{};
    }
    BRAID_ASSIGN(const bool is_converted, is_converted_since(*twin));
    if (is_converted) {
      reply_.kind = Reply::Kind::kConverted;
      return Unit{};
    }
    return request_.step == Step::kPush ? twins_.push(*twin, reply_) : pull_onto(*twin);
  }

  Status pull_onto(const std::string& twin) {
    BRAID_ASSIGN(const std::optional<std::string> next, twins_.pull(twin, reply_.merge));
    const bool is_whole = request_.rules != reply_.rules;
    if (!next && (!is_whole || reply_.merge.outcome == MergeResult::Outcome::kConflicts))
      return Unit{};
    BRAID_ASSIGN(CommitView to, describe(next.value_or(twin)));
    BRAID_ASSIGN(CommitView from, merge::head_view(store_, to.root, twin));
    if (history::info_of(from.branch).commit != reply_.base)
      return Error(ErrorCode::busy, "another writer has changed the clone's branch; pull again")
          .with("branch", twin);
    download_ = {std::move(from), std::move(to)};
    if (is_whole) download_->from.reset();
    return Unit{};
  }

  /// A commit that the target contains implies the earlier ones.
  Status count_merged() {
    for (std::size_t end = request_.unmerged.size(); reply_.merged < end;) {
      const std::size_t middle = (reply_.merged + end) / 2;
      BRAID_ASSIGN(const bool is_merged,
                   twins_.contains(request_.branch, request_.sent_as[middle]));
      if (is_merged) {
        reply_.merged = middle + 1;
      } else {
        end = middle;
      }
    }
    return Unit{};
  }

  const Permit permit_;
  GraphCore& core_;
  const history::Store store_;
  const std::shared_ptr<const clones::Stream> stream_;
  const clones::Request& request_;
  Twins twins_;
  Reply reply_;
  /// The position of the last erasure when the request arrived.
  Position erased_at_ = {};
  std::vector<std::string> erased_ids_;
  std::optional<Download> download_;
};

Status answer_request(Graph& graph, GraphCore& core, bool writes, const env::Spool::Source& read,
                      clones::StreamWriter& out) {
  constexpr std::uint64_t kMemoryPerMessageByte = 64;
  const history::Store store = history::with_budget(core.store(), Permit(graph).caller().get());
  const auto stream = std::make_shared<clones::Stream>();
  std::string piece(std::size_t{64} << 10U, '\0');
  for (std::size_t count = 1, total = 0; count > 0; total += count) {
    BRAID_ASSIGN(count, read(piece.data(), piece.size()));
    BRAID_TRY(stream->append({piece.data(), count}));
    if (!writes && total > clones::kMessageBytesMax)
      return clones::damaged_stream("a replica sends no rows");
  }
  BRAID_TRY(stream->seal(history::Charge(store)));
  history::Charge memory(store);
  BRAID_TRY(memory.grow(kMemoryPerMessageByte * stream->message().size()));
  BRAID_ASSIGN(const clones::Request request, clones::decode_request(stream->message()));
  if (!stream->erased_ids().empty()) return clones::damaged_stream("a clone lists no erased rows");
  if (writes == (request.step == Step::kFetch))
    return clones::damaged_stream("its request was sent to the wrong route");
  return OriginCall(graph, core, stream, request).answer(out);
}

}  // namespace
}  // namespace engine

Status answer_clone(Graph& graph, bool writes,
                    const std::function<Result<std::size_t>(char* out, std::size_t size)>& read,
                    const ExportSink& sink, const std::function<Error(const Error&)>& report) {
  Graph bulk = engine::Handles::for_bulk_work(graph);
  clones::StreamWriter out(sink);
  Status answered = engine::Permit(bulk).run({need::any_branch()}, [&](engine::GraphCore& core) {
    return engine::answer_request(bulk, core, writes, read, out);
  });
  if (!answered && !out.has_begun()) return answered;
  if (!answered) BRAID_TRY(out.add_error(report ? report(answered.error()) : answered.error()));
  return out.end();
}

Origin origin_at(const Graph& graph) {
  return [graph](const OriginRequest& request, const ExportSink& sink) -> Status {
    Graph handle = graph;
    std::uint64_t offset = 0;
    const auto read = [&](char* out, std::size_t size) -> Result<std::size_t> {
      BRAID_ASSIGN(const std::size_t count, request.read(offset, out, size));
      offset += count;
      return count;
    };
    return answer_clone(handle, request.writes, read, sink);
  };
}

}  // namespace braid
