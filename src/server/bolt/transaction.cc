// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/transaction.h"

#include <algorithm>

#include "base/util/error_reason.h"
#include "formats/json/json.h"
#include "server/bolt/failure.h"
#include "server/http/served_connection.h"

namespace braid::bolt {

Transaction::Transaction(Service& service, const net::RequestHead& head, Channel& channel,
                         packstream::Dialect dialect, Settings settings)
    : service_(service),
      head_(head),
      channel_(channel),
      dialect_(dialect),
      settings_(std::move(settings)),
      is_home_(settings_.database.name.empty()),
      began_ms_(net::steady_ms()),
      used_ms_(began_ms_) {}

Transaction::~Transaction() {
  results_.clear();
  if (!id_.empty()) service_.pipeline.transactions().end(id_);
}

void Transaction::name_home_database(Value::Object& reply) const {
  if (is_home_ && dialect_.version >= packstream::ProtocolVersion{5, 8})
    json::set(reply, "db", settings_.database.name);
}

Reply Transaction::begin() {
  is_explicit_ = true;
  Request request(service_, head_, channel_.cancellation());
  const auto open = [&]() -> Status {
    BRAID_TRY(request.open(routes().begin, settings_));
    const Database& database = settings_.database;
    if (database.is_system) return Unit{};
    engine::ClientTransactionOptions options{.write = settings_.write};
    options.write.actor = request.actor();
    options.is_read_only = settings_.is_read_only || database.is_past;
    if (database.is_past) options.at = database.at;
    auto id = service_.pipeline.transactions().begin(
        request, std::move(options), static_cast<std::uint64_t>(settings_.timeout_ms),
        settings_.metadata);
    if (!id) return as_missing_database(id.error());
    id_ = *std::move(id);
    return Unit{};
  };
  BRAID_TRY(request.end(open()));
  used_ms_ = net::steady_ms();
  Value::Object reply;
  name_home_database(reply);
  return reply;
}

Result<std::optional<server::Transactions::Use>> Transaction::use(Request& request) {
  if (id_.empty()) return std::optional<server::Transactions::Use>();
  BRAID_ASSIGN(auto used, service_.pipeline.transactions().use(request, id_));
  return std::optional(std::move(used));
}

Status Transaction::start(OpenResult& result, const Parameters& parameters) {
  BRAID_ASSIGN(auto used, use(result.request()));
  Status started = result.start(used ? used->operator->() : nullptr, parameters);
  if (result.has_committed()) committed_ms_ = net::steady_ms();
  has_batches_ = used && (*used)->has_committed();
  BRAID_TRY(std::move(started));
  has_writes_ = used && (*used)->has_writes();
  if (used) used->set_has_reader(true);
  return Unit{};
}

Reply Transaction::run(const std::string& text, Parameters parameters,
                       std::uint64_t parameter_bytes) {
  BRAID_TRY(pause());
  const std::int64_t received_ms = net::steady_ms();
  OpenResult& result =
      results_.try_emplace(++last_qid_, service_, head_, channel_, settings_).first->second;
  Status started = result.admit(text, parameter_bytes);
  if (started) started = start(result, parameters);
  if (!started) return result.end(started).error();
  result.keep_parameters(std::move(parameters));
  used_ms_ = net::steady_ms();
  Value::Object reply = json::object({{"t_first", used_ms_ - received_ms}, {"fields", Value()}});
  reply.values.back() = result.columns();
  if (is_explicit_) {
    json::set(reply, "qid", last_qid_);
  } else {
    name_home_database(reply);
  }
  return reply;
}

Reply Transaction::pull(const Value::Object& extra, bool skips) {
  const auto count = json::member<std::int64_t>(extra, "n");
  if (count < 1 && count != -1) return invalid_request("`n` must be a positive integer, or -1");
  const Value* const given = json::find(extra, "qid");
  if (given != nullptr && !given->is<std::int64_t>())
    return invalid_request("`qid` must be an integer");
  const std::int64_t qid = given == nullptr ? -1 : *given->as<std::int64_t>();
  const auto found = results_.find(qid == -1 ? last_qid_ : qid);
  if (found == results_.end()) return invalid_request("no open result has this `qid`");
  OpenResult& result = found->second;
  const auto used = use(result.request());
  const Result<bool> has_more = used ? result.pull(count, skips, dialect_) : used.error();
  if (!has_more) return result.end(has_more.error()).error();
  used_ms_ = net::steady_ms();
  if (*has_more) return json::object({{"has_more", true}});
  Value::Object summary = result.summary(dialect_.version);
  BRAID_TRY(result.end(Unit{}));
  results_.erase(found);
  if (const auto& open = *used) open->set_has_reader(!results_.empty());
  return summary;
}

Status Transaction::commit_as(Request& request, Value::Object& reply) {
  BRAID_TRY(request.open(has_writes_ ? routes().commit : routes().end, settings_));
  if (has_writes_) BRAID_TRY(request.check_writer());
  BRAID_ASSIGN(auto used, use(request));
  if (!used) return Unit{};
  if (const auto began = (*used)->snapshot(request.graph())) add_bookmark(reply, began->commit());
  if (!has_writes_) {
    BRAID_TRY((*used)->commit(request.graph()));  // it may have changed projections
    return Unit{};
  }
  BRAID_TRY(used->begin_commit(request));
  BRAID_ASSIGN(const Receipt receipt, (*used)->commit(request.graph()));
  // A commit that holds nothing but the transaction's manifest is on no branch.
  const std::uint64_t rows = receipt.nodes_inserted + receipt.nodes_updated +
                             receipt.nodes_deleted + receipt.edges_inserted +
                             receipt.edges_updated + receipt.edges_deleted;
  if (rows > 0 || receipt.results.empty()) add_bookmark(reply, receipt.commit);
  return Unit{};
}

Reply Transaction::commit() {
  while (!results_.empty()) {
    const auto first = results_.begin();
    if (first->second.has_guard()) {
      BRAID_TRY(
          pull(json::object({{"n", std::int64_t{-1}}, {"qid", first->first}}), /*skips=*/true));
    } else {
      results_.erase(first);
    }
  }
  Request request(service_, head_, channel_.cancellation());
  Value::Object reply;
  BRAID_TRY(request.end(commit_as(request, reply)));
  return reply;
}

Status Transaction::pause() {
  for (auto& [qid, result] : results_) {
    if (const Status paused = result.pause(); !paused) return result.end(paused);
  }
  return Unit{};
}

Error Transaction::failure(const Error& cause) const {
  if (is_committed()) {
    return base::after_commit("the statement is committed, but not all of its records were sent",
                              cause)
        .with("statements_committed", 1);
  }
  if (!has_batches_) return cause;
  return cause.prefixed("the batches of apoc.periodic.iterate are committed")
      .with("statements_committed", 1);
}

std::int64_t Transaction::end_ms() const {
  return committed_ms_.value_or(began_ms_) + limits().transaction_age_ms_max;
}

std::int64_t Transaction::deadline_ms() const {
  std::int64_t of_server = end_ms();
  // The client's timeout ends with the commit. The server still limits how long it keeps the rows.
  if (is_committed()) return of_server;
  if (results_.empty())
    of_server = std::min(of_server, used_ms_ + limits().transaction_idle_ms_max);
  return settings_.timeout_ms == 0 ? of_server
                                   : std::min(of_server, began_ms_ + settings_.timeout_ms);
}

Error Transaction::expire() {
  Error error = because("TransactionTimedOutClientConfiguration", ErrorCode::deadline_exceeded,
                        "the transaction has exceeded the timeout that its client set");
  if (!is_committed() && deadline_ms() == used_ms_ + limits().transaction_idle_ms_max) {
    error = Error(ErrorCode::deadline_exceeded, "the transaction was idle for too long")
                .with("remedy", "see --transaction-idle-timeout of braid serve");
  } else if (deadline_ms() == end_ms()) {
    error = open_for_too_long();
  }
  return results_.empty() ? error : results_.begin()->second.end(error).error();
}

}  // namespace braid::bolt
