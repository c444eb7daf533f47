// SPDX-License-Identifier: Apache-2.0
#include "storage/index/census.h"

#include <algorithm>
#include <bit>
#include <set>
#include <utility>

#include "storage/index/labelled_rows.h"

namespace braid::index {
namespace {

constexpr std::size_t kCensusEntryBytes = 128;

class RowCounter {
  using RowNumber = table::RowNumber;

 public:
  RowCounter(const ShapeSource& source, TableId table, const std::string& label,
             std::optional<std::string_view> inside, RowCensus& out)
      : source_(source),
        table_(table),
        label_(label),
        inside_(inside),
        out_(out),
        rows_(*out.rows),
        reader_(source.image.schema(), table, rows_, inside),
        keeps_first_ids_(label.empty() && source.image.schema().is_schemaless()) {}

  Status count_all() {
    std::optional<LabelledRows> labelled;
    if (!label_.empty()) {
      BRAID_ASSIGN(labelled, stored_with(label_));
    }
    for (std::size_t i = 0; i < rows_.base()->fragments().size(); ++i)
      BRAID_TRY(count_fragment(i, labelled ? &*labelled : nullptr));
    for (const RowNumber row : rows_.changed()) {
      if (rows_.delta(row) != nullptr) BRAID_TRY(count(reader_, row, 1));
    }
    return Unit{};
  }

  Status count_changes(const table::NumberedRows& before, std::span<const RowNumber> changed) {
    ShapeReader earlier(source_.image.schema(), table_, before, inside_);
    for (const RowNumber row : changed) {
      if (has_live_row(before, row)) BRAID_TRY(count(earlier, row, -1));
    }
    for (const RowNumber row : changed) {
      if (has_live_row(rows_, row)) BRAID_TRY(count(reader_, row, 1));
    }
    for (const std::string& label : lost_firsts_) BRAID_TRY(find_first_id(label));
    return Unit{};
  }

 private:
  bool is_stored(RowNumber row) const { return rows_.is_live(row) && rows_.delta(row) == nullptr; }
  RowNumber end_of(std::size_t fragment) const {
    const table::FragmentRows& base = *rows_.base();
    return fragment + 1 < base.fragments().size() ? base.first_of(fragment + 1) : base.end();
  }

  Result<LabelledRows> stored_with(const std::string& label) const {
    BRAID_ASSIGN(auto bitmap, LabelledRows::bitmap_of(source_.image.whole(), *rows_.base(),
                                                      {{label}}, source_.store, source_.may_go_on));
    return LabelledRows(std::move(bitmap), rows_.base());
  }

  Status count_fragment(std::size_t fragment, const LabelledRows* labelled) {
    // So many rows are read in the time that the shapes of the others take.
    constexpr std::size_t kSingleRowsMax = 64;
    const RowNumber first = rows_.base()->first_of(fragment);
    const RowNumber end = end_of(fragment);
    const auto next = [&](RowNumber row) {
      for (;; ++row) {
        if (labelled != nullptr) row = labelled->next(row, end);
        if (row == end || is_stored(row)) return row;
      }
    };
    RowNumber row = next(first);
    for (std::size_t i = 0; i < kSingleRowsMax && row < end; ++i) row = next(row + 1);
    if (row == end || inside_) {
      for (row = next(first); row < end; row = next(row + 1)) BRAID_TRY(count(reader_, row, 1));
      return Unit{};
    }
    BRAID_ASSIGN(const RowShapes shapes, RowShapes::of(source_, *rows_.base(), fragment));
    // The number of rows of each shape, and the first of them.
    env::LargeVector<std::pair<std::uint32_t, RowNumber>> tallies(shapes.count);
    for (row = next(first); row < end; row = next(row + 1)) {
      auto& tally = tallies[shapes.of_rows[row - first]];
      if (tally.first++ == 0) tally.second = row;
    }
    for (const auto& [rows, example] : tallies) {
      if (rows > 0) BRAID_TRY(count(reader_, example, rows));
    }
    return Unit{};
  }

  /// `row` has the smallest id of those rows.
  Status count(ShapeReader& reader, RowNumber row, std::int64_t rows) {
    if (++out_.rows_read % 256 == 0) BRAID_TRY(source_.may_go_on());
    BRAID_ASSIGN(const ShapeReader::Names* const labels, reader.labels(row));
    if (!label_.empty() && !std::ranges::binary_search(*labels, label_)) return Unit{};
    const auto group = out_.groups.try_emplace(*labels).first;
    BRAID_TRY(group->second.add(reader, row, rows));
    if (group->second.count == 0) out_.groups.erase(group);  // I10
    if (!keeps_first_ids_) return Unit{};
    const std::string_view id = reader.rows().id(row);
    for (const std::string& label : *labels) {
      std::string& first = out_.first_ids.try_emplace(label, id).first->second;
      if (id > first) continue;
      first = id;
      if (rows < 0) {
        lost_firsts_.insert(label);
      } else {
        lost_firsts_.erase(label);
      }
    }
    return Unit{};
  }

