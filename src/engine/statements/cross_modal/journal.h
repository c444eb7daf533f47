// SPDX-License-Identifier: Apache-2.0
// The steps of a transaction, and what each has shown the client. After a conflict they run again
// on a newer snapshot, with the same times, ids and random numbers. If they show the same, the
// client would have sent the same steps there, so that run may commit in place of the first.
// Threads: one at a time.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "braid/caller.h"
#include "engine/statements/cross_modal/staging_area.h"
#include "engine/statements/session/deferred_reads.h"
#include "storage/schema/named_edit.h"
#include "txn/write/write_operation.h"

namespace braid::engine {

struct QueryText;
class StagedCommand;

class Journal {
 public:
  struct Run {
    DateTime now = {};
    std::uint64_t random_seed = 0;
    std::optional<Ulid> first_id = {};
    std::shared_ptr<embedding::VectorTable> vectors = {};
    /// A streamed result adds to it later. Null if it is unknown.
    std::shared_ptr<const RowsFingerprint> rows = {};
    StatementCounts counts = {};
    /// Whether it saw the declarations that the transaction had edited.
    bool sees_edits = false;
    std::shared_ptr<runtime::EffectsHolder> effects = {};
  };

  /// `caller` may be null.
  void add(const CompiledQuery& compiled, const QueryText& query, const Parameters& parameters,
           const Caller* caller, Run run);
  void add(const DomainRequest& operation);
  void add(const schema::NamedEdit& edit);
  void add(std::shared_ptr<StagedCommand> command);
  /// For a step that cannot run again, or to free the memory.
  void forget();
  bool is_complete() const { return !is_forgotten_; }
  /// Whether the client can still read rows of one of the queries.
  bool has_open_result() const;
  std::size_t size() const { return steps_.size(); }
  /// An estimate.
  std::uint64_t bytes() const { return bytes_; }

  /// Stages all steps in an empty area of the snapshot, under the limits of `options`. False if one
  /// fails or has another result.
  bool repeat(const SnapshotCore& snapshot, StagingArea& area, const MutateOptions& options,
              const commit::Patience& patience);

 private:
  struct Statement {
    std::string text;
    Language language = Language::kCypher;
    Parameters parameters;
    /// Of its own request. That of the commit need not allow reads.
    decltype(Caller::authorise) authorise;
    Run run;
  };

  /// False if the journal is forgotten, or too large.
  bool make_room(std::uint64_t more);
  static Result<bool> repeat(Statement& step, const SnapshotCore& snapshot, StagingArea& area,
                             MutateOptions options,
                             const std::shared_ptr<const schema::Catalog>& edited);

  std::vector<
      std::variant<Statement, DomainRequest, schema::NamedEdit, std::shared_ptr<StagedCommand>>>
      steps_;
  std::uint64_t bytes_ = 0;
  bool is_forgotten_ = false;
};

}  // namespace braid::engine
