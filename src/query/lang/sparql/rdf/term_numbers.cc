// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/term_numbers.h"

#include <bit>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/hash.h"
#include "storage/schema/schema.h"

namespace braid::rdf {
namespace {

/// With its hash slots and its offsets in an index.
std::uint64_t numbered_term_bytes(const Term& term) {
  return sizeof(Term) + 64 + term.value.size() + term.datatype.size() + term.language.size();
}

}  // namespace

std::uint32_t TermNumbers::hash_of(const Term& term) {
  const std::string language = base::lower_case(term.language);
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
  for (const Slot& slot : std::exchange(slots_, std::vector<Slot>(mask + 1))) {
    if (slot.id == 0) continue;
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

}  // namespace braid::rdf
