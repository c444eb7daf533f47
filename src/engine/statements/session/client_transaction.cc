// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/session/client_transaction.h"

#include <utility>

#include "base/env/mutex.h"
#include "base/util/references.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/statements/cross_modal/open_transaction.h"
#include "engine/statements/cursors.h"
#include "engine/statements/front_end.h"
#include "engine/statements/query_run.h"
#include "engine/statements/session/deferred_reads.h"
#include "txn/history/diff.h"
#include "txn/history/shown_rows.h"

namespace braid::engine {
namespace {

class CollectedRows final : public StatementRows {
 public:
  explicit CollectedRows(QueryResult result)
      : summary_(std::move(result)), rows_(std::exchange(summary_.rows, {})) {}
  Result<runtime::Rows> next() override { return std::exchange(rows_, {}); }
  const QueryResult& summary() const override { return summary_; }

  /// Counts the rows against the caller's memory pool until this object is destroyed.
  Status hold(const Permit& permit) {
    if (rows_.empty()) return Unit{};
    budget_ = permit.budget();
    return budget_->hold(memory_of_rows(rows_));
  }

 private:
  QueryResult summary_;
  runtime::Rows rows_;
  std::shared_ptr<base::Budget> budget_;
};

/// A cursor that another thread can take away from its reader.
struct RevocableCursor {
  explicit RevocableCursor(std::unique_ptr<CursorCore> opened) : cursor(std::move(opened)) {}

  env::Mutex mutex;
  /// Null after the last row, or once it is revoked.
  std::unique_ptr<CursorCore> cursor BRAID_GUARDED_BY(mutex);
  bool is_revoked BRAID_GUARDED_BY(mutex) = false;
};

/// Why a transaction was ended from outside. Its results may outlive it, and share this.
class Interruption {
 public:
  const Cancellation& cancellation() const { return cancellation_; }

  Status check() const {
    if (!cancellation_.is_cancelled()) return Unit{};
    const env::Lock lock(mutex_);
    return reason_;
  }

  Error explain(const Error& error) const {
    const Status reason = check();
    return error.code() == ErrorCode::cancelled && !reason ? reason.error() : error;
  }

  Status watch(const std::shared_ptr<RevocableCursor>& cursor) {
    const env::Lock lock(mutex_);
    std::erase_if(cursors_, [](const auto& each) { return each.expired(); });
    cursors_.push_back(cursor);
    return reason_;
  }

  void raise(const Error& reason) {
    std::vector<std::weak_ptr<RevocableCursor>> watched;
    {
      const env::Lock lock(mutex_);
      if (reason_) reason_ = reason;
      watched.swap(cursors_);
    }
    cancellation_.cancel();
    for (const auto& each : watched) {
      const auto open = each.lock();
      if (open == nullptr) continue;
      const env::Lock lock(open->mutex);
      open->is_revoked = std::exchange(open->cursor, nullptr) != nullptr;
    }
  }

 private:
  const Cancellation cancellation_;
  mutable env::Mutex mutex_;
  Status reason_ BRAID_GUARDED_BY(mutex_) = Unit{};
  std::vector<std::weak_ptr<RevocableCursor>> cursors_ BRAID_GUARDED_BY(mutex_);
};

class CursorRows final : public StatementRows {
 public:
  /// The last two are null outside a transaction.
  explicit CursorRows(std::unique_ptr<CursorCore> cursor,
                      std::shared_ptr<const Interruption> interruption = nullptr,
                      std::shared_ptr<RowsFingerprint> returned = nullptr)
      : summary_{cursor->columns(), {}},
        shared_(std::make_shared<RevocableCursor>(std::move(cursor))),
        interruption_(std::move(interruption)),
        returned_(std::move(returned)) {
    if (returned_ != nullptr) returned_->is_open = true;
  }
  ~CursorRows() override { close_fingerprint(); }
  CursorRows(const CursorRows&) = delete;
  CursorRows& operator=(const CursorRows&) = delete;

  const std::shared_ptr<RevocableCursor>& shared() const { return shared_; }
  const QueryResult& summary() const override { return summary_; }

