// SPDX-License-Identifier: Apache-2.0
// The RDF indexes of the snapshots that were used last. The index of another snapshot is derived
// from the nearest one with the same schema and row rules, but never across an erasure.
// Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "base/env/cache.h"
#include "query/lang/sparql/rdf/index_source.h"
#include "txn/history/store.h"

namespace braid::engine {

struct CachedRdfIndex;

class RdfIndexCache {
 public:
  /// An rdf::IndexSource. The image may have the staged writes of a transaction.
  Result<rdf::FoundIndex> get(const history::Store& store, const rdf::Mapping& mapping,
                              rdf::IndexEffort effort, datum::Budget& budget);
  void clear();

  /// How many rows were scanned or found changed, for all indexes together.
  std::uint64_t rows_indexed() const { return rows_indexed_; }

 private:
  using Entry = std::shared_ptr<const CachedRdfIndex>;

  /// Null if no entry can serve.
  Entry nearest(const manifest::Root& root, const table::Image& image);
  /// Replaces `source` if that is an earlier version of the same branch.
  void add(const Entry& added, const Entry& source);

  env::Cache<BranchIncarnation, Entry> entries_{{.entries_max = 64}};
  std::atomic<std::uint64_t> rows_indexed_{0};
};

}  // namespace braid::engine
