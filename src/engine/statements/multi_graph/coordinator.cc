// SPDX-License-Identifier: Apache-2.0
// multi_graph::commit(): runs the statements, prepares each graph, and records the decision.
#include <algorithm>
#include <set>
#include <utility>

#include "base/util/references.h"
#include "engine/core/row_edits.h"
#include "engine/statements/front_end.h"
#include "engine/statements/multi_graph/draft.h"
#include "engine/statements/multi_graph/resolver.h"
#include "engine/statements/multi_graph/slot.h"
#include "engine/statements/script.h"
#include "engine/statements/stored_rows.h"
#include "txn/commit/conditions.h"
#include "txn/commit/hold.h"
#include "txn/history/history.h"

namespace braid::engine {
namespace {

Status check_multi_graph_limit(const char* resource, std::size_t limit, std::size_t actual) {
  if (actual <= limit) return Unit{};
  return Error(ErrorCode::resource_limit, "the multi-graph transaction is too large")
      .with("resource", resource)
      .with("limit", limit)
      .with("actual", actual)
      .with("remedy", "split it into several transactions");
}

class Coordinator {
 public:
  Coordinator(const std::vector<multi_graph::Participant>& participants,
              const std::vector<multi_graph::Statement>& statements, multi_graph::Options options)
      : participants_(participants), statements_(statements), options_(std::move(options)) {}

  Result<multi_graph::Committed> run() {
    BRAID_TRY(check_request());
    for (const multi_graph::Participant& one : participants_) {
      if (const Status admitted = admit(one); !admitted)
        return admitted.error().with("graph", one.name);
    }
    describe();
    BRAID_TRY(resolver_.claim(cores_, options_.wait_ms));
    const Status recovered = recover_earlier();
    BRAID_ASSIGN(const auto earlier, own_site().get(multi_graph::request_key(parent_.key_digest)));
    if (earlier) return replay(*earlier);
    BRAID_TRY(recovered);
    std::vector<std::unique_ptr<commit::Sequencer::Barrier>> barriers(cores_.size());
    for (int attempts = 1;; ++attempts) {
      Result<multi_graph::Committed> result = attempt();
      if (result || result.error().code() != ErrorCode::read_set_changed ||
          attempts == write::kAttemptsMax)
        return result;
      BRAID_TRY(recover_earlier());
      // Writers of the same tables wait from now on, so that they cannot starve the transaction.
      for (std::size_t i = 0; i < drafts_.size(); ++i) {
        commit::PreparedChange reads;
        reads.token.branch = drafts_[i].snapshot().branch().incarnation;
        reads.built.footprint.tables = drafts_[i].tables();
        barriers[i].reset();
        barriers[i] = gateways_[i]->hold(reads);
      }
    }
  }

 private:
  const Site& own_site() const { return resolver_.site(*cores_.front()); }
  std::string new_id() const {
    const env::Env& env = cores_.front()->env();
    return env::make_ulid(env.clock, env.random).to_string();
  }

  Status check_request() const {
    if (statements_.empty())
      return Error(ErrorCode::bad_request, "the transaction has no statement");
    BRAID_TRY(check_multi_graph_limit("transaction_graphs", multi_graph::kGraphsMax,
                                      participants_.size()));
    BRAID_TRY(check_multi_graph_limit("transaction_statements", multi_graph::kStatementsMax,
                                      statements_.size()));
    std::set<std::string_view> names;
    for (const multi_graph::Participant& one : participants_) {
      if (!commit::check_request({{}, {}, one.name}) || !names.insert(one.name).second) {
        return Error(ErrorCode::bad_request, "each graph needs its own name of 1 to 255 bytes")
            .with("graph", one.name);
      }
    }
    for (const multi_graph::Statement& one : statements_) {
      if (!names.contains(one.graph))
        return Error(ErrorCode::bad_request, "a statement names a graph that is not a participant")
            .with("graph", one.graph);
      if (one.text.empty() == one.operations.empty())
        return Error(ErrorCode::bad_request, "a statement needs either a text or operations");
    }
    return Unit{};
  }

  Status admit(const multi_graph::Participant& one) {
    const Permit permit(one.graph);
    BRAID_ASSIGN(GraphCore* const core, permit.core({need::change(one.branch, "apply")}));
    MutateOptions own{{one.branch, options_.key, one.if_commit, options_.actor, options_.purpose,
                       one.if_version, one.fence}};
    own.all = options_.all;
    own.memory_bytes_max = options_.memory_bytes_max;
    own.time_ms_max = options_.time_ms_max;
    writes_.push_back(*permit.options(own));
    BRAID_ASSIGN(const write::Gateway gateway, core->enter(write::Method::apply, writes_.back()));
    gateways_.push_back(gateway);
    cores_.push_back(core);
    return Unit{};
  }

  std::string principal(std::size_t i) const {
    return commit::principal_of(cores_[i]->graph(), writes_[i].actor);
  }

