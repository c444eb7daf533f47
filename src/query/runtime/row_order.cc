// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/row_order.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "base/env/crew.h"
#include "query/datum/text.h"
#include "query/runtime/parallel/thread_grant.h"

namespace braid::runtime {
namespace {

/// Rows with different prefixes are ordered as these, so most comparisons read no column.
struct [[gnu::packed, gnu::aligned(4)]] SortEntry {
  std::int64_t prefix = 0;
  std::uint32_t row = 0;
};

std::int64_t prefix_of_real(std::int64_t bits) {
  if (std::isnan(std::bit_cast<double>(bits))) return INT64_MAX;
  return bits < 0 ? INT64_MIN - bits : bits;
}

std::int64_t prefix_of_text(std::string_view text) {
  return static_cast<std::int64_t>(datum::order_prefix(text)) ^ INT64_MIN;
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

/// Entries that tie in all keys before `key`, and in the first `offset` bytes of that one. Their
/// rows ascend.
struct UnsortedRange {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::size_t key = 0;
  std::size_t offset = 0;
  /// What the prefixes of the entries tell about the key.
  enum class Prefixes : std::uint8_t {
    unset,
    whole,
    /// kPrefixTextBytes from `offset`, and in the lowest byte how many there are, or 8 for more.
    text,
    /// Negative before some value, 0 for its equivalents, and positive after it.
    sides,
  };
  Prefixes prefixes = Prefixes::unset;
};
constexpr std::size_t kPrefixTextBytes = 7;

/// A stable radix sort from the most significant digit. Values that have no prefix, such as lists,
/// are partitioned as in quicksort. Threads may work on different ranges at the same time.
class RadixSort {
 public:
  using Ranges = std::vector<UnsortedRange>;

  RadixSort(std::span<const algebra::Sort::Key> keys, const RowBuffer& values, std::uint64_t wanted,
            const datum::Budget& budget)
      : keys_(keys),
        wanted_(std::min<std::uint64_t>(wanted, values.size())),
        budget_(budget),
        entries_(values.size()),
        scratch_(values.size()) {
    for (Slot i = 0; i < keys.size(); ++i) columns_.push_back(&values.column(i));
    for (std::uint32_t row = 0; row < entries_.size(); ++row) entries_[row].row = row;
  }

  /// Returns the unsorted parts, which have at most `size_max` entries. It stops early if the
  /// statement must end, so the caller polls the budget afterwards.
  Ranges split(const UnsortedRange& whole, std::size_t size_max) {
    Ranges rest;
    for (Task task{{whole}}; !task.open.empty() && !task.must_end;) {
      UnsortedRange range = task.open.back();
      task.open.pop_back();
      if (range.end - range.begin <= size_max) {
        rest.push_back(range);
        continue;
      }
      if (range.prefixes == Prefixes::unset) set_prefixes(range, task);
      distribute(range, task.open);
      count_work(range.end - range.begin, task);
    }
    return rest;
  }

  Selection rows() {
    scratch_ = std::vector<SortEntry>();
    Selection out(wanted_);
    for (std::size_t i = 0; i < out.size(); ++i) out[i] = entries_[i].row;
    return out;
  }

 private:
  using Prefixes = UnsortedRange::Prefixes;
  struct Task {
    Ranges open;
    std::uint64_t work = 0;
    bool must_end = false;
    std::uint64_t pivots = 0;
  };

  void count_work(std::uint64_t work, Task& task) const {
    constexpr std::uint64_t kWorkBetweenPolls = 16'384;
    task.work += work;
    if (task.work < kWorkBetweenPolls) return;
    task.work = 0;
    task.must_end = !budget_.poll();
  }

  std::span<SortEntry> entries_of(const UnsortedRange& range) {
    return std::span(entries_).subspan(range.begin, range.end - range.begin);
  }

  /// False if some value is not a string.
  bool set_text_prefixes(UnsortedRange& range, Task& task) {
    const std::span<const Datum> values = columns_[range.key]->datums();
    const std::span<SortEntry> entries = entries_of(range);
    if (!values[entries[0].row].is(Type::string)) return false;
    // The bytes that all have in common are skipped.
    std::string_view common = values[entries[0].row].text().substr(range.offset);
    for (const SortEntry& entry : entries) {
      if (!values[entry.row].is(Type::string) || task.must_end) return false;
      if (common.empty()) break;
      const std::string_view text = values[entry.row].text().substr(range.offset, common.size());
      count_work(text.size() / sizeof(Datum), task);
      if (!datum::same_text(text, common))
        common = {common.begin(), std::ranges::mismatch(common, text).in1};
    }
    range.offset += common.size();
    const std::int64_t flip = keys_[range.key].descending ? -1 : 0;
    for (SortEntry& entry : entries) {
      if (!values[entry.row].is(Type::string)) return false;
      const std::string_view text = values[entry.row].text().substr(range.offset);
      const auto size = static_cast<std::int64_t>(std::min(text.size(), kPrefixTextBytes + 1));
      entry.prefix = ((prefix_of_text(text) & ~std::int64_t{0xFF}) | size) ^ flip;
    }
    return true;
  }

  void set_prefixes(UnsortedRange& range, Task& task) {
    const algebra::Sort::Key& key = keys_[range.key];
    const Column& values = *columns_[range.key];
    const std::span<SortEntry> entries = entries_of(range);
    const auto is_null = [&](const SortEntry& entry) { return values.is_null(entry.row); };
    range.prefixes = Prefixes::sides;
    if (!values.is_packed() && set_text_prefixes(range, task)) {
      range.prefixes = Prefixes::text;
    } else if (std::ranges::any_of(entries, is_null)) {
      const int side = key.nulls_first ? 1 : -1;
      for (SortEntry& entry : entries) entry.prefix = is_null(entry) ? 0 : side;
    } else if (values.is_packed()) {
      range.prefixes = Prefixes::whole;
      for (SortEntry& entry : entries) {
        const std::int64_t bits = values.bits()[entry.row];
        entry.prefix = (values.packed_type() == Type::real ? prefix_of_real(bits) : bits) ^
                       (key.descending ? -1 : 0);
      }
    } else {
      const std::uint64_t scattered = ++task.pivots * 0x9E3779B97F4A7C15U >> 32U;
      const Datum& pivot = values.datums()[entries[scattered % entries.size()].row];
      for (SortEntry& entry : entries) {
        if (task.must_end) return;
        const std::weak_ordering ordering = datum::order(values.datums()[entry.row], pivot);
        entry.prefix = std::is_eq(ordering) ? 0 : std::is_lt(ordering) == key.descending ? 1 : -1;
        count_work(pivot.total_bytes() / sizeof(Datum), task);
      }
    }
  }

  /// For entries that have the same prefix.
  void add_ties(UnsortedRange range, Ranges& open) const {
    if (range.end - range.begin < 2 || range.begin >= wanted_) return;
    const std::int64_t prefix = entries_[range.begin].prefix;
    if (range.prefixes == Prefixes::text &&
        static_cast<std::uint8_t>(keys_[range.key].descending ? ~prefix : prefix) >
            kPrefixTextBytes) {
      open.push_back({range.begin, range.end, range.key, range.offset + kPrefixTextBytes});
    } else if (range.prefixes == Prefixes::sides && prefix != 0) {
      open.push_back({range.begin, range.end, range.key});
    } else if (range.key + 1 < keys_.size()) {
      open.push_back({range.begin, range.end, range.key + 1});
    }
  }

  void insertion_sort(UnsortedRange range, Ranges& open) {
    const std::span<SortEntry> entries = entries_of(range);
    for (std::size_t next = 1; next < entries.size(); ++next) {
      const SortEntry entry = entries[next];
      std::size_t at = next;
      for (; at > 0 && entry.prefix < entries[at - 1].prefix; --at) entries[at] = entries[at - 1];
      entries[at] = entry;
    }
    for (const std::size_t end = range.end; range.begin < end; range.begin = range.end) {
      range.end = range.begin + 1;
      while (range.end < end && entries_[range.end].prefix == entries_[range.begin].prefix)
        ++range.end;
      add_ties(range, open);
    }
  }

  /// Orders the entries by the 8 highest bits in which their prefixes differ.
  void distribute(UnsortedRange range, Ranges& open) {
    constexpr std::size_t kInsertionSortMax = 24;
    const std::span<SortEntry> entries = entries_of(range);
    if (entries.size() <= kInsertionSortMax) return insertion_sort(range, open);
    std::int64_t low = INT64_MAX;
    std::int64_t high = INT64_MIN;
    for (const SortEntry& entry : entries) {
      const std::int64_t prefix = entry.prefix;
      low = std::min(low, prefix);
      high = std::max(high, prefix);
    }
    if (low == high) return add_ties(range, open);
    const auto distance = [low](std::int64_t prefix) {
      return static_cast<std::uint64_t>(prefix) - static_cast<std::uint64_t>(low);
    };
    const auto shift = std::bit_width(distance(high) >> 8U);
    std::array<std::uint32_t, 256> places{};
    for (const SortEntry& entry : entries) ++places[distance(entry.prefix) >> shift];
    const std::size_t begin = range.begin;
    for (std::uint32_t& place : std::span(places).first((distance(high) >> shift) + 1)) {
      range.end = range.begin + std::exchange(place, static_cast<std::uint32_t>(range.begin));
      if (range.end - range.begin > 1 && range.begin < wanted_) open.push_back(range);
      range.begin = range.end;
    }
    for (const SortEntry& entry : entries)
      scratch_[places[distance(entry.prefix) >> shift]++] = entry;
    std::copy_n(&scratch_[begin], entries.size(), entries.data());
  }

  const std::span<const algebra::Sort::Key> keys_;
  const std::size_t wanted_;
  const datum::Budget& budget_;
  std::vector<const Column*> columns_;
  std::vector<SortEntry> entries_;
  std::vector<SortEntry> scratch_;
};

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
  RadixSort sort(keys, values, wanted, context.budget);
  const ThreadGrant grant(
      context, std::min<std::uint64_t>(values.size(), wanted) / (8 * context.batch_rows()));
  const std::size_t threads = grant.count() + 1;
  const RadixSort::Ranges parts =
      sort.split({0, values.size()}, threads == 1 ? 0 : values.size() / (2 * threads));
  if (!parts.empty()) {
    env::Crew(*context.request.workers, threads).run(parts.size(), [&](std::size_t part) {
      if (context.budget.poll()) sort.split(parts[part], 0);
    });
  }
  BRAID_TRY(context.budget.poll());
  return sort.rows();
}

}  // namespace braid::runtime