  Result<runtime::Rows> next() override {
    auto rows = guarded([this] { return fetch(); });
    if (rows || interruption_ == nullptr) return rows;
    if (returned_ != nullptr) returned_->is_known = false;  // the error may tell of any row
    return interruption_->explain(rows.error());
  }

 private:
  void close_fingerprint() {
    if (returned_ != nullptr) returned_->is_open = false;
  }

  Result<runtime::Rows> fetch() {
    const env::Lock lock(shared_->mutex);
    if (shared_->is_revoked) return Error(ErrorCode::cancelled, "the transaction has ended");
    if (shared_->cursor == nullptr) return runtime::Rows();
    BRAID_ASSIGN(runtime::Rows rows, shared_->cursor->next());
    if (returned_ != nullptr) returned_->add(rows);
    if (!rows.empty()) return rows;
    summary_.warnings = shared_->cursor->warnings();
    summary_.plan = shared_->cursor->plan();
    shared_->cursor.reset();
    close_fingerprint();
    return rows;
  }

  QueryResult summary_;
  const std::shared_ptr<RevocableCursor> shared_;
  const std::shared_ptr<const Interruption> interruption_;
  const std::shared_ptr<RowsFingerprint> returned_;
};

bool names_past_state(const std::optional<ReadAt>& at) {
  return at && (at->commit || at->time_ms || !at->revision.empty());
}

/// Either action lets a caller begin, and learn why a statement does not compile.
Status check_may_transact(const Permit& permit, const std::string& branch) {
  Status readable = permit.check(need::read(branch));
  if (!readable && permit.check(need::change(branch, "apply"))) return Unit{};
  return readable;
}

/// Both images are under the caller's row rules, so an edge that a cascade removes stays hidden.
Status visit_staged_rows(const table::TableChanges& changed, const table::Image& before,
                         const table::Image& after, const StagedChanges::Visitor& visit) {
  const schema::Schema& types = before.schema();
  const schema::TypeRef type{table::type_of(types, changed.table),
                             types.edge_type(changed.table) != nullptr};
  const schema::Pairing properties = schema::pair_properties(*type.record, *type.record);
  for (const table::RowChange& change : changed.rows) {
    BRAID_ASSIGN(const auto was, before.row(changed.table, change.row.id));
    BRAID_ASSIGN(const auto is, after.row(changed.table, change.row.id));
    std::optional<RowDiff> row = history::compare_rows({type, was ? &was->row : nullptr},
                                                       {type, is ? &is->row : nullptr}, properties);
    if (!row) continue;
    history::set_endpoint_types(types, changed.table, *row);
    BRAID_TRY(visit(*std::move(row), types));
  }
  return Unit{};
}

class SteppedTransaction final : public ClientTransaction {
 public:
  SteppedTransaction(std::shared_ptr<const SnapshotCore> snapshot, ClientTransactionOptions options,
                     bool is_known, std::shared_ptr<Interruption> interruption)
      : base_(std::move(snapshot)),
        is_past_(names_past_state(options.at)),
        is_read_only_(options.is_read_only || options.at),
        bytes_max_(options.bytes_max),
        interruption_(std::move(interruption)),
        budget_(base_->core()->env().clock,
                {.memory_bytes = UINT64_MAX,
                 .pool = base_->caller() ? base_->caller()->memory : nullptr,
                 .subject = "transaction"}),
        open_(base_, std::move(options.write), is_known) {}

  const std::string& branch() const override { return open_.options().branch; }
  bool has_writes() const override { return open_.has_writes(); }
  bool has_committed() const override { return open_.has_committed(); }
  bool is_replay() const override { return open_.is_replay(); }
  void interrupt(const Error& reason) override { interruption_->raise(reason); }

  Status check_usable() const override {
    BRAID_TRY(interruption_->check());
    BRAID_TRY(base_->core()->check_open());
    return base_->check_not_erased();
  }

  Result<Snapshot> snapshot(const Graph& graph) const override {
    const Permit permit(graph);
    return Snapshot(std::make_shared<const SnapshotCore>(*open_.snapshot(), permit.caller()));
  }

  Result<std::unique_ptr<StatementRows>> run(Graph& graph, std::string_view text, Language language,
                                             const Parameters& parameters) override {
    return staging_step(
        graph, [&] { return execute({text, open_.options().name, language}, parameters); });
  }

