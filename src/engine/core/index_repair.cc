// SPDX-License-Identifier: Apache-2.0
// Replaces the damaged index files that reads do without: adjacency, text and vector. Secondary
// indexes and topology files are repaired where they are built.
#include <set>
#include <string>

#include "engine/core/maintenance.h"

namespace braid::engine {
namespace {

void repair_adjacency_files(const history::Store& store, const projection::RootPointer& root) {
  std::set<std::string> done;  // branches share fragments
  for (const manifest::Branch* const branch : root->branches.branches_and_tags()) {
    const table::Image head = history::image_of(store, root, *branch);
    const auto catalog = root->catalogs->at(branch->catalog)->catalog;
    for (const schema::EdgeType& type : catalog->schema().edge_types()) {
      const auto fragments = head.fragments(type.id);
      if (!fragments) continue;
      for (const table::PinnedFragment& fragment : *fragments) {
        if (!done.insert(fragment.pin->object).second) continue;
        static_cast<void>(store.fragments.ensure_adjacency(*fragment.pin, {catalog, &type}).ok());
      }
    }
  }
}

/// The status names one damaged file at a time.
void remove_damaged_segments(const projection::Projection& index,
                             const projection::RootPointer& root) {
  for (std::string previous;;) {
    const auto status = index.status(root);
    if (status || status.error().kind() != ErrorKind::kCorrupt) return;
    const std::string* const file = status.error().detail("file");
    if (file == nullptr || *file == previous) return;
    if (!file->ends_with(".seg") && !file->ends_with(".hnsw")) return;
    if (!index.folder().host().files.remove(*file)) return;
    previous = *file;
  }
}

}  // namespace

void repair_index_files(const history::Store& store, const projection::Runner& projections) {
  const auto root = store.roots.get();
  repair_adjacency_files(store, root);
  for (const char* const name : {"text", "vector"})
    remove_damaged_segments(*projections.find(name), root);
}

}  // namespace braid::engine
