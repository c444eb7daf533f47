// SPDX-License-Identifier: Apache-2.0
// Commits a transaction that may need `@embed` vectors. They are fetched on the caller's thread
// between commit attempts, when the request holds no barrier and is not in the sequencer's queue.
// Threads: any.
#pragma once

#include <functional>
#include <memory>

#include "storage/search/embedding/vector_table.h"
#include "txn/write/branch_operation.h"
#include "txn/write/write_operation.h"

namespace braid::write {

/// Makes `build` fail if it used a placeholder, so that none can be committed.
commit::BuildFunction rejecting_placeholders(commit::BuildFunction build,
                                             std::shared_ptr<embedding::VectorTable> vectors);

/// Makes `build` fetch the vectors that it lacks. The result must not run in the sequencer.
/// `vectors` may be null.
commit::BuildFunction fetching_vectors(commit::BuildFunction build,
                                       const std::shared_ptr<embedding::VectorTable>& vectors);

/// Calls `commit`. While that fails for lack of vectors, fetches them and calls it on a newer root.
Result<commit::Outcome> commit_with_vectors(const Gateway& gateway,
                                            const commit::MutationBatch& batch,
                                            embedding::VectorTable& vectors,
                                            std::shared_ptr<const manifest::Root> root,
                                            const CommitOnRoot& commit);

/// Adds a remedy if the error reports that a required `@embed` vector is missing.
Error with_embedding_remedy(const Error& error, const schema::Schema& schema, const Writer& writer);

}  // namespace braid::write
