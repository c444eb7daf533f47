// SPDX-License-Identifier: Apache-2.0
// One request on its way through the pipeline, and the Call that its handler gets.
// Layer: pipeline. Threads: one at a time.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "base/budget/budget.h"
#include "base/env/worker.h"
#include "server/pipeline/checked_exchange.h"
#include "server/pipeline/error_response.h"
#include "server/pipeline/permissions.h"
#include "server/pipeline/pipeline.h"

namespace braid::server {

/// An adapter for another dialect of the API overrides how requests are read and answered.
class RouteCall : public Call, private ResponseChecks {
 public:
  RouteCall(Pipeline& pipeline, net::Exchange& transport);

  /// Runs a request from a connection.
  Status run_http();
  /// Runs an InnerRequest. `route` is null if its name is unknown.
  Status run_inner(const Route* route, const identity::Identity& who, Value::Object given);
  void set_response_bytes_max(std::size_t bytes) { response_bytes_max_ = bytes; }
  /// Sends the error, if there is one, and counts and logs the request.
  void conclude(const Status& outcome);
  /// What an inner request was answered with; null for bytes.
  Value take_value() { return std::move(value_); }
  bool may_have_written() const { return may_have_written_; }
  cluster::SharedGraph* needs_writer_of() const { return needs_writer_of_; }

  const identity::Identity& identity() const override { return permissions_->who; }
  const Value::Object& fields() const override { return fields_; }
  net::Exchange& exchange() override { return exchange_; }
  Graph& graph() override;
  Result<Graph> other_graph(std::string_view name) override;
  const cluster::ServedGraph& served() const override;
  std::string_view policy_version() const override;
  cluster::Cluster& cluster() override { return pipeline_.cluster(); }
  Transactions& transactions() override { return pipeline_.transactions(); }
  Status authorise(const ActionRequest& request) override {
    return permissions_->authorise(request);
  }
  bool is_allowed(const ActionRequest& request) override {
    return permissions_->check_policy(request).ok();
  }
  Status authorise_any() override {
    permissions_->note_asked();
    return check_rights();
  }
  Status admit_write() override;
  Result<WriteOptions> write_options() const override;
  std::string_view default_branch() const override {
    return identity().branch.empty() ? Call::default_branch() : identity().branch;
  }
  const Routes& routes() const override { return pipeline_.routes(); }
  InnerResponse dispatch(InnerRequest request) override;
  Error report(const Error& given) override;

  Status hold(std::uint64_t bytes) override;
  void show_statement(std::string_view statement) override { ticket_.show_statement(statement); }
  void show_metadata(const std::shared_ptr<const Value::Object>& metadata) {
    ticket_.show_metadata(metadata);
  }
  std::vector<ops::RunningRequest> running_requests() override { return ticket_.list(now_ns()); }
  void show_transaction(std::uint64_t number) override { ticket_.show_transaction(number); }
  bool cancel_request(std::string_view id) override { return ticket_.cancel(id); }

  const std::string* header(std::string_view name) const override {
    return net::find_header(transport_.head().headers, name);
  }
  Result<std::size_t> read(char* out, std::size_t size) override {
    return exchange_.read(out, size);
  }
  api::Presets presets() const override {
    return {.trusts_caller = !transport_.head().socket_path.empty(),
            .response_bytes_max = response_bytes_max_};
  }
  std::string without_location(std::string text) const override;
  bool wants_body() const override { return transport_.head().method != "HEAD"; }
  const Cancellation& cancellation() const override { return transport_.cancellation(); }
  Status reply(Value body, int status = 200, net::Headers headers = {}) override;
  Status reply_error(const Error& error, const Value::Object& members) override;
  Status reply_rows(const api::Read& query) override;
  Value::Object error_body(const Error& error) override { return response_to(report(error)).body; }
  Status send(int status, const net::Headers& headers, std::string_view body) override;
  Status begin(int status, const net::Headers& headers) override {
    end_restarts();
    return exchange_.begin(status, headers);
  }
  Status write(std::string_view bytes) override {
    leave_queue();
    return exchange_.write(bytes);
  }
  bool pause(std::uint32_t milliseconds) override { return exchange_.pause(milliseconds); }

