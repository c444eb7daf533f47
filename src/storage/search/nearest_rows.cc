// SPDX-License-Identifier: Apache-2.0
#include "storage/search/nearest_rows.h"

#include <algorithm>

namespace braid::search {

NearestRows::NearestRows(const table::NumberedRows& rows, const Field& field,
                         std::vector<float> query, VectorIndex index, std::uint64_t width)
    : rows_(rows),
      vectors_(rows, field),
      metric_(field.metric),
      distance_(field.metric, field.dimensions),
      query_(std::move(query)),
      index_(std::move(index)),
      width_(std::min<std::uint64_t>(width, UINT32_MAX)),
      parts_(query_.empty() ? 0 : index_.stored->parts.size()) {}

void NearestRows::add(RowNumber row, const float* vector) {
  constexpr std::size_t kPendingMax = 256;
  waiting_.push_back({row});
  pending_.push_back(vector);
  if (pending_.size() == kPendingMax) measure_pending();
}

void NearestRows::include(RowNumber row, const std::vector<float>& vector) {
  waiting_.push_back({row, distance_(query_.data(), vector.data())});
  included_.push_back(row);
}

void NearestRows::measure_pending() {
  const auto hits = std::span(waiting_).last(pending_.size());
  distance_.to_each(query_.data(), pending_,
                    [&](std::size_t i, float value) { hits[i].value = value; });
  *index_.distances += pending_.size();
  pending_.clear();
}

bool NearestRows::search_graph(const StoredVectors::Part& stored, Part& part) {
  if (stored.graph == nullptr) return false;
  const std::size_t beam = width_ != 0 ? width_ : stored.graph->default_beam();
  // The dot product is not a metric, and its graph leads reliably only to the very best rows.
  if (beam == 0 || (metric_ == Metric::dot && rounds_ > 0)) return false;
  const auto number_of = [&](std::uint32_t member, std::uint32_t offset) {
    if (stored.fragments[member] == StoredVectors::kNoFragment) return table::kNoRow;
    const RowNumber row = rows_.base()->first_of(stored.fragments[member]) + offset;
    return index_.view->is_stored(row) ? row : table::kNoRow;
  };
  std::size_t visits = 0;
  auto hits = stored.graph->search(
      {query_.data(), std::max(beam << rounds_, 2 * depth_), stored.size, number_of}, visits);
  *index_.distances += visits;
  if (!hits) return false;
  const auto last = hits->begin() + static_cast<std::ptrdiff_t>(depth_) - 1;
  std::ranges::nth_element(*hits, last, {}, &Hit::value);
  std::erase_if(*hits, [&, farthest = last->value](Hit hit) {
    return hit.value > farthest || std::ranges::binary_search(part.found, hit.row);
  });
  for (const Hit& hit : *hits) waiting_.push_back({part.found.emplace_back(hit.row), hit.value});
  std::ranges::sort(part.found);
  return true;
}

Status NearestRows::scan(const StoredVectors::Part& stored, Part& part, const MayGoOn& may_go_on) {
  part.is_scanned = true;
  for (const std::size_t fragment : stored.fragments) {
    if (fragment == StoredVectors::kNoFragment) continue;
    const VectorSegment& vectors = *index_.stored->segments[fragment];
    const RowNumber first = rows_.base()->first_of(fragment);
    auto found = std::ranges::lower_bound(part.found, first);
    for (std::size_t i = 0; i < vectors.rows.size(); ++i) {
      if (i % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
      const RowNumber row = first + vectors.rows[i];
      if (found != part.found.end() && *found == row) {
        ++found;
      } else if (index_.view->is_stored(row)) {
        add(row, vectors.values[i]);
      }
    }
  }
  return Unit{};
}

Status NearestRows::widen(const MayGoOn& may_go_on) {
  constexpr std::size_t kFirstDepth = 16;
  if (rounds_ == 0) {
    const auto& unflushed = index_.view->unflushed;
    for (const RowNumber row : unflushed.differences(decltype(VectorView::unflushed)())) {
      if (waiting_.size() % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
      add(row, unflushed[row].get());
    }
    measure_pending();
  }
  depth_ = std::max(kFirstDepth, 4 * depth_);
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    BRAID_TRY(may_go_on());
    const StoredVectors::Part& stored = index_.stored->parts[i];
    if (parts_[i].is_scanned || search_graph(stored, parts_[i])) continue;
    BRAID_TRY(scan(stored, parts_[i], may_go_on));
    measure_pending();
  }
  ++rounds_;
  if (std::ranges::all_of(parts_, &Part::is_scanned)) depth_ = SIZE_MAX;
  std::ranges::make_heap(waiting_, std::greater{}, &Hit::value);
  return Unit{};
}

Result<std::optional<Hit>> NearestRows::next_hit(const MayGoOn& may_go_on) {
  if (taken_++ == depth_ && !query_.empty()) BRAID_TRY(widen(may_go_on));
  if (waiting_.empty()) return std::optional<Hit>();
  const Hit hit = waiting_.front();
  std::ranges::pop_heap(waiting_, std::greater{}, &Hit::value);
  waiting_.pop_back();
  return std::optional(hit);
}

Result<RowNumber> NearestRows::next(const MayGoOn& may_go_on) {
  BRAID_ASSIGN(const std::optional<Hit> hit, next_hit(may_go_on));
  if (hit) return hit->row;
  for (; next_null_ < rows_.end(); ++next_null_) {
    if (next_null_ % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    if (!rows_.is_live(next_null_) || std::ranges::binary_search(included_, next_null_)) continue;
    if (query_.empty()) return next_null_++;
    BRAID_ASSIGN(const bool is_null, vectors_.lacks_only_vector(next_null_));
    if (is_null) return next_null_++;
  }
  return table::kNoRow;
}

}  // namespace braid::search
