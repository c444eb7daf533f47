// SPDX-License-Identifier: Apache-2.0
#include "exec/output.h"

#include <algorithm>
#include <limits>
#include <numeric>
#include <utility>

#include <fmt/format.h>

#include "exec/operators.h"
#include "plan/expressions.h"

namespace braid::exec {
namespace {

std::uint64_t bytes_of_all(const std::vector<Value>& values) {
  std::uint64_t bytes = 0;
  for (const Value& value : values) bytes += bytes_of(value);
  return bytes;
}

}  // namespace

Result<std::optional<std::uint64_t>> Output::count_of(
    const std::optional<ir::Expression>& expression, std::string_view name) {
  if (!expression) return std::optional<std::uint64_t>();
  BRAID_ASSIGN(const Value value, run_.evaluator().single(*expression));
  if (value.is_null()) return std::optional<std::uint64_t>();
  if (const auto* natural = value.as<std::uint64_t>()) return std::optional(*natural);
  if (const auto* narrow = value.as<std::uint32_t>()) return std::optional<std::uint64_t>(*narrow);
  const auto* wide = value.as<std::int64_t>();
  const auto* small = value.as<std::int32_t>();
  const std::int64_t number = wide != nullptr ? *wide : *small;
  if (number >= 0) return std::optional(static_cast<std::uint64_t>(number));
  Error error(ErrorCode::bad_request, fmt::format("{} is {}; it cannot be negative", name, number));
  return expression->span.length == 0 ? error : error.at(expression->span);
}

Status Output::begin() {
  BRAID_ASSIGN(const auto offset, count_of(run_.query().offset, "offset"));
  offset_ = offset.value_or(0);
  BRAID_ASSIGN(limit_, count_of(run_.query().limit, "limit"));
  if (run_.query().order.empty()) return Unit{};
  for (const ir::Variable& variable : run_.query().variables) {
    BRAID_ASSIGN(tables_.emplace_back(), run_.reader().table(variable.table));
  }
  return Unit{};
}

std::uint64_t Output::wanted() const {
  constexpr std::uint64_t kMax = std::numeric_limits<std::uint64_t>::max();
  if (!limit_ || *limit_ > kMax - offset_) return kMax;
  return offset_ + *limit_;
}

bool Output::wants_more() const {
  return limit_ != 0U && (!run_.query().order.empty() || rows_.size() < wanted());
}

Result<bool> Output::is_new(const Results& results, std::size_t row) {
  std::string key;
  for (const Vector& output : results.outputs) append_group_key(key, output, row);
  const std::uint64_t bytes = key.size() + 64;
  if (!seen_.insert(std::move(key)).second) return false;
  held_bytes_ += bytes;
  BRAID_TRY(run_.hold(bytes));
  return true;
}

void Output::add_ties(Row& row, const Batch& batch, std::size_t match) const {
  const ir::ReadQuery& query = run_.query();
  if (query.order.empty()) return;
  if (query.grouped) {
    for (std::size_t k = 0; k < query.keys.size(); ++k) {
      const Vector& key = batch.results->keys[k];
      if (key.form() != Form::row) row.order.push_back(value_at(key, match, query.keys[k].type));
    }
  } else if (!query.distinct) {
    for (std::size_t variable = 0; variable < query.variables.size(); ++variable) {
      const std::vector<RowNumber>& rows = batch.rows[variable];
      row.numbers.push_back(rows.empty() ? kNoRow : rows[match]);
    }
  }
}

Batch Output::needed(Batch batch) const {
  const ir::ReadQuery& query = run_.query();
  const bool can_fail = std::any_of(query.columns.begin(), query.columns.end(),
                                    [](const auto& each) { return plan::can_fail(each.value); });
  if (can_fail || query.distinct || !query.order.empty()) return batch;
  std::uint64_t most = wanted();
  const std::uint64_t rows_max = run_.options().limits.rows;
  // With one more than may be answered, check_rows() fails.
  if (rows_max != 0 && rows_max < most - std::min(offset_, most)) most = offset_ + rows_max + 1;
  const std::uint64_t missing = most - std::min<std::uint64_t>(rows_.size(), most);
  if (batch.size <= missing) return batch;
  std::vector<std::uint32_t> places(missing);
  std::iota(places.begin(), places.end(), 0U);
  return batch.select(places);
}

// Of rows that cannot be in the answer no cell is made.
Status Output::push(Batch batch) {
  const ir::ReadQuery& query = run_.query();
  batch = needed(std::move(batch));
  if (batch.size == 0) return Unit{};
  Work work(run_);
  auto results = std::make_shared<Results>(batch.results == nullptr ? Results() : *batch.results);
  results->outputs.reserve(query.columns.size());
  for (const ir::Column& column : query.columns) {
    BRAID_ASSIGN(results->outputs.emplace_back(), run_.evaluator().evaluate(column.value, batch));
  }
  batch.results = results;
  std::vector<std::vector<Value>> order;
  for (const ir::Order& by : query.order) {
    BRAID_ASSIGN(const Vector values, run_.evaluator().evaluate(by.value, batch));
    BRAID_ASSIGN(order.emplace_back(), run_.evaluator().values(values, by.value, batch.size, work));
  }
  std::vector<std::uint32_t> places;
  std::vector<Row> rows;
  if (query.order.empty() && !query.distinct) {
    places.reserve(batch.size);
    rows.reserve(batch.size);
  }
  for (std::uint32_t i = 0; i < batch.size; ++i) {
    if (query.order.empty() && rows_.size() + rows.size() >= wanted()) break;
    Row row;
    for (auto& by : order) row.order.push_back(std::move(by[i]));
    add_ties(row, batch, i);
    if (last_ && compare(*last_, row) < 0) continue;
    if (query.distinct) {
      BRAID_ASSIGN(const bool is_first, is_new(*results, i));
      if (!is_first) continue;
    }
    places.push_back(i);
    row.cells.reserve(query.columns.size());
    rows.push_back(std::move(row));
    BRAID_TRY(check_rows(rows_.size() + rows.size()));
  }
  if (places.empty()) return Unit{};
  for (std::size_t c = 0; c < query.columns.size(); ++c) {
    Vector& column = results->outputs[c];
    if (places.size() < batch.size) column = column.gather(places);
    BRAID_ASSIGN(std::vector<Value> cells,
                 run_.evaluator().values(column, query.columns[c].value, places.size(), work));
    for (std::size_t i = 0; i < rows.size(); ++i) rows[i].cells.push_back(std::move(cells[i]));
  }
  work.release();
  for (Row& row : rows) BRAID_TRY(add(std::move(row)));
  return Unit{};
}

Status Output::add(Row row) {
  row.bytes = bytes_of_all(row.cells) + bytes_of_all(row.order) + sizeof(Row) +
              row.numbers.size() * sizeof(RowNumber);
  held_bytes_ += row.bytes;
  BRAID_TRY(run_.hold(row.bytes));
  rows_.push_back(std::move(row));
  const bool has_slack = rows_.size() < 2 * run_.options().batch_rows;
  if (!run_.query().order.empty() && !has_slack && wanted() < rows_.size() / 2) prune();
  return Unit{};
}

Status Output::check_rows(std::uint64_t rows) const {
  const std::uint64_t rows_max = run_.options().limits.rows;
  const std::uint64_t answered = rows - std::min(offset_, rows);
  if (rows_max == 0 || answered <= rows_max || limit_.value_or(Batch::kCountMax) <= rows_max) {
    return Unit{};
  }
  return Error(ErrorCode::resource_limit, "the answer has more rows than it may; add a limit")
      .with("resource", "query_rows")
      .with("limit", rows_max);
}

std::weak_ordering Output::compare(const Row& a, const Row& b) const {
  const std::vector<ir::Order>& orders = run_.query().order;
  for (std::size_t i = 0; i < a.order.size(); ++i) {
    const std::weak_ordering ordering = total_order(a.order[i], b.order[i]);
    if (ordering == 0) continue;
    return i < orders.size() && orders[i].descending ? 0 <=> ordering : ordering;
  }
  for (std::size_t i = 0; i < a.numbers.size(); ++i) {
    if (a.numbers[i] == b.numbers[i]) continue;
    if (a.numbers[i] == kNoRow) return std::weak_ordering::less;
    if (b.numbers[i] == kNoRow) return std::weak_ordering::greater;
    return tables_[i]->id(a.numbers[i]) <=> tables_[i]->id(b.numbers[i]);
  }
  return std::weak_ordering::equivalent;
}

bool Output::comes_before(const Row& a, const Row& b) const {
  const std::weak_ordering ordering = compare(a, b);
  if (ordering != 0) return ordering < 0;
  // Groups and distinct rows have nothing else that tells them apart.
  for (std::size_t i = 0; a.numbers.empty() && i < a.cells.size(); ++i) {
    const std::weak_ordering cells = total_order(a.cells[i], b.cells[i]);
    if (cells != 0) return cells < 0;
  }
  return false;
}

void Output::prune() {
  if (rows_.size() <= wanted()) return;
  const auto before = [this](const Row& a, const Row& b) { return comes_before(a, b); };
  const auto end = rows_.begin() + static_cast<std::ptrdiff_t>(wanted());
  if (end != rows_.begin()) std::nth_element(rows_.begin(), end - 1, rows_.end(), before);
  for (auto row = end; row != rows_.end(); ++row) {
    held_bytes_ -= row->bytes;
    run_.release(row->bytes);
  }
  rows_.erase(end, rows_.end());
  if (!rows_.empty()) last_ = Row{{}, rows_.back().order, rows_.back().numbers, 0};
}

Result<std::vector<std::vector<Value>>> Output::finish() {
  const std::uint64_t end = std::min<std::uint64_t>(wanted(), rows_.size());
  std::vector<std::vector<Value>> out;
  out.reserve(end - std::min(offset_, end));
  if (!run_.query().order.empty()) {
    BRAID_TRY(take_in_order(end, out));
    return out;
  }
  for (std::uint64_t i = offset_; i < end; ++i) out.push_back(std::move(rows_[i].cells));
  return out;
}

// Sorted in pieces that are merged then, because std::sort() cannot be ended when time is over.
Status Output::take_in_order(std::uint64_t end, std::vector<std::vector<Value>>& out) {
  struct Piece {
    std::size_t next;
    std::size_t end;
  };
  const std::size_t piece_rows = run_.options().batch_rows;
  std::vector<Piece> pieces;
  for (std::size_t begin = 0; begin < rows_.size(); begin += piece_rows) {
    BRAID_TRY(run_.check_time());
    pieces.push_back({begin, std::min(begin + piece_rows, rows_.size())});
    const auto first = rows_.begin() + static_cast<std::ptrdiff_t>(begin);
    std::sort(first, rows_.begin() + static_cast<std::ptrdiff_t>(pieces.back().end),
              [this](const Row& a, const Row& b) { return comes_before(a, b); });
  }
  const auto comes_later = [this](const Piece& a, const Piece& b) {
    return comes_before(rows_[b.next], rows_[a.next]);
  };
  std::make_heap(pieces.begin(), pieces.end(), comes_later);
  for (std::uint64_t i = 0; i < end; ++i) {
    if (i % piece_rows == 0) BRAID_TRY(run_.check_time());
    std::pop_heap(pieces.begin(), pieces.end(), comes_later);
    Piece& piece = pieces.back();
    if (i >= offset_) out.push_back(std::move(rows_[piece.next].cells));
    if (++piece.next == piece.end) {
      pieces.pop_back();
    } else {
      std::push_heap(pieces.begin(), pieces.end(), comes_later);
    }
  }
  return Unit{};
}

}  // namespace braid::exec
