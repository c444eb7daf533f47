// SPDX-License-Identifier: Apache-2.0
#include "storage/search/vector_view.h"

#include <algorithm>

#include "storage/search/field_values.h"

namespace braid::search {
namespace {

bool equals_stored_vector(std::span<const float> vector, RowNumber row,
                          const table::FragmentRows& base, const StoredVectors& stored) {
  if (vector.empty() || row >= base.end()) return false;
  const std::size_t fragment = base.block_of(row).fragment;
  const float* const old = stored.segments[fragment]->find(row - base.first_of(fragment));
  return old != nullptr && std::equal(vector.begin(), vector.end(), old);
}

std::shared_ptr<const float> charged_copy(const std::vector<float>& vector) {
  const env::CacheCharge charge((sizeof(float) * vector.size()) +
                                (3 * env::CacheCharge::kOverheadBytes));
  const auto copy =
      std::make_shared<const std::pair<std::vector<float>, env::CacheCharge>>(vector, charge);
  return {copy, copy->first.data()};
}

}  // namespace

Result<VectorView> VectorView::derived(const table::NumberedRows& next, const StoredVectors& stored,
                                       const Field& field, const MayGoOn& may_go_on) const {
  VectorView view = *this;
  view.rows = next;
  std::vector<float> buffer;
  std::size_t steps = 0;
  for (const RowNumber row : next.changed_since(*rows)) {
    if (steps++ % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    const table::RowImage* image = nullptr;
    if (row < next.end()) {
      BRAID_ASSIGN(image, next.whole_delta(row));
    }
    const auto vector = image != nullptr ? read_vector(*image, field, buffer) : std::span<float>();
    const bool is_same = equals_stored_vector(vector, row, *next.base(), stored);
    if (is_same != is_unchanged[row]) view.is_unchanged.set(row, is_same);
    std::shared_ptr<const float> kept;
    if (!vector.empty() && !is_same) {
      kept = vector.data() == buffer.data() ? charged_copy(buffer)
                                            : std::shared_ptr<const float>(kept, vector.data());
      ++view.unflushed_count;
    }
    if (unflushed[row] != nullptr) --view.unflushed_count;
    if (kept != unflushed[row]) view.unflushed.set(row, std::move(kept));
  }
  return view;
}

}  // namespace braid::search
