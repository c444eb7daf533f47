// SPDX-License-Identifier: Apache-2.0
#include "storage/table/statistics_builder.h"

#include <cmath>
#include <type_traits>
#include <utility>

#include "base/columns/arrow/property_column.h"
#include "base/columns/packed/text_page.h"
#include "storage/table/fragment_columns.h"
#include "storage/table/sort_key.h"

namespace braid::table {
namespace {

namespace arrow = columnar::arrow;
using columnar::packed::mix_bits;
using columnar::packed::text_key;

constexpr std::size_t kSampledPerBatch = 512;
constexpr std::size_t kQuantiles = 64;
constexpr std::size_t kSampledTextBytes = 32;

template <class T>
void add_numbers(const arrow::Array& array, const columnar::PropertyType& type,
                 PropertyStatistics& out) {
  const std::span<const T> values = array.values<T>();
  std::size_t low = SIZE_MAX;
  std::size_t high = SIZE_MAX;
  bool has_nan = false;
  for (std::size_t row = 0; row < values.size(); ++row) {
    if (array.is_null(row)) continue;
    if constexpr (std::is_floating_point_v<T>) {
      has_nan = has_nan || std::isnan(values[row]);
      out.sketch.add(mix_bits(std::bit_cast<std::uint64_t>(double{values[row]})));
    } else {
      out.sketch.add(mix_bits(static_cast<std::uint64_t>(values[row])));
    }
    if (low == SIZE_MAX) low = high = row;
    if (values[row] < values[low]) low = row;
    if (values[row] > values[high]) high = row;
  }
  if (has_nan || low == SIZE_MAX) return;
  out.zones.back().min = arrow::value_at(array, type, low);
  out.zones.back().max = arrow::value_at(array, type, high);
}

void add_values(const arrow::Array& array, const columnar::PropertyType& type,
                PropertyStatistics& out) {
  const arrow::TypeId id = array.type().id();
  if (arrow::holds<std::int32_t>(id)) return add_numbers<std::int32_t>(array, type, out);
  if (arrow::holds<std::uint32_t>(id)) return add_numbers<std::uint32_t>(array, type, out);
  if (arrow::holds<std::int64_t>(id)) return add_numbers<std::int64_t>(array, type, out);
  if (arrow::holds<std::uint64_t>(id)) return add_numbers<std::uint64_t>(array, type, out);
  if (arrow::holds<float>(id)) return add_numbers<float>(array, type, out);
  if (arrow::holds<double>(id)) return add_numbers<double>(array, type, out);
  for (std::size_t row = 0; row < array.length(); ++row) {
    if (array.is_null(row)) continue;
    out.sketch.add(mix_bits(id == arrow::TypeId::utf8
                                ? text_key(array.bytes(row))
                                : static_cast<std::uint64_t>(array.bits()[row])));
  }
}

Value sampled_value(const arrow::Array& array, const columnar::PropertyType& type,
                    std::size_t row) {
  if (type.kind != columnar::ScalarKind::string) return arrow::value_at(array, type, row);
  const std::string_view text = array.bytes(row);
  std::size_t size = std::min(text.size(), kSampledTextBytes);
  // Keeps the last UTF-8 character whole.
  while (size > 0 && size < text.size() && (static_cast<std::uint8_t>(text[size]) >> 6U) == 2)
    --size;
  return std::string(text.substr(0, size));
}

}  // namespace

StatisticsBuilder::StatisticsBuilder(const schema::RecordType& type, bool is_edge)
    : type_(type), is_edge_(is_edge), samples_(type.properties.size()) {
  statistics_.properties.resize(type.properties.size());
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    const arrow::TypeId id = arrow::data_type_of(type.properties[i].type).id();
    if (id == arrow::TypeId::boolean || id == arrow::TypeId::utf8 || arrow::width_of(id) != 0)
      statistics_.properties[i].emplace();
  }
}

