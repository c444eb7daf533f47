// SPDX-License-Identifier: Apache-2.0
// What a server does for the request that it runs. The defaults apply where there is no server.
// Layer: operations.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/references.h"
#include "braid/clone.h"
#include "braid/graph.h"
#include "braid/progress.h"
#include "braid/result.h"

namespace braid::ops {

struct RunningRequest {
  std::string id;
  std::string actor;
  std::string tenant;
  std::string graph;
  std::string route;
  std::int64_t age_ms = 0;
  std::uint64_t memory_bytes = 0;
  /// Its beginning, which may end inside a character. Empty if there is none.
  std::string statement = {};
  /// Whether the statement may contain the values of a domain, such as those of keys.
  bool may_change_domains = false;
  /// Identifies the open transaction that it uses, but gives no access to it. 0: none.
  std::uint64_t transaction = 0;
  /// As in ServerTransaction, for a request outside an open transaction.
  std::shared_ptr<const Value::Object> metadata = {};
};

/// An open transaction that takes the loads of a request.
struct LoadStaging {
  /// The default of the field `branch`.
  std::string branch;
  std::function<Result<Receipt>(Graph&, std::vector<LoadSource>, const LoadOptions&,
                                std::vector<LoadSource> requested)>
      load;
  /// Runs a Cypher query on the staged rows. It does not join the read set.
  std::function<Result<QueryResult>(Graph&, std::string_view)> peek;
};

class Host {
 public:
  virtual ~Host() = default;
  /// Counts further memory until the response is sent. It also fails if the request is cancelled
  /// or out of time.
  virtual Status hold(std::uint64_t /*bytes*/) { return Unit{}; }
  /// hold() as a json::Hold.
  std::function<Status(std::uint64_t)> holder() {
    return [this](std::uint64_t bytes) { return hold(bytes); };
  }
  /// For the list of requests. Only the first call has an effect.
  virtual void show_statement(std::string_view /*text*/) {}
  /// Takes the line of progress that is not a part of the response. Any thread, one at a time.
  virtual void show_progress(std::string_view /*line*/) {}
  /// The other requests on this request's graph, oldest first. These two check no permission.
  virtual std::vector<RunningRequest> running_requests() { return {}; }
  /// False if none of them has this id.
  virtual bool cancel_request(std::string_view /*id*/) { return false; }
  /// What the caller wants before the brackets of references (base::with_marker()).
  virtual std::string_view marker() const { return {}; }
  /// Reaches the origin of a clone with the caller's credentials. A server has none to lend.
  virtual Result<Origin> connect_origin(const std::string& /*location*/,
                                        const std::string& /*actor*/, const OpenOptions& /*open*/) {
    return Error(ErrorCode::unsupported, "a server does not connect to the origin of a clone");
  }
  /// Lets other processes use the graph, whose write lock the caller has, while the result lives.
  virtual std::shared_ptr<void> share(const Graph& /*graph*/) { return nullptr; }
  /// Of marked text, or of an Error.
  auto for_caller(const auto& said) const { return base::with_marker(said, marker()); }

  /// Commits the rows, or stages them if the request is a step of a transaction.
  /// `requested`: see engine::PlannedLoad::load().
  Result<Receipt> load(Graph& graph, std::vector<LoadSource> sources, const LoadOptions& options,
                       const ProgressFunction& stages = {},
                       std::vector<LoadSource> requested = {}) const;
  const std::optional<LoadStaging>& staging() const { return staging_; }
  void set_staging(std::optional<LoadStaging> transaction) { staging_ = std::move(transaction); }

  /// If set, it creates a graph in memory from a schema, which replaces that of the caller.
  std::function<Result<Graph>(const std::string& schema)> replace_graph;

 private:
  std::optional<LoadStaging> staging_;
};

}  // namespace braid::ops