  // Digests are stored, so this encoding must not change.
  void describe() {
    base::ByteWriter sent;
    sent.bytes(options_.purpose);
    sent.varint(cores_.size());
    for (std::size_t i = 0; i < cores_.size(); ++i) {
      parent_.members.push_back({participants_[i].name, cores_[i]->graph().to_string()});
      sent.bytes(participants_[i].name);
      sent.bytes(parent_.members[i].graph_id);
      sent.bytes(participants_[i].branch);
    }
    for (const multi_graph::Statement& one : statements_) {
      sent.bytes(one.graph);
      sent.array(
          one.operations.empty()
              ? statement_digest({one.text, one.name, one.language.value_or(Language::kCypher)},
                                 one.parameters)
              : apply_request(*cores_[0], gateways_[0].writer(), one.operations, nullptr).digest);
      for (const auto* iris : {&one.dataset.default_graphs, &one.dataset.named_graphs}) {
        sent.varint(iris->size());
        for (const std::string& iri : *iris) sent.bytes(iri);
      }
    }
    if (options_.key.empty()) options_.key = new_id();
    parent_.request_digest = base::sha256({"multi-graph\n", sent.view()});
    parent_.key_digest = commit::batch_id_of(cores_[0]->graph(), principal(0), options_.key);
    parent_.purpose = options_.purpose;
  }

  Status recover_earlier() const {
    for (std::size_t i = 0; i < cores_.size(); ++i) {
      const auto recovered = resolver_.recover(resolver_.site(*cores_[i]));
      if (recovered) continue;
      BRAID_ASSIGN(const auto root, cores_[i]->root());
      BRAID_ASSIGN(const auto hold, commit::find_hold(root->view(), root->position));
      if (!hold) return recovered.error();
      // The details of the cause may name a graph that this caller must not know.
      return commit::held_back(*hold)
          .with("graph", participants_[i].name)
          .with("cause", std::string(name_of(recovered.error().code())));
    }
    return Unit{};
  }

  Result<multi_graph::Committed> replay(const std::string& id) const {
    BRAID_ASSIGN(const auto ended, own_site().entry(multi_graph::ended_key(id)));
    if (!ended || ended->request_digest != parent_.request_digest) {
      return Error(ErrorCode::idempotency_conflict,
                   "the key was used for another multi-graph transaction")
          .with("key", options_.key);
    }
    BRAID_ASSIGN(multi_graph::Committed out, answer(*ended, true));
    out.returned.resize(statements_.size());
    for (std::size_t i = 0; i < cores_.size(); ++i) BRAID_TRY(replay_rows(*ended, i, out.returned));
    return out;
  }

  /// Each graph stores the rows of its own statements, so that its erasures reach them.
  Status replay_rows(const multi_graph::Entry& ended, std::size_t graph,
                     std::vector<QueryResult>& returned) const {
    GraphCore& core = *cores_[graph];
    const MutateOptions& own = writes_[graph];
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(StoredRows stored,
                 StoredRows::of_key(core, child_key(ended, "prepare"), own.actor));
    BRAID_ASSIGN(const auto applied,
                 history::find_key(core.store(), *root, child_key(ended, "apply"), own.actor));
    if (applied) stored.set_commit(applied->position);
    const bool is_schemaless = root->catalogs->schema_at(manifest::kFirstCatalog).is_schemaless();
    for (std::size_t i = 0; i < statements_.size(); ++i) {
      const multi_graph::Statement& one = statements_[i];
      if (one.graph != participants_[graph].name || one.text.empty()) continue;
      const auto script = Script::of(
          {one.text, one.name, one.language, is_schemaless ? Language::kCypher : Language::kGq},
          one.parameters);
      if (!script || !returns_rows(core, script->statement(0), own.branch)) continue;
      BRAID_ASSIGN(returned[i], stored.get(own, std::to_string(i + 1)));
    }
    return Unit{};
  }

  Result<multi_graph::Committed> answer(const multi_graph::Entry& ended, bool is_replay) const {
    if (ended.state != multi_graph::State::kCommitted) {
      return Error(
                 ErrorCode::precondition_failed,
                 ended.state == multi_graph::State::kSettled
                     ? "an operator settled this transaction; check each graph before using a new "
                       "key"
                     : "a graph refused its prepared changes, and the transaction was rolled back")
          .with("transaction", ended.id);
    }
    multi_graph::Committed out{ended.id, options_.key, is_replay};
    for (const multi_graph::Entry::Member& member : ended.members) {
      BRAID_ASSIGN(commit::StoredReceipt stored, commit::decode_receipt(member.receipt));
      const auto draft = std::ranges::find(drafts_, member.name, &Draft::name);
      if (!is_replay && draft != drafts_.end()) stored.counts.vector_gaps = draft->vector_gaps();
      out.receipts.push_back(write::to_receipt({std::move(stored), is_replay}, options_.key));
    }
    return out;
  }

