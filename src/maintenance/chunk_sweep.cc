// SPDX-License-Identifier: Apache-2.0
#include "maintenance/chunk_sweep.h"

#include "domain/blob/blob_domain.h"

namespace braid::maintenance {

Result<fragments::ChunkStore::Swept> sweep_chunks(fragments::FragmentStore& store,
                                                  const std::function<Result<Roots>()>& readable) {
  return store.chunks().sweep([&](fragments::ChunkNames& names) -> Status {
    BRAID_ASSIGN(const Roots roots, readable());
    std::vector<std::shared_ptr<const table::Layers>> layers;
    for (const auto& root : roots) {
      if (names.empty()) return Unit{};
      BRAID_TRY(domain::for_each_blob(
          *root, [&](const table::BlobManifest& blob) { fragments::erase_chunks(names, blob); }));
      layers.push_back(root->layers);
    }
    return store.erase_named_chunks(names, layers);
  });
}

}  // namespace braid::maintenance
