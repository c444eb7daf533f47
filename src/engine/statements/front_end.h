// SPDX-License-Identifier: Apache-2.0
// The extension point for languages that run their own statements: SQL, GraphQL and SPARQL. The
// public query, stream, prepare, execute and mutate functions reach them through it.
// Threads: any; a stream is read by one thread at a time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/util/hash.h"
#include "base/value/type.h"
#include "braid/graph_types.h"
#include "engine/statements/query_cache.h"

namespace braid::engine {

class GraphCore;
class OpenTransaction;
class SnapshotCore;

class RowStream {
 public:
  virtual ~RowStream() = default;
  virtual std::vector<std::string> columns() const = 0;
  /// One for each column, set where the type is known without the rows; or empty.
  virtual std::vector<std::optional<columnar::PropertyType>> column_types() const { return {}; }
  /// The next batch; empty after the last row.
  virtual Result<std::vector<std::vector<Value>>> next() = 0;
  /// Called before next() if the reader keeps all rows, which then count towards the memory limit.
  virtual void keep_rows() {}
};

/// A stream of rows that are already computed.
std::unique_ptr<RowStream> stream_of(QueryResult result);

struct FrontEnd {
  /// Decided from the syntax alone.
  Result<bool> (*writes)(const QueryText& query) = nullptr;
  /// For Snapshot::prepare(). Reading the snapshot has been authorised.
  Result<Description> (*describe)(const SnapshotCore& snapshot, const QueryText& query) = nullptr;
  /// Runs a text that does not write. Reading has been authorised, and the engine enforces
  /// `rows_max`; the front end applies `mode` and callers_limits(). Only the snapshot outlives the
  /// stream.
  Result<std::unique_ptr<RowStream>> (*read)(const SnapshotCore& snapshot, const QueryText& query,
                                             const Parameters& parameters,
                                             const QueryOptions& options) = nullptr;
  /// Runs a text that writes. It must authorise its own reads and changes for `options.caller`.
  Result<StatementResult> (*write)(GraphCore& core, const QueryText& query,
                                   const Parameters& parameters,
                                   const MutateOptions& options) = nullptr;
  /// Stages a text that writes, for a caller that may change the branch. `unsupported` if it
  /// changes anything but nodes and edges.
  Result<QueryResult> (*stage)(OpenTransaction& transaction, const QueryText& query,
                               const Parameters& parameters) = nullptr;
};

/// False for .gq and Cypher, which CompiledQuery compiles.
constexpr bool uses_front_end(Language language) {
  return language != Language::kGq && language != Language::kCypher;
}
/// Errors: `unsupported`.
Result<FrontEnd> front_end_of(Language language);
/// FrontEnd::writes of the text's language.
Result<bool> front_end_writes(const QueryText& query);
/// Graph::execute() for these languages.
Result<StatementResult> front_end_execute(GraphCore& core, const QueryText& query,
                                          const Parameters& parameters,
                                          const MutateOptions& options);

/// Identifies a write for retries, and stands for its text in the log. Covers every language.
base::Digest statement_digest(const QueryText& query, const Parameters& parameters);

FrontEnd graphql_front_end();
FrontEnd sparql_front_end();

}  // namespace braid::engine
