// SPDX-License-Identifier: Apache-2.0
#include "txn/load/moved_rows.h"

#include <algorithm>
#include <charconv>
#include <string>

#include "txn/load/supplied_values.h"

namespace braid::write {
namespace {

constexpr std::size_t kMovedSampleRows = 1'024;

/// Reads 7, P-007 and Player:7 as 7.
std::optional<std::uint64_t> counter_in(std::string_view id) {
  constexpr std::size_t kPrefixBytesMax = 3;
  id.remove_prefix(id.rfind(':') + 1);
  const std::size_t first = id.find_first_of("0123456789");
  if (first > kPrefixBytesMax) return std::nullopt;
  std::uint64_t number = 0;
  const auto [end, failure] = std::from_chars(id.begin() + first, id.end(), number);
  return failure == std::errc() && end == id.end() ? std::optional(number) : std::nullopt;
}

/// Different numbers get different ranks.
std::uint64_t sample_rank(std::uint64_t number) { return number * 0x9E37'79B9'7F4A'7C15U; }

std::size_t count_shared(const std::vector<std::uint64_t>& one,
                         const std::vector<std::uint64_t>& sorted) {
  return static_cast<std::size_t>(std::ranges::count_if(
      one, [&](std::uint64_t cell) { return std::ranges::binary_search(sorted, cell); }));
}

}  // namespace

MovedRows::Cells MovedRows::cells_of(const RowFields& row, std::uint64_t number) {
  Cells cells;
  std::uint64_t whole = 0;
  const auto add = [&](const std::string& name, const Value& value) {
    if (counter_in(key_text_of(&value)) == number) return;
    whole += cells.all.emplace_back(hash_of_cell(name, value));
    if (value.is<std::string>()) cells.witnesses.push_back(cells.all.back());
  };
  row.for_each_value(add);
  if (std::string ends = row.endpoints(); !ends.empty()) add({}, Value(std::move(ends)));
  if (cells.witnesses != std::vector{whole}) cells.whole = cells.witnesses.emplace_back(whole);
  std::ranges::sort(cells.all);
  return cells;
}

void MovedRows::add_earlier(std::string_view id, const RowFields& row) {
  const auto number = counter_in(id);
  if (!number) return;
  const std::uint64_t rank = sample_rank(*number);
  if (sample_.size() == kMovedSampleRows) {
    if (rank > sample_.rbegin()->first) return;
    sample_.erase(std::prev(sample_.end()));
  }
  sample_[rank] = {*number, cells_of(row, *number)};
}

void MovedRows::add_later(std::string_view id, const RowFields& row) {
  const auto number = sample_.empty() ? std::nullopt : counter_in(id);
  if (!number) return;
  if (witnesses_.empty()) {
    for (const auto& [rank, sampled] : sample_) {
      for (const std::uint64_t hash : sampled.cells.witnesses) witnesses_[hash].row = &sampled;
    }
  }
  const Cells cells = cells_of(row, *number);
  if (const auto own = sample_.find(sample_rank(*number)); own != sample_.end())
    own->second.own_agreement = count_shared(own->second.cells.all, cells.all);
  // Most witnesses of a wide row lead to the same earlier row.
  std::map<const Sampled*, std::size_t> agreements;
  for (const std::uint64_t hash : cells.witnesses) {
    const auto found = witnesses_.find(hash);
    if (found == witnesses_.end()) continue;
    Witness& witness = found->second;
    ++witness.later_count;
    witness.number = *number;
    const auto [known, is_new] = agreements.try_emplace(witness.row);
    if (is_new) known->second = count_shared(witness.row->cells.all, cells.all);
    witness.agreement = known->second;
  }
}

bool MovedRows::has_candidates() const {
  return std::ranges::any_of(witnesses_,
                             [](const auto& each) { return each.second.suggests_move(); });
}

void MovedRows::recount(std::string_view id, const RowFields& row) {
  const auto number = witnesses_.empty() ? std::nullopt : counter_in(id);
  if (!number) return;
  for (const std::uint64_t neighbour : {*number - 1, *number + 1}) {
    if (sample_.contains(sample_rank(neighbour))) with_neighbour_.insert(neighbour);
  }
  for (const std::uint64_t hash : cells_of(row, *number).witnesses) {
    if (const auto found = witnesses_.find(hash); found != witnesses_.end())
      ++found->second.earlier_count;
  }
}

std::optional<std::pair<std::uint64_t, std::uint64_t>> MovedRows::example() const {
  if (2 * with_neighbour_.size() <= sample_.size()) return std::nullopt;  // the key is no counter
  std::map<std::uint64_t, std::uint64_t> moves;
  bool has_text = false;
  for (const auto& [hash, witness] : witnesses_) {
    if (!witness.suggests_move() || witness.earlier_count != 1) continue;
    moves[witness.row->number] = std::max(moves[witness.row->number], witness.number);
    has_text = has_text || hash != witness.row->cells.whole;
  }
  // A row that is divided in two looks moved, but a renumbering moves many.
  if (moves.size() < 3 || 10 * moves.size() < sample_.size()) return std::nullopt;
  // Revised figures also meet by chance, but not in most rows.
  if (!has_text && 2 * moves.size() <= sample_.size()) return std::nullopt;
  return *moves.begin();
}

}  // namespace braid::write
