// SPDX-License-Identifier: Apache-2.0
// An open graph for a binding, whose handles can be used and released in any order.
// Layer: capi. Threads: any. In a forked child, every call on an inherited one fails.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/env/fork.h"
#include "base/env/mutex.h"
#include "clients/capi/table.h"
#include "engine/local/file_export.h"
#include "engine/local/local_routes.h"
#include "engine/statements/script.h"

namespace braid::capi {

using TransactionId = Id<struct BindingTransactionTag>;

struct Statement {
  std::string_view text;
  /// If set, replaces the text, and the language and name in the options.
  std::optional<engine::Script> prepared = {};
};

struct Written {
  Receipt receipt;
  Table rows = {};
};

/// The members `commit`, `receipt` and `results`, as in a response of the HTTP API.
Value::Object receipt_fields(const Receipt& receipt);

/// Whether this process was forked from one that had opened a graph.
bool is_forked_child();
/// Includes those that are being opened or closed.
bool has_open_graphs();

class Connection {
 public:
  /// With a schema, creates the graph. The last owner closes the connection.
  static Result<std::shared_ptr<Connection>> open(const std::string& location,
                                                  const std::optional<std::string>& schema,
                                                  const local::Options& options);
  struct Shared;
  Connection(std::shared_ptr<Shared> shared, std::string actor);

  /// Another connection to this graph, which stays open until both are closed.
  Result<std::shared_ptr<Connection>> share(const local::Options& options);
  /// Cancels the running calls, waits for them, and rolls the open transactions back.
  Status close();
  /// False, and nothing changes, while a call is running or a transaction is open.
  Result<bool> close_if_idle();
  /// Whether a parent process opened it. This one lacks its threads, and must not touch its files.
  bool is_inherited() const { return fork_depth_ != env::fork_depth(); }

  Result<Statement> prepare(std::string_view text, local::Options options);
  Result<Table> query(const Statement& statement, const Parameters& parameters,
                      local::Options options);
  Result<Written> execute(const Statement& statement, const Parameters& parameters,
                          local::Options options);
  Result<local::RouteResponse> call(local::RouteRequest request, local::Options options);

  Result<local::ExportedFiles> export_files(const local::FileExport& wanted,
                                            const Cancellation& token);

  Result<TransactionId> begin(local::Options options);
  Result<bool> is_replay(TransactionId id);
  Result<Table> execute(TransactionId id, std::string_view text, const Parameters& parameters);
  /// Calls a route that loads, and stages its rows.
  Result<local::RouteResponse> call(TransactionId id, local::RouteRequest request,
                                    local::Options options);
  /// Takes an operation of the route /transaction.
  Status stage(TransactionId id, const Value::Object& operation);
  /// rollback() must follow, to release the id.
  Result<Receipt> commit(TransactionId id);
  void rollback(TransactionId id);

 private:
  struct OpenTransaction;
  class RunningCall;
  template <class Work>
  auto run(local::Options& options, const Work& work) -> std::invoke_result_t<Work, Shared&>;
  template <class T, class Work>
  Result<T> run_in(TransactionId id, const Work& work);

  const std::uint64_t fork_depth_ = env::fork_depth();
  const std::string actor_;
  env::Mutex mutex_;
  env::CondVar idle_;
  bool is_closed_ BRAID_GUARDED_BY(mutex_) = false;
  /// Unchanged while a call is running.
  std::shared_ptr<Shared> shared_;
  std::vector<const Cancellation*> running_ BRAID_GUARDED_BY(mutex_);
  std::map<TransactionId, std::shared_ptr<OpenTransaction>> transactions_ BRAID_GUARDED_BY(mutex_);
  TransactionId last_transaction_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::capi
