// SPDX-License-Identifier: Apache-2.0
// A change that is ready to be committed: what its client's thread worked out on a snapshot, and
// how to work it out again on a newer one. Knows no language: whoever reads or parses hands it
// over. Threads: made by one thread, then owned by the sequencer until it is answered.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "storage/log/record.h"
#include "storage/manifest/commit_meta.h"
#include "storage/schema/catalog.h"
#include "storage/table/change_builder.h"
#include "storage/table/layers.h"
#include "txn/commit/batch.h"
#include "txn/commit/domain_reads.h"
#include "txn/commit/receipt.h"
#include "txn/commit/recent_writes.h"
#include "txn/commit/revision_change.h"

namespace braid::commit {

class Promise;

/// In the answer to a rehearsal, a number that only the commit assigns.
inline constexpr std::uint64_t kUnassigned = UINT64_MAX;

/// The inline budget: what one record carries.
inline constexpr std::uint64_t kInlineBytesMax = std::uint64_t{1} << 20;
inline constexpr std::uint64_t kInlineRowsMax = 4'096;
/// The same for tests that stage with few rows.
struct InlineBudget {
  std::uint64_t rows_max = kInlineRowsMax;
  std::uint64_t bytes_max = kInlineBytesMax;
};

/// Builds the changes on an image.
using BuildFunction = std::function<Result<table::BuiltChanges>(const table::Image&)>;

/// What a prepared change relied on: the authority token and when it was taken.
struct Token {
  /// The root's position when the image was taken.
  Position based_on;
  BranchIncarnation branch;
  std::optional<CommitId> head;
  /// The record that holds the catalog.
  Position catalog;
};

/// Who holds the intent of a staged write (intent_change.h).
struct IntentHolder {
  Ulid operation;
  std::uint64_t epoch = 1;
};

/// What a change needs of the tables in its footprint, where it has more keys than can be listed
/// and these tables stand for them. The numbers are stored.
enum class Reliance : std::uint8_t {
  kAnyRow = 0,   ///< nothing more is known
  kOwnRows = 1,  ///< the rows that its files have, and that the ends of its edges are there
  kOwnAndPresentRows = 2,  ///< perhaps also rows that were there and are as it wants them
};

/// The request that a change is an attempt of.
class Patience {
 public:
  /// `cancelled` or `deadline_exceeded` once it may wait no longer. Called under the mutex.
  virtual Status check() const = 0;

 protected:
  ~Patience() = default;
};

struct PreparedChange {
  /// Without authoritative_state: the committer binds that.
  MutationBatch batch;
  CommitId commit_id;
  Token token;
  /// What `token.based_on` was, once that has moved on over changes that left this one alone.
  std::optional<Position> built_on;
  /// If set, the change relies on the absence of footprints on its branch after this position.
  std::optional<Position> writes_seen;
  /// Terminal precondition on the branch's effective head.
  std::optional<CommitId> if_commit;
  /// A change without effect leaves a receipt only if the client chose the key.
  bool key_is_callers = false;
  /// It makes a commit even if it changes nothing.
  bool is_always_commit = false;
  /// A root's position at which the key is known to have been unused; 0: nobody looked.
  Position key_unused_at;

  table::BuiltChanges built;
  Reliance reliance = Reliance::kAnyRow;
  /// The committer built it, or tried to, on a group that is not durable: should that fail, it must
  /// be built again.
  bool built_in_group = false;
  table::EncodedChangeSet encoded;
  /// Of a change whose rows have been staged: fragments with the rows of `built`. `encoded` has
  /// none then, and it is not built again in the committer (`read_set_changed` if it must be).
  std::vector<table::Pin> pins;
  /// With pins: the rows in them, for those who rely on one; nullptr: they are too many to
  /// remember.
  std::shared_ptr<const KeySet> staged_rows;
  /// With pins: the unique entries of the rows that `built` does not hold; may be null. Their
  /// version prefixes are in `staged_rows`, unless that is null.
  std::shared_ptr<state::BulkEntries> unique_entries;
  /// With pins: how many rows of each table they have, by table.
  std::vector<manifest::TableCounts> staged_tables;
  /// Of a staged write: its commit ends the intent, which reserves its key.
  std::optional<IntentHolder> intent;
  /// The encoded change set as a section, hashed.
  log::Section changes_section;
  /// The rows that its latest build returned, if they are stored (returned_rows.h).
  std::optional<log::Section> returned;
  /// If it is still set at the commit, the committer calls it after a conflict, while all others
  /// wait. Otherwise the answer is `read_set_changed`.
  BuildFunction build;
  /// `build` is only known to have been quick: it is not called if much was written since.
  bool is_build_measured = false;
  /// Outlives the change; may be null. The change passes the barriers of its own request.
  const Patience* patience = nullptr;
  /// Validated domain operations that commit with it; they outlive it. If the batch has a native
  /// scope there is nothing else, and the members for graph rows are unused.
  std::span<const DomainRequest> operations;
  /// As Promises (promise.h).
  std::span<const std::shared_ptr<Promise>> promises;
  /// The domain entries that its latest build has read; may be null.
  std::shared_ptr<const DomainReads> domain_reads;
  /// Of a merge or a schema change. Either makes a commit even if no row changes.
  RevisionChange revision;
  /// `revision.catalog` decoded, and the graph's newest catalog when its ids were assigned (C25).
  std::shared_ptr<const schema::Catalog> catalog;
  Position newest_catalog;

