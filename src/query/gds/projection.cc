// SPDX-License-Identifier: Apache-2.0
#include "query/gds/projection.h"

#include <algorithm>
#include <atomic>
#include <ranges>

#include "base/env/memory_limit.h"
#include "base/value/integer_id.h"

namespace braid::gds {
namespace {

std::atomic<std::uint64_t> projected_bytes{0};

std::int64_t number_of_id(std::string_view id) {
  std::uint64_t number = 0;
  for (const char byte : id) number = (number << 8U) | static_cast<unsigned char>(byte);
  return static_cast<std::int64_t>(number);
}

}  // namespace

HeldMemory::HeldMemory(std::uint64_t bytes) : bytes_(bytes) {
  projected_bytes += bytes_;
  env::work_bytes() += bytes_;
}

HeldMemory::~HeldMemory() {
  projected_bytes -= bytes_;
  env::work_bytes() -= bytes_;
}

std::uint64_t HeldMemory::total() { return projected_bytes; }

// The other half remains for the statements that run algorithms on them.
std::uint64_t HeldMemory::total_max() { return env::bytes_for(env::MemoryShare::kWork) / 2; }

void NodeSet::add(std::optional<TableId> table, std::string_view prefix, std::string_view id) {
  if (tables_.empty() || tables_.back().id != table)
    tables_.push_back({table, std::string(prefix), size()});
  ids_ += id;
  offsets_.push_back(ids_.size());
  tables_.back().end = size();
}

std::string NodeSet::id_of_number(std::int64_t number) {
  std::string id(sizeof number, '\0');
  for (char& byte : std::views::reverse(id)) {
    byte = static_cast<char>(number);
    number >>= 8U;
  }
  return id;
}

void NodeSet::finish() {
  ids_.shrink_to_fit();
  offsets_.shrink_to_fit();
  if (tables_.size() < 2) return;
  std::vector<Vertex> order = algorithms::all_vertices(size());
  const auto id_of = [this](Vertex vertex) { return id(vertex); };
  std::ranges::stable_sort(order, {}, id_of);
  if (const auto same = std::ranges::adjacent_find(order, {}, id_of); same != order.end())
    same_ids_ = {same[0], same[1]};
}

const NodeSet::Table& NodeSet::table_of(Vertex vertex) const {
  return *std::ranges::upper_bound(tables_, vertex, {}, &Table::end);
}

Vertex NodeSet::find(const Table& table, std::string_view wanted) const {
  Vertex low = table.begin;
  for (Vertex high = table.end; low < high;) {
    const Vertex middle = low + ((high - low) / 2);
    if (id(middle) < wanted) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low < table.end && id(low) == wanted ? low : kNoVertex;
}

std::shared_ptr<const NodeSet::IntegerIds> NodeSet::integer_ids(
    std::vector<std::string> prefixes) const {
  const env::Lock lock(cache_->mutex);
  if (cache_->ids != nullptr && cache_->ids->prefixes == prefixes) return cache_->ids;
  IntegerIds out{std::move(prefixes), std::vector<std::int64_t>(size()),
                 algorithms::all_vertices(size())};
  for (std::size_t i = 0; i < tables_.size(); ++i) {
    std::string element_id = out.prefixes[i];
    for (Vertex vertex = tables_[i].begin; vertex < tables_[i].end; ++vertex) {
      element_id.resize(out.prefixes[i].size());
      out.of_vertex[vertex] = tables_[i].id ? columnar::integer_id(element_id.append(id(vertex)))
                                            : number_of_id(id(vertex));
    }
  }
  std::ranges::sort(out.ascending, {}, [&out](Vertex vertex) { return out.of_vertex[vertex]; });
  return cache_->ids = std::make_shared<const IntegerIds>(std::move(out));
}

std::uint64_t NodeSet::bytes() const {
  constexpr std::size_t kIntegerIdBytes = sizeof(std::int64_t) + sizeof(Vertex);
  std::uint64_t total = ids_.capacity() + (size() * (sizeof(std::size_t) + kIntegerIdBytes));
  for (const auto& [label, members] : labels) total += members.capacity() * sizeof(Vertex);
  // With its name and configuration, even an empty projection takes some memory.
  constexpr std::size_t kFixedBytes = 4096;
  return total + kFixedBytes;
}

std::int64_t Projection::edge_count() const {
  std::int64_t total = 0;
  for (const auto& [type, set] : edges) total += set->count();
  return total;
}

std::uint64_t Projection::bytes() const {
  std::uint64_t total = nodes->bytes();
  for (const auto& [key, property] : properties) total += property.values->bytes();
  for (const auto& [type, set] : edges) total += set->bytes();
  return total;
}

}  // namespace braid::gds
