// SPDX-License-Identifier: Apache-2.0
// Versions that differ by a few flushed rows share one topology file: that of their *core*, the
// fragments without the newest small ones and without small deletion vectors. A reader patches it.
// Layer: index. Threads: any.
#pragma once

#include <memory>
#include <optional>

#include "storage/index/topology_patch.h"

namespace braid::index {

/// Nothing if the image has a topology file of its own, or should get one.
std::optional<table::Image> core_of(const table::Image& image, const schema::EdgeType& type);
/// The key of the file that serves the image, or would serve it.
std::optional<TopologyKey> stored_topology_key(const table::Image& image,
                                               const schema::EdgeType& type);

struct PatchedCore {
  std::shared_ptr<const TopologyBase> base;
  TopologyPatch patch;
};
/// Nothing if the image has no stored core, or differs from it by more than about `edges_max`.
Result<std::optional<PatchedCore>> patch_core(const table::Image& image,
                                              const schema::EdgeType& type, std::uint64_t edges_max,
                                              const table::MayGoOn& may_go_on);

}  // namespace braid::index