 protected:
  /// Runs the handler, and again if a read had to give its memory to another. An override may
  /// change `given`, which is fields().
  virtual Status run_route(const Route& route, Value::Object& given);
  virtual ErrorResponse response_to(const Error& error) const;
  /// Whether a body is read as JSON. Its type is ignored, so that a plain `curl -d` works.
  virtual bool is_json() const { return true; }

  // For an adapter of another protocol. It takes these steps in place of run_http(), sends its own
  // response, and ends with conclude().
  Status identify_for(const Route& route);
  /// Admits the request, and makes graph() unless `graph_name` is null.
  Status admit_to(const std::string* graph_name);
  Status move_to(Lane lane) { return ticket_.enter(lane, identity()); }
  /// The limits and the identity of the request, without permissions.
  std::shared_ptr<Caller> new_caller(const std::shared_ptr<Permissions>& permissions = {});
  virtual void adapt_caller(Caller& /*caller*/) const {}
  Status check_still_allowed() override;
  /// From allow_restarts() to end_restarts(), a read that lacks memory may fail so that it frees
  /// what it holds. If should_restart() then, the caller runs it again after await_turn().
  void allow_restarts();
  void end_restarts();
  bool should_restart(const Error& error) const;
  Status await_turn();
  /// Before the request waits for its client.
  void leave_queue() { place_->leave(); }
  /// For the log and the metrics.
  void set_status(int status) { exchange_.set_status(status); }

 private:
  /// Makes the handle of the request's graph, and its home branch on first use.
  Status open_graph();
  Status send_value(Value body, int status, const net::Headers& headers, std::string_view end);
  Status identify();
  /// `name` is null if the path has none.
  Status find_graph(const std::string* name);
  Status check_signed() const;
  /// Refuses, before the body is read, a caller who has none of the route's actions.
  Status check_rights();
  /// Sets the request's limits, and enters its lane.
  Status admit();
  Status enter_lane();
  std::int64_t now_ns() const { return pipeline_.options().clock->steady_ns(); }
  Status check_time() const;
  /// Whether the handler reads the body itself.
  bool has_raw_body();
  Status read_fields(const Match& match);
  Status run_here(const Match& match);
  /// Forwards the request if it turns out to need the writer.
  Status run_or_forward(const Match& match);
  /// Fails, and marks the request for forwarding, unless this server is the graph's writer.
  Status require_writer();
  Status run_handler();
  Result<Graph> handle_under(const std::shared_ptr<Permissions>& permissions);
  Result<std::size_t> receive(char* out, std::size_t size) override;
  void release() override;
  Status check_authorised() override;
  /// Call it before the body is read: a slow body could outlast the stored nonce.
  Status check_nonce();
  void store_nonce() override;

  Pipeline& pipeline_;
  net::Exchange& transport_;
  const std::int64_t started_ns_;
  std::size_t response_bytes_max_ = 0;
  /// The time limit counts from here. Waiting for an upload moves it.
  std::int64_t began_ns_;
  /// 0: none.
  std::uint64_t time_ms_max_ = 0;
  /// The body is a load or a blob that has not arrived completely. A handle that is made meanwhile
  /// has no time limit, because it could not leave out the waiting; receive() checks the limit.
  bool is_uploading_ = false;
  bool has_used_graph_ = false;
  bool is_inner_ = false;
  bool is_identified_ = false;
  bool may_have_written_ = false;
  cluster::SharedGraph* needs_writer_of_ = nullptr;
  std::string_view forwarded_graph_;
  std::shared_ptr<Permissions> permissions_;
  const std::shared_ptr<base::MemoryQueue::Place> place_;
  /// The request's share of the server's pool.
  const std::shared_ptr<MemoryPool> memory_;
  /// For the body and the response. The work on the graph has its own budgets.
  base::Budget budget_;
  base::Reservation held_{budget_};
  std::uint64_t held_bytes_ = 0;
  Admission::Ticket ticket_;
  const std::shared_ptr<const Unit> lifetime_ = std::make_shared<const Unit>();
  /// Enforces the time limit on work that began during an upload, once that has ended.
  std::unique_ptr<env::Job> watchdog_;
  CheckedExchange exchange_;
  Value::Object fields_;
  std::optional<Graph> graph_;
  std::optional<Error> error_;
  Value value_;
};

}  // namespace braid::server
