// SPDX-License-Identifier: Apache-2.0
// The change-data projection: finds the commits of all branches by outbox sequence, branch and
// type. Threads: as Projection.
#pragma once

#include <functional>
#include <string_view>

#include "txn/projection/log_index.h"

namespace braid::projection {

class ChangesProjection final : public LogIndex {
 public:
  static constexpr std::string_view kName = "changes";
  explicit ChangesProjection(const Host& host) : LogIndex(host, kName) {}

  std::string_view description() const override {
    return "Row changes of all branches, in commit order";
  }
  /// Omits the commits at the positions for which `is_readable` is false. Each one counts
  /// against the budget of `caller`, which may be null.
  Status read(const manifest::Root& root, const ChangeFilter& filter,
              const std::function<Result<bool>(Position)>& is_readable,
              const ProjectionVisitor<CommitDetail>& visit, const Caller* caller = nullptr) const;

 private:
  Result<Keys> keys_of(const manifest::Root& root, const LoggedWrite& write) const override;
};

}  // namespace braid::projection
