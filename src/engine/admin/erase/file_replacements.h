// SPDX-License-Identifier: Apache-2.0
// Writes data files and deletion vectors again without the erased rows, and maps the references to
// the old files to the new ones.
// Threads: one.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/admin/erase/erased_entity.h"

namespace braid::engine {

class FileReplacements {
 public:
  /// The files are durable, and are named after `operation`.
  static Result<FileReplacements> write(fragments::FragmentStore& store, const Ulid& operation,
                                        const table::Layers& layers, const ErasedEntity& entity);

  // These omit a file that has no rows left.
  std::vector<table::Pin> replace(const std::vector<table::Pin>& pins) const;
  /// Also appends the changes to the state store's entries.
  std::shared_ptr<table::Layers> replace(const table::Layers& layers,
                                         std::vector<state::StateWrite>& writes) const;

 private:
  std::shared_ptr<const table::Fold> replace(const table::Fold& fold) const;
  std::optional<table::Pin> replace(const table::Pin& pin) const;

  /// Every retained data file by its old name.
  std::map<std::string, std::optional<table::Pin>> files_;
  /// The retained deletion vectors of affected files; null if one has become empty.
  std::map<std::string, std::shared_ptr<const table::DeletesPin>> deletes_;
};

}  // namespace braid::engine