  Status begin_draft(std::size_t i) {
    const MutateOptions& own = writes_[i];
    return Permit(participants_[i].graph).run({}, [&](GraphCore& core) -> Status {
      BRAID_ASSIGN(auto snapshot, core.snapshot(own.branch, own.caller));
      BRAID_ASSIGN(const auto batch,
                   gateways_[i].make_batch(write::Method::apply, snapshot->branch(), own));
      BRAID_TRY(commit::check_conditions(batch, own.if_commit, snapshot->branch()));
      drafts_.emplace_back(participants_[i].name, std::move(snapshot), own);
      return Unit{};
    });
  }

  Result<QueryResult> run_statement(const multi_graph::Statement& one) {
    Draft& draft = *std::ranges::find(drafts_, one.graph, &Draft::name);
    if (one.language != Language::kSparql || one.text.empty()) return draft.run(one);
    BRAID_TRY(run_spanning_update(one, draft, drafts_, statements_));
    return QueryResult{};
  }

  Result<std::vector<QueryResult>> run_statements() {
    drafts_.clear();
    for (std::size_t i = 0; i < cores_.size(); ++i) {
      if (const Status begun = begin_draft(i); !begun)
        return begun.error().with("graph", participants_[i].name);
    }
    std::vector<QueryResult> returned;
    for (const multi_graph::Statement& one : statements_) {
      Result<QueryResult> rows = run_statement(one);
      if (!rows) {
        const Error error = rows.error().with("statement", returned.size() + 1);
        return error.detail("graph") != nullptr ? error : error.with("graph", one.graph);
      }
      returned.push_back(*std::move(rows));
      Draft& draft = *std::ranges::find(drafts_, one.graph, &Draft::name);
      if (stores_rows(draft.options()))
        draft.returned().add(std::to_string(returned.size()), returned.back());
    }
    return returned;
  }

  Status prepare_and_decide(const std::vector<multi_graph::Images>& images) {
    BRAID_ASSIGN(const std::string key, own_site().create_key(parent_.id));
    BRAID_ASSIGN(std::string encrypted, multi_graph::encrypt_images(images, key, parent_));
    parent_.principal = principal(0);
    for (std::size_t i = 0; i < drafts_.size(); ++i) {
      multi_graph::Entry own = parent_;
      own.self = static_cast<std::uint8_t>(i);
      own.principal = principal(i);
      BRAID_TRY(drafts_[i].prepare(own, std::exchange(encrypted, {})));
    }
    may_be_decided_ = true;
    return own_site().step("apply", parent_, {images[0].after, images[0].counts, images[0].marks});
  }

  Result<multi_graph::Committed> attempt() {
    BRAID_ASSIGN(std::vector<QueryResult> returned, run_statements());
    std::vector<multi_graph::Images> images;
    std::size_t bytes = 0;
    for (Draft& draft : drafts_) {
      BRAID_ASSIGN(multi_graph::Images own, draft.finish());
      bytes += own.after.size() + own.before.size();
      BRAID_TRY(check_multi_graph_limit("transaction_bytes", multi_graph::kImageBytesMax, bytes));
      images.push_back(std::move(own));
    }
    parent_.id = new_id();
    may_be_decided_ = false;
    for (GraphCore* const core : cores_) core->slot<MultiGraphSlot>().needs_recovery = true;
    const Status decided = guarded([&] { return prepare_and_decide(images); });
    const Result<multi_graph::Entry> ended = guarded([&] { return resolver_.end(parent_); });
    if (!ended && may_be_decided_) {
      return Error(ErrorCode::outcome_unknown,
                   "the transaction was interrupted, and may still commit")
          .with("transaction", parent_.id)
          .with("key", options_.key)
          .with("cause", to_string(ended.error()))
          .with("remedy", "retry with the same key, or run \"<@transaction recover>\""_refs);
    }
    // The outcome is final. A graph that cannot be released now is left to recovery.
    if (ended && guarded([&] { return resolver_.release(*ended); })) {
      for (GraphCore* const core : cores_) core->slot<MultiGraphSlot>().needs_recovery = false;
    }
    if (!decided && !(ended && ended->is_applied())) {
      if (decided.error().code() != ErrorCode::outcome_unknown) return decided.error();
      return Error(ErrorCode::unavailable,
                   "a log failed, and the transaction did not commit; retry");
    }
    BRAID_ASSIGN(multi_graph::Committed out, answer(*ended, false));
    out.returned = std::move(returned);
    return out;
  }

  const std::vector<multi_graph::Participant>& participants_;
  const std::vector<multi_graph::Statement>& statements_;
  multi_graph::Options options_;
  // These four have one element for each participant.
  std::vector<GraphCore*> cores_;
  std::vector<write::Gateway> gateways_;
  std::vector<MutateOptions> writes_;
  std::deque<Draft> drafts_;
  Resolver resolver_;
  multi_graph::Entry parent_;
  bool may_be_decided_ = false;
};

}  // namespace
}  // namespace braid::engine

namespace braid::multi_graph {

Result<Committed> commit(const std::vector<Participant>& participants,
                         const std::vector<Statement>& statements, const Options& options) {
  return engine::guarded([&] {
    engine::Coordinator coordinator(participants, statements, options);
    return coordinator.run();
  });
}

}  // namespace braid::multi_graph
