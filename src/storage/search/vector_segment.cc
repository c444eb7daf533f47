// SPDX-License-Identifier: Apache-2.0
#include "storage/search/vector_segment.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <deque>
#include <map>

#include "storage/search/field_values.h"

namespace braid::search {
namespace {

/// For a field with Field::has_any_length.
Result<VectorSegment> accepted_vectors(Blocks blocks, const Field& field,
                                       const MayGoOn& may_go_on) {
  struct Group {
    env::LargeVector<const float*> values;
    env::LargeVector<std::uint32_t> rows;
    std::deque<env::LargeVector<float>> copies;

    const float* copy(std::span<const float> vector) {
      constexpr std::size_t kChunkFloats = std::size_t{1} << 18U;
      if (copies.empty() || copies.back().capacity() - copies.back().size() < vector.size())
        copies.emplace_back().reserve(vector.size() +
                                      std::min(kChunkFloats, rows.size() * vector.size()));
      return &*copies.back().insert(copies.back().end(), vector.begin(), vector.end());
    }
  };
  std::map<std::size_t, Group> by_length{{field.dimensions, {}}};
  std::vector<float> buffer;
  for (const table::RowBlock& block : blocks) {
    BRAID_TRY(may_go_on());
    BRAID_ASSIGN(const BlockValues values, BlockValues::of(block, field));
    for (std::uint32_t row = 0; row < block.rows; ++row) {
      BRAID_ASSIGN(auto vector, values.read_vector(row, buffer));
      if (vector.empty()) continue;
      Group& group = by_length[vector.size()];
      group.values.push_back(vector.data() == buffer.data() ? group.copy(vector) : vector.data());
      group.rows.push_back(block.ordinal + row);
    }
  }
  auto& [length, group] = *std::ranges::max_element(
      by_length, {}, [](const auto& each) { return each.second.rows.size(); });
  VectorSegment out{length, std::move(group.values), std::move(group.rows)};
  out.owners.push_back(std::make_shared<decltype(Group::copies)>(std::move(group.copies)));
  if (!blocks.empty()) out.owners.push_back(blocks.front().source);
  return out;
}

}  // namespace

Result<VectorSegment> VectorSegment::of(Blocks blocks, const Field& field,
                                        const MayGoOn& may_go_on) {
  if (field.has_any_length) return accepted_vectors(blocks, field, may_go_on);
  VectorSegment out{field.dimensions};
  for (const table::RowBlock& block : blocks) {
    BRAID_TRY(may_go_on());
    BRAID_ASSIGN(const columnar::arrow::Array* const column, column_of(block, field));
    out.owners.push_back(block.source);
    for (std::uint32_t row = 0; row < block.rows; ++row) {
      const float* const vector = vector_at(column, row, field);
      if (vector == nullptr) continue;
      out.values.push_back(vector);
      out.rows.push_back(block.ordinal + row);
    }
  }
  return out;
}

Result<VectorSegment> VectorSegment::open(SegmentBytes body) {
  constexpr std::size_t kTrailerBytes = 2 * sizeof(std::uint32_t);
  const std::size_t end = body.bytes.size() - std::min(body.bytes.size(), kTrailerBytes);
  base::ByteReader trailer(body.bytes.substr(end));
  const std::size_t count = trailer.u32();
  VectorSegment out{trailer.u32()};
  base::ByteReader in(body.bytes.substr(0, end));
  const auto numbers = read_numbers<float>(in, std::min(count * out.dimensions, end));
  const auto stored_rows = read_numbers<std::uint32_t>(in, count);
  if (trailer.failed() ||
      std::ranges::adjacent_find(stored_rows, std::greater_equal{}) != stored_rows.end())
    in.fail();
  BRAID_TRY(in.finish("a vector index"));
  out.rows.assign(stored_rows.begin(), stored_rows.end());
  out.values.resize(count);
  for (std::size_t i = 0; i < count; ++i) out.values[i] = numbers.data() + (i * out.dimensions);
  out.owners.push_back(std::move(body.owner));
  return out;
}

void VectorSegment::write(env::LargeVector<char>& out) const {
  std::size_t at = out.size();
  out.resize(at + (sizeof(float) * ((rows.size() * (dimensions + 1)) + 2)));
  const auto put = [&](const auto* numbers, std::size_t count) {
    std::memcpy(&out[at], numbers, count * sizeof *numbers);
    at += count * sizeof *numbers;
  };
  for (const float* const vector : values) put(vector, dimensions);
  if (!rows.empty()) put(rows.data(), rows.size());
  const std::array trailer{static_cast<std::uint32_t>(rows.size()),
                           static_cast<std::uint32_t>(dimensions)};
  put(trailer.data(), trailer.size());
}

const float* VectorSegment::find(std::uint32_t row) const {
  const auto at = static_cast<std::size_t>(std::ranges::lower_bound(rows, row) - rows.begin());
  return at < rows.size() && rows[at] == row ? values[at] : nullptr;
}

}  // namespace braid::search
