// SPDX-License-Identifier: Apache-2.0
// From records to what follows from them: the effects on the state and the next root. Used to open,
// to follow, to catch up after an unknown outcome and to rebuild a state.
//
// Invariants
//   C3  Replay is a pure function of the records: it reads no clock, chance or configuration.
//   C4  Replaying a record gives the effects that committing it gave.
// Threads: a Replay belongs to one thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "storage/table/change_set.h"
#include "storage/table/effects.h"
#include "storage/table/layers.h"
#include "txn/commit/prepared_change.h"
#include "txn/commit/record.h"

namespace braid::commit {

/// The part of a root that records determine.
struct Heads {
  manifest::Counters counters;
  std::shared_ptr<const manifest::Catalogs> catalogs;
  manifest::BranchMap branches;
  std::shared_ptr<const table::Layers> layers = table::Layers::none();
  std::shared_ptr<const manifest::Intents> intents = manifest::Intents::none();
};
/// The same of a root.
Heads heads_of(const manifest::Root& root);

/// `corrupt`: the record at `position` cannot come after what stands before it, by `what` of it.
Error does_not_follow(Position position, std::string_view what);

/// Moves the heads over one commit. `corrupt` unless version, sequence, parents, branch and content
/// hash go on from where the heads are (M2).
Status advance(Heads& heads, const manifest::CommitMeta& meta, Position position,
               const table::ChangeSet& changes, std::size_t outbox_events,
               const RevisionChange* revision = nullptr);

/// How many rows of each table were inserted, updated and removed.
std::vector<manifest::TableCounts> counts_of(const table::ChangeSet& changes);
manifest::TableCounts count_of(const table::TableChanges& changes);

/// The stored answer to the batch's key, if it was used up to the root's position; of a branch that
/// came or went, the position of its record. `idempotency_conflict` if it was used for another
/// request.
Result<std::optional<Outcome>> find_outcome(const manifest::Root& root, const log::CommitLog& log,
                                            const MutationBatch& batch);

/// What the key of a batch is called in the state.
std::string idempotency_state_key(const base::Digest& batch_id);

/// What of a commit or receipt the state must know besides its rows.
struct EffectSource {
  const base::Digest& batch_id;
  /// nullptr for a receipt without a commit.
  const manifest::CommitMeta* meta;
  /// Of a staged commit.
  std::span<const table::Pin> pins;
};

/// The effects of one commit or receipt, without branch records and without what a staged commit's
/// rows leave (append_staged_row_effects).
void append_commit_effects(const EffectSource& commit, Position position,
                           const table::ChangeSet& changes, const table::EncodedChangeSet& encoded,
                           const schema::Schema& schema, std::vector<state::StateWrite>& writes);
/// What the rows of a staged commit's change set leave in the state beside themselves.
void append_staged_row_effects(const table::ChangeSet& changes, const schema::Schema& schema,
                               table::RecordPlace place, std::vector<state::StateWrite>& writes);
/// Moves the heads over folds or floors and appends their effects. `corrupt` unless they go on from
/// where the heads are: the branch is there, folds ascend, a floor is a fold.
Status advance_layers(Heads& heads, const LayersChange& change, Position position,
                      std::vector<state::StateWrite>& writes);
/// The branch records as of the heads.
void append_branch_effects(const Heads& heads, std::vector<state::StateWrite>& writes);
/// Those that groups may have moved: of the main branch, which has the counters, and of these,
/// which are distinct.
void append_branch_effects(const manifest::BranchMap& branches, const manifest::Counters& counters,
                           std::span<const BranchIncarnation> moved,
                           std::vector<state::StateWrite>& writes);

class Replay {
 public:
  /// `fragments` outlives the replay; it is asked for rows that leave more in the state than
  /// themselves.
  Replay(const GraphId& graph, Heads heads, const table::FragmentSource& fragments,
         const DomainSet& domains = {})
      : graph_(graph), heads_(std::move(heads)), fragments_(fragments), domains_(domains) {}

  const Heads& heads() const { return heads_; }
  /// Whether the effects so far lack what rows of fragments leave that could not be read. Who keeps
  /// them must not go on from them alone: only this object knows which these are.
  bool lacks_rows() const { return !unread_.empty(); }
  /// Moves over `record` and appends its effects.
  Status apply(const log::Record& record, std::vector<state::StateWrite>& writes);
  /// From now on, the unique entries of large fragments go to `bulk`, which outlives this.
  void collect_bulk_writes(std::vector<state::BulkWrite>& bulk) { bulk_ = &bulk; }
  /// After the last record: the error of a fragment that could not be read, unless a later record
  /// gave up the history that it belonged to.
  Status finish() const;

 private:
  Status apply_created(const log::Record& record);
  Status apply_commit(const log::Record& record, std::vector<state::StateWrite>& writes);
  Status apply_pins(const CommitRecord& commit, Position position,
                    std::vector<state::StateWrite>& writes);
  Status apply_layers(const log::Record& record, std::vector<state::StateWrite>& writes);
  /// What the rows of a fragment leave in the state beside themselves. `position`: the stamp of
  /// those without one of their own.
  Status append_fragment_effects(const table::Pin& pin, table::RecordPlace place,
                                 std::vector<state::StateWrite>& writes);
  /// Of the fragments that could not be read, those that nobody needs any more.
  void forget_unnamed();

  struct Unread {
    BranchIncarnation branch;
    TableId table;
    Error error;
  };

  GraphId graph_;
  Heads heads_;
  const table::FragmentSource& fragments_;
  DomainSet domains_;
  std::vector<state::BulkWrite>* bulk_ = nullptr;
  /// Fragments whose rows are missing from the effects, by name.
  std::map<std::string, Unread> unread_;
};

/// A root that goes on from another one.
struct Followed {
  std::shared_ptr<manifest::Root> root;
  /// Without branch records, which nobody reads but who opens a state: there may be thousands.
  std::vector<state::StateWrite> writes;
  std::uint64_t records = 0;
  std::vector<state::BulkWrite> bulk = {};
};
/// Replays the records from `root` to the log's tail; their effects are in the overlay.
Result<Followed> follow(const log::CommitLog& log, const manifest::Root& root,
                        const table::FragmentSource& fragments, const DomainSet& domains = {});

}  // namespace braid::commit
