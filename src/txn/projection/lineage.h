// SPDX-License-Identifier: Apache-2.0
// The lineage projection: finds the commits that wrote a row. A bulk write has one entry instead of
// one for each row, because its data files are already sorted by id. Threads: as Projection.
#pragma once

#include <string_view>

#include "txn/projection/log_index.h"

namespace braid::projection {

class LineageProjection final : public LogIndex {
 public:
  static constexpr std::string_view kName = "lineage";
  explicit LineageProjection(const Host& host) : LogIndex(host, kName) {}

  std::string_view description() const override {
    return "The commits and merges that a row came from";
  }
  Result<Lineage> read(const manifest::Root& root, const manifest::Branch& branch,
                       const RowName& row) const;

 private:
  Result<Keys> keys_of(const manifest::Root& root, const LoggedWrite& write) const override;
};

}  // namespace braid::projection
