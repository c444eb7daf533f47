// SPDX-License-Identifier: Apache-2.0
// Transactions over several graphs, on any mix of back ends (docs/user/versions/multi-graph.md).
//
// Layer: statements.
// Threads: any. Transactions that share a graph run one after another.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/rdf.h"

namespace braid::multi_graph {

inline constexpr std::size_t kGraphsMax = 32;
inline constexpr std::size_t kStatementsMax = 1'000;
/// Of the changed rows of all graphs, before and after the change.
inline constexpr std::size_t kImageBytesMax = 8'000'000;
/// In SPARQL, this prefix and a participant's name stand for that participant's default graph.
inline constexpr std::string_view kIriPrefix = "urn:braid:db:";

struct Participant {
  /// What statements, receipts and errors call it.
  std::string name;
  /// Open for writing. A handle from Graph::as() needs the action `change` on the branch.
  Graph graph;
  // As in WriteOptions.
  std::string branch = "main";
  std::optional<CommitId> if_commit = {};
  std::optional<Version> if_version = {};
  std::optional<Fence> fence = {};
};

/// Has a text or operations. It sees the changes of the statements before it.
struct Statement {
  /// Participant::name.
  std::string graph;
  /// A .gq or Cypher statement, or a SPARQL update.
  std::string text = {};
  Parameters parameters = {};
  /// By default Cypher for a schemaless graph, and otherwise .gq.
  std::optional<Language> language = {};
  /// As MutateOptions::name.
  std::string name = {};
  SparqlDataset dataset = {};
  /// As for Graph::apply().
  std::vector<GraphOperation> operations = {};
};

struct Options {
  // As in MutateOptions. The limits apply to each statement.
  std::string key = {};
  std::string actor = "unknown";
  std::string purpose = {};
  bool all = false;
  std::uint64_t memory_bytes_max = 0;
  std::uint64_t time_ms_max = 0;
  /// How long to wait for other multi-graph transactions; then `busy`.
  std::uint32_t wait_ms = 10'000;
};

struct Committed {
  std::string transaction;
  std::string key;
  bool replayed = false;
  /// One for each participant.
  std::vector<Receipt> receipts = {};
  /// One for each statement. A replay has the stored rows, or sets `rows_unavailable`.
  std::vector<QueryResult> returned = {};
};

/// Commits on all graphs or on none. The first participant is the coordinator, which stores the
/// decision and the key. Interrupted transactions among the participants are recovered first.
/// Errors: those of Graph::mutate(), with the details `graph` and `statement`. After
/// `outcome_unknown` {transaction, key}, call it again with that key.
Result<Committed> commit(const std::vector<Participant>& participants,
                         const std::vector<Statement>& statements, const Options& options = {});

/// The names that a SPARQL update uses after kIriPrefix, sorted. None if it does not parse.
std::vector<std::string> graphs_named_in(const Statement& update);

/// A transaction as one graph knows it.
struct TransactionInfo {
  struct Member {
    std::string name;
    std::string graph_id;
  };
  std::string transaction;
  /// On the coordinator "preparing", "committing" or "compensating"; on another graph "prepared".
  /// After the end: "committed", "rolled_back" or "settled".
  std::string state;
  /// Whether this graph shows the transaction's changes.
  bool is_applied = false;
  std::string branch;
  std::int64_t prepared_ms = 0;
  /// The coordinator is the first.
  std::vector<Member> members = {};
};

// These need the action `admin`, and return nullopt if there is no such transaction.

/// The graph's unfinished transaction, which may still be running. A graph has at most one.
Result<std::optional<TransactionInfo>> unfinished(const Graph& graph);

enum class Recovery : std::uint8_t {
  kAsDecided,
  kRollBack,  ///< compensates a decided transaction, unless its coordinator has ended it
};
/// Ends the graph's interrupted transaction, using those of `others` that took part.
/// `unavailable` {graph} if one that is needed is missing or read-only; `precondition_failed` if
/// only settle() can end it.
Result<std::optional<TransactionInfo>> recover(Graph& graph, const std::vector<Graph>& others,
                                               Recovery how = Recovery::kAsDecided);

/// The last resort if a graph or the image key is lost: releases this graph with the rows that it
/// has now. The transaction may then be present in some graphs and absent from others.
Result<std::optional<TransactionInfo>> settle(Graph& graph, std::string_view transaction,
                                              std::string_view actor = "unknown");

}  // namespace braid::multi_graph
