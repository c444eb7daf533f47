// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/row_order.h"

#include <algorithm>
#include <cmath>

#include "base/env/crew.h"
#include "query/runtime/parallel/thread_grant.h"

namespace braid::runtime {
namespace {

/// Rows with different prefixes are ordered as these, so most comparisons read no column.
struct SortEntry {
  std::int64_t prefix = 0;
  std::uint32_t row = 0;
};

std::int64_t prefix_of_real(std::int64_t bits) {
  if (std::isnan(std::bit_cast<double>(bits))) return INT64_MAX;
  return bits < 0 ? INT64_MIN - bits : bits;
}

std::int64_t prefix_of_text(std::string_view text) {
  std::uint64_t prefix = 0;
  for (std::size_t i = 0; i < sizeof prefix; ++i) {
    prefix = prefix << 8U | (i < text.size() ? static_cast<std::uint8_t>(text[i]) : 0U);
  }
  return static_cast<std::int64_t>(prefix) ^ INT64_MIN;
}

std::vector<SortEntry> sort_entries(const algebra::Sort::Key& key, const Column& values,
                                    std::size_t size) {
  const bool is_text =
      std::all_of(values.datums().begin(), values.datums().end(),
                  [](const Datum& each) { return each.is_null() || each.is(Type::string); });
  std::vector<SortEntry> entries(size);
  for (std::uint32_t row = 0; row < size; ++row) {
    if (values.is_null(row)) {
      entries[row] = {key.nulls_first ? INT64_MIN : INT64_MAX, row};
      continue;
    }
    std::int64_t prefix = 0;
    if (values.is_packed()) {
      prefix = values.bits()[row * values.stride()];
      if (values.packed_type() == Type::real) prefix = prefix_of_real(prefix);
    } else if (is_text) {
      prefix = prefix_of_text(values.datums()[row * values.stride()].text());
    }
    entries[row] = {key.descending ? ~prefix : prefix, row};
  }
  return entries;
}

}  // namespace

std::weak_ordering order_by(const algebra::Sort::Key& key, const Column& left, std::size_t left_row,
                            const Column& right, std::size_t right_row) {
  const bool is_left_null = left.is_null(left_row);
  const bool is_right_null = right.is_null(right_row);
  if (is_left_null || is_right_null) {
    return key.nulls_first ? is_right_null <=> is_left_null : is_left_null <=> is_right_null;
  }
  left_row *= left.stride();
  right_row *= right.stride();
  std::weak_ordering ordering = std::weak_ordering::equivalent;
  if (left.packed_type() != right.packed_type() || left.packed_type() == Type::real) {
    ordering = datum::order(left[left_row], right[right_row]);
  } else if (left.is_packed()) {
    ordering = left.bits()[left_row] <=> right.bits()[right_row];
  } else {
    ordering = datum::order(left.datums()[left_row], right.datums()[right_row]);
  }
  return key.descending ? 0 <=> ordering : ordering;
}

Selection candidates_for_first(const algebra::Sort::Key& key, const Column& values,
                               std::size_t size, std::size_t wanted) {
  std::vector<SortEntry> entries = sort_entries(key, values, size);
  SortEntry* const last = &entries[wanted - 1];
  std::nth_element(
      entries.data(), last, entries.data() + size,
      [](const SortEntry& left, const SortEntry& right) { return left.prefix < right.prefix; });
  Selection rows;
  for (const SortEntry& entry : entries) {
    if (entry.prefix <= last->prefix) rows.push_back(entry.row);
  }
  std::sort(rows.begin(), rows.end());
  return rows;
}

Result<Selection> sorted_rows(std::span<const algebra::Sort::Key> keys, const RowBuffer& values,
                              std::uint64_t wanted, Context& context) {
  if (values.size() < 2 || keys.empty())
    return positions(0, std::min<std::uint64_t>(values.size(), wanted));
  std::vector<const Column*> columns(keys.size());
  for (Slot i = 0; i < keys.size(); ++i) columns[i] = &values.column(i);
  const auto precedes = [&](const SortEntry& left, const SortEntry& right) {
    if (left.prefix != right.prefix) return left.prefix < right.prefix;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const std::weak_ordering ordering =
          order_by(keys[i], *columns[i], left.row, *columns[i], right.row);
      if (ordering != 0) return ordering < 0;
    }
    return left.row < right.row;
  };
  std::vector<SortEntry> entries = sort_entries(keys[0], *columns[0], values.size());
  const auto at = [&](std::size_t position) {
    return entries.data() + std::min(position, entries.size());
  };
  if (wanted < entries.size()) {
    std::nth_element(at(0), at(wanted), at(SIZE_MAX), precedes);
    entries.resize(wanted);
  }
  // Runs are sorted and then merged in pairs, so that threads can share them and poll the limits.
  const std::size_t run = 4 * context.batch_rows();
  const ThreadGrant grant(context, entries.size() / (2 * run));
  const env::Crew crew =
      grant.count() == 0 ? env::Crew() : env::Crew(*context.request.workers, grant.count() + 1);
  for (std::size_t width = run; width == run || width / 2 < entries.size(); width *= 2) {
    crew.run((entries.size() + width - 1) / width, [&](std::size_t task) {
      const std::size_t begin = task * width;
      if (!context.budget.poll()) return;
      if (width == run) return std::sort(at(begin), at(begin + width), precedes);
      std::inplace_merge(at(begin), at(begin + width / 2), at(begin + width), precedes);
    });
    BRAID_TRY(context.budget.poll());
  }
  Selection order(entries.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = entries[i].row;
  return order;
}

}  // namespace braid::runtime
