// SPDX-License-Identifier: Apache-2.0
#include "txn/load/shared_rows.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "txn/load/loaded_inputs.h"

namespace braid::write {
namespace {

/// Returns false if both have different values.
bool take_missing_value(const Value& from, Value& into) {
  if (into.is_null()) into = from;
  return from.is_null() || from == into;
}

/// This and the next function return the name of a property whose values differ.
std::optional<std::string> take_missing_properties(const Value::Object& from, Value& into) {
  Value::Object all = *into.as<Value::Object>();
  for (std::size_t i = 0; i < from.names.size(); ++i) {
    const auto place = std::ranges::lower_bound(all.names, from.names[i]) - all.names.begin();
    if (place == std::ssize(all.names) || all.names.begin()[place] != from.names[i]) {
      all.names.insert(all.names.begin() + place, from.names[i]);
      all.values.emplace(all.values.begin() + place);
    }
    if (!take_missing_value(from.values[i], all.values.begin()[place])) return from.names[i];
  }
  into = std::move(all);
  return std::nullopt;
}

std::optional<std::string> take_missing_values(const table::RowWrite& from, table::RowWrite& into) {
  if (from.src != into.src || from.dst != into.dst) return "the endpoints";
  for (const auto& [index, value] : from.assigned) {
    const auto own = std::ranges::find(into.assigned, index, &std::pair<std::size_t, Value>::first);
    if (own == into.assigned.end()) {
      into.assigned.emplace_back(index, value);
    } else if (into.type->is_schemaless && value.is<Value::Object>()) {
      if (auto name = take_missing_properties(*value.as<Value::Object>(), own->second)) return name;
    } else if (into.type->is_schemaless && value.is<Value::List>()) {
      std::set<std::string> labels;
      for (const Value* const list : {&value, &std::as_const(own->second)}) {
        for (const Value& label : *list->as<Value::List>()) labels.insert(*label.as<std::string>());
      }
      own->second = Value::List(labels.begin(), labels.end());
    } else if (!take_missing_value(value, own->second)) {
      return into.type->properties[index].name;
    }
  }
  return std::nullopt;
}

}  // namespace

Status SharedRows::combine(PlannedRows& load, history::Charge& memory,
                           std::vector<bool>& is_removed) const {
  constexpr std::uint64_t kRowBytes = 512;
  if (later_.empty()) return Unit{};
  BRAID_TRY(memory.grow(later_.size() * kRowBytes));
  std::map<std::size_t, table::RowWrite> waiting;
  const auto visit = [&](table::RowWrite& row) -> Status {
    if (load.bad_rows.is_rejected(row.ordinal)) return Unit{};
    if (const auto earlier = waiting.extract(row.ordinal)) {
      if (const auto name = take_missing_values(earlier.mapped(), row)) {
        const std::string& other = load.rows.files()[load.rows.file_of(earlier.mapped().ordinal)];
        return Error(ErrorCode::key_conflict,
                     fmt::format(R"(the row "{}" differs in {} from that of {})", final_id_of(row),
                                 *name, other))
            .with("file", load.rows.files()[load.rows.current_file()])
            .with("remedy",
                  "leave the column out of one source with <skip_column>, or refresh "
                  "the sources one by one"_refs);
      }
    }
    if (const auto later = later_.find(row.ordinal); later != later_.end()) {
      waiting.emplace(later->second, row);
      is_removed[row.ordinal] = true;
    }
    return Unit{};
  };
  return load.rows.rewrite(SIZE_MAX, [&](std::span<table::RowWrite> group) -> Status {
    for (table::RowWrite& row : group) BRAID_TRY(visit(row));
    return load.limits.go_on();
  });
}

}  // namespace braid::write
