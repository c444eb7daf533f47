// SPDX-License-Identifier: Apache-2.0
// Turns the result of a merge, and structs that hold one, into a flat list of values and back.
// Layer: merge. Threads: pure functions.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <type_traits>
#include <vector>

#include "braid/merge.h"

namespace braid::merge {

template <class T, template <class...> class Of>
constexpr bool kIsInstance = false;
template <template <class...> class Of, class... Arguments>
constexpr bool kIsInstance<Of<Arguments...>, Of> = true;

/// The stored members of a struct, in their stored order. A struct may list them itself.
template <class T>
auto stored_members(T& x) {
  using Plain = std::remove_const_t<T>;
  if constexpr (requires { Plain::members(x); }) {
    return Plain::members(x);
  } else if constexpr (std::is_same_v<Plain, TypeChange>) {
    return std::tie(x.type, x.is_edge, x.inserted, x.updated, x.deleted);
  } else if constexpr (std::is_same_v<Plain, SchemaChange>) {
    return std::tie(x.kind, x.type, x.is_edge, x.property, x.before, x.after);
  } else if constexpr (std::is_same_v<Plain, ConflictResolution>) {
    return std::tie(x.conflict, x.choice, x.value);
  } else if constexpr (std::is_same_v<Plain, MergeConflict>) {
    return std::tie(x.id, x.kind, x.type, x.is_edge, x.row, x.property, x.base, x.ours, x.theirs,
                    x.message, x.resolution, x.can_keep_both, x.ours_takes_back,
                    x.theirs_takes_back, x.subject, x.ours_deletes, x.theirs_deletes, x.can_join,
                    x.suggested_rule);
  } else if constexpr (std::is_same_v<Plain, CombinedProperty::Example>) {
    return std::tie(x.row, x.base, x.ours, x.theirs, x.result);
  } else if constexpr (std::is_same_v<Plain, CombinedProperty>) {
    return std::tie(x.type, x.is_edge, x.property, x.rule, x.rows, x.examples);
  } else if constexpr (std::is_same_v<Plain, UndoReport>) {
    auto& work = x.built_on;
    return std::tie(work.actors, work.commits, work.commit_count, work.relied, work.branches);
  } else {
    return std::tie(x.base, x.source, x.conflicts, x.unlisted_conflicts, x.combined, x.warnings,
                    x.undo);
  }
}

/// Flattens it into the cells of one row. A list or an optional value begins with its size.
template <class T>
void put_stored(const T& x, std::vector<Value>& cells) {
  if constexpr (std::is_same_v<T, Value>) {
    cells.push_back(x);
  } else if constexpr (std::is_base_of_v<std::string, T>) {
    cells.emplace_back(std::string(x));
  } else if constexpr (std::is_same_v<T, CommitId>) {
    cells.emplace_back(x.to_string());
  } else if constexpr (std::is_scalar_v<T>) {
    cells.emplace_back(static_cast<std::int64_t>(x));
  } else if constexpr (kIsInstance<T, std::optional>) {
    put_stored(x.has_value(), cells);
    if (x) put_stored(*x, cells);
  } else if constexpr (kIsInstance<T, std::vector>) {
    put_stored(x.size(), cells);
    for (const auto& each : x) put_stored(each, cells);
  } else {
    std::apply([&](const auto&... each) { (put_stored(each, cells), ...); }, stored_members(x));
  }
}

template <class Plain>
Plain take_cell(std::span<const Value>& cells) {
  const Value* const cell = cells.empty() ? nullptr : &cells.front();
  cells = cells.subspan(cell == nullptr ? 0 : 1);
  if constexpr (std::is_same_v<Plain, Value>) {
    return cell == nullptr ? Value() : *cell;
  } else {
    const Plain* const held = cell == nullptr ? nullptr : cell->as<Plain>();
    return held == nullptr ? Plain() : *held;
  }
}

template <class T>
void take_stored(T& x, std::span<const Value>& cells) {
  if constexpr (std::is_same_v<T, Value> || std::is_same_v<T, std::string>) {
    x = take_cell<T>(cells);
  } else if constexpr (std::is_same_v<T, CommitId>) {
    x.ulid = Ulid::parse(take_cell<std::string>(cells)).value_or(Ulid());
  } else if constexpr (std::is_scalar_v<T>) {
    x = static_cast<T>(take_cell<std::int64_t>(cells));
  } else if constexpr (kIsInstance<T, std::optional>) {
    if (take_cell<std::int64_t>(cells) != 0) take_stored(x.emplace(), cells);
  } else if constexpr (kIsInstance<T, std::vector>) {
    for (auto left = take_cell<std::int64_t>(cells); left > 0 && !cells.empty(); --left) {
      if constexpr (std::is_same_v<T, std::vector<Warning>>) {
        x.push_back(Warning::received(take_cell<std::string>(cells)));
      } else {
        take_stored(x.emplace_back(), cells);
      }
    }
  } else {
    std::apply([&](auto&... each) { (take_stored(each, cells), ...); }, stored_members(x));
  }
}

}  // namespace braid::merge
