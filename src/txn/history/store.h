// SPDX-License-Identifier: Apache-2.0
// References to the stored parts of an open graph. The layers below `engine` take this in place of
// the whole open graph.
// Threads: any; each part has its own rules.
#pragma once

#include <functional>
#include <memory>

#include "base/env/env.h"
#include "storage/fragments/fragment_store.h"
#include "storage/log/log.h"
#include "storage/manifest/root.h"
#include "storage/table/image.h"
#include "txn/commit/change_source.h"
#include "txn/commit/domain.h"
#include "txn/history/names.h"

namespace braid {
struct Caller;
struct RowPolicy;
}  // namespace braid

namespace braid::history {

struct Store;
/// Compiles Store::rows for one schema. The engine supplies it.
using RowFilterSource = std::function<std::shared_ptr<const table::RowFilter>(
    const Store& store, const table::SchemaVersion& version)>;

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
  RowFilterSource row_filter = {};
  /// If set, every image and history that is read through this Store omits the hidden rows.
  std::shared_ptr<const RowPolicy> rows = {};
};

/// The store under the caller's row policy. `caller` may be null.
Store seen_by(const Store& store, const Caller* caller);
/// As image_of(seen_by(store, caller), root, branch).
table::Image image_seen_by(const Store& store, const Caller* caller,
                           const std::shared_ptr<const manifest::Root>& root,
                           const manifest::Branch& branch);

/// The rows of a branch at a root.
table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch);
/// The same at an earlier position in the branch's own history.
table::Image image_of(const Store& store, const std::shared_ptr<const manifest::Root>& root,
                      const manifest::Branch& branch, Position up_to);

}  // namespace braid::history
