// SPDX-License-Identifier: Apache-2.0
// The arrays of a FragmentTopology, and the file that stores them (docs/formats/adjacency.md).
// Layer: index. Threads: values.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/cache_memory.h"
#include "storage/table/row_numbers.h"

namespace braid::index {

/// The topology of fewer edges is not stored, because building it is quick.
inline constexpr std::uint64_t kStoredEdgesMin = 4096;

/// The arrays of one direction. Those of outgoing edges come first.
enum TopologyArray : std::uint8_t { kOffsets, kNodes, kEdges, kArraysPerSide };
inline constexpr std::size_t kTopologyArrays = std::size_t{2} * kArraysPerSide;

struct TopologyFacts {
  bool has_parallel = false;
  /// The nodes with an edge to the node of the same number, ascending.
  std::vector<table::RowNumber> loops;
  std::vector<table::RowNumber> unresolved;
};

struct TopologyArrays {
  TopologyFacts facts;
  std::array<env::LargeVector<std::uint32_t>, kTopologyArrays> arrays;
};

/// Identifies the files that a topology is derived from.
struct TopologyKey {
  /// Nothing if no such topology is stored. Opens no file.
  static std::optional<TopologyKey> of(const table::Image& image, const schema::EdgeType& type);

  /// The edge fragment after which the file is named, and with which it is deleted.
  std::shared_ptr<const table::Pin> owner;
  base::Hash128 identity;
  /// The rows of the three tables.
  std::uint64_t edges = 0;
  std::uint64_t sources = 0;
  std::uint64_t targets = 0;
};

/// The nodes that the offsets of one direction cover.
struct NodeSpan {
  table::RowNumber first = 0;
  std::uint32_t size = 0;
  std::uint32_t with_edges = 0;
};
using NodeSpans = std::array<NodeSpan, 2>;

class TopologyFile {
 public:
  static std::string encode(const TopologyArrays& topology, const TopologyKey& key,
                            std::string_view appendix = {});
  /// Whether the checksum matches.
  static bool is_intact(std::string_view bytes);
  /// The same for this file, all of which it loads. A damaged copy leaves the cache.
  Result<bool> is_intact() const;
  /// Nothing unless the file has this key. Verifies the header of a file that has a directory of
  /// its runs, and all of any other file. Without `spans`, the offsets cover all nodes.
  static std::optional<TopologyFile> open(columnar::arrow::Buffer bytes, const TopologyKey& key,
                                          const NodeSpans* spans = nullptr);

  std::string_view bytes() const { return bytes_.bytes(); }
  /// The part for EdgesByType, unverified. It may be empty.
  columnar::arrow::Buffer appendix() const;
  bool has_directory() const { return !directory_.empty(); }
  const TopologyFacts& facts() const { return facts_; }
  std::size_t size(std::size_t array) const { return sections_[array].size; }
  bool is_partial() const { return bytes_.partial() != nullptr; }
  /// Writes size() numbers. Whatever the bytes are, offsets ascend and all numbers are in range.
  /// Requires: is_intact() has loaded the file.
  void unpack(std::size_t array, std::uint32_t* out) const;

  /// Positions in the arrays of neighbours and of edges.
  struct Slice {
    std::uint32_t begin = 0;
    std::uint32_t size = 0;
  };
  // These three require has_directory(). They verify the runs that they read, and return nothing
  // or false if one is damaged or cannot be loaded.
  /// From an array of offsets.
  std::optional<Slice> slice_of(std::size_t array, table::RowNumber node) const;
  /// The part of a sorted slice that has this value.
  std::optional<Slice> find(std::size_t array, Slice within, table::RowNumber value) const;
  bool read(std::size_t array, std::size_t begin, std::span<std::uint32_t> out) const;

 private:
  struct PackedArray {
    std::size_t size = 0;
    std::uint64_t value_max = 0;
    std::size_t first_run = 0;
  };
  struct Run;
  /// These two are false if the bytes are not there and cannot be downloaded.
  bool load(std::string_view range) const;
  bool load(std::size_t offset, std::size_t size) const;
  /// Reads the facts, which follow the identity.
  bool read_facts(base::ByteReader& in, const TopologyKey& key);
  bool find_directory(base::ByteReader in, std::size_t runs);
  std::optional<Run> run_at(std::size_t array, std::size_t position) const;

  columnar::arrow::Buffer bytes_;
  std::size_t header_bytes_ = 0;
  std::uint32_t header_sum_ = 0;
  std::string_view directory_;
  TopologyFacts facts_;
  std::array<PackedArray, kTopologyArrays> sections_;
};

}  // namespace braid::index
