// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/request_terms.h"

#include <utility>

namespace braid::rdf {

void RequestTerms::attach(QuadIndexPointer attached) {
  index_ = std::move(attached);
  index_ids_ = {0, kDefaultGraphId};
  for (std::uint32_t id = local_.begin_id(); id < local_.end_id(); ++id) {
    const std::uint32_t found = find_in_index(local_.at(id));
    index_ids_.push_back(found == 0 ? kIndexed : found);
    if (found == 0) continue;
    local_ids_.emplace(found, id);
    may_be_local_[found % may_be_local_.size()] = true;
  }
}

std::uint32_t RequestTerms::intern(const Term& value) {
  const std::uint32_t found = index_ ? find_in_index(value) : 0;
  return found != 0 ? from_index(found) : local_.add(value);
}

std::uint32_t RequestTerms::find_in_index(const Term& value) const {
  const std::uint32_t id = index_->find(value);
  // A removed literal must not determine the case of the request's language tag.
  return id != 0 && !value.language.empty() && index_->count({0, 0, id, 0}) == 0 ? 0 : id;
}

}  // namespace braid::rdf
