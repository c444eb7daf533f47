// SPDX-License-Identifier: Apache-2.0
// Finds the value files that hold a value to which no kept row refers. Cleanup and erasure replace
// those files, so that the value leaves the disk. Layer: table. Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "storage/table/fragment.h"

namespace braid::table {

class ValueUsage {
 public:
  /// Notes the values that the rows of a fragment refer to, except the rows at the ascending
  /// ordinals `dropped`. `type` is the one that the fragment was opened with.
  Status add(const Fragment& fragment, const schema::RecordType& type,
             std::span<const std::uint32_t> dropped);
  /// The files that a fragment names, and that hold a value which was not noted.
  /// Beyond `count_max`, it omits those with the most bytes in use.
  std::set<ValueFileName> partly_used(std::size_t count_max = SIZE_MAX) const;

 private:
  std::map<ValueFileName, std::vector<bool>> used_;
};

/// Whether the fragment names one of the files.
bool names_any(const Fragment& fragment, const std::set<ValueFileName>& files);

}  // namespace braid::table
