// SPDX-License-Identifier: Apache-2.0
// An immutable HNSW graph over the vectors of one fragment (docs/formats/search.md). It holds only
// links; the vectors are read from the fragment.
// Layer: search. Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "base/env/cache_memory.h"
#include "storage/search/distance.h"
#include "storage/search/field.h"
#include "storage/search/segment_bytes.h"

namespace braid::search {

/// Links of a node on an upper level, and on the lowest one. Unused links are kNoLink.
inline constexpr std::size_t kUpperLinks = 16;
inline constexpr std::size_t kBaseLinks = 2 * kUpperLinks;
inline constexpr std::uint32_t kNoLink = UINT32_MAX;
/// Fewer vectors are scanned.
inline constexpr std::size_t kGraphVectorsMin = 2'048;

/// The vectors of a fragment that are not null. Each is a *node* of the graph.
struct FragmentVectors {
  static Result<FragmentVectors> of(Blocks blocks, const Field& field,
                                    const MayGoOn& may_go_on = table::go_on);

  Distance distance;
  env::LargeVector<const float*> values = {};
  /// Their rows in the fragment.
  env::LargeVector<std::uint32_t> rows = {};
  std::vector<std::shared_ptr<const void>> owners = {};
};

/// Equal vectors in equal order give equal bytes.
Result<std::string> build_vector_segment(const FragmentVectors& vectors, const MayGoOn& may_go_on);

class VectorSegment {
 public:
  struct Probe {
    const float* query = nullptr;
    /// How many of the nearest nodes are kept and followed.
    std::size_t beam = 0;
    /// Other rows are passed through but not returned. Empty: all rows count.
    std::function<bool(std::uint32_t row)> counts = {};
    /// A node to treat as absent.
    std::uint32_t without = kNoLink;
  };

  /// `corrupt` unless it is a graph of these vectors.
  static Result<VectorSegment> open(SegmentBytes body, FragmentVectors vectors);

  const FragmentVectors& vectors() const { return vectors_; }
  /// The beam that reached the target recall for the 10 nearest rows; 0 if a scan is better.
  std::size_t beam() const { return beam_; }
  /// `beam` rows of the fragment, in any order. Nothing if it finds fewer, or if a scan would cost
  /// less.
  std::optional<std::vector<Hit>> search(const Probe& probe) const;

 private:
  explicit VectorSegment(FragmentVectors vectors) : vectors_(std::move(vectors)) {}
  /// The node at which the search of the lowest level starts.
  Hit descend(const Probe& probe) const;

  FragmentVectors vectors_;
  std::shared_ptr<const void> owner_;
  std::uint32_t beam_ = 0;
  std::uint32_t entry_ = 0;
  std::span<const std::uint32_t> base_links_;
  /// A node's lists for levels 1, 2, ... start at this list of `upper_links_`.
  std::span<const std::uint32_t> first_lists_;
  std::span<const std::uint32_t> upper_links_;
};

}  // namespace braid::search
