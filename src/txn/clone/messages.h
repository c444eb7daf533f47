// SPDX-License-Identifier: Apache-2.0
// What a clone asks, what its origin answers, and what precedes the rows of a write
// (docs/formats/clone-stream.md). The order of the members is that of the stream.
// Layer: clone. Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "braid/merge.h"
#include "txn/clone/stream.h"

namespace braid::clones {

/// The numbers are sent. kSend, kPull and kPush first replay the writes of the request.
enum class Step : std::uint8_t {
  kFetch,  ///< downloads for a replica
  kStart,  ///< forks a twin from the target, and downloads all of it
  kSend,
  kPull,
  kPush,
  kCount,  ///< changes nothing, and tells of erasures and merged commits
  kName,   ///< changes nothing, and names the picks of a rebase
};

struct Request {
  Step step = Step::kFetch;
  /// The id of the clone's graph. It is empty for a new clone, which has no rows yet.
  std::string graph = {};
  std::string branch = {};
  std::string name = {};
  std::string actor = {};
  std::optional<CommitId> base = {};
  std::uint64_t erased_at = 0;
  /// The digest of a replica's row rules. If the origin's differs, the download is whole.
  std::string rules = {};
  /// The revision that a replica wants.
  std::string at = {};
  /// Consecutive commits of the clone that the target may lack, oldest first.
  std::vector<CommitId> unmerged = {};
  /// For each of those, the id under which the origin has it. A rebase changes that.
  std::vector<CommitId> sent_as = {};
  MergeStrategy strategy = MergeStrategy::kFail;
  bool keep_both = false;
  std::vector<ConflictResolution> resolutions = {};
  /// The epoch is 0 without a fence.
  Fence fence = {.epoch = 0};
  /// The title of a merge request.
  std::string title = {};

  static auto members(auto& x) {
    return std::tie(x.step, x.graph, x.branch, x.name, x.actor, x.base, x.erased_at, x.rules, x.at,
                    x.unmerged, x.sent_as, x.strategy, x.keep_both, x.resolutions, x.fence.epoch,
                    x.fence.token, x.title);
  }
};

struct FirstName {
  /// The index into schema_ids() of the download.
  std::uint64_t index = 0;
  std::string name = {};

  static auto members(auto& x) { return std::tie(x.index, x.name); }
};

/// A download follows it as the one write of the stream.
struct Reply {
  /// The numbers are sent.
  enum class Kind : std::uint8_t {
    kDone,
    /// Nothing was done, and lists of erased rows follow. If an erasure has none, the write lists
    /// the ids of the rows at `base`.
    kErased,
    kLost,       ///< nothing was done, because the base is no longer readable
    kUnknown,    ///< nothing was done, because the origin was restored to a time before the base
    kRepeated,   ///< nothing was done, because a copy of the clone has delivered some of the work
    kConverted,  ///< nothing was merged, because the target has become a typed graph
  };
  Kind kind = Kind::kDone;
  std::string graph = {};
  /// The newest commit that the clone and the origin both have, and that of the download.
  std::optional<CommitId> base = {};
  std::optional<CommitId> commit = {};
  std::uint64_t erased_at = 0;
  std::int64_t now_ms = 0;
  std::string rules = {};
  /// The replica may store rows that are erased or hidden. The download is then whole.
  bool must_forget = false;
  std::vector<FirstName> first_names = {};
  /// commit::CloneState::sources.
  std::string sources = {};
  /// The target contains so many of Request::unmerged.
  std::uint64_t merged = 0;
  /// Step::kName gives the id under which a rebase must send the pick of each of those.
  std::vector<CommitId> picks = {};
  std::uint64_t replayed = 0;
  std::uint64_t request = 0;
  /// While it is sent, it has a receipt, which may lack a commit.
  MergeResult merge = {.receipt = Receipt()};

  static auto members(auto& x) {
    auto& receipt = *x.merge.receipt;  // NOLINT(bugprone-unchecked-optional-access): see `merge`
    return std::tie(x.kind, x.graph, x.base, x.commit, x.erased_at, x.now_ms, x.rules,
                    x.must_forget, x.first_names, x.sources, x.merged, x.picks, x.replayed,
                    x.request, x.merge, x.merge.outcome, x.merge.changes, x.merge.schema,
                    receipt.commit, receipt.version.value, receipt.position.value,
                    receipt.sequence.value, receipt.nodes_inserted, receipt.nodes_updated,
                    receipt.nodes_deleted, receipt.edges_inserted, receipt.edges_updated,
                    receipt.edges_deleted, receipt.key, receipt.key_valid_until_ms);
  }
};

std::string encode(const Request& request);
/// It lists as many conflicts as fit, and counts the others.
std::string encode(Reply reply);
// Errors: damaged_stream().
Result<Request> decode_request(std::string_view bytes);
Result<Reply> decode_reply(std::string_view bytes);

struct WriteHead {
  /// It is absent for an idle write and for a download.
  std::optional<CommitId> id = {};
  std::string surface = {};
  std::string actor = {};
  std::string purpose = {};
  std::int64_t authored_ms = 0;
  /// Tells a commit that is sent again from another one with its id.
  std::string digest = {};
  /// These two name a table by its position in the schema, from 1.
  std::string trace = {};
  std::string marks = {};
  /// The write has all rows, and so removes the receiver's others.
  bool is_whole = false;
  /// Unless it is whole: the SHA-256 of the text of the schema that the receiver must have.
  std::string schema = {};
  /// The sender's catalogs, if they differ. A whole write has only the second.
  std::string before = {};
  std::string after = {};
};

std::string encode(const WriteHead& head);
Result<WriteHead> read_head(const Stream& stream, const Stream::Write& write);

}  // namespace braid::clones
