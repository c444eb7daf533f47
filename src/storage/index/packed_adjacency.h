// SPDX-License-Identifier: Apache-2.0
// The adjacency of a packed fragment: its row ordinals, sorted by each endpoint
// (docs/formats/adjacency.md). The ids are not repeated; a search reads them from the fragment.
// Layer: index. Threads: any.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "base/columns/packed/integers.h"
#include "base/env/mutex.h"
#include "storage/table/layers.h"

namespace braid::index {

class PackedAdjacency final : public table::FragmentEdges {
 public:
  /// The bytes of the file, which depend only on the fragment.
  static Result<columnar::arrow::Buffer> build(const table::Fragment& fragment,
                                               const base::Digest& digest);

  /// Call it before the constructor, if the file may be read in ranges.
  static Status load_directory(const table::Fragment& fragment,
                               const columnar::arrow::Buffer& file);

  /// A `file` that is empty, damaged or another fragment's is rebuilt in memory when a search
  /// notices it.
  PackedAdjacency(std::shared_ptr<const table::Fragment> fragment, const base::Digest& digest,
                  columnar::arrow::Buffer file);

  const table::Fragment& fragment() const { return *fragment_; }
  /// Reads the whole file.
  bool is_file_intact() const;
  /// Whether the file is intact and has every row in order. It does not build the adjacency.
  Result<bool> matches_rows() const;
  Result<std::span<const std::uint32_t>> edges_of(
      std::string_view node, state::Direction direction,
      std::vector<std::uint32_t>& scratch) const override BRAID_EXCLUDES(mutex_);
  /// Reads only the directory.
  Result<std::uint64_t> estimate_degree(std::string_view node,
                                        state::Direction direction) const override
      BRAID_EXCLUDES(mutex_);

 private:
  std::shared_ptr<const table::Fragment> fragment_;
  base::Digest digest_;
  /// Empty unless its directory is intact.
  columnar::arrow::Buffer file_;
  mutable env::Mutex mutex_;
  mutable columnar::arrow::Buffer rebuilt_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::index
