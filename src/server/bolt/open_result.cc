// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/open_result.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/warnings.h"
#include "engine/statements/result_types.h"
#include "engine/statements/script.h"
#include "formats/json/json.h"
#include "server/bolt/failure.h"
#include "server/bolt/schema_graph.h"
#include "server/bolt/summary.h"
#include "server/http/served_connection.h"

namespace braid::bolt {
namespace {

Warning replay_warning() {
  return base::note("replayed",
                    "the idempotency key is already committed, so the write was not run again");
}

}  // namespace

void add_bookmark(Value::Object& summary, const std::optional<CommitId>& commit) {
  if (commit) json::set(summary, "bookmark", std::string(kBookmarkPrefix) + commit->to_string());
}

Error open_for_too_long() {
  return Error(ErrorCode::deadline_exceeded, "the transaction was open for too long")
      .with("remedy", "see --transaction-timeout of braid serve");
}

Status OpenResult::admit(const std::string& text, std::uint64_t parameter_bytes) {
  const std::uint64_t bytes_max = service_.pipeline.options().limits.request_bytes_max;
  auto found =
      text.size() <= bytes_max
          ? service_.statements.find(text)
          : Error(ErrorCode::resource_limit,
                  fmt::format("the text of the statement exceeds {} bytes", bytes_max))
                .with("remedy", "use parameters, or see --max-request-size of braid serve");
  BRAID_TRY(request_.open(found && (*found)->writes ? routes().mutate : routes().query, settings_));
  BRAID_ASSIGN(statement_, std::move(found));
  request_.show_statement(text);
  BRAID_TRY(request_.hold(parameter_bytes));
  if (!statement_->writes) return Unit{};
  BRAID_TRY(settings_.check_writable());
  return request_.check_writer();
}

Status OpenResult::start(engine::ClientTransaction* transaction, const Parameters& parameters) {
  if (transaction != nullptr) {
    BRAID_TRY(start_in(*transaction, parameters));
  } else {
    if (settings_.metadata != nullptr) request_.show_metadata(settings_.metadata);
    BRAID_TRY(statement_->writes ? start_write(parameters) : start_read(parameters));
  }
  while (statement_->is_explained) {  // the plan is in the summary after the last row
    BRAID_ASSIGN(const auto lines, rows_->next());
    if (lines.empty()) break;
  }
  started_ms_ = net::steady_ms();
  return Unit{};
}

Status OpenResult::start_read(const Parameters& parameters) {
  BRAID_ASSIGN(const Snapshot snapshot, request_.snapshot_of(settings_.database));
  snapshot_ = snapshot;
  if (!statement_->is_explained) request_.allow_restarts();
  BRAID_TRY(open_rows(parameters));
  if (settings_.filter.is_on)
    warnings_ = engine::read_warnings(snapshot, statement_->text, parameters, Language::kCypher,
                                      statement_->added_lines());
  if (!settings_.database.is_system) bookmark_ = snapshot.commit();
  return Unit{};
}

Status OpenResult::open_rows(const Parameters& parameters) {
  // The session closes an idle result.
  const QueryOptions options{.name = {}, .language = Language::kCypher, .idle_ms_max = 0};
  for (;;) {
    auto opened = snapshot_ ? engine::stream_rows(*snapshot_, statement_->text, parameters, options)
                            : read_only_transaction_->run(request_.graph(), statement_->text,
                                                          Language::kCypher, parameters);
    if (opened || !request_.should_restart(opened.error())) {
      BRAID_ASSIGN(rows_, std::move(opened));
      return Unit{};
    }
    BRAID_TRY(request_.await_turn());
  }
}

Status OpenResult::start_write(const Parameters& parameters) {
  Graph& graph = request_.graph();
  BRAID_ASSIGN(const engine::Script script,
               engine::Script::of({statement_->text, {}, Language::kCypher}, parameters));
  Result<StatementResult> done = script.execute(graph, parameters, settings_.write, {});
  if (!done) {
    const std::string* const branch = done.error().detail("branch");
    const bool is_own =
        branch != nullptr && *branch == settings_.write.branch && !done.error().span();
    return is_own ? as_missing_database(done.error()) : done.error();
  }
  has_committed_ = true;
  bookmark_ = done->receipt.commit;
  if (!bookmark_) {
    if (const auto head = graph.read(settings_.write.branch)) bookmark_ = head->commit();
  }
  if (settings_.filter.is_on)
    warnings_ = engine::write_warnings(graph, statement_->text, parameters, settings_.write,
                                       engine::wrote(done->receipt), statement_->added_lines());
  if (done->receipt.replayed) warnings_.push_back(replay_warning());
  // The report of a commit is counted, but never refused.
  std::ignore = request_.hold(engine::memory_of_rows(done->returned.rows));
  rows_ = engine::rows_of(std::move(done->returned));
  return Unit{};
}

Status OpenResult::start_in(engine::ClientTransaction& transaction, const Parameters& parameters) {
  if (statement_->has_batches) {  // clients look for this code and the last four words
    return because("TransactionStartFailed", ErrorCode::unsupported,
                   "a statement with IN TRANSACTIONS can only run in an implicit transaction")
        .with("remedy", "use session.run()");
  }
  Graph& graph = request_.graph();
  if (settings_.is_read_only && !statement_->is_explained) {  // others record what they read
    read_only_transaction_ = &transaction;
    request_.allow_restarts();
    BRAID_TRY(open_rows(parameters));
  } else {
    BRAID_ASSIGN(rows_, transaction.run(graph, statement_->text, Language::kCypher, parameters));
  }
  if (!settings_.filter.is_on) return Unit{};
  if (transaction.has_writes()) {
    warnings_ = engine::write_warnings(graph, statement_->text, parameters, settings_.write,
                                       engine::Wrote::kStaged, statement_->added_lines());
  } else if (const auto snapshot = transaction.snapshot(graph)) {
    warnings_ = engine::read_warnings(*snapshot, statement_->text, parameters, Language::kCypher,
                                      statement_->added_lines());
  }
  if (statement_->writes && transaction.is_replay()) warnings_.push_back(replay_warning());
  return Unit{};
}

Value::List OpenResult::columns() const {
  const QueryResult& result = rows_->summary();
  if (statement_->is_explained && result.plan.empty()) return {};
  const std::vector<std::string>& names =
      statement_->is_explained ? result.plan.back().identifiers : result.columns;
  return {names.begin(), names.end()};
}

Status OpenResult::pause() {
  has_paused_ = true;
  return request_.become_stream();
}

Status OpenResult::check_may_continue() {
  if (request_.cancellation().is_cancelled())
    return Error(ErrorCode::cancelled, "the statement was cancelled");
  if (net::steady_ms() - started_ms_ > service_.pipeline.options().limits.transaction_age_ms_max)
    return open_for_too_long();
  return request_.check_still_allowed();
}

Result<bool> OpenResult::has_row() {
  if (next_row_ < batch_.size()) return true;
  if (statement_->is_explained) return false;
  batch_.clear();
  next_row_ = 0;
  auto rows = rows_->next();
  while (!rows && can_restart() && request_.should_restart(rows.error())) {
    rows_.reset();
    BRAID_TRY(request_.await_turn());
    BRAID_TRY(open_rows(parameters_));
    rows = rows_->next();
  }
  request_.end_restarts();
  snapshot_.reset();
  read_only_transaction_ = nullptr;
  BRAID_ASSIGN(batch_, std::move(rows));
  has_had_rows_ = has_had_rows_ || !batch_.empty();
  return !batch_.empty();
}

Result<bool> OpenResult::pull(std::int64_t count, bool skips, packstream::Dialect dialect) {
  // A committed write succeeds if none of its records is left to send.
  if (has_committed_) {
    BRAID_ASSIGN(const bool has_more, has_row());
    if (!has_more || (skips && count < 0)) return false;
  }
  if (has_paused_) BRAID_TRY(check_may_continue());
  // A write has run by now, so only a profile or a guard needs the discarded records.
  const bool drops_rest = skips && count < 0 && !statement_->is_profiled && !has_guard();
  if (drops_rest && has_had_rows_) return false;
  for (std::int64_t sent = 0;; ++sent) {
    BRAID_ASSIGN(const bool has_more, has_row());
    if (!has_more || sent == count) return has_more;
    std::vector<Value>& row = batch_[next_row_++];
    if (drops_rest) return false;
    if (skips || row.empty()) continue;
    if (statement_->has_schema_graph)
      std::ranges::transform(row, row.begin(), with_schema_elements);
    BRAID_TRY(packstream::write_record(channel_.output(), row, dialect));
    if (channel_.output().size() < Channel::kFlushBytes) continue;
    BRAID_TRY(channel_.flush([this] { return pause(); }));
    BRAID_TRY(check_may_continue());
  }
}

Value::Object OpenResult::summary(packstream::ProtocolVersion version) {
  constexpr std::size_t kUsualMembers = 6;
  const QueryResult& result = rows_->summary();
  Value::Object out;
  out.names.reserve(kUsualMembers);
  out.values.reserve(kUsualMembers);
  json::set(out, "type", statement_->type);
  json::set(out, "db", settings_.database.name);
  json::set(out, "t_last", net::steady_ms() - started_ms_);
  add_bookmark(out, bookmark_);
  add_counts(out, result.counts);
  if (result.rows_unavailable) json::set(out, "rows_unavailable", true);
  if (statement_->is_explained || !result.plan.empty())
    json::set(out, statement_->is_explained ? "plan" : "profile", plan_tree(result.plan));
  warnings_.insert(warnings_.end(), result.warnings.begin(), result.warnings.end());
  std::erase_if(warnings_, [&](const Warning& each) { return !settings_.filter.allows(each); });
  // Without this warning, the result would look empty.
  if (result.rows_unavailable && warnings_.empty()) warnings_.push_back(result.warnings.back());
  Completion completion = has_had_rows_ ? Completion::kWithRows : Completion::kWithoutRows;
  if (statement_->is_explained || result.columns.empty()) completion = Completion::kWithoutColumns;
  add_statuses(out, version, completion, warnings_);
  return out;
}

Status OpenResult::end(const Status& outcome) {
  Status ended = request_.end(outcome);
  if (ended || statement_ == nullptr) return ended;
  return statement_->placed(ended.error());
}

}  // namespace braid::bolt
