// SPDX-License-Identifier: Apache-2.0
// The unique entries of a fragment, derived from its rows when they are read.
//
// A scan holds one row. The first lookup builds a hash index of eight bytes for each entry, which
// only a process that follows the log without applying it needs.
// Threads: any.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/mutex.h"
#include "storage/state/bulk_entries.h"
#include "storage/table/fragment.h"

namespace braid::commit {

class FragmentUniques final : public state::BulkEntries {
 public:
  /// `fragment` was opened with `type`, and keeps it alive.
  FragmentUniques(std::shared_ptr<const table::Fragment> fragment, const schema::RecordType& type,
                  BranchIncarnation branch);

  Result<std::optional<Entry>> find(std::string_view version_prefix) override
      BRAID_EXCLUDES(mutex_);
  Status scan(const Visitor& visit) override;
  std::uint64_t memory_bytes() const override;

 private:
  /// The hash of a version prefix, and the ordinal of its row.
  using Slot = std::pair<std::uint32_t, std::uint32_t>;

  /// `row` is scratch space.
  Status visit_row(std::uint32_t ordinal, table::RowImage& row, const Visitor& visit) const;
  Result<std::vector<Slot>> build_index() const;

  const std::shared_ptr<const table::Fragment> fragment_;
  const schema::RecordType& type_;
  const BranchIncarnation branch_;
  /// What the constraints read.
  std::vector<std::size_t> properties_;
  bool has_endpoints_ = false;
  env::Mutex mutex_;
  std::optional<std::vector<Slot>> index_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::commit
