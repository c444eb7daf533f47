// SPDX-License-Identifier: Apache-2.0
// Creates and deletes branches and tags, also for a load that creates its branch.
// Threads: any.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "braid/graph_types.h"
#include "txn/write/gateway.h"

namespace braid::write {

/// Graph::create_branch().
Result<BranchReceipt> create_branch(const Writer& writer, std::string_view name,
                                    const BranchOptions& options,
                                    manifest::Role role = manifest::Role::kPlain);

/// What must happen before a deletion, and after it has succeeded. A retry calls neither.
struct DeletionSteps {
  Status (*before)(const Gateway&, const manifest::Branch&, const WriteOptions&);
  void (*after)(const Gateway&, const manifest::Branch&, const WriteOptions&);
};
Result<BranchReceipt> delete_branch(const Writer& writer, std::string_view name,
                                    const BranchOptions& options, const DeletionSteps& steps);
/// Keeps the head of a closed request's source readable until it expires (hidden_branch.h).
Status keep_closed_source(const Gateway& gateway, const manifest::Branch& source,
                          const std::string& actor);

/// Graph::create_tag().
Result<BranchReceipt> create_tag(const Writer& writer, std::string_view name,
                                 const BranchOptions& options);
/// Forks a branch or tag with a reserved name (hidden_branch.h) from a commit, or from nothing.
Status create_internal(const Writer& writer, std::string_view stored_name,
                       const std::optional<manifest::CommitRef>& commit,
                       const WriteOptions& options);
/// Graph::delete_tag().
Result<BranchReceipt> delete_tag(const Writer& writer, std::string_view name,
                                 const BranchOptions& options);
/// Deletes a branch, hidden or not, as part of another operation, with that operation's actor,
/// purpose and fence. `precondition_failed` if its head has moved.
Status delete_if_unmoved(const Gateway& gateway, const manifest::Branch& branch,
                         const WriteOptions& options);

/// The branch that a load writes to. It has no incarnation if the load must create it.
Result<manifest::Branch> target_of(const Writer& writer, const manifest::Root& root,
                                   const LoadOptions& options);

using CommitOnRoot =
    std::function<Result<commit::Outcome>(std::shared_ptr<const manifest::Root> root)>;
/// Creates the branch of a load, commits the load, and deletes the branch again if the load is
/// refused. `gateway` is one of Method::create_branch.
Result<commit::Outcome> commit_on_new_branch(const Gateway& gateway, commit::MutationBatch& batch,
                                             const LoadOptions& options,
                                             const CommitOnRoot& commit);

}  // namespace braid::write