void StatisticsBuilder::add(std::span<const arrow::ArrayPointer> columns) {
  statistics_.rows += columns.front()->length();
  for (std::size_t i = 0; i < samples_.size(); ++i) {
    if (auto& property = statistics_.properties[i])
      add_property(i, *columns[leading_columns(is_edge_) + i], *property);
  }
  if (!is_edge_) return;
  add_endpoints(*columns[kSourceColumn], endpoints_[0], statistics_.out.sketch);
  add_endpoints(*columns[kTargetColumn], endpoints_[1], statistics_.in.sketch);
}

void StatisticsBuilder::add_property(std::size_t position, const arrow::Array& array,
                                     PropertyStatistics& out) {
  const columnar::PropertyType& type = type_.properties[position].type;
  out.zones.emplace_back().nulls = static_cast<std::uint32_t>(array.null_count());
  add_values(array, type, out);
  // One row of each stride, at a varying place, because values can be periodic.
  const std::size_t stride = (array.length() - array.null_count()) / kSampledPerBatch + 1;
  for (std::size_t first = 0; first < array.length(); first += stride) {
    const std::size_t row = first + mix_bits(statistics_.rows + first) % stride;
    if (row < array.length() && !array.is_null(row))
      samples_[position].push_back({sampled_value(array, type, row), stride});
  }
}

void StatisticsBuilder::add_endpoints(const arrow::Array& array, std::vector<EndpointRun>& runs,
                                      DistinctSketch& sketch) {
  const char* const bytes = array.parts().values.bytes().data();
  const std::span<const std::int32_t> offsets = array.offsets();
  for (std::size_t row = 0; row < array.length(); ++row) {
    const std::uint64_t hash = mix_bits(text_key({bytes + offsets[row], bytes + offsets[row + 1]}));
    sketch.add(hash);
    if (runs.empty() || runs.back().hash != static_cast<std::uint32_t>(hash))
      runs.push_back({static_cast<std::uint32_t>(hash), 0});
    ++runs.back().edges;
  }
}

void StatisticsBuilder::count_degrees(const std::vector<EndpointRun>& runs, DegreeStatistics& out) {
  constexpr std::size_t kAhead = 16;
  const double nodes = std::min(out.sketch.estimate(), static_cast<double>(runs.size()));
  std::vector<EndpointRun> slots(std::bit_ceil(static_cast<std::size_t>(2 * nodes) + 16));
  const std::size_t mask = slots.size() - 1;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (i + kAhead < runs.size()) __builtin_prefetch(&slots[runs[i + kAhead].hash & mask]);
    std::size_t at = runs[i].hash & mask;
    // If the estimate was far too low, endpoints share a slot.
    for (int probes = 0; probes < 64 && slots[at].edges != 0 && slots[at].hash != runs[i].hash;
         ++probes)
      at = (at + 1) & mask;
    slots[at] = {runs[i].hash, slots[at].edges + runs[i].edges};
  }
  for (const EndpointRun& slot : slots) {
    const std::uint64_t degree = slot.edges;
    out.nodes += degree == 0 ? 0 : 1;
    out.degree_max = std::max(out.degree_max, degree);
    out.degree_squares += degree * degree;
  }
}

std::vector<Value> StatisticsBuilder::quantiles_of(const std::vector<Sampled>& sample) {
  std::vector<std::pair<std::string, std::size_t>> order;
  std::uint64_t total = 0;
  for (const Sampled& each : sample) {
    append_sort_key(order.emplace_back("", order.size()).first, each.value);
    total += each.weight;
  }
  std::sort(order.begin(), order.end());
  const std::size_t count = std::min(kQuantiles, sample.size());
  std::vector<Value> out;
  std::uint64_t passed = 0;
  for (const auto& [key, index] : order) {
    passed += sample[index].weight;
    while ((2 * out.size() + 1) * total < 2 * count * passed) out.push_back(sample[index].value);
  }
  return out;
}

FragmentStatistics StatisticsBuilder::finish() && {
  for (std::size_t i = 0; i < samples_.size(); ++i) {
    if (auto& property = statistics_.properties[i]) property->sample = quantiles_of(samples_[i]);
  }
  count_degrees(std::exchange(endpoints_[0], {}), statistics_.out);
  count_degrees(std::exchange(endpoints_[1], {}), statistics_.in);
  return std::move(statistics_);
}

}  // namespace braid::table
