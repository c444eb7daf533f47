// SPDX-License-Identifier: Apache-2.0
// The state against what the log makes it, entry by entry. Both grow with the history, so they
// are sorted in scratch space and merged.
// Threads: one; the state may be applied to meanwhile, but nothing erased from it.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/manifest/root.h"
#include "storage/state/state.h"
#include "txn/maintenance/verify/scratch.h"

namespace braid::verify {

/// What a state held at one moment.
struct StateImage {
  state::Applied applied;
  std::shared_ptr<ScratchMap> entries = std::make_shared<ScratchMap>(std::make_shared<Scratch>());
  /// Outlives this. nullptr: there is no state.
  const state::State* source = nullptr;
};

/// Requires: nothing is applied meanwhile (StateApplier::while_paused). Errors: those of scan().
Result<StateImage> read_state_image(
    const state::State& state,
    const std::shared_ptr<Scratch>& scratch = std::make_shared<Scratch>());

class VerifiedState {
 public:
  using Note = std::function<void(const Error&)>;

  /// `root`: not older than the image; it tells what cleanup may have erased, and outlives this.
  VerifiedState(StateImage image, const manifest::Root& root, Note note,
                const std::shared_ptr<Scratch>& scratch = std::make_shared<Scratch>());

  const state::Applied& applied() const { return image_.applied; }
  /// Whether there is nothing to compare: no record was applied, and no entry is there.
  bool is_blank() const {
    return applied().position == Position{} && !image_.entries->seek({}).valid();
  }

  /// The effects of the records up to the image's position, in their order.
  void expect(const std::vector<state::StateWrite>& writes);
  /// Effects of archived records. The state must have them even if the archive's image does not.
  void require(const std::vector<state::StateWrite>& writes);
  using IsObsolete = std::function<bool(std::string_view key, std::string_view value)>;
  /// The expected entries start with an archive's image at this position. Obsolete entries may then
  /// be missing from either side.
  void start_at(Position archived, IsObsolete is_obsolete);
  /// After the last of them: notes each entry that is missing, has another value or is too many.
  /// It frees the entries, so only applied() may follow.
  void compare();

 private:
  void note_missing(const ScratchMap& wanted);
  void note_unexpected();
  bool is_expected(std::string_view key);
  bool is_left_out_of_archive(std::string_view key, std::string_view value);
  void note_entry(std::string_view key, std::string message) const;

  /// G17: whether cleanup may have erased this domain entry. `previous` is the expected key before
  /// it.
  bool is_expired_version(std::string_view key, std::string_view value,
                          std::string_view previous) const;

  /// The floor, or the end of a gap, whose fold replaces what was written then; 0 if there is none.
  Position floor_of(TableId table, BranchIncarnation branch, Position written) const;
  /// Of a deleted branch, beyond what others were forked from (C12).
  bool is_unread(std::string_view key) const;
  /// G8: below the floor of its table as it is now; of a unique value, if a later one stands for
  /// it; or of a deleted branch.
  bool may_be_erased(std::string_view key) const;
  /// Of rows that were gone before the fold which stands for their fragments.
  bool may_be_left(std::string_view key) const;

  StateImage image_;
  const manifest::Root& root_;
  const table::Readers readers_;
  const Note note_;
  Position archived_;
  IsObsolete is_obsolete_;
  /// A value follows one byte. A removed key has neither.
  std::unique_ptr<ScratchMap> expected_;
  std::unique_ptr<ScratchMap> required_;
};

}  // namespace braid::verify