  bool has_domain_reads() const {
    return domain_reads != nullptr && !domain_reads->domains.empty();
  }
  /// The schema that its rows are written under, given the image that it was built on.
  const schema::Schema& schema(const table::Image& image) const {
    return catalog == nullptr ? image.schema() : catalog->schema();
  }
};

/// The answer to a change.
struct Outcome {
  StoredReceipt receipt;
  /// The stored answer to an earlier call with the same key.
  bool replayed = false;
  /// How often it was prepared: 1, or 2 when others got in between.
  std::uint32_t attempts = 1;
};

/// Adds the footprint to the marks of a change that was built. prepare_inline() calls it.
void finish_footprint(PreparedChange& change, const table::Image& image);

/// Builds on `image`: fills `built`. If that is within the inline budget, also encodes and hashes
/// it (encoded, changes_section) and returns true; else those are empty. After an error of the
/// build, the change is what it was.
Result<bool> prepare_inline(PreparedChange& change, const table::Image& image, env::Random& random,
                            const InlineBudget& budget = {});

/// What is kept of rows that are staged, when they are let go of: how many each table has and,
/// unless they are too many to remember, their hashes.
class StagedRows {
 public:
  /// Of tables that `changes` has now. Requires: it outlives this.
  StagedRows(const table::ChangeSet& changes, BranchIncarnation branch);

  /// Notes the rows of one table, by its place among them. Threads: any, each table once.
  void note(std::size_t table);
  /// Of all tables. Requires: all are noted.
  std::vector<manifest::TableCounts> counts() const { return counts_; }
  /// nullptr: too many to remember.
  std::shared_ptr<const KeySet> keys() const;

 private:
  const table::ChangeSet& changes_;
  const BranchIncarnation branch_;
  const bool has_keys_;
  std::vector<manifest::TableCounts> counts_;
  std::vector<std::vector<std::uint64_t>> hashes_;
};

/// Sorted, so that the record does not depend on the number of threads.
std::vector<MovedEdge> moved_edges_of(std::vector<table::EdgeMove> moves);

/// As prepare_inline(), of a change that was built and whose rows are in the fragments of `pins`.
/// `tables` and `rows` tell of them what StagedRows does.
void prepare_staged(PreparedChange& change, std::vector<table::Pin> pins,
                    std::vector<manifest::TableCounts> tables, std::shared_ptr<const KeySet> rows,
                    const schema::Schema& schema, env::Random& random);

/// Nothing up to `position` has touched the change: only what comes later is left to ask.
inline void note_untouched(PreparedChange& change, Position position) {
  change.built_on = change.built_on.value_or(change.token.based_on);
  change.token.based_on = position;
}

/// The member of a `read_set_changed` error if the schema of the branch has changed.
inline constexpr const char* kSchemaMember = "schema";
/// The same if a footprint has come after PreparedChange::writes_seen.
inline constexpr const char* kWritesMember = "footprints";

/// `read_set_changed` {member, expected, actual}: others wrote what the change relied on, by
/// `actual`.
Error read_set_changed(const PreparedChange& change, const std::string& member, Position actual);

/// Whether a retry is the request that the stored batch was: scope, branch incarnation (if it has
/// one: who makes or ends a branch names it), principal, key, request digest and purpose are equal.
/// `idempotency_conflict` if not.
Status check_replay_identity(const MutationBatch& stored, const MutationBatch& retry);

}  // namespace braid::commit
