// SPDX-License-Identifier: Apache-2.0
#include "storage/table/built_table.h"

#include <algorithm>
#include <utility>

#include "base/util/assert.h"
#include "base/util/text_order.h"
#include "storage/table/change_builder.h"

namespace braid::table {

void keep_first(std::optional<Failure>& first, Failure failure) {
  if (!first || failure.turn < first->turn) first = std::move(failure);
}

void BuiltTable::begin() {
  rows_.type = type_;
  rows_.changes.resize(size_);
  rows_.ordinals.resize(size_);
  origins_.resize(size_);
}

void BuiltTable::put(std::size_t place, std::size_t index, std::size_t ordinal, bool is_unchanged) {
  rows_.ordinals[place] = ordinal;
  origins_[place] = {index, is_unchanged ? State::unchanged : State::changed};
}

void BuiltTable::sort() {
  const bool is_refused = std::any_of(origins_.begin(), origins_.end(), [](const Origin& origin) {
    return origin.state == State::refused;
  });
  if (is_refused || !is_sorted()) {
    std::vector<std::size_t> order = base::order_of_texts(
        size_, [&](std::size_t place) { return std::string_view(id_at(place)); });
    find_twice(order);
    if (is_refused || failure_) return;
    move_to(std::move(order));
  }
  take_out_unchanged();
  std::vector<Origin>().swap(origins_);
}

// As rows are whose ids were drawn for them, and files that somebody exported.
bool BuiltTable::is_sorted() const {
  return std::adjacent_find(rows_.changes.begin(), rows_.changes.end(),
                            [](const RowChange& left, const RowChange& right) {
                              return left.row.id >= right.row.id;
                            }) == rows_.changes.end();
}

// Of rows of one id, the second in the order of the client is one too many.
void BuiltTable::find_twice(const std::vector<std::size_t>& order) {
  const std::string* last = nullptr;
  for (const std::size_t place : order) {
    if (origins_[place].state == State::refused) continue;
    const std::string& id = id_at(place);
    if (last != nullptr && id == *last) {
      keep_first(failure_, {{is_edge_, origins_[place].index},
                            occurs_twice(*type_, id, rows_.ordinals[place])});
    }
    last = &id;
  }
}

// Each row once, along the cycles of the permutation: another room would take as much again.
void BuiltTable::move_to(std::vector<std::size_t> order) {
  for (std::size_t begin = 0; begin < order.size(); ++begin) {
    if (order[begin] == begin) continue;
    RowChange change = std::move(rows_.changes[begin]);
    const std::size_t ordinal = rows_.ordinals[begin];
    const Origin origin = origins_[begin];
    std::size_t to = begin;
    for (std::size_t from = order[to]; from != begin; from = order[to]) {
      rows_.changes[to] = std::move(rows_.changes[from]);
      rows_.ordinals[to] = rows_.ordinals[from];
      origins_[to] = origins_[from];
      order[to] = to;
      to = from;
    }
    rows_.changes[to] = std::move(change);
    rows_.ordinals[to] = ordinal;
    origins_[to] = origin;
    order[to] = to;
  }
}

void BuiltTable::take_out_unchanged() {
  std::size_t kept = 0;
  for (std::size_t place = 0; place < size_; ++place) {
    if (origins_[place].state == State::unchanged) {
      unchanged_.push_back(std::move(rows_.changes[place].row.id));
      continue;
    }
    if (kept != place) {
      rows_.changes[kept] = std::move(rows_.changes[place]);
      rows_.ordinals[kept] = rows_.ordinals[place];
    }
    ++kept;
  }
  rows_.changes.resize(kept);
  rows_.ordinals.resize(kept);
}

Status BuiltTable::remove_others(const Image& image, RowHash& hash, RowCounts& counts,
                                 const std::function<bool(const RowImage&)>& is_replaced) {
  PendingRows::Table all;
  all.type = type_;
  std::size_t next = 0;
  const auto take_until = [&](std::string_view id) {
    for (; next < rows_.changes.size() && rows_.changes[next].row.id < id; ++next) {
      all.changes.push_back(std::move(rows_.changes[next]));
      all.ordinals.push_back(rows_.ordinals[next]);
    }
  };
  const auto remove = [&](const StoredRow& stored) -> Status {
    const std::string& id = stored.row.id;
    take_until(id);
    const bool stays = (next < rows_.changes.size() && rows_.changes[next].row.id == id) ||
                       std::binary_search(unchanged_.begin(), unchanged_.end(), id);
    if (stays || !is_replaced(stored.row)) return Unit{};
    hash.replace(*type_, is_edge_, &stored.row, nullptr);
    (is_edge_ ? counts.edges_deleted : counts.nodes_deleted) += 1;
    RowImage gone{id, stored.row.src, stored.row.dst, {}};
    gone.values.resize(type_->properties.size());
    all.changes.push_back({ChangeKind::remove, stored.stamp, std::move(gone)});
    all.ordinals.push_back(kNoOrdinal);
    all.removes = true;
    return Unit{};
  };
  BRAID_TRY(image.scan(type_->id, remove));
  for (; next < rows_.changes.size(); ++next) {
    all.changes.push_back(std::move(rows_.changes[next]));
    all.ordinals.push_back(rows_.ordinals[next]);
  }
  rows_ = std::move(all);
  return Unit{};
}

}  // namespace braid::table
