// SPDX-License-Identifier: Apache-2.0
// The keys of the state, byte by byte: docs/formats/state.md. A key begins with the byte of its
// family (registry.h); numbers are big-endian, ids are escaped and terminated, positions are stored
// inverted, so that byte order is the order in which readers want the entries: by table, branch,
// id, and the newest version first.
//
// Invariants
//   S5  Decoding is exact: a key that decodes encodes to itself, and anything else is `corrupt`.
//   S6  No id, whatever its bytes, makes the version prefix of one row a prefix of another row's
//       keys, and byte order of keys is the order of (table, branch, id, newest first).
// Threads: pure functions.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/ids.h"
#include "braid/result.h"
#include "storage/state/registry.h"
#include "storage/state/state.h"

namespace braid::state {

/// The first half of the digest that names a batch.
using BatchIdPrefix = std::array<std::uint8_t, 16>;

/// Which end of an edge comes first in an adjacency key.
enum class Direction : std::uint8_t {
  kOut,  ///< by source
  kIn,   ///< by destination
};

/// `endpoint` is the id of the node by which the edge is found; `edge` the edge's own.
struct EdgeEndsView {
  std::string_view endpoint;
  std::string_view edge;
};

struct RowKey {
  TableId table;
  BranchIncarnation branch;
  std::string id;
  Position position;
  friend bool operator==(const RowKey&, const RowKey&) = default;
};

struct UniqueKey {
  TableId table;
  BranchIncarnation branch;
  /// Ordinal of the constraint in its table.
  std::uint32_t constraint = 0;
  /// The encoded values; its encoding belongs to the table layer.
  std::string tuple;
  Position position;
  friend bool operator==(const UniqueKey&, const UniqueKey&) = default;
};

struct AdjacencyKey {
  Direction direction = Direction::kOut;
  TableId edge_table;
  BranchIncarnation branch;
  std::string endpoint;
  std::string edge;
  Position position;
  friend bool operator==(const AdjacencyKey&, const AdjacencyKey&) = default;
};

// ---- meta: written by the state itself, together with every batch ------------------------------

/// Which format and graph a state belongs to; written once, at creation.
struct Stamp {
  std::uint32_t format = kStateFormat;
  GraphId graph;
  friend bool operator==(const Stamp&, const Stamp&) = default;
};
inline constexpr std::string_view kStampKey = "m/format";
inline constexpr std::string_view kAppliedKey = "m/applied";
/// Of a state on disk: for how many positions it has the batches. A value as position_value().
inline constexpr std::string_view kCoveredKey = "m/covered";
/// The number of batches that did not move the position, as last stored and as a sum.
inline constexpr std::string_view kBulkCountKey = "m/bulk_count";
inline constexpr std::string_view kBulkSumKey = "m/bulk_sum";
std::string stamp_value(const Stamp& stamp);
/// `format_mismatch` {found, supported} for a format that this program does not read.
Result<Stamp> decode_stamp_value(std::string_view value);
std::string applied_value(const Applied& applied);
Result<Applied> decode_applied_value(std::string_view value);

// ---- branch: value owned by manifest ------------------------------------------------------------

std::string branch_prefix();
std::string branch_key(BranchIncarnation branch);
Result<BranchIncarnation> decode_branch_key(std::string_view key);

// ---- commit and idempotency: value is a position ------------------------------------------------

std::string commit_prefix();
std::string commit_key(const CommitId& commit);
Result<CommitId> decode_commit_key(std::string_view key);
std::string idempotency_prefix();
std::string idempotency_key(const BatchIdPrefix& batch);
Result<BatchIdPrefix> decode_idempotency_key(std::string_view key);
std::string position_value(Position position);
Result<Position> decode_position_value(std::string_view value);

// ---- pin: value owned by table ------------------------------------------------------------------

struct PinKey {
  TableId table;
  BranchIncarnation branch;
  /// The record that pinned it.
  Position position;
  /// Of the pin in its record.
  std::uint32_t ordinal = 0;
  friend bool operator==(const PinKey&, const PinKey&) = default;
};
std::string pin_prefix();
/// By table and branch, then oldest first.
std::string pin_key(const PinKey& pin);
Result<PinKey> decode_pin_key(std::string_view key);

// ---- fold: value owned by table -----------------------------------------------------------------

struct FoldKey {
  TableId table;
  BranchIncarnation branch;
  Position up_to;
  friend bool operator==(const FoldKey&, const FoldKey&) = default;
};
std::string fold_prefix();
/// By table and branch, then oldest first.
std::string fold_key(const FoldKey& fold);
Result<FoldKey> decode_fold_key(std::string_view key);

// ---- intent and recovery: values owned by manifest ----------------------------------------------

std::string intent_prefix();
std::string intent_key(const Ulid& operation);
Result<Ulid> decode_intent_key(std::string_view key);
std::string recovery_prefix();
std::string recovery_key(const Ulid& operation);
Result<Ulid> decode_recovery_key(std::string_view key);

// ---- row ----------------------------------------------------------------------------------------

/// All rows of a table on a branch.
std::string row_prefix(TableId table, BranchIncarnation branch);
/// All versions of one row: for newest_at().
std::string row_version_prefix(TableId table, BranchIncarnation branch, std::string_view id);
std::string row_key(TableId table, BranchIncarnation branch, std::string_view id,
                    Position position);
Result<RowKey> decode_row_key(std::string_view key);
/// Without a look at the rest of the key; nullopt if it is of another family.
std::optional<std::pair<TableId, BranchIncarnation>> table_of_row_key(std::string_view key);

// ---- mark: the rest of the key and the value are owned by table ---------------------------------

struct MarkKey {
  TableId table;
  BranchIncarnation branch;
  std::uint8_t kind = 0;
  std::uint64_t row = 0;
  Position position;
};

/// All marks of a table on a branch.
std::string mark_prefix(TableId table, BranchIncarnation branch);
Result<MarkKey> decode_mark_key(std::string_view key);

// ---- unique -------------------------------------------------------------------------------------

/// All values of one constraint.
std::string unique_prefix(TableId table, BranchIncarnation branch, std::uint32_t constraint);
/// All versions of one value: for newest_at().
std::string unique_version_prefix(TableId table, BranchIncarnation branch, std::uint32_t constraint,
                                  std::string_view tuple);
std::string unique_key(TableId table, BranchIncarnation branch, std::uint32_t constraint,
                       std::string_view tuple, Position position);
Result<UniqueKey> decode_unique_key(std::string_view key);

// ---- index: the value is empty ------------------------------------------------------------------

struct IndexKey {
  TableId table;
  BranchIncarnation branch;
  /// The identity of the index, and the encoded values; both belong to the table layer.
  std::uint64_t index = 0;
  std::string values;
  std::string id;
  Position position;
};
/// All entries of one index.
std::string index_prefix(TableId table, BranchIncarnation branch, std::uint64_t index);
std::string index_key(const IndexKey& entry);
Result<IndexKey> decode_index_key(std::string_view key);
/// `prefix` followed by `id`, escaped and terminated as in every key.
std::string with_id(std::string prefix, std::string_view id);

// ---- adjacency ----------------------------------------------------------------------------------

/// All edges of a table on a branch.
std::string adjacency_prefix(Direction direction, TableId edge_table, BranchIncarnation branch);
/// All edges of one node.
std::string adjacency_endpoint_prefix(Direction direction, TableId edge_table,
                                      BranchIncarnation branch, std::string_view endpoint);
/// All versions of one edge: for newest_at().
std::string adjacency_version_prefix(Direction direction, TableId edge_table,
                                     BranchIncarnation branch, EdgeEndsView ends);
std::string adjacency_key(Direction direction, TableId edge_table, BranchIncarnation branch,
                          EdgeEndsView ends, Position position);
Result<AdjacencyKey> decode_adjacency_key(std::string_view key);
/// Of an adjacency key or a prefix of one, the part that all edges of its node share; nullopt if it
/// is shorter, or of another family.
std::optional<std::string_view> endpoint_prefix_of(std::string_view key);

/// Of a key with versions; nullopt if it is of another family. Looks at its first bytes only.
std::optional<std::pair<TableId, BranchIncarnation>> table_of_versioned_key(std::string_view key);
/// So many bytes of such a key name its family, table and branch.
inline constexpr std::size_t kTablePrefixBytes = 17;

// ---- catalog: value is the position of the previous catalog -------------------------------------

std::string catalog_prefix();
std::string catalog_key(Position position);
Result<Position> decode_catalog_key(std::string_view key);

// ---- domains: values owned by commit ------------------------------------------------------------

struct DomainEntryKey {
  std::string domain;
  std::string scope;
  std::string key;
  Position position;
  friend bool operator==(const DomainEntryKey&, const DomainEntryKey&) = default;
};
/// All entries of a domain.
std::string domain_prefix(std::string_view domain);
/// The entries of a scope whose keys begin with `key_prefix`.
std::string domain_entry_prefix(std::string_view domain, std::string_view scope,
                                std::string_view key_prefix);
/// All versions of one entry: for newest_at().
std::string domain_version_prefix(std::string_view domain, std::string_view scope,
                                  std::string_view key);
Result<DomainEntryKey> decode_domain_entry_key(std::string_view key);
std::string domain_head_prefix();
std::string domain_head_key(std::string_view domain);
Result<std::string> decode_domain_head_key(std::string_view key);
std::string scope_head_key(std::string_view domain, std::string_view scope);

// ---- event: value is a position -----------------------------------------------------------------

/// The outbox events of one domain, of one branch, or (if both are empty) of all branches.
struct EventStream {
  std::string domain = {};
  BranchIncarnation branch = {};
  friend bool operator==(const EventStream&, const EventStream&) = default;
};
std::string event_prefix(const EventStream& stream);
std::string event_key(const EventStream& stream, Sequence sequence);
Result<Sequence> decode_event_key(std::string_view key);

// ---- all ----------------------------------------------------------------------------------------

/// Size of the inverted position at the end of a versioned key.
inline constexpr std::size_t kVersionSuffixBytes = 8;
/// Where in the order of versions the readers of `at` begin: the last bytes of a versioned key.
std::string version_suffix(Position at);
/// Requires: eight bytes.
Position position_of_suffix(std::string_view suffix);
/// The versioned key without its position; nullopt for a key of a family without versions and for
/// one that no encoder made.
std::optional<std::string_view> version_prefix_of(std::string_view key);
/// Whether newest_at() may be asked for this prefix: it ends exactly where a position begins.
bool is_version_prefix(std::string_view prefix);
/// Whether the key is the state's own: apply() sets those, writers do not.
inline bool is_meta_key(std::string_view key) {
  return !key.empty() && key.front() == static_cast<char>(KeyFamily::meta);
}

}  // namespace braid::state
