// SPDX-License-Identifier: Apache-2.0
// Layers: which fragments stand beside the delta rows of each table, per branch. A record that
// publishes fragments names them by pins; a fold replaces all that a table had on a branch up to a
// position by fragments, without changing content. What a reader sees of a row is the newest of
// what the delta rows and fragments after the last fold say, else what the fold has (image.h).
//
// Invariants
//   T10  A pin names the fragment's bytes (object, size, digest) and says which ids it may have: an
//        id outside of [first_id, last_id] is in none of its rows.
//   T15  A fold has every row of its table that its branch shows at `up_to`, along the branch's
//        whole lineage, each in exactly one fragment and not in its deletion vector, and no other.
//   T16  Readers of a position use the newest fold up to it; older folds stay until a record says
//        that the versions before a floor, or in a gap, have expired.
// Threads: values; Layers is immutable.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/hash.h"
#include "braid/ids.h"
#include "braid/result.h"
#include "storage/state/keys.h"
#include "storage/table/deletion_vector.h"
#include "storage/table/fragment.h"

namespace braid::table {

/// A fragment as a record names it.
struct Pin {
  TableId table;
  /// Its name in the object store.
  std::string object;
  std::uint64_t size_bytes = 0;
  base::Digest digest{};
  FragmentSummary summary;

  bool may_have(std::string_view id) const {
    return summary.first_id <= id && id <= summary.last_id;  // T10
  }
  friend bool operator==(const Pin&, const Pin&) = default;
};

std::string encode_pins(const std::vector<Pin>& pins);
/// `corrupt` unless it is exactly what encode_pins() makes, of pins with rows and an id range.
Result<std::vector<Pin>> decode_pins(std::string_view bytes);

/// A deletion vector as a record names it.
struct DeletesPin {
  /// Its name in the object store.
  std::string object;
  std::uint64_t size_bytes = 0;
  base::Digest digest{};
  /// How many rows it has, not 0.
  std::uint64_t rows = 0;
  friend bool operator==(const DeletesPin&, const DeletesPin&) = default;
};

struct PinnedFragment {
  /// The stamp of its rows that have none of their own, and no row's is later: the record that
  /// pinned it; of a fold's own fragments, the position up to which it folded.
  Position position;
  std::shared_ptr<const Pin> pin;
  /// The rows that do not count; nullptr: all do.
  std::shared_ptr<const DeletesPin> deletes = nullptr;
  /// Of the pin in its record; 0 in a fold.
  std::uint32_t ordinal = 0;
};

/// How many of the fragments may have one id, at most: so many has a look-up to ask.
std::size_t overlap_of(std::span<const PinnedFragment> fragments);

/// All rows of a table on a branch as of a position, in fragments (T15).
struct Fold {
  TableId table;
  BranchIncarnation branch;
  Position up_to;
  std::vector<PinnedFragment> fragments;
};

std::string encode_folds(const std::vector<std::shared_ptr<const Fold>>& folds);
/// `corrupt` unless it is exactly what encode_folds() makes.
Result<std::vector<std::shared_ptr<const Fold>>> decode_folds(std::string_view bytes);

/// A fold as the state keeps it. `is_floor`: the versions between `after` and it have expired.
std::string stored_fold(const std::shared_ptr<const Fold>& fold, bool is_floor,
                        Position after = {});
struct StoredFold {
  std::shared_ptr<const Fold> fold;
  bool is_floor = false;
  Position after = {};

  std::string encode() const { return stored_fold(fold, is_floor, after); }
};
Result<StoredFold> decode_stored_fold(std::string_view bytes);

/// Up to where anybody may read a branch; nobody reads one that is not here.
using Readers = std::map<BranchIncarnation, Position>;
inline constexpr Position kNoLimit{std::numeric_limits<std::uint64_t>::max()};

/// Before the fold up to `position` nobody reads the table on the branch any more.
struct Floor {
  TableId table;
  BranchIncarnation branch;
  Position position;
  /// If not 0, the versions up to this one stay readable, and the floor ends a gap.
  Position after = {};
  friend bool operator==(const Floor&, const Floor&) = default;
};

/// The expired versions of a table between two positions. The fold at `until` replaces the rows
/// that were written after `after`. If `after` is 0, `until` is the table's floor.
struct Gap {
  Position after;
  Position until;

