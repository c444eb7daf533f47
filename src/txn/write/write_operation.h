// SPDX-License-Identifier: Apache-2.0
// What all changes of content have in common, whatever they write: attempts, receipt,
// and the way to their record: within it, or by fragments that it pins.
// Threads: pure functions, but for those that commit, which any thread may call.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>

#include "braid/graph_types.h"
#include "storage/fragments/fragment_store.h"
#include "storage/manifest/root.h"
#include "txn/commit/prepared_change.h"
#include "txn/write/gateway.h"
#include "txn/write/retry.h"

namespace braid::embedding {
class VectorTable;
}  // namespace braid::embedding

namespace braid::write {

/// How often work that is planned anew each time, such as a merge, is tried.
inline constexpr int kAttemptsMax = 5;

/// What the caller is told of an outcome.
Receipt to_receipt(const commit::Outcome& outcome, const std::string& key);

/// A change that has not been built yet. `attempt` counts from 1.
commit::PreparedChange begin_change(commit::MutationBatch&& batch, const CommitId& commit,
                                    const WriteOptions& options, const manifest::Root& root,
                                    const manifest::Branch& branch, int attempt);

/// What becomes of a change when others have written what it relied on.
enum class WhenTouched : std::uint8_t {
  kPreparedAgain,    ///< by the committer if that is cheap, else on the caller's thread
  kPreparedOutside,  ///< on the caller's thread only: it may block, or call the user's code
  kRefused,          ///< `read_set_changed`
};
/// Builds the change on the image by its `build`, and commits it. If its rows are too many for a
/// record they are put into fragments before. Of the change, its batch is left after.
/// The limits of `statement`, unless null, also end the writing of the fragments.
Result<commit::Outcome> commit_built(const Gateway& gateway, commit::PreparedChange& change,
                                     const table::Image& image, WhenTouched when_touched,
                                     const env::Crew& crew, const Retry* statement = nullptr);

/// Lets the change replace `previous`, the catalog of its branch.
Status set_catalog(commit::PreparedChange& change, const schema::Catalog& catalog,
                   const schema::Catalog& previous);
/// Whether rows that were read for `catalog` are valid under the branch's, which may have another
/// plan.
bool has_same_tables(const manifest::Root& root, BranchIncarnation branch,
                     const schema::Catalog& catalog);

struct Attempts {
  WhenTouched when_touched = WhenTouched::kRefused;
  /// Builds the change on the image and commits it, once. It leaves the change its batch.
  std::function<Result<commit::Outcome>(commit::PreparedChange&, const table::Image&)> commit;
  /// The catalog that `commit` was made for. If the branch has another: `read_set_changed`, but
  /// without `retry` only if the difference concerns the change.
  const schema::Catalog* catalog = nullptr;
  /// Null: the attempts have one of their own.
  Retry* retry = nullptr;
  /// If set, it makes the image of each attempt.
  std::function<Result<table::Image>(const std::shared_ptr<const manifest::Root>&,
                                     const manifest::Branch&)>
      image = nullptr;
};
/// Commits on the batch's branch as `root` has it, and on later roots as often as it takes and is
/// allowed. `not_found` if the branch has gone; otherwise what the last attempt said.
Result<commit::Outcome> commit_attempts(const Gateway& gateway, commit::MutationBatch& batch,
                                        const WriteOptions& options,
                                        std::shared_ptr<const manifest::Root> root,
                                        const Attempts& attempts);

/// A change that knows what it does once it has seen the schema.
struct WriteRequest {
  struct Plan {
    commit::BuildFunction build;
    WhenTouched when_touched = WhenTouched::kRefused;
    /// Where `build` records the domain entries that it reads; may be null.
    std::shared_ptr<commit::DomainReads> domain_reads = {};
    /// Of a statement; null otherwise.
    std::shared_ptr<Allowance> allowance = {};
    /// Called after each run of `build`. Returns the body of the record's section `returned`, or
    /// nothing. Only for a request with a key.
    std::function<std::string()> returned = {};
  };
  Method method = Method::mutate;
  /// Of what the client sent.
  base::Digest digest{};
  /// Asked unless the key was used before, and again if the schema changes meanwhile.
  std::function<Result<Plan>(const std::shared_ptr<const schema::Catalog>& catalog)> plan;
  /// Domain operations that commit with the rows.
  std::span<const DomainRequest> operations = {};
  /// Where the plan's build looks up `@embed` vectors. Null if no endpoint is configured.
  std::shared_ptr<embedding::VectorTable> vectors = {};
  /// If set, the caller has already read this root, and the request is built on no other.
  std::shared_ptr<const manifest::Root> snapshot = {};
  /// Whether `digest` alone identifies a retry, which then need not know the operations.
  bool digest_covers_operations = false;
  /// For a caller that makes the request anew after a conflict, which is noted here.
  Retry* retry = nullptr;
  /// Of `operations`.
  commit::Promises promises = {};
};

/// Commits what the request's plan builds. Errors: those of Graph::mutate().
Result<Receipt> commit_request(const Writer& writer, const WriteRequest& request,
                               const WriteOptions& options);

/// Commits domain operations without a graph mutation. Errors: those of Graph::commit().
Result<Receipt> commit_operations(const Writer& writer, std::span<const DomainRequest> operations,
                                  const WriteOptions& options);

/// The same for a caller that has been admitted and authorised.
Result<Receipt> commit_operations(const Gateway& gateway, std::span<const DomainRequest> operations,
                                  const WriteOptions& options);

/// Returns the operation to decide, with arguments that were read from the graph; or nullopt if
/// there is nothing to do.
using ResolveOperation = std::function<Result<std::optional<DomainRequest>>()>;
/// Commits a domain operation that needs reads which are too slow for the sequencer's lock.
/// `request` is authorised and identifies a retry. Unless the key is known, `resolve` then runs on
/// the caller's thread. If it returns nullopt, so does this function, and the key stays unused.
Result<std::optional<Receipt>> commit_resolved(const Writer& writer, const DomainRequest& request,
                                               const WriteOptions& options,
                                               const ResolveOperation& resolve,
                                               Method method = Method::commit);

}  // namespace braid::write
