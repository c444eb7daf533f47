// SPDX-License-Identifier: Apache-2.0
// A branch: a name, a lifetime, where it was forked from and where its head is. One record of the
// state (family `branch`), and a part of every root.
//
// Invariants
//   M1  A head is a commit whose record is durable.
//   M2  A head moves only to a commit that has the old head among its parents.
//   M5  A branch carries its whole lineage: what it reads does not depend on whether the branches
//       that it comes from are still there.
// Threads: values.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/hash.h"
#include "braid/ids.h"
#include "braid/result.h"
#include "storage/manifest/catalogs.h"
#include "storage/manifest/commit_meta.h"
#include "storage/table/image.h"

namespace braid::manifest {

/// The name of the branch that every graph has.
inline constexpr std::string_view kMainBranch = "main";
inline constexpr BranchIncarnation kMainIncarnation{1};

/// Placement epoch and fencing token, as a batch has them. Epoch 0: none, which is the lowest.
struct StoredFence {
  std::uint64_t epoch = 0;
  std::string token;
  friend bool operator==(const StoredFence&, const StoredFence&) = default;
};
/// By epoch, then by token: shorter ones first, so that decimal numbers compare as numbers.
bool operator<(const StoredFence& left, const StoredFence& right);

/// Another branch's history up to a position.
struct Fork {
  BranchIncarnation branch;
  Position position;
  friend bool operator==(const Fork&, const Fork&) = default;
};

/// What a branch has to do with clones (docs/clones.md). The numbers are stored.
enum class Role : std::uint8_t {
  kPlain,
  kOfClone,  ///< a branch that an origin keeps for one of its clones
  kClone,    ///< main in a clone that writes
  kReplica,  ///< main in a clone that only reads
};

struct Branch {
  BranchIncarnation incarnation;
  std::string name;
  /// The branch that it was forked from, then what that was forked from, and so on: positions
  /// descend. None for the first branch, and for one that was forked when nothing was committed.
  std::vector<Fork> forks;
  /// Its effective head: the commit that it was forked from until it has one of its own.
  std::optional<CommitRef> head;
  /// Of the head; 0 without one.
  Version version;
  base::Hash128 content_hash;
  /// Of the head, by the log's clock.
  std::int64_t committed_ms = 0;
  /// Of its last outbox event; 0 without one.
  Sequence last_sequence;
  /// The highest of its own commits and receipts.
  StoredFence fence = {};
  /// The record that stores the schema of its head.
  Position catalog = kFirstCatalog;
  Role role = Role::kPlain;
  friend bool operator==(const Branch&, const Branch&) = default;
};

/// Where the counters of a graph stand at a position; stored with the record of the main branch, so
/// that a reopened graph goes on from them.
struct Counters {
  Version version;
  Sequence sequence;
  /// The record that stores the graph's first schema.
  Position catalog;
  friend bool operator==(const Counters&, const Counters&) = default;
};

/// 1 to kBranchNameBytesMax bytes of UTF-8, no control characters, not beginning with '-', which
/// would be an option: `bad_request` {field, value}.
Status check_branch_name(std::string_view name);
inline constexpr std::size_t kBranchNameBytesMax = 255;

/// What a branch is at first that is forked from this one's head: without a name and an
/// incarnation.
Branch fork_of(const Branch& branch);

std::string encode(const Branch& branch, const Counters& counters);
struct StoredBranch {
  Branch branch;
  Counters counters;
};
Result<StoredBranch> decode_branch(std::string_view bytes);

}  // namespace braid::manifest
