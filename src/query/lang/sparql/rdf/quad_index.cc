// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/quad_index.h"

#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>

#include "base/util/hash.h"
#include "storage/schema/schema.h"

namespace braid::rdf {
namespace {

/// With its hash slots and its offsets in an index.
std::uint64_t numbered_term_bytes(const Term& term) {
  return sizeof(Term) + 64 + term.value.size() + term.datatype.size() + term.language.size();
}

}  // namespace

QuadOrder QuadOrder::for_pattern(const IdQuad& pattern) {
  QuadOrder order{0, 0};
  if (pattern[0] == 0 && pattern[1] != 0) {
    order.first = 1;
  } else if (pattern[1] == 0 && pattern[2] != 0) {
    order.first = 2;
  } else if (pattern[0] == 0) {
    order.first = 3;
  }
  while (order.length < 4 && pattern[order.position(order.length)] != 0) ++order.length;
  return order;
}

std::uint32_t TermNumbers::hash_of(const Term& term) {
  const std::string language = schema::folded_name(term.language);
  const std::string_view suffix = language.empty() ? term.datatype : language;
  return static_cast<std::uint32_t>(base::xxh3_128(term.value).low +
                                    (suffix.empty() ? 0 : base::xxh3_128(suffix).high));
}

std::size_t TermNumbers::slot_of(const Term& term, std::uint32_t hash) const {
  const std::size_t mask = slots_.size() - 1;
  std::size_t i = hash & mask;
  while (slots_[i].id != 0 && (slots_[i].hash != hash || at(slots_[i].id) != term))
    i = (i + 1) & mask;
  return i;
}

void TermNumbers::rehash() {
  const std::size_t mask = std::bit_ceil((terms_.size() + 4) * 3) - 1;
  const std::uint32_t end = end_id();
  for (const Slot& slot : std::exchange(slots_, std::vector<Slot>(mask + 1))) {
    if (slot.id == 0 || slot.id >= end) continue;
    std::size_t i = slot.hash & mask;
    while (slots_[i].id != 0) i = (i + 1) & mask;
    slots_[i] = slot;
  }
}

std::uint32_t TermNumbers::add(const Term& term) {
  const std::uint32_t hash = hash_of(term);
  Slot& slot = slots_[slot_of(term, hash)];
  if (slot.id != 0) return slot.id;
  const std::uint32_t id = end_id();
  terms_.push_back(term);
  slot = {hash, id};
  bytes_ += numbered_term_bytes(term);
  if (terms_.size() * 2 > slots_.size()) rehash();
  return id;
}

void TermNumbers::truncate(std::uint32_t id) {
  for (; end_id() > id; terms_.pop_back()) bytes_ -= numbered_term_bytes(terms_.back());
  rehash();
}

QuadIndex::QuadIndex(TermNumbers numbers, std::vector<IdQuad> quads,
                     std::vector<std::uint32_t> graphs)
    : terms_(std::move(numbers)), graphs_(std::move(graphs)) {
  for (const std::size_t position : {3U, 2U, 1U, 0U}) {
    sort_by(position, quads);
    quads = std::exchange(sorted_[position], {});
  }
  quads.erase(std::unique(quads.begin(), quads.end()), quads.end());
  sort_by(0, quads);
  sort_by(3, quads);
  sort_by(2, quads);
  sort_by(1, sorted_[2]);
  for (std::uint32_t id = terms_.begin_id(); id < terms_.end_id(); ++id) {
    if (offsets_[3][id] != offsets_[3][id + 1]) graphs_.push_back(id);
  }
  std::sort(graphs_.begin(), graphs_.end());
  graphs_.erase(std::unique(graphs_.begin(), graphs_.end()), graphs_.end());
}

void QuadIndex::sort_by(std::size_t position, const std::vector<IdQuad>& quads) {
  std::vector<std::uint32_t>& offsets = offsets_[position];
  offsets.assign(std::size_t{terms_.end_id()} + 2, 0);
  for (const IdQuad& quad : quads) ++offsets[quad[position] + 2];
  std::partial_sum(offsets.begin(), offsets.end(), offsets.begin());
  sorted_[position].resize(quads.size());
  for (const IdQuad& quad : quads) sorted_[position][offsets[quad[position] + 1]++] = quad;
}

std::span<const IdQuad> QuadIndex::range(const IdQuad& pattern) const {
  const QuadOrder order = QuadOrder::for_pattern(pattern);
  const std::vector<IdQuad>& quads = sorted_[order.first];
  if (order.length == 0) return quads;
  const std::vector<std::uint32_t>& offsets = offsets_[order.first];
  const std::size_t id = pattern[order.first];
  if (id + 1 >= offsets.size()) return {};
  const auto [begin, end] =
      std::equal_range(quads.data() + offsets[id], quads.data() + offsets[id + 1], pattern, order);
  return {begin, end};
}

}  // namespace braid::rdf
