// SPDX-License-Identifier: Apache-2.0
// Writes data files and deletion vectors again without the erased rows, and maps the references to
// the old files to the new ones.
// Threads: one.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "engine/admin/erase/erased_entity.h"
#include "storage/table/rewritten_fragment.h"

namespace braid::engine {

class FileReplacements {
 public:
  /// The files are durable, and are named after `operation`.
  static Result<FileReplacements> write(fragments::FragmentStore& store, const Ulid& operation,
                                        const table::Layers& layers, const ErasedEntity& entity);

  // These omit a file that has no rows left, and may give several pieces for a large one.
  std::vector<table::Pin> replace(const std::vector<table::Pin>& pins) const;
  /// Also appends the changes to the state store's entries.
  std::shared_ptr<table::Layers> replace(const table::Layers& layers,
                                         std::vector<state::StateWrite>& writes) const;

 private:
  std::shared_ptr<const table::Fold> replace(const table::Fold& fold) const;
  /// The files of one table that commits have published, in the order of their state entries.
  std::vector<table::PinnedFragment> replace(
      const std::vector<table::PinnedFragment>& pinned) const;

  /// The names of all retained data files.
  std::set<std::string> retained_;
  /// By the old name.
  std::map<std::string, table::RewrittenFragment> copies_;
};

}  // namespace braid::engine
