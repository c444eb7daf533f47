// SPDX-License-Identifier: Apache-2.0
#include "storage/index/topology_builder.h"

#include <algorithm>
#include <atomic>
#include <string>

#include "base/columns/packed/text_page.h"

namespace braid::index {
namespace {

using table::kNoRow;
using table::RowNumber;

constexpr std::size_t kKeysAhead = 16;

/// Where the edges of each node begin, and behind the last where they end.
env::LargeVector<std::uint32_t> offsets_of(const env::LargeVector<RowNumber>& node_of_edge,
                                           RowNumber nodes) {
  env::LargeVector<std::uint32_t> offsets(std::size_t{nodes} + 1);
  for (const RowNumber node : node_of_edge) {
    if (node != kNoRow) ++offsets[std::size_t{node} + 1];
  }
  for (std::size_t i = 1; i < offsets.size(); ++i) offsets[i] += offsets[i - 1];
  return offsets;
}

using SideArrays = std::span<env::LargeVector<std::uint32_t>, kArraysPerSide>;

// Fills the opposite direction, whose neighbours then ascend (I5).
void transpose(SideArrays from, SideArrays to) {
  const env::LargeVector<RowNumber>& others = from[kNodes];
  to[kNodes].resize(others.size());
  to[kEdges].resize(others.size());
  env::LargeVector<std::uint32_t> next = to[kOffsets];
  RowNumber node = 0;
  for (std::size_t i = 0; i < others.size(); ++i) {
    if (i + 2 * kKeysAhead < others.size()) {
      __builtin_prefetch(&next[others[i + 2 * kKeysAhead]]);
      __builtin_prefetch(&to[kNodes][next[others[i + kKeysAhead]]]);
      __builtin_prefetch(&to[kEdges][next[others[i + kKeysAhead]]]);
    }
    while (from[kOffsets][std::size_t{node} + 1] <= i) ++node;
    const std::uint32_t at = next[others[i]]++;
    to[kNodes][at] = node;
    to[kEdges][at] = from[kEdges][i];
  }
}

void find_parallel_and_loops(SideArrays out, TopologyFacts& facts) {
  for (RowNumber node = 0; std::size_t{node} + 1 < out[kOffsets].size(); ++node) {
    RowNumber previous = kNoRow;
    for (std::uint32_t i = out[kOffsets][node]; i < out[kOffsets][std::size_t{node} + 1]; ++i) {
      const RowNumber other = out[kNodes][i];
      if (std::exchange(previous, other) == other) {
        facts.has_parallel = true;
      } else if (other == node) {
        facts.loops.push_back(node);
      }
    }
  }
}

}  // namespace

std::size_t NodeResolver::first_slot_of(std::uint64_t key) const {
  return ((columnar::packed::mix_bits(key) >> 33U) * slots_.size()) >> 31U;
}

Result<NodeResolver> NodeResolver::of(std::shared_ptr<const table::FragmentRows> nodes,
                                      std::uint64_t lookups, const table::MayGoOn& may_go_on) {
  NodeResolver out;
  out.nodes_ = std::move(nodes);
  if (lookups < out.end() / 32) return out;
  out.slots_.resize(std::size_t{out.end()} * 2 + 1);
  std::vector<std::uint64_t> keys;
  for (const table::RowBlock& block : out.nodes_->blocks()) {
    BRAID_TRY(may_go_on());
    keys.clear();
    BRAID_TRY(block.source->append_keys(block.batch, table::IdColumn::id, keys));
    for (std::uint32_t i = 0; i < block.rows; ++i) {
      if (i + kKeysAhead < block.rows)
        __builtin_prefetch(&out.slots_[out.first_slot_of(keys[i + kKeysAhead])]);
      if (!out.nodes_->is_live(block.first + i)) continue;
      std::size_t at = out.first_slot_of(keys[i]);
      while (out.slots_[at].row != kNoRow) at = out.next_slot(at);
      out.slots_[at] = {keys[i], block.first + i};
      if (keys[i] < columnar::packed::kHashedKey || lookups < out.end()) continue;
      out.ids_.resize(out.end());
      out.ids_[block.first + i] = out.nodes_->id(block.first + i);
    }
  }
  return out;
}

RowNumber NodeResolver::find(std::uint64_t key, std::string_view id) const {
  if (slots_.empty()) {
    const RowNumber row = nodes_->newest(id);
    return row != kNoRow && nodes_->is_live(row) ? row : kNoRow;
  }
  const bool is_exact = key < columnar::packed::kHashedKey;
  std::size_t at = first_slot_of(key);
  while (slots_[at].row != kNoRow &&
         (slots_[at].key != key || (!is_exact && nodes_->id(slots_[at].row) != id)))
    at = next_slot(at);
  return slots_[at].row;
}

RowNumber NodeResolver::first_with(std::uint64_t key) const {
  std::size_t at = first_slot_of(key);
  while (slots_[at].row != kNoRow && slots_[at].key != key) at = next_slot(at);
  return slots_[at].row;
}

Status NodeResolver::resolve(const table::RowBlock& edges, table::IdColumn column,
                             RowNumber* out) const {
  std::vector<std::uint64_t> keys;
  BRAID_TRY(edges.source->append_keys(edges.batch, column, keys));
  std::string scratch;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    std::string_view id;
    if (keys[i] >= columnar::packed::kHashedKey || slots_.empty()) {
      BRAID_ASSIGN(id, edges.source->text({edges.batch, i}, column, scratch));
    }
    if (!slots_.empty() && i + kKeysAhead < keys.size())
      __builtin_prefetch(&slots_[first_slot_of(keys[i + kKeysAhead])]);
    out[i] = find(keys[i], id);
  }
  return nodes_->damage();
}

