// SPDX-License-Identifier: Apache-2.0
#include "storage/table/vector_stamps.h"

#include <algorithm>
#include <bit>
#include <charconv>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/named_constraints.h"

namespace braid::table {
namespace {

std::uint64_t hash_of_pair(std::string_view text, const Value& vector) {
  base::ByteWriter numbers;
  // JSON does not always keep the sign of a zero.
  for (const float each : floats_in(vector)) numbers.u32(std::bit_cast<std::uint32_t>(each + 0.0F));
  return base::xxh3_128(text, base::xxh3_128(numbers.view()).low).low;
}

}  // namespace

std::string stamp_of(const schema::NodeType& type, const RowImage& row) {
  std::string lines;
  for (const schema::Embed* const embed : embeds_of(type, row)) {
    const std::string* const text = embeddable_text(value_of_member(row.values, embed->text()));
    const Value& vector = value_of_member(row.values, embed->vector());
    if (text == nullptr || vector.is_null()) continue;
    lines += fmt::format("{}{:016x}:{}", lines.empty() ? "" : "\n", hash_of_pair(*text, vector),
                         embed->model);
  }
  return lines;
}

void VectorStamps::add(std::string_view lines) {
  constexpr std::size_t kModelsMax = 256;
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
    const std::size_t colon = line.find(':');
    std::uint64_t hash = 0;
    if (colon == std::string_view::npos ||
        std::from_chars(line.begin(), &line[colon], hash, 16).ptr != &line[colon])
      continue;
    const std::string model(line.substr(colon + 1));
    if (model.find('\0') != std::string::npos ||
        (by_model_.size() == kModelsMax && !by_model_.contains(model)))
      continue;
    Hashes& hashes = by_model_[model];
    hashes.all.push_back(hash);
    hashes.is_sorted = false;
  }
}

std::optional<std::string> VectorStamps::model_of(std::string_view text, const Value& vector) {
  if (by_model_.empty()) return std::nullopt;
  const std::uint64_t hash = hash_of_pair(text, vector);
  for (auto& [model, hashes] : by_model_) {
    if (!hashes.is_sorted) std::ranges::sort(hashes.all);
    hashes.is_sorted = true;
    if (std::ranges::binary_search(hashes.all, hash)) return model;
  }
  return std::nullopt;
}

}  // namespace braid::table
