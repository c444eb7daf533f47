// SPDX-License-Identifier: Apache-2.0
#include "storage/index/topology_file.h"

#include <algorithm>
#include <utility>

#include "base/columns/packed/integers.h"

namespace braid::index {
namespace {

constexpr std::string_view kTopologyMagic = "BRAIDCSR";
constexpr std::size_t kTopologyRun = 256;

// Offsets are stored as degrees.
std::string pack_array(std::span<const std::uint32_t> values, bool is_offsets) {
  base::ByteWriter out;
  std::array<std::uint64_t, kTopologyRun> run{};
  std::uint32_t previous = 0;
  for (std::size_t first = 0; first < values.size(); first += kTopologyRun) {
    const std::size_t count = std::min(kTopologyRun, values.size() - first);
    std::copy_n(&values[first], count, run.begin());
    for (std::size_t i = 0; is_offsets && i < count; ++i)
      run[i] -= std::exchange(previous, values[first + i]);
    columnar::packed::write_integers({run.data(), count}, out);
  }
  return std::move(out).take();
}

std::vector<table::RowNumber> read_row_list(base::ByteReader& in, std::uint64_t end) {
  std::vector<table::RowNumber> rows;
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    if (rows.emplace_back(in.u32()) >= end) in.fail();
  }
  return rows;
}

}  // namespace

std::optional<TopologyKey> TopologyKey::of(const table::Image& image,
                                           const schema::EdgeType& type) {
  TopologyKey key;
  base::ByteWriter inputs;
  for (const auto& [table, rows] :
       {std::pair(type.id, &key.edges), std::pair(image.schema().from_type(type).id, &key.sources),
        std::pair(image.schema().to_type(type).id, &key.targets)}) {
    const auto fragments = table::FragmentRows::ordered_fragments(image, table);
    if (!fragments || fragments->empty()) return std::nullopt;
    if (key.owner == nullptr) key.owner = fragments->front().pin;
    inputs.varint(fragments->size());
    for (const table::PinnedFragment& pinned : *fragments) {
      *rows += pinned.pin->summary.rows;
      inputs.u64(pinned.position.value);
      inputs.array(pinned.pin->digest);
      inputs.array(pinned.deletes == nullptr ? base::Digest{} : pinned.deletes->digest);
    }
    if (key.edges < kStoredEdgesMin) return std::nullopt;
  }
  key.identity = base::xxh3_128(inputs.view());
  return key;
}

std::string TopologyFile::encode(const TopologyArrays& topology, const TopologyKey& key) {
  base::ByteWriter out;
  out.raw(kTopologyMagic);
  out.u64(key.identity.low);
  out.u64(key.identity.high);
  out.varint(topology.arrays[kNodes].size());
  out.u8(topology.facts.has_parallel ? 1 : 0);
  for (const auto* const rows : {&topology.facts.loops, &topology.facts.unresolved}) {
    out.varint(rows->size());
    for (const table::RowNumber row : *rows) out.u32(row);
  }
  for (std::size_t i = 0; i < kTopologyArrays; ++i)
    out.bytes(pack_array(topology.arrays[i], i % kArraysPerSide == kOffsets));
  out.u32(base::crc32c(out.view()));
  return std::move(out).take();
}

bool TopologyFile::is_intact(std::string_view bytes) {
  if (!bytes.starts_with(kTopologyMagic)) return false;
  base::ByteReader in(bytes);
  const std::uint32_t sum = base::crc32c(in.raw(bytes.size() - 4));
  return in.u32() == sum;
}

std::optional<TopologyFile> TopologyFile::open(columnar::arrow::Buffer bytes,
                                               const TopologyKey& key) {
  if (!is_intact(bytes.bytes())) return std::nullopt;
  base::ByteReader in(bytes.bytes().substr(kTopologyMagic.size()));
  const base::Hash128 identity{in.u64(), in.u64()};
  const std::uint64_t edges = in.varint();
  if (identity != key.identity || edges > key.edges) return std::nullopt;
  TopologyFile file;
  file.facts_ = {in.u8() != 0, read_row_list(in, key.sources), read_row_list(in, key.edges)};
  file.sections_ = {{{in.bytes(), key.sources + 1, edges},
                     {in.bytes(), edges, key.targets - 1},
                     {in.bytes(), edges, key.edges - 1},
                     {in.bytes(), key.targets + 1, edges},
                     {in.bytes(), edges, key.sources - 1},
                     {in.bytes(), edges, key.edges - 1}}};
  if (in.remaining() != 4) return std::nullopt;
  file.bytes_ = std::move(bytes);
  return file;
}

void TopologyFile::unpack(std::size_t array, std::uint32_t* out) const {
  const PackedArray section = sections_[array];
  const auto highest = static_cast<std::uint32_t>(section.value_max);
  base::ByteReader in(section.runs);
  std::uint64_t sum = 0;
  for (std::size_t first = 0; first < section.size; first += kTopologyRun) {
    const std::span run(out + first, std::min(kTopologyRun, section.size - first));
    columnar::packed::Integers(in, run.size()).unpack(run.data());
    if (array % kArraysPerSide == kOffsets) {
      for (std::uint32_t& value : run)
        value = static_cast<std::uint32_t>(std::min(sum += value, section.value_max));
    } else {
      for (std::uint32_t& value : run) value = std::min(value, highest);
    }
  }
}

}  // namespace braid::index