  Result<QueryResult> peek(Graph& graph, std::string_view cypher) override {
    return staging_step(graph, [&] { return open_.peek(cypher); });
  }

  Result<Receipt> load(Graph& graph, std::vector<LoadSource> sources, const LoadOptions& options,
                       std::vector<LoadSource> requested) override {
    return staging_step(graph, [&]() -> Result<Receipt> {
      BRAID_TRY(check_writable());
      return open_.load(std::move(sources), options, std::move(requested), bytes_max_);
    });
  }

  Status stage(Graph& graph, const DomainRequest& operation) override {
    return staging_step(graph, [&]() -> Status {
      BRAID_TRY(check_writable());
      return open_.stage(operation);
    });
  }

  Result<StagedChanges> changes(Graph& graph, const StagedChanges::Visitor& visit) override {
    return staging_step(graph, [&]() -> Result<StagedChanges> {
      const SnapshotCore& seen = *open_.snapshot();
      BRAID_TRY(seen.check(Action::kRead));
      open_.journal().forget();  // exactly these changes are to be committed
      open_.end_claims();        // a person may be reviewing them
      BRAID_ASSIGN(const table::BuiltChanges net, open_.area().net_changes());
      history::TypeTotals totals;
      const auto count = [&](RowDiff row, const schema::Schema& types) -> Status {
        BRAID_TRY(interruption_->check());
        totals.count(row.type, row.is_edge, row.kind);
        return visit(std::move(row), types);
      };
      BRAID_TRY(open_.area().peek([&](const table::Image& staged) -> Result<table::BuiltChanges> {
        for (const table::TableChanges& changed : net.changes.tables)
          BRAID_TRY(visit_staged_rows(changed, seen.image(), staged, count));
        return table::BuiltChanges{};
      }));
      return StagedChanges{std::move(totals).take(), open_.has_only_rows()};
    });
  }

  void set_purpose(std::string_view purpose) override {
    if (phase_ == Phase::kStaging) open_.set_purpose(purpose);
  }

  Result<Receipt> commit(Graph& graph) override {
    if (phase_ == Phase::kEnded) return has_ended();
    Result<Receipt> receipt = step(graph, [&]() -> Result<Receipt> {
      if (!has_writes()) return open_.commit_reads();
      if (!is_replay()) reads_.record_in(open_, bytes_max_);
      return open_.commit();
    });
    if (!receipt && receipt.error().code() == ErrorCode::outcome_unknown) doubt_ = receipt.error();
    if (!receipt && doubt_) receipt = *doubt_;
    const bool may_repeat = !receipt && receipt.error().kind() == ErrorKind::kUnavailable;
    phase_ = may_repeat ? Phase::kCommitting : Phase::kEnded;
    return receipt;
  }

 private:
  enum class Phase : std::uint8_t { kStaging, kCommitting, kEnded };

  static Error has_ended() {
    return {ErrorCode::bad_request, "the transaction's commit has been sent; begin a new one"};
  }

  template <class Work>
  auto step(Graph& graph, const Work& work) -> decltype(work()) {
    BRAID_TRY(check_usable());
    const Permit permit(graph);
    BRAID_ASSIGN(const GraphCore* const core, permit.core({need::checked_by("OpenTransaction")}));
    if (core != base_->core().get())
      return Error(ErrorCode::unavailable, "the graph was reopened; retry the transaction");
    bool has_returned = false;
    auto result = guarded([&] {
      open_.set_caller(permit.caller());
      auto returned = work();
      has_returned = true;
      return returned;
    });
    if (!has_returned) interrupt(result.error());  // a failed allocation may have left half a step
    if (!result) return interruption_->explain(result.error());
    return result;
  }

  template <class Work>
  auto staging_step(Graph& graph, const Work& work) -> decltype(work()) {
    if (phase_ != Phase::kStaging) return has_ended();
    auto result = step(graph, work);
    Status held = hold_memory();
    if (!result || !held) open_.journal().forget();
    if (!held) held = hold_memory();
    if (!held && reads_.bytes() > 0) {
      reads_.forget();
      held = hold_memory();
    }
    if (held) return result;
    interrupt(held.error());
    return held.error();
  }

