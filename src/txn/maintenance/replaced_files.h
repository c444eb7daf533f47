// SPDX-License-Identifier: Apache-2.0
// Tells which retained data files may hold copies of the rows of files that are to be deleted. If
// such a copy is damaged, the deleted file was the last intact one.
// Threads: any.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "storage/fragments/fragment_store.h"

namespace braid::maintenance {

/// Of the files of `present`. `earlier` are file sets that may still name the `dead` objects, the
/// newest last. Of a fragment that none of them names, only the time of its name is known, so every
/// later file may replace it.
std::vector<table::PinnedFragment> possible_replacements(
    const table::Layers& present, std::span<const std::shared_ptr<const table::Layers>> earlier,
    const fragments::FragmentStore::ObjectNames& dead);

}  // namespace braid::maintenance
