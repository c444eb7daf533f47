// SPDX-License-Identifier: Apache-2.0
// Builds a transaction that may need `@embed` vectors, which are fetched on the caller's thread.
// Threads: any.
#pragma once

#include <functional>
#include <memory>

#include "storage/search/embedding/vector_table.h"
#include "txn/write/write_operation.h"

namespace braid::write {

/// Runs `build` until it has used no placeholder, and fetches what it lacked in between. Must not
/// be called in the sequencer. `vectors` may be null.
Result<table::BuiltChanges> build_fetching(const commit::BuildFunction& build,
                                           const table::Image& image,
                                           embedding::VectorTable* vectors);
/// The same as a function of the image.
commit::BuildFunction fetching_vectors(commit::BuildFunction build,
                                       const std::shared_ptr<embedding::VectorTable>& vectors);

/// Lets a change that was built record the models of the first vectors that it has.
Status record_models(const Writer& writer, const table::VectorGaps& gaps,
                     commit::PreparedChange& change);

/// Adds a remedy if the error reports that a required `@embed` vector is missing.
Error with_embedding_remedy(const Error& error, const schema::Schema& schema, const Writer& writer);

}  // namespace braid::write
