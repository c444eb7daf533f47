// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/eval/list_index.h"

#include <algorithm>

#include "query/runtime/eval/evaluator.h"

namespace braid::runtime {

Result<Column> ListIndex::contains(const Column& elements, const Column& lists, std::size_t rows) {
  return build_column(rows, budget_, [&](std::size_t row) {
    return lists.is_packed() ? contains(elements[row], lists[row])
                             : contains(elements[row], lists.datums()[row * lists.stride()]);
  });
}

Result<bool> ListIndex::prepare(const Datum& list) {
  constexpr std::size_t kScannedSizeMax = 8;
  constexpr std::size_t kScansMax = 8;
  const Datum::List& members = list.elements();
  if (members.size() <= kScannedSizeMax) return false;
  if (list_.is_null() || &list_.elements() != &members) {
    list_ = list;
    searches_ = 0;
  }
  if (++searches_ != kScansMax) return searches_ > kScansMax;
  BRAID_TRY(memory_.resize(members.size() * sizeof(entries_[0])));
  entries_.clear();
  has_null_ = false;
  for (std::size_t i = 0; i < members.size(); ++i) {
    entries_.emplace_back(datum::hash_of(members[i]), i);
    has_null_ = has_null_ || members[i].is_null();
  }
  std::sort(entries_.begin(), entries_.end());
  return true;
}

Result<Datum> ListIndex::contains(const Datum& element, const Datum& list) {
  if (list.is_null()) return Datum();
  if (!list.is(Type::list)) return datum::wrong_type("IN", "a List", list);
  const Datum::List& members = list.elements();
  if (element.is_null()) return members.empty() ? Datum::boolean(false) : Datum();
  bool is_unknown = false;
  const auto matches = [&](const Datum& member) {
    const std::optional<bool> is_equal = datum::compare(datum::Comparison::equal, element, member);
    is_unknown = is_unknown || !is_equal;
    return is_equal.value_or(false);
  };
  BRAID_ASSIGN(const bool is_indexed, prepare(list));
  // A list or map can compare as null with one that has another hash.
  if (is_indexed && !element.is(Type::list) && !element.is(Type::map)) {
    const std::pair<std::uint64_t, std::size_t> first{datum::hash_of(element), 0};
    for (auto at = std::lower_bound(entries_.begin(), entries_.end(), first);
         at != entries_.end() && at->first == first.first; ++at) {
      if (matches(members[at->second])) return Datum::boolean(true);
    }
    is_unknown = has_null_;
  } else {
    BRAID_TRY(budget_.step(members.size()));
    if (std::any_of(members.begin(), members.end(), matches)) return Datum::boolean(true);
  }
  return is_unknown ? Datum() : Datum::boolean(false);
}

}  // namespace braid::runtime
