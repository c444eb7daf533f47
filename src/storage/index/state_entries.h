// SPDX-License-Identifier: Apache-2.0
// Reads the index entries of unflushed rows from a state view, in either direction.
// Threads: one.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "braid/ids.h"
#include "braid/result.h"
#include "storage/index/key_range.h"
#include "storage/state/state_view.h"

namespace braid::index {

/// The records of one branch with after < position <= up_to.
struct LogWindow {
  BranchIncarnation branch;
  Position after;
  Position up_to;

  bool is_empty() const { return up_to <= after; }
};

/// Visits each pair of key and row id once, however many versions it has.
class StateEntries {
 public:
  struct Entry {
    std::string key;
    std::string id;
    /// Of the newest version within the window; 0 if there is none.
    Position position;
    /// The prefix of the state keys of its versions.
    std::string versions = {};
  };

  /// `prefix`: a state::index_prefix(), or a state::row_prefix() to use the row ids as keys.
  StateEntries(state::StateView view, std::string prefix, const LogWindow& window,
               const KeyRange& range, bool descending);

  /// Null after the last entry. It stays valid until the next call.
  Result<const Entry*> next();
  /// Continues beyond these state keys, which include those of the current entry.
  void skip(const KeyRange& keys);
  /// Reads the remaining entries from another view.
  void continue_in(state::StateView view) { view_ = std::move(view); }

 private:
  Status read_forward();
  Status read_backward();
  /// Buffers the entry of a state key. `is_newest`: no version of it sorts before this key.
  Status buffer(std::string key, bool is_newest);

  state::StateView view_;
  std::string prefix_;
  LogWindow window_;
  /// The state keys that have not been read.
  KeyRange rest_;
  bool descending_;
  std::vector<Entry> buffered_;
  std::size_t returned_ = 0;
  static constexpr std::size_t kFirstChunkKeys = 4;
  std::size_t chunk_keys_ = kFirstChunkKeys;
};

}  // namespace braid::index
