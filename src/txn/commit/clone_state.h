// SPDX-License-Identifier: Apache-2.0
// What a clone records about its origin (docs/clones.md). The bytes are in docs/formats/records.md.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "braid/domain.h"
#include "storage/manifest/root.h"
#include "txn/commit/batch.h"

namespace braid::commit {

inline constexpr const char* kCloneDomain = "clone";
/// The domain that has the outcomes of refreshes. A clone has none of its own.
inline constexpr const char* kSourceDomain = "source";
/// The surface of the commit with which a clone takes the rows of its origin.
inline constexpr std::string_view kDownloadSurface = "pull";

struct CloneState {
  std::string origin = {};
  /// The target in the origin, and the prefix of the clone's branches there.
  std::string branch = {};
  std::string name = {};
  /// A commit of the origin, and the commit of the clone that has the same rows.
  std::optional<CommitId> base = {};
  CommitId shared = {};
  /// The origin has the clone's writes up to this position.
  Position sent = {};
  /// The target contains the clone's commits up to this one.
  CommitId merged = {};
  /// A rebase has given these commits other ids in the origin.
  std::map<CommitId, CommitId> picked = {};
  /// A download after this position has overruled the clone in a conflict.
  Position overruled = {};
  /// The origin's last erasure that the clone has followed.
  Position erased_at = {};
  /// The clone's history may still hold erased rows.
  bool must_expire = false;
  bool is_pinned = false;
  /// A digest of the row rules under which a replica has its rows.
  std::string rules = {};
  std::int64_t pulled_ms = 0;
  /// The origin's Catalogs::first_names(), under the ids of the clone.
  manifest::Catalogs::Names first_names = {};
  /// The encoded sources of the origin, whose options the clone's loads apply. It is empty in a
  /// replica, and if none has any.
  std::string sources = {};
  friend bool operator==(const CloneState&, const CloneState&) = default;
};

/// The result is absent unless the graph is a clone that has had its first download.
Result<std::optional<CloneState>> read_clone_state(const manifest::Root& root);
DomainRequest store_clone_state(const CloneState& state);

/// Returns the names from which ids are derived. A clone has those of its origin.
Result<std::shared_ptr<const manifest::Catalogs::Names>> first_names_of(const manifest::Root& root);

/// `read_only` in a replica, and otherwise `unsupported`. `what` continues "a clone cannot".
Error refusal_of_clone(const manifest::Root& root, std::string_view what);

/// The surface of a graph's first record says whether the graph is a clone.
std::string_view creation_surface(manifest::Role role);
manifest::Role role_of_creation(const MutationBatch& batch);

/// Records the pseudonym of the author whom a clone has named for a commit that another pushes.
void set_claimed_author(MutationBatch& batch, std::string_view principal);
/// The result is empty if the batch has none.
std::string claimed_author(const MutationBatch& batch);

}  // namespace braid::commit
