// SPDX-License-Identifier: Apache-2.0
#include "storage/table/footprint.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/table/conflict_terms.h"

namespace braid::table {

void Footprint::add(Footprint other) {
  std::ranges::move(other.keys, std::back_inserter(keys));
  std::ranges::move(other.tables, std::back_inserter(tables));
  std::ranges::move(other.predicates, std::back_inserter(predicates));
  std::ranges::move(other.partial, std::back_inserter(partial));
  has_declarations = has_declarations || other.has_declarations;
}

void Footprint::add_partial(std::string key, std::optional<Term> edge_type) {
  partial.push_back({key_term(keys.emplace_back(std::move(key))), edge_type});
}

}  // namespace braid::table
