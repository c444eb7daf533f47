// SPDX-License-Identifier: Apache-2.0
// The state against what the log makes it, entry by entry. Both grow with the history, so neither
// is held: of each entry only hashes are, and keys only of those that differ.
// Threads: one; the state may be applied to meanwhile, but nothing erased from it.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/hash.h"
#include "storage/manifest/root.h"
#include "storage/state/state.h"

namespace braid::verify {

/// What a state held at one moment, in 24 bytes an entry.
struct StateImage {
  struct Entry {
    base::Hash128 key;
    std::uint64_t value = 0;
  };
  state::Applied applied;
  std::deque<Entry> entries;
  /// Outlives this, and is asked for the keys that are to be named. nullptr: there is no state.
  const state::State* source = nullptr;
};

/// Requires: nothing is applied meanwhile (StateApplier::while_paused). Errors: those of scan().
Result<StateImage> read_state_image(const state::State& state);

class VerifiedState {
 public:
  using Note = std::function<void(const Error&)>;

  /// `root`: not older than the image; it tells what cleanup may have erased, and outlives this.
  VerifiedState(StateImage image, const manifest::Root& root, Note note);

  const state::Applied& applied() const { return image_.applied; }
  /// Whether there is nothing to compare: no record was applied, and no entry is there.
  bool is_blank() const { return applied().position == Position{} && image_.entries.empty(); }

  /// The effects of the records up to the image's position, in their order.
  void expect(const std::vector<state::StateWrite>& writes);
  using IsObsolete = std::function<bool(std::string_view key, std::string_view value)>;
  /// The expected entries start with an archive's image at this position. Obsolete entries may then
  /// be missing from either side.
  void start_at(Position archived, IsObsolete is_obsolete);
  /// After the last of them: notes each entry that is missing, has another value or is too many.
  void compare();

 private:
  enum class Difference : std::uint8_t { kMissing, kOtherValue };

  void expect(const state::StateWrite& write);
  /// Where the key is in the image, if it is.
  std::optional<std::size_t> find(std::string_view key) const;
  void note_unexpected();
  bool is_left_out_of_archive(std::string_view key, std::string_view value) const;
  void note_entry(std::string_view key, std::string message) const;

  /// G17: accounts for what cleanup may have erased. True if this write may be missing.
  bool excuse_domain_versions(const state::StateWrite& write);

  /// The floor, or the end of a gap, whose fold replaces what was written then; 0 if there is none.
  Position floor_of(TableId table, BranchIncarnation branch, Position written) const;
  /// Of a deleted branch, beyond what others were forked from (C12).
  bool is_unread(std::string_view key) const;
  /// G8: below the floor of its table as it is now; of a unique value, if a later one stands for
  /// it; or of a deleted branch.
  bool may_be_erased(std::string_view key) const;
  /// Of rows that were gone before the fold which stands for their fragments.
  bool may_be_left(std::string_view key) const;

  /// Its entries in the order of their keys' hashes.
  StateImage image_;
  const manifest::Root& root_;
  const table::Readers readers_;
  const Note note_;
  Position archived_;
  IsObsolete is_obsolete_;
  /// For each entry of the image, whether the log has made its key so far.
  std::vector<bool> is_expected_;
  /// So far: a later record may write the key again, or remove it.
  std::map<std::string, Difference> differences_;
};

}  // namespace braid::verify
