// SPDX-License-Identifier: Apache-2.0
// From what a commit is to the sections of its log record, and back. One place knows which sections
// each type of record has (docs/formats/records.md).
//
// Invariants
//   C1  A record carries all of its commit: batch, rows, lineage, receipt, events. What a reader
//       derives from it needs nothing else but the catalog that it names.
// Threads: pure functions.
#pragma once

#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/log/record.h"
#include "storage/manifest/branch.h"
#include "storage/manifest/commit_meta.h"
#include "storage/schema/catalog.h"
#include "storage/state/registry.h"
#include "storage/table/layers.h"
#include "storage/table/marks.h"
#include "txn/commit/batch.h"
#include "txn/commit/outbox.h"
#include "txn/commit/receipt.h"
#include "txn/commit/transaction.h"

namespace braid::commit {

/// The first record of a graph.
struct GraphCreated {
  MutationBatch batch;
  schema::Catalog catalog;
};

/// A decoded record of type commit, staged_commit, receipt_only or transaction; the change set
/// stays encoded.
struct CommitRecord {
  MutationBatch batch;
  StoredReceipt receipt;
  /// Only of a commit that changes graph rows, and so are its events.
  std::optional<manifest::CommitMeta> meta;
  std::vector<OutboxEvent> outbox;
  /// Of a staged commit, at least one.
  std::vector<table::Pin> pins;
  /// Only of a transaction.
  std::optional<TransactionPart> transaction = {};
  /// As marks_of() returns them.
  std::vector<table::Mark> marks = {};
};

log::RecordDraft make_graph_created(const MutationBatch& batch, const schema::Catalog& catalog,
                                    env::Random& random);
Result<GraphCreated> decode_graph_created(const log::Record& record, const GraphId& graph);

/// What the committer has bound; `changes` is already a section, hashed by the client's thread.
struct BoundCommit {
  const MutationBatch& batch;
  const manifest::CommitMeta& meta;
  const StoredReceipt& receipt;
  const std::vector<OutboxEvent>& outbox;
  /// If given, the record is a transaction.
  const TransactionPart* transaction = nullptr;
};
/// Where make_commit() puts the change set.
inline constexpr std::size_t kChangesSection = 1;
/// With pins, a staged commit, whose change set has no rows.
log::RecordDraft make_commit(const BoundCommit& bound, log::Section changes,
                             const std::vector<table::Pin>& pins, env::Random& random);
log::RecordDraft make_receipt_only(const MutationBatch& batch, const StoredReceipt& receipt,
                                   env::Random& random);

/// A transaction that changes no graph rows.
log::RecordDraft make_transaction(const MutationBatch& batch, const TransactionPart& part,
                                  const StoredReceipt& receipt, env::Random& random);

/// Whether the record changes graph rows. Code that looks through the log for commits asks this, so
/// that it cannot overlook a record type. `format_mismatch` for an unknown type.
Result<bool> changes_rows(const log::Record& record);
/// `format_mismatch` {position, found}.
Error unknown_record_type(const log::Record& record);

/// `corrupt` unless the record has exactly the sections of its type and they agree with each other
/// and with the record's position.
Result<CommitRecord> decode_commit(const log::Record& record, const GraphId& graph);

/// What a record of type branch_changed does.
struct BranchChange {
  enum class Kind : std::uint8_t { created = 1, deleted = 2 };
  Kind kind = Kind::created;
  /// As it is at first, or as it was at last.
  manifest::Branch branch;
  friend bool operator==(const BranchChange&, const BranchChange&) = default;
};
std::string encode(const BranchChange& change);
/// `corrupt` unless it is exactly what encode() makes.
Result<BranchChange> decode_branch_change(std::string_view bytes);

/// A branch that is to come or go, and who wants it.
struct BranchRequest {
  MutationBatch batch;
  /// To create: without an incarnation. To delete: name and incarnation.
  BranchChange change;
  /// To delete: only if its head is still that of `change`, or `precondition_failed`.
  bool if_unmoved = false;
  /// The first branch begins the ancestry index with a mark.
  std::vector<table::Mark> marks = {};
};
log::RecordDraft make_branch_changed(const MutationBatch& batch, const BranchChange& change,
                                     env::Random& random);
/// `corrupt` as decode_commit().
Result<BranchRequest> decode_branch_changed(const log::Record& record, const GraphId& graph);

/// What maintenance publishes: either folds, or floors.
struct LayersChange {
  std::vector<std::shared_ptr<const table::Fold>> folds;
  std::vector<table::Floor> floors;
};
/// A change of layers and what it rests on.
struct LayersRequest {
  /// Newest fold (nullptr: none) and floor of a table as they were when the change was worked out.
  struct Basis {
    TableId table;
    BranchIncarnation branch;
    std::shared_ptr<const table::Fold> fold;
    Position floor;
  };
  LayersChange change;
  /// Of every table that the change names.
  std::vector<Basis> based_on;
  /// It may name deleted branches that others were forked from.
  bool includes_ancestors = false;

  static Basis basis_of(const table::Layers& layers, TableId table, BranchIncarnation branch);
};
log::RecordDraft make_layers_change(const LayersChange& change, env::Random& random);
/// Of a record of type fold or floor_raised; `corrupt` as decode_commit().
Result<LayersChange> decode_layers_change(const log::Record& record);

log::Section make_section(state::SectionTag tag, std::string body, env::Random& random);
/// Whether cleanup has removed data from a section with this tag.
bool is_reduced(const log::Record& record, state::SectionTag tag);
/// `history_reclaimed` {position}.
Error reduced_record(Position position);
/// The body of a section that the record must have; `corrupt` without it, `history_reclaimed` if
/// cleanup has reduced it.
Result<const std::string*> section_of(const log::Record& record, std::uint16_t tag);
/// `corrupt` unless the record has exactly these, in this order.
Status expect_sections(const log::Record& record, std::initializer_list<state::SectionTag> tags);
/// The batch that the record must have, of this graph; `corrupt` without it.
Result<MutationBatch> batch_of(const log::Record& record, const GraphId& graph);

}  // namespace braid::commit
