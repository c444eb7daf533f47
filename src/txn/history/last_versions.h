// SPDX-License-Identifier: Apache-2.0
// Row rules judge a deleted row by its last version. When cleanup expires that version but keeps an
// earlier one, the mark kRemoved says in which cells the two differed (docs/formats/marks.md).
// Threads: one.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/table/commit_footprint.h"
#include "storage/table/layers.h"
#include "txn/history/store.h"

namespace braid::history {

struct LastVersion {
  /// The stamp of the kept version.
  Position kept;
  std::vector<table::CellName> changed = {};

  std::string encode() const;
  /// Nothing if the mark does not say.
  static std::optional<LastVersion> decode(std::string_view detail);
};

/// Describes the rows whose deletion a floor expires. The arguments outlive it.
class LastVersions {
 public:
  LastVersions(const Store& store, const manifest::Root& root, const table::Floor& floor);

  /// The detail of the mark. Empty unless the floor is one of main, and the version before its gap
  /// has the row and the same type.
  Result<std::string> detail(std::string_view id, Position deletion) const;

 private:
  const Store& store_;
  /// It does not own the root.
  std::shared_ptr<const manifest::Root> root_;
  TableId table_;
  manifest::Branch main_;
  std::optional<table::Image> kept_;
};

}  // namespace braid::history
