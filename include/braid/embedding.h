// SPDX-License-Identifier: Apache-2.0
// Computes the vectors of `@embed` properties with an endpoint that implements the OpenAI
// embeddings API (docs/user/queries/embeddings.md).
//
// Layer: value.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "braid/progress.h"

namespace braid {

class Graph;

/// For OpenOptions::embedding. Opening a graph fails with `bad_request` {option} if one is invalid.
struct EmbeddingOptions {
  /// The base URL, such as "http://127.0.0.1:8080/v1". "/embeddings" is appended if it is missing.
  std::string url = {};
  /// For the first vector of a property, and for BackfillOptions::all. Empty: a request names none.
  std::string model = {};
  /// Sent as a bearer token, unless it is empty.
  std::string api_key = {};
  /// Texts in one HTTP request: 1 to 2,048.
  std::uint32_t batch_size = 128;
  /// For one HTTP request: 1 to 3,600,000.
  std::uint32_t timeout_ms = 60'000;
  /// Retries of one HTTP request after a transient failure: 0 to 20.
  std::uint32_t retries = 4;
  /// The delay before the first retry, which doubles with each further one: 0 to 60,000.
  std::uint32_t retry_delay_ms = 500;
};

struct BackfillReport {
  std::uint64_t nodes_updated = 0;
  std::uint64_t commits = 0;
  std::optional<CommitId> last_commit = {};
};

struct BackfillOptions {
  /// Node types. Empty: all that have an `@embed` property.
  std::vector<std::string> types = {};
  /// Also recomputes the vectors that are not null, and makes the configured model theirs unless
  /// the schema declares one.
  bool all = false;
  /// At least 1.
  std::uint64_t rows_per_commit = 1'024;
  /// As in WriteOptions.
  std::string branch = "main";
  std::string actor = "unknown";
  std::string purpose = {};
  std::optional<Fence> fence = {};
  std::optional<Cancellation> cancellation = {};
  /// Called after each commit, on the caller's thread.
  std::function<void(const BackfillReport&)> progress = {};
  /// Receives the rows that are done and their total, which takes a further scan.
  ProgressFunction stages = {};
};

/// Computes the null vectors of existing rows, in a series of commits. After a failure the earlier
/// commits remain, and the error has the detail `nodes_updated`. Needs Permission::kChangeRows.
Result<BackfillReport> backfill_embeddings(Graph& graph, const BackfillOptions& options = {});

}  // namespace braid