  Status hold_memory() {
    const std::uint64_t bytes = open_.bytes() + open_.journal().bytes() + reads_.bytes();
    if (bytes > bytes_max_) {
      return Error(ErrorCode::resource_limit, "the transaction is too large, and was rolled back")
          .with("resource", "transaction_bytes")
          .with("limit", bytes_max_)
          .with("remedy",
                "commit in smaller parts, or see <serve.max_transaction_size> of <@serve>"_refs);
    }
    Status held = held_.resize(bytes);
    if (!held) held_.clear();
    return held;
  }

  Status check_writable() const {
    if (!is_read_only_) return Unit{};
    return Error(ErrorCode::read_only, is_past_ ? "a past state of the graph cannot be changed"
                                                : "a read-only transaction cannot write")
        .with("reason", "AccessMode")
        .with("remedy", "begin a transaction in write mode, on a branch");
  }

  Result<std::unique_ptr<StatementRows>> execute(const QueryText& query,
                                                 const Parameters& parameters) {
    if (!is_read_only_) BRAID_TRY(open_.begin_statement(query, parameters));
    if (uses_front_end(query.language)) return execute_front_end(query, parameters);
    const SnapshotCore& seen = *open_.snapshot();
    const OpenTransaction::Compiled compiled = open_.compile(query);
    if (!compiled) {
      BRAID_TRY(is_past_ ? seen.check(Action::kRead)
                         : check_may_transact(seen.permit(), open_.options().branch));
    } else if (const CompiledQuery& statement = **compiled;
               !statement.is_query() &&
               (statement.writes() || statement.schema_command() != nullptr)) {
      BRAID_TRY(check_writable());
    } else if (!has_writes() &&
               (is_read_only_ || statement.statement().effect != algebra::Effect::changes)) {
      return stream(query, *compiled, parameters);
    }
    BRAID_ASSIGN(QueryResult result, open_.execute(query, compiled, parameters));
    return held_rows(std::move(result), !compiled || !(*compiled)->is_query());
  }

  Result<std::unique_ptr<StatementRows>> execute_front_end(const QueryText& query,
                                                           const Parameters& parameters) {
    BRAID_ASSIGN(const bool writes, front_end_writes(query));
    if (!writes) {
      return Error(ErrorCode::unsupported, "a transaction reads only with Cypher or .gq")
          .with("remedy", "run this query outside the transaction");
    }
    BRAID_TRY(check_writable());
    Result<QueryResult> result = open_.execute_front_end(query, parameters);
    if (result) return held_rows(*std::move(result), true);
    if (query.language == Language::kGraphql) interrupt(result.error());  // a part may be staged
    return result.error();
  }

  Result<std::unique_ptr<StatementRows>> held_rows(QueryResult result, bool is_write) {
    auto rows = std::make_unique<CollectedRows>(std::move(result));
    const Status held = rows->hold(open_.snapshot()->permit());
    if (held) return std::unique_ptr<StatementRows>(std::move(rows));
    if (is_write) interrupt(held.error());  // its writes are staged
    return held.error();
  }

  /// Unlike rows, domain entries are recorded while they are read.
  void record_domain_reads(runtime::Source& source) {
    source.read_domain = [seen = open_.snapshot().get(),
                          reads = open_.area().domain_reads()](const DomainRequest& request) {
      const Permit permit = seen->permit();
      return permit.read_domain(request, [&] {
        return read_recorded(seen->core()->store().domains, seen->root().view(), request, *reads,
                             permit.budget().get());
      });
    };
  }

