// SPDX-License-Identifier: Apache-2.0
// A transaction whose statements arrive in separate requests, each with a handle of its own.
// Threads: one at a time for each object.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/history.h"
#include "storage/schema/schema.h"

namespace braid::engine {

/// The result of one statement. Later statements, and the end of the transaction, do not change it.
class StatementRows {
 public:
  virtual ~StatementRows() = default;
  /// The next rows; none after the last.
  virtual Result<std::vector<std::vector<Value>>> next() = 0;
  /// Everything but the rows and `profile`. Until the last row, only the columns are final.
  virtual const QueryResult& summary() const = 0;
};

/// An estimate.
std::uint64_t memory_of_rows(const std::vector<std::vector<Value>>& rows);

std::unique_ptr<StatementRows> rows_of(QueryResult result);
/// Computes the rows of a read as they are taken. The text and parameters need not outlive it.
Result<std::unique_ptr<StatementRows>> stream_rows(const Snapshot& snapshot, std::string_view text,
                                                   const Parameters& parameters,
                                                   const QueryOptions& options);

struct ClientTransactionOptions {
  /// As in CrossModalTransaction::begin().
  MutateOptions write = {};
  /// A past state, which can only be read.
  std::optional<ReadAt> at = {};
  bool is_read_only = false;
  /// Of what it stages, and of what it remembers of its reads. Exceeding it ends the transaction.
  std::uint64_t bytes_max = UINT64_MAX;
};

struct StagedChanges {
  using Visitor = std::function<Status(RowDiff, const schema::Schema&)>;
  std::vector<TypeChange> totals;
  /// False if the commit also changes the schema, a branch or domain data.
  bool is_complete = true;
};

/// Each step takes the handle of its request, whose permissions, limits and cancellation apply to
/// that step. All handles have the same graph, actor and row rules. Destroying it rolls it back.
class ClientTransaction {
 public:
  /// Needs neither the permission to write nor a writable graph until the first write.
  static Result<std::unique_ptr<ClientTransaction>> begin(Graph& graph,
                                                          ClientTransactionOptions options);
  virtual ~ClientTransaction() = default;

  virtual Result<std::unique_ptr<StatementRows>> run(Graph& graph, std::string_view text,
                                                     Language language,
                                                     const Parameters& parameters) = 0;
  // These two are as in cross_modal/planned_load.h.
  virtual Result<QueryResult> peek(Graph& graph, std::string_view cypher) = 0;
  virtual Result<Receipt> load(Graph& graph, std::vector<LoadSource> sources,
                               const LoadOptions& options, std::vector<LoadSource> requested) = 0;
  /// As CrossModalTransaction::stage().
  virtual Status stage(Graph& graph, const DomainRequest& operation) = 0;
  /// Visits the net changes that the caller may read, by table and id.
  virtual Result<StagedChanges> changes(Graph& graph, const StagedChanges::Visitor& visit) = 0;
  /// Has no effect once commit() has been called.
  virtual void set_purpose(std::string_view purpose) = 0;
  virtual const std::string& branch() const = 0;
  /// Whether commit() writes to the log.
  virtual bool has_writes() const = 0;
  /// Whether a statement has committed batches of its own, which no rollback undoes.
  virtual bool has_committed() const = 0;
  /// As CrossModalTransaction::is_replay().
  virtual bool is_replay() const = 0;
  /// As CrossModalTransaction::commit(), but without writes it ignores the key. After
  /// `outcome_unknown`, it returns only a receipt or that error again.
  virtual Result<Receipt> commit(Graph& graph) = 0;
  /// The state that it reads, without its writes.
  virtual Result<Snapshot> snapshot(const Graph& graph) const = 0;

  // Any thread may call these two, also during a step.
  /// Why it can take no further step, such as its size limit or an erasure.
  virtual Status check_usable() const = 0;
  /// Makes later steps and unread results fail with `reason`. Also stops a running statement,
  /// unless the options have a cancellation of their own.
  virtual void interrupt(const Error& reason) = 0;
};

}  // namespace braid::engine