  bool hides(Position version) const { return after < version && version < until; }
  friend auto operator<=>(const Gap&, const Gap&) = default;
};
/// The gap whose fold replaces what was written at the position; null if there is none. The gaps
/// ascend and do not overlap.
const Gap* find_gap(std::span<const Gap> gaps, Position written);

std::string encode_floors(const std::vector<Floor>& floors);
Result<std::vector<Floor>> decode_floors(std::string_view bytes);

/// Which edges of one fragment a node has (layer index).
class FragmentEdges {
 public:
  virtual ~FragmentEdges() = default;
  /// Ordinals of the fragment's rows that leave the node (kOut) or reach it (kIn), ascending. They
  /// lie in this object or in `scratch`. `corrupt` where damage is met.
  virtual Result<std::span<const std::uint32_t>> edges_of(
      std::string_view node, state::Direction direction,
      std::vector<std::uint32_t>& scratch) const = 0;
  /// The size of edges_of(), or up to a few hundred less.
  virtual Result<std::uint64_t> estimate_degree(std::string_view node,
                                                state::Direction direction) const {
    std::vector<std::uint32_t> scratch;
    BRAID_ASSIGN(const auto ordinals, edges_of(node, direction, scratch));
    return std::uint64_t{ordinals.size()};
  }
};

class Image;
struct ValueSearch;

/// Opens what pins name.
class FragmentSource {
 public:
  virtual ~FragmentSource() = default;
  /// `corrupt` {file} if the object is missing or not what the pin says; io errors.
  virtual Result<std::shared_ptr<const Fragment>> fragment(
      const Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
      bool is_edge) const = 0;
  /// As fragment(), for one pass over its rows: what is read is freed with the result.
  virtual Result<std::shared_ptr<const Fragment>> uncached_fragment(
      const Pin& pin, const std::shared_ptr<const schema::RecordType>& type, bool is_edge) const {
    return fragment(pin, type, is_edge);
  }
  /// The fragment is, byte for byte, what its pin says: before its rows are written elsewhere, or
  /// what they were made from goes. Reads all of it, once a process; `corrupt` {file} if not.
  virtual Status check_whole(const Pin& pin) const = 0;
  /// Null if the source stores no chunks.
  virtual const BlobSource* blobs() const { return nullptr; }
  /// The rows of a fragment that do not count. Requires: it has such; errors as of fragment().
  virtual Result<std::shared_ptr<const DeletionVector>> deletes(
      const PinnedFragment& pinned) const = 0;
  /// The adjacency of a fragment of edges; errors as of fragment().
  virtual Result<std::shared_ptr<const FragmentEdges>> edges(
      const Pin& pin, const std::shared_ptr<const schema::RecordType>& type) const = 0;
  /// The unverified topology file that is stored with an edge fragment; empty if there is none.
  virtual columnar::arrow::Buffer topology_file(const Pin&, std::uint64_t /*identity*/) const {
    return {};
  }
  /// Visits all rows that the search means, and perhaps others. Returns false, and visits none, if
  /// the source has no secondary indexes.
  virtual Result<bool> search(const Image& /*image*/, const ValueSearch& /*wanted*/) const {
    return false;
  }
};

/// What readers of a branch at a position need besides delta rows.
struct LayersAt {
  /// Delta rows of the branch up to here do not count: the fold has them.
  Position folded_up_to;
  /// nullptr: nothing was folded, and what the branch was forked from counts, too.
  std::shared_ptr<const Fold> fold;
  /// Pinned after the fold, oldest first.
  std::span<const PinnedFragment> pinned;
};

class Layers {
 public:
  static std::shared_ptr<const Layers> none();

  /// These and the pins of one more record. Requires: `position` is newer than all of the branch.
  std::shared_ptr<const Layers> with(Position position, BranchIncarnation branch,
                                     const std::vector<Pin>& pins) const;
  /// These and one more fold, which takes the place of one up to the same position and of all
  /// later ones that end no gap. Requires: the table is readable at its `up_to`.
  std::shared_ptr<const Layers> with(std::shared_ptr<const Fold> fold) const;
  /// These without what only the expired versions read (T16). Requires: can_raise(floor), and
  /// `floor.after` is 0 or an earlier readable position.
  std::shared_ptr<const Layers> above(const Floor& floor) const;
  /// These without what stands for positions that nobody may read.
  std::shared_ptr<const Layers> read_by(const Readers& readers) const;
  /// Whether there is a fold up to exactly the floor.
  bool can_raise(const Floor& floor) const;

  // For whoever builds them before anybody else sees them.
  void add(Position position, BranchIncarnation branch, Pin pin, std::uint32_t ordinal);
  void add(std::shared_ptr<const Fold> fold);
  /// Requires: it is later than the table's other folds.
  void add(const StoredFold& stored);

  /// `history_reclaimed` {floor} where the position is below the table's floor or in a gap. The
  /// spans stay as long as these layers.
  Result<LayersAt> at(TableId table, BranchIncarnation branch, Position up_to) const;
  /// True if the table has fragments on the branch.
  bool has(TableId table, BranchIncarnation branch) const {
    return tables_.contains({table, branch});
  }
  struct Table {
    /// By position.
    std::vector<std::shared_ptr<const Fold>> folds;
    std::vector<PinnedFragment> pinned;
    /// 0: all is there to be read.
    Position floor;
    /// Above the floor, by position.
    std::vector<Gap> gaps;

    /// The floor as a gap, if there is one, and then `gaps`.
    std::vector<Gap> expired() const;
    /// The one of expired() whose fold replaces what was written at the position.
    std::optional<Gap> expiry_of(Position written) const;
    bool is_readable(Position version) const;
    /// The newest fold up to the position; null if there is none.
    std::shared_ptr<const Fold> fold_at(Position position) const;
    /// One of `folds` as the state keeps it.
    StoredFold stored(std::shared_ptr<const Fold> fold) const;
  };
  using Key = std::pair<TableId, BranchIncarnation>;
  using Tables = std::map<Key, std::shared_ptr<const Table>>;
  const Tables& tables() const { return tables_; }
  /// An empty one if the table has no fragments on the branch.
  const Table& of(TableId table, BranchIncarnation branch) const;
  /// Every fragment that is named, by pins or folds, for those who check or sweep objects; one that
  /// several name comes several times.
  std::vector<PinnedFragment> all() const;
  /// Whether a pin or a fold names the fragment. Looks at all of them.
  bool names(std::string_view object) const;
  bool empty() const { return tables_.empty(); }
  /// The last record that erased rows from earlier history; 0 if there is none. Data that was
  /// derived from a commit under another value is stale.
  Position erased_at() const { return erased_at_; }
  void set_erased_at(Position position) { erased_at_ = position; }

 private:
  Table& own(const Key& key);

  Tables tables_;
  Position erased_at_;
};

}  // namespace braid::table
