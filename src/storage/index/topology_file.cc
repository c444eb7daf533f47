// SPDX-License-Identifier: Apache-2.0
#include "storage/index/topology_file.h"

#include <algorithm>
#include <utility>

#include "base/columns/packed/integers.h"
#include "base/env/partial_file.h"

namespace braid::index {
namespace {

constexpr std::string_view kTopologyMagic = "BRAIDCSR";
constexpr std::size_t kTopologyRun = 256;
constexpr std::size_t kRunEntryBytes = 16;
constexpr std::size_t kTopologyTrailerBytes = 8;
/// More than a varint takes, and than a run of 32-bit numbers does.
constexpr std::size_t kTopologyVarintBytes = 16;
constexpr std::size_t kTopologyRunBytesMax = (4 * kTopologyRun) + 64;
/// A directory up to this size is downloaded at once, which spares each later read a request.
constexpr std::size_t kWholeDirectoryBytesMax = 524'288;

// It depends on the file and on the run's number, so a misplaced run or entry is damage as well.
std::uint32_t run_checksum(std::string_view run, std::uint32_t header_sum, std::size_t number,
                           std::uint32_t first_offset) {
  const std::array<std::uint32_t, 2> place = {static_cast<std::uint32_t>(number), first_offset};
  return base::crc32c(
      run, base::crc32c({reinterpret_cast<const char*>(place.data()), sizeof(place)}, header_sum));
}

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

std::string TopologyFile::encode(const TopologyArrays& topology, const TopologyKey& key,
                                 std::string_view appendix) {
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
  const std::uint32_t header_sum = base::crc32c(out.view());
  base::ByteWriter directory;
  for (std::size_t i = 0; i < kTopologyArrays; ++i) {
    const env::LargeVector<std::uint32_t>& values = topology.arrays[i];
    const bool is_offsets = i % kArraysPerSide == kOffsets;
    const std::string runs = pack_array(values, is_offsets);
    out.bytes(runs);
    base::ByteReader in(runs);
    for (std::size_t first = 0; first < values.size(); first += kTopologyRun) {
      const std::size_t begin = in.offset();
      static_cast<void>(
          columnar::packed::Integers(in, std::min(kTopologyRun, values.size() - first)));
      const std::uint32_t first_offset = is_offsets && first > 0 ? values[first - 1] : 0;
      directory.u64(out.size() - runs.size() + begin);
      directory.u32(first_offset);
      directory.u32(run_checksum(std::string_view(runs).substr(begin, in.offset() - begin),
                                 header_sum, directory.size() / kRunEntryBytes, first_offset));
    }
  }
  out.reserve(out.size() + appendix.size() + directory.size() + kTopologyTrailerBytes);
  out.raw(appendix);
  out.raw(directory.view());
  out.u32(header_sum);
  out.u32(base::crc32c(out.view()));
  return std::move(out).take();
}

bool TopologyFile::is_intact(std::string_view bytes) {
  if (!bytes.starts_with(kTopologyMagic)) return false;
  base::ByteReader in(bytes);
  const std::uint32_t sum = base::crc32c(in.raw(bytes.size() - 4));
  return in.u32() == sum;
}

Result<bool> TopologyFile::is_intact() const {
  if (const Status loaded = env::load_range(bytes_.partial(), bytes()); !loaded) {
    if (env::calls_for_rebuild(loaded.error())) return false;
    return loaded.error();
  }
  if (is_intact(bytes())) return true;
  if (is_partial()) bytes_.partial()->discard();
  return false;
}

bool TopologyFile::load(std::string_view range) const {
  return !is_partial() || bytes_.partial()->load(range).ok();
}

bool TopologyFile::load(std::size_t offset, std::size_t size) const {
  return load(bytes().substr(std::min(offset, bytes_.size()), size));
}

bool TopologyFile::read_facts(base::ByteReader& in, const TopologyKey& key) {
  facts_.has_parallel = in.u8() != 0;
  for (const auto& [rows, end] :
       {std::pair(&facts_.loops, key.sources), std::pair(&facts_.unresolved, key.edges)}) {
    std::uint64_t left = in.varint();
    if (left > in.remaining() || !load(in.offset(), (4 * left) + kTopologyVarintBytes))
      return false;
    for (; left > 0 && !in.failed(); --left) {
      if (rows->emplace_back(in.u32()) >= end) in.fail();
    }
  }
  return !in.failed();
}

bool TopologyFile::find_directory(base::ByteReader in, std::size_t runs) {
  const std::size_t tail_bytes =
      std::min(in.remaining(), (runs * kRunEntryBytes) + kTopologyTrailerBytes);
  const std::size_t loaded_bytes =
      tail_bytes <= kWholeDirectoryBytesMax ? tail_bytes : kRunEntryBytes + kTopologyTrailerBytes;
  if (!load(bytes_.size() - loaded_bytes, loaded_bytes)) return false;
  in.raw(in.remaining() - tail_bytes);
  const std::string_view directory = in.raw(runs * kRunEntryBytes);
  if (in.u32() != header_sum_ || in.failed()) return false;
  directory_ = directory;
  return true;
}

std::optional<TopologyFile> TopologyFile::open(columnar::arrow::Buffer bytes,
                                               const TopologyKey& key, const NodeSpans* spans) {
  constexpr std::size_t kBeforeFactsBytes = 64;
  TopologyFile file;
  file.bytes_ = std::move(bytes);
  const auto refuse = [&file] {
    if (file.is_partial()) file.bytes_.partial()->discard();
    return std::nullopt;
  };
  base::ByteReader in(file.bytes());
  if (!file.load(0, kBeforeFactsBytes) || in.raw(kTopologyMagic.size()) != kTopologyMagic)
    return refuse();
  const base::Hash128 identity{in.u64(), in.u64()};
  const std::uint64_t edges = in.varint();
  if (identity != key.identity || edges > key.edges || !file.read_facts(in, key)) return refuse();
  file.header_bytes_ = in.offset();
  file.header_sum_ = base::crc32c(file.bytes().substr(0, in.offset()));
  file.sections_ = {{{key.sources + 1, edges},
                     {edges, key.targets - 1},
                     {edges, key.edges - 1},
                     {key.targets + 1, edges},
                     {edges, key.sources - 1},
                     {edges, key.edges - 1}}};
  for (std::size_t side = 0; spans != nullptr && side < 2; ++side)
    file.sections_[(side * kArraysPerSide) + kOffsets].size = std::size_t{(*spans)[side].size} + 1;
  std::size_t runs = 0;
  for (PackedArray& section : file.sections_) {
    section.first_run = runs;
    runs += (section.size + kTopologyRun - 1) / kTopologyRun;
  }
  if (file.find_directory(in, runs)) return file;
  if (const Result<bool> is_whole = file.is_intact(); !is_whole || !*is_whole) return std::nullopt;
  for (std::size_t i = 0; i < kTopologyArrays; ++i) in.bytes();
  return in.remaining() == 4 ? std::optional(std::move(file)) : std::nullopt;
}

columnar::arrow::Buffer TopologyFile::appendix() const {
  constexpr std::size_t kTypeListGuessBytes = 2048;
  if (!has_directory()) return {};
  base::ByteReader in(
      bytes().substr(0, static_cast<std::size_t>(directory_.data() - bytes().data())));
  if (const std::size_t edges = size(kTopologyArrays - 1); edges > 0) {
    // It begins where the last run ends.
    in.raw(base::ByteReader(directory_.substr(directory_.size() - kRunEntryBytes)).u64());
    if (!load(in.offset(), kTopologyRunBytesMax + kTypeListGuessBytes)) return {};
    static_cast<void>(columnar::packed::Integers(in, ((edges - 1) % kTopologyRun) + 1));
  } else {
    in.raw(header_bytes_);
    for (std::size_t i = 0; i < kTopologyArrays; ++i) {
      if (!load(in.offset(), kTopologyVarintBytes)) return {};
      in.bytes();
    }
  }
  return in.failed() ? columnar::arrow::Buffer() : bytes_.part(in.offset(), in.remaining());
}

struct TopologyFile::Run {
  columnar::packed::Integers values;
  /// Of a run of degrees: the sum of all earlier ones.
  std::uint32_t first_offset = 0;
};

std::optional<TopologyFile::Run> TopologyFile::run_at(std::size_t array,
                                                      std::size_t position) const {
  const std::size_t number = sections_[array].first_run + position / kTopologyRun;
  const std::string_view listed = directory_.substr(number * kRunEntryBytes, kRunEntryBytes);
  if (!load(listed)) return std::nullopt;
  base::ByteReader entry(listed);
  const std::string_view rest = bytes().substr(std::min<std::size_t>(entry.u64(), bytes_.size()));
  if (is_partial() && !bytes_.partial()->load_ahead(rest.substr(0, kTopologyRunBytesMax)))
    return std::nullopt;
  base::ByteReader in(rest);
  const std::size_t first = position - position % kTopologyRun;
  const Run run{{in, std::min(kTopologyRun, size(array) - first)}, entry.u32()};
  if (in.failed() || entry.u32() != run_checksum(rest.substr(0, in.offset()), header_sum_, number,
                                                 run.first_offset))
    return std::nullopt;
  return run;
}

std::optional<TopologyFile::Slice> TopologyFile::slice_of(std::size_t array,
                                                          table::RowNumber node) const {
  const std::size_t position = std::size_t{node} + 1;
  if (position >= size(array)) return Slice{};
  const std::optional<Run> run = run_at(array, position);
  if (!run) return std::nullopt;
  Slice slice{run->first_offset, static_cast<std::uint32_t>(run->values[position % kTopologyRun])};
  if (slice.size == 0) return Slice{};
  slice.begin += static_cast<std::uint32_t>(run->values.sum(position % kTopologyRun));
  if (std::uint64_t{slice.begin} + slice.size > sections_[array].value_max) return std::nullopt;
  return slice;
}

std::optional<TopologyFile::Slice> TopologyFile::find(std::size_t array, Slice within,
                                                      table::RowNumber value) const {
  std::optional<Run> run;
  std::size_t run_number = SIZE_MAX;
  std::array<std::uint32_t, 2> bounds{};
  std::uint32_t low = within.begin;
  for (std::size_t above = 0; above < bounds.size(); ++above) {
    for (std::uint32_t high = within.begin + within.size; low < high;) {
      const std::uint32_t middle = low + (high - low) / 2;
      if (std::exchange(run_number, middle / kTopologyRun) != middle / kTopologyRun)
        run = run_at(array, middle);
      if (!run) return std::nullopt;
      if (run->values[middle % kTopologyRun] < value + above) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    bounds[above] = low;
  }
  return Slice{bounds[0], bounds[1] - bounds[0]};
}

bool TopologyFile::read(std::size_t array, std::size_t begin, std::span<std::uint32_t> out) const {
  const std::uint64_t highest = sections_[array].value_max;
  for (std::size_t done = 0; done < out.size();) {
    const std::optional<Run> run = run_at(array, begin + done);
    if (!run) return false;
    for (std::size_t i = (begin + done) % kTopologyRun; i < kTopologyRun && done < out.size(); ++i)
      out[done++] = static_cast<std::uint32_t>(std::min(run->values[i], highest));
  }
  return true;
}

void TopologyFile::unpack(std::size_t array, std::uint32_t* out) const {
  const PackedArray section = sections_[array];
  const auto highest = static_cast<std::uint32_t>(section.value_max);
  base::ByteReader sections(bytes().substr(header_bytes_));
  for (std::size_t i = 0; i < array; ++i) sections.bytes();
  base::ByteReader in(sections.bytes());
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
