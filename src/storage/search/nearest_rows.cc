// SPDX-License-Identifier: Apache-2.0
#include "storage/search/nearest_rows.h"

#include <algorithm>

#include "storage/search/field_values.h"

namespace braid::search {

Result<const float*> VectorReader::at(RowNumber row) {
  if (const table::RowImage* const image = rows_.is_plain() ? nullptr : rows_.delta(row)) {
    if (field_.index != nullptr) return read_vector(*image, field_, buffer_).data();
    const auto* const vector = image->values[field_.property].as<Value::Vector>();
    return vector == nullptr ? nullptr : vector->data();
  }
  if (block_ == nullptr || row - block_->first >= block_->rows) {
    const table::RowBlock& block = rows_.base()->block_of(row);
    BRAID_ASSIGN(column_, column_of(block, field_));
    block_ = &block;
  }
  return vector_at(column_, row - block_->first, field_);
}

NearestRows::NearestRows(const table::NumberedRows& rows, const Field& field,
                         std::vector<float> query, VectorSegments segments)
    : rows_(rows),
      vectors_(rows, field),
      metric_(field.metric),
      distance_(field.metric, field.dimensions),
      query_(std::move(query)),
      segments_(std::move(segments)),
      parts_(rows.base()->fragments().size()) {
  segments_.resize(parts_.size());
}

bool NearestRows::is_in_fragment(RowNumber row) const {
  return rows_.is_plain() || (rows_.is_live(row) && rows_.delta(row) == nullptr);
}

Status NearestRows::add(RowNumber row) {
  BRAID_ASSIGN(const float* const vector, vectors_.at(row));
  if (vector != nullptr) waiting_.push_back({row, distance_(query_.data(), vector)});
  return Unit{};
}

bool NearestRows::search_graph(std::size_t fragment) {
  const VectorSegment* const segment = segments_[fragment].get();
  if (segment == nullptr || segment->beam() == 0) return false;
  // The dot product is not a metric, and its graph leads reliably only to the very best rows.
  if (metric_ == Metric::dot && rounds_ > 0) return false;
  const RowNumber first = rows_.base()->first_of(fragment);
  VectorSegment::Probe probe{query_.data(), std::max(segment->beam() << rounds_, 2 * depth_)};
  if (!rows_.is_plain()) probe.counts = [&](RowNumber row) { return is_in_fragment(first + row); };
  auto hits = segment->search(probe);
  if (!hits) return false;
  std::ranges::nth_element(*hits, hits->begin() + static_cast<std::ptrdiff_t>(depth_), {},
                           &Hit::value);
  hits->resize(depth_);
  std::vector<RowNumber>& found = parts_[fragment].found;
  std::erase_if(*hits, [&](Hit hit) { return std::ranges::binary_search(found, first + hit.row); });
  for (const Hit& hit : *hits) waiting_.push_back({found.emplace_back(first + hit.row), hit.value});
  std::ranges::sort(found);
  return true;
}

Status NearestRows::scan(std::size_t fragment, const MayGoOn& may_go_on) {
  Part& part = parts_[fragment];
  part.is_scanned = true;
  auto found = part.found.begin();
  if (const VectorSegment* const segment = segments_[fragment].get()) {
    const FragmentVectors& vectors = segment->vectors();
    const RowNumber first = rows_.base()->first_of(fragment);
    for (std::size_t i = 0; i < vectors.rows.size(); ++i) {
      if (i % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
      const RowNumber row = first + vectors.rows[i];
      if (found != part.found.end() && *found == row) {
        ++found;
      } else if (is_in_fragment(row)) {
        waiting_.push_back({row, distance_(query_.data(), vectors.values[i])});
      }
    }
    return Unit{};
  }
  for (const table::RowBlock& block : blocks_of(*rows_.base(), fragment)) {
    BRAID_TRY(may_go_on());
    for (RowNumber row = block.first; row < block.first + block.rows; ++row) {
      if (found != part.found.end() && *found == row) {
        ++found;
      } else if (is_in_fragment(row)) {
        BRAID_TRY(add(row));
      }
    }
  }
  return Unit{};
}

Status NearestRows::widen(const MayGoOn& may_go_on) {
  constexpr std::size_t kFirstDepth = 16;
  const auto changed = rounds_ == 0 ? rows_.changed() : std::vector<RowNumber>();
  for (std::size_t i = 0; i < changed.size(); ++i) {
    if (i % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    if (rows_.delta(changed[i]) != nullptr) BRAID_TRY(add(changed[i]));
  }
  depth_ = std::max(kFirstDepth, 4 * depth_);
  for (std::size_t fragment = 0; fragment < parts_.size(); ++fragment) {
    BRAID_TRY(may_go_on());
    if (!parts_[fragment].is_scanned && !search_graph(fragment))
      BRAID_TRY(scan(fragment, may_go_on));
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
    if (!rows_.is_live(next_null_)) continue;
    BRAID_ASSIGN(const float* const vector, vectors_.at(next_null_));
    if (vector == nullptr || query_.empty()) return next_null_++;
  }
  return table::kNoRow;
}

}  // namespace braid::search
