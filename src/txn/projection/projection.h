// SPDX-License-Identifier: Apache-2.0
// The interface of a projection: data that is derived from the commits, stored in its own folder
// and advanced outside the commit path. src/engine/core/projections.cc lists the implementations.
// Threads: advance() and drop() are called by one thread at a time, and only in handles that write.
// The const functions may run at any time, also in other processes.
#pragma once

#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "base/util/poll.h"
#include "braid/projection_types.h"
#include "storage/search/tally.h"
#include "txn/history/store.h"
#include "txn/projection/folder.h"

namespace braid::projection {

using RootPointer = std::shared_ptr<const manifest::Root>;
/// Fails with `cancelled` when close() or cleanup is waiting. It is cheap and thread-safe. Call it
/// every few milliseconds and return its error.
using MayGoOn = base::Poll;

class Projection {
 public:
  Projection(const Host& host, std::string_view projection_name)
      : store_(host.store), folder_(host, projection_name) {}
  virtual ~Projection() = default;
  Projection(const Projection&) = delete;
  Projection& operator=(const Projection&) = delete;

  std::string_view name() const { return folder_.name(); }
  const Folder& folder() const { return folder_; }
  /// Of the running step of advance().
  search::Tally& tally() { return tally_; }

  virtual std::string_view description() const = 0;
  /// Whether it is advanced only after the user has enabled it.
  virtual bool is_optional() const { return false; }
  /// Whether this schema needs it. If none does, it gets no thread and is not advanced.
  virtual bool applies_to(const schema::Schema& /*schema*/) const { return false; }

  /// Validates the stored data and compares it with `root`. Writes nothing.
  virtual Result<ProjectionProgress> status(const RootPointer& root) const = 0;
  /// Brings the stored data up to `root` and deletes obsolete files. It is called after commits,
  /// flushes and branch changes. It must not keep the root, which would hold back cleanup.
  virtual Status advance(const RootPointer& root, ProjectionEffort effort,
                         const MayGoOn& may_go_on) = 0;
  /// Deletes the stored data, even if it is damaged. Override it to clear caches too.
  virtual Status drop() { return folder_.clear(); }

 protected:
  const history::Store& store_;
  const Folder folder_;

 private:
  search::Tally tally_;
};

/// The branches that have a commit, oldest first, without tags. history::image_of() reads them.
std::vector<const manifest::Branch*> branch_heads(const manifest::Root& root);

}  // namespace braid::projection