Status NodeResolver::resolve(const columnar::arrow::Array& ids, RowNumber* out) const {
  std::vector<std::uint64_t> keys(ids.length());
  for (std::size_t i = 0; i < keys.size(); ++i) keys[i] = columnar::packed::text_key(ids.bytes(i));
  // Each pass takes one step towards the stored id, so that its cache misses overlap.
  for (std::size_t i = 0; i < keys.size() && !ids_.empty(); ++i) {
    if (i + kKeysAhead < keys.size())
      __builtin_prefetch(&slots_[first_slot_of(keys[i + kKeysAhead])]);
    out[i] = first_with(keys[i]);
  }
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const std::string_view id = ids.bytes(i);
    if (!ids_.empty()) {
      if (i + (2 * kKeysAhead) < keys.size()) {
        __builtin_prefetch(&ids_[std::min(out[i + (2 * kKeysAhead)], end() - 1)]);
        __builtin_prefetch(ids_[std::min(out[i + kKeysAhead], end() - 1)].data());
      }
      if (out[i] == kNoRow || ids_[out[i]] == id) continue;
    } else if (!slots_.empty() && i + kKeysAhead < keys.size()) {
      __builtin_prefetch(&slots_[first_slot_of(keys[i + kKeysAhead])]);
    }
    const bool is_repeated = i > 0 && keys[i] == keys[i - 1] && id == ids.bytes(i - 1);
    out[i] = is_repeated ? out[i - 1] : find(keys[i], id);
  }
  return nodes_->damage();
}

Result<TopologyArrays> build_topology(const table::FragmentRows& edges, const NodeResolver& sources,
                                      const NodeResolver& targets, const table::MayGoOn& may_go_on,
                                      const env::Crew& crew) {
  env::LargeVector<RowNumber> source(edges.end());
  env::LargeVector<RowNumber> target(edges.end());
  const auto resolve = [&](const table::RowBlock& block) -> Status {
    BRAID_TRY(may_go_on());
    BRAID_ASSIGN(const std::uint64_t key,
                 block.source->key({block.batch, 0}, table::IdColumn::src));
    if (key < columnar::packed::kHashedKey) {
      BRAID_TRY(sources.resolve(block, table::IdColumn::src, &source[block.first]));
      return targets.resolve(block, table::IdColumn::dst, &target[block.first]);
    }
    BRAID_ASSIGN(const table::EndColumns ends, block.source->ends(block.batch));
    BRAID_TRY(sources.resolve(*ends.src, &source[block.first]));
    return targets.resolve(*ends.dst, &target[block.first]);
  };
  std::vector<Status> statuses(edges.blocks().size(), Unit{});
  std::atomic<bool> has_failed = false;
  crew.run(statuses.size(), [&](std::size_t i) {
    if (!has_failed) statuses[i] = resolve(edges.blocks()[i]);
    if (!statuses[i]) has_failed = true;
  });
  for (Status& status : statuses) BRAID_TRY(std::move(status));
  TopologyArrays topology;
  for (RowNumber edge = 0; edge < edges.end(); ++edge) {
    const bool is_live = edges.is_live(edge);
    if (is_live && source[edge] != kNoRow && target[edge] != kNoRow) continue;
    if (is_live) topology.facts.unresolved.push_back(edge);
    source[edge] = target[edge] = kNoRow;
  }
  const SideArrays out = std::span(topology.arrays).first<kArraysPerSide>();
  const SideArrays in = std::span(topology.arrays).last<kArraysPerSide>();
  out[kOffsets] = offsets_of(source, sources.end());
  in[kOffsets] = offsets_of(target, targets.end());
  BRAID_TRY(may_go_on());
  out[kNodes].resize(out[kOffsets].back());
  out[kEdges].resize(out[kOffsets].back());
  env::LargeVector<std::uint32_t> next = out[kOffsets];
  for (RowNumber edge = 0; edge < edges.end(); ++edge) {
    if (source[edge] == kNoRow) continue;
    const std::uint32_t at = next[source[edge]]++;
    out[kNodes][at] = target[edge];
    out[kEdges][at] = edge;
  }
  in[kNodes] = std::move(source);  // reuses the memory
  in[kEdges] = std::move(target);
  BRAID_TRY(may_go_on());
  transpose(out, in);
  BRAID_TRY(may_go_on());
  const auto has_several = [](std::uint32_t begin, std::uint32_t end) { return end - begin > 1; };
  if (std::ranges::adjacent_find(out[kOffsets], has_several) != out[kOffsets].end())
    transpose(in, out);
  find_parallel_and_loops(out, topology.facts);
  return topology;
}

}  // namespace braid::index
