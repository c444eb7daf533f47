// SPDX-License-Identifier: Apache-2.0
#include "storage/table/kept_keys.h"

#include <algorithm>
#include <bit>

#include "base/value/document.h"
#include "base/value/value_codec.h"
#include "storage/schema/schemaless.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

// Bit 0 stands for the labels, and bit 1 for the first property.
bool has_kept_bit(const RowChange& change, std::size_t bit) {
  const std::string& bits = change.kept.bits;
  return has_kept_keys(change) && bit / 8 < bits.size() &&
         ((static_cast<std::uint8_t>(bits[bit / 8]) >> (bit % 8)) & 1U) != 0;
}

void set_kept_bit(std::string& bits, std::size_t bit) {
  bits.resize((bit / 8) + 1);
  bits.back() = static_cast<char>(static_cast<std::uint8_t>(bits.back()) | (1U << (bit % 8)));
}

}  // namespace

void note_kept_keys(bool keeps_labels, const std::function<bool(std::string_view)>& keeps_property,
                    RowChange& change) {
  change.kept = {change.previous, {}};
  if (!keeps_labels) return;
  set_kept_bit(change.kept.bits, 0);
  const std::vector<std::string>& names = schemaless_properties(change.row).names;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (keeps_property(names[i])) set_kept_bit(change.kept.bits, i + 1);
  }
}

void note_kept_keys(const RowImage& before, RowChange& change) {
  const auto keeps_property = [&](std::string_view name) {
    const Value* const earlier = columnar::find_member(schemaless_properties(before), name);
    return earlier != nullptr &&
           columnar::same_value(*earlier,
                                *columnar::find_member(schemaless_properties(change.row), name));
  };
  note_kept_keys(columnar::same_value(before.values[schema::kLabelsProperty],
                                      change.row.values[schema::kLabelsProperty]),
                 std::cref(keeps_property), change);
}

bool has_kept_keys(const RowChange& change) {
  return change.kind == ChangeKind::update && change.kept.since == change.previous &&
         !change.kept.bits.empty();
}

bool has_kept_keys(const ChangeSet& changes) {
  return std::ranges::any_of(changes.tables, [](const TableChanges& table) {
    return std::ranges::any_of(table.rows, [](const RowChange& row) { return has_kept_keys(row); });
  });
}

bool keeps_label_keys(const RowChange& change) { return has_kept_bit(change, 0); }

bool keeps_property_key(const RowChange& change, std::size_t position) {
  return has_kept_bit(change, position + 1);
}

void forget_kept_keys(ChangeSet& changes) {
  for (TableChanges& table : changes.tables) {
    for (RowChange& change : table.rows) change.kept = {};
  }
}

void forget_few_kept_keys(ChangeSet& changes) {
  constexpr int kKeptKeysMin = 16;
  int kept = 0;
  for (const TableChanges& table : changes.tables) {
    for (const RowChange& change : table.rows) {
      for (const char byte : change.kept.bits)
        kept += std::popcount(static_cast<std::uint8_t>(byte));
      if (kept >= kKeptKeysMin) return;
    }
  }
  if (kept > 0) forget_kept_keys(changes);
}

}  // namespace braid::table