  Status find_first_id(const std::string& label) {
    std::optional<std::string_view> first;
    BRAID_ASSIGN(const LabelledRows labelled, stored_with(label));
    for (std::size_t i = 0; i < rows_.base()->fragments().size(); ++i) {
      const RowNumber end = end_of(i);
      RowNumber row = labelled.next(rows_.base()->first_of(i), end);
      while (row < end && !is_stored(row)) row = labelled.next(row + 1, end);
      if (row < end && (!first || rows_.id(row) < *first)) first = rows_.id(row);
    }
    for (const RowNumber row : rows_.changed()) {
      const table::RowImage* const delta = rows_.delta(row);
      if (delta == nullptr || (first && delta->id >= *first)) continue;
      BRAID_ASSIGN(const ShapeReader::Names* const labels, reader_.labels(row));
      if (std::ranges::binary_search(*labels, label)) first = delta->id;
    }
    out_.first_ids.erase(label);
    if (first) out_.first_ids.emplace(label, *first);
    return source_.may_go_on();
  }

  const ShapeSource& source_;
  const TableId table_;
  const std::string& label_;
  const std::optional<std::string_view> inside_;
  RowCensus& out_;
  const table::NumberedRows& rows_;
  ShapeReader reader_;
  const bool keeps_first_ids_;
  /// The labels whose first row is gone.
  std::set<std::string> lost_firsts_;
};

}  // namespace

Status Population::add(ShapeReader& reader, table::RowNumber row, std::int64_t rows) {
  BRAID_ASSIGN(const ShapeReader::Properties* const own, reader.properties(row));
  count += rows;
  for (const auto& [name, shape] : *own) {
    auto property = properties.find(name);
    if (property == properties.end()) property = properties.emplace(name, Shapes()).first;
    property->second[shape] += rows;
    if (property->second[shape] == 0) property->second.erase(shape);  // I10
    if (property->second.empty()) properties.erase(property);
  }
  return Unit{};
}

void Population::add(const Population& other) {
  count += other.count;
  for (const auto& [name, shapes] : other.properties) {
    Shapes& own = properties[name];
    for (const auto& [shape, values] : shapes) own[shape] += values;
  }
}

std::size_t Population::memory_bytes() const {
  std::size_t bytes = 2 * kCensusEntryBytes;
  for (const auto& [name, shapes] : properties)
    bytes += name.size() + (kCensusEntryBytes * (2 + shapes.size()) / 2);
  return bytes;
}

std::optional<std::vector<table::RowNumber>> differing_rows(const table::NumberedRows& one,
                                                            const table::NumberedRows& other) {
  if (one.base() != other.base()) return std::nullopt;
  std::vector<table::RowNumber> rows = one.changed_since(other);
  if (one.is_comparable_to(other)) return rows;
  for (table::RowNumber word = 0; word <= one.base()->end() / 64; ++word) {
    for (auto bits = one.live_word(word) ^ other.live_word(word); bits != 0; bits &= bits - 1)
      rows.push_back((64 * word) + static_cast<table::RowNumber>(std::countr_zero(bits)));
  }
  std::ranges::sort(rows);
  rows.erase(std::ranges::unique(rows).begin(), rows.end());
  return rows;
}

Result<RowCensus::Pointer> RowCensus::of(const ShapeSource& source, TableId table,
                                         const std::string& label,
                                         table::NumberedRows::Pointer rows, const Pointer& earlier,
                                         std::optional<std::string_view> inside) {
  if (earlier != nullptr && earlier->rows == rows) return earlier;
  auto changed = earlier != nullptr ? differing_rows(*rows, *earlier->rows) : std::nullopt;
  if (changed && is_recount_cheaper(changed->size(), rows->end())) changed.reset();
  const auto out = changed ? std::make_shared<RowCensus>(*earlier) : std::make_shared<RowCensus>();
  out->rows = std::move(rows);
  out->rows_read = 0;
  RowCounter counter(source, table, label, inside, *out);
  BRAID_TRY(changed ? counter.count_changes(*earlier->rows, *changed) : counter.count_all());
  BRAID_TRY(out->rows->base()->damage());
  std::size_t bytes = 0;
  for (const auto& [labels, group] : out->groups) {
    bytes += group.memory_bytes();
    for (const std::string& name : labels) bytes += kCensusEntryBytes + (2 * name.size());
  }
  out->charge.resize(bytes);
  return Pointer(out);
}

}  // namespace braid::index
