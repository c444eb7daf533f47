// SPDX-License-Identifier: Apache-2.0
// References to the stored parts of an open graph. The layers below `engine` take this in place of
// the whole open graph.
// Threads: any; each part has its own rules.
#pragma once

#include <memory>

#include "commit/change_source.h"
#include "commit/domain.h"
#include "env/env.h"
#include "fragments/fragment_store.h"
#include "history/names.h"
#include "log/log.h"
#include "manifest/root.h"
#include "table/image.h"

namespace braid::history {

/// Every part outlives the Store.
struct Store {
  GraphId graph;
  env::Env& env;
  /// Read-only: only the sequencer appends.
  const log::CommitLog& log;
  const commit::LogChangeSource& changes;
  fragments::FragmentStore& fragments;
  Names& names;
  manifest::RootHolder& roots;
  commit::DomainSet domains;
};

/// The rows of a branch at a root.
table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch);
/// The same at an earlier position in the branch's own history.
table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch, Position up_to);

}  // namespace braid::history