  Result<std::unique_ptr<StatementRows>> stream(
      const QueryText& query, const std::shared_ptr<const CompiledQuery>& compiled,
      const Parameters& parameters) {
    if (compiled->statement().mode != algebra::Statement::Mode::explain)
      BRAID_TRY(open_.begin_query());
    const MutateOptions& given = open_.options();
    QueryOptions limits{
        .name = {}, .time_ms_max = given.time_ms_max, .cancellation = given.cancellation};
    if (given.memory_bytes_max != 0) limits.memory_bytes_max = given.memory_bytes_max;
    std::shared_ptr<RowsFingerprint> returned;
    const auto remember = [&](runtime::Source& source, runtime::Request& request) {
      if (is_read_only_) return;
      record_domain_reads(source);
      request.has_unrecorded_read = open_.unrecorded_read();
      if (const auto& staged = open_.effects())
        request.effects = std::make_shared<runtime::EffectsHolder>(runtime::EffectsHolder{staged});
      returned = reads_.add(compiled, query.text.size(), parameters, request);
      open_.journal().add(
          *compiled, query, parameters, given.caller.get(),
          {.now = request.now, .random_seed = request.random_seed, .rows = returned});
    };
    auto started =
        QueryRun::start(*open_.snapshot(), query, parameters, limits, std::cref(remember));
    if (!started) {
      if (returned != nullptr) returned->is_known = false;
      return started.error();
    }
    auto rows = std::make_unique<CursorRows>(
        std::make_unique<CursorCore>(open_.snapshot(), *std::move(started), 0), interruption_,
        std::move(returned));
    BRAID_TRY(interruption_->watch(rows->shared()));
    return std::unique_ptr<StatementRows>(std::move(rows));
  }

  const std::shared_ptr<const SnapshotCore> base_;
  const bool is_past_;
  const bool is_read_only_;
  const std::uint64_t bytes_max_;
  const std::shared_ptr<Interruption> interruption_;
  base::Budget budget_;
  base::Reservation held_{budget_};
  OpenTransaction open_;
  DeferredReads reads_;
  Phase phase_ = Phase::kStaging;
  /// The `outcome_unknown` of an earlier commit.
  std::optional<Error> doubt_;
};

}  // namespace

std::uint64_t memory_of_rows(const runtime::Rows& rows) {
  std::uint64_t bytes = rows.size() * sizeof(std::vector<Value>);
  for (const std::vector<Value>& row : rows) {
    for (const Value& cell : row) bytes += base::memory_of(cell);
  }
  return bytes;
}

std::unique_ptr<StatementRows> rows_of(QueryResult result) {
  return std::make_unique<CollectedRows>(std::move(result));
}

Result<std::unique_ptr<StatementRows>> stream_rows(const Snapshot& snapshot, std::string_view text,
                                                   const Parameters& parameters,
                                                   const QueryOptions& options) {
  return guarded([&]() -> Result<std::unique_ptr<StatementRows>> {
    BRAID_ASSIGN(const SnapshotCore* const core, authorised_core(snapshot, Action::kRead));
    BRAID_ASSIGN(auto cursor,
                 CursorCore::open({std::make_shared<Snapshot>(snapshot), core},
                                  {text, options.name, options.language}, parameters, options));
    return std::unique_ptr<StatementRows>(std::make_unique<CursorRows>(std::move(cursor)));
  });
}

Result<std::unique_ptr<ClientTransaction>> ClientTransaction::begin(
    Graph& graph, ClientTransactionOptions options) {
  const Permit permit(graph);
  const ReadAt at = options.at.value_or(ReadAt{options.write.branch, {}, {}});
  const std::string revision = at.commit ? at.commit->to_string() : at.revision;
  if (!options.at) BRAID_TRY(check_may_transact(permit, at.branch));
  const auto open = [&](GraphCore& core) -> Result<std::unique_ptr<ClientTransaction>> {
    BRAID_ASSIGN(auto snapshot, core.snapshot(at, permit.caller()));
    MutateOptions& own = options.write;
    own = MutateOptions(*permit.options(own));
    own.branch = at.branch;
    if (options.at || options.is_read_only) own.key.clear();
    auto interruption = std::make_shared<Interruption>();
    if (!own.cancellation) own.cancellation = interruption->cancellation();
    BRAID_ASSIGN(const bool is_known, OpenTransaction::is_key_committed(*snapshot, own));
    return std::unique_ptr<ClientTransaction>(std::make_unique<SteppedTransaction>(
        std::move(snapshot), std::move(options), is_known, std::move(interruption)));
  };
  return permit.run({need::revision(revision, at.branch).only_if(options.at.has_value())}, open);
}

}  // namespace braid::engine
