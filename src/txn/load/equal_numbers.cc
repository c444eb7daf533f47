// SPDX-License-Identifier: Apache-2.0
// A file that says 2 where its last version said 2.0 has not changed that cell. Neither has one
// whose column has got the other type. So a refresh must not conflict with a correction there.
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "txn/load/refresh_load.h"
#include "txn/load/supplied_values.h"

namespace braid::write {
namespace {

bool are_equal_numbers(const Value& one, const Value& other) {
  const auto is_number = [](const Value& each) {
    return each.is<std::int64_t>() || each.is<double>();
  };
  if (one.is<Value::List>() && other.is<Value::List>())
    return std::ranges::equal(*one.as<Value::List>(), *other.as<Value::List>(), are_equal_numbers);
  return one == other ||
         (is_number(one) && is_number(other) && key_text_of(&one) == key_text_of(&other));
}

Status keep_numbers_of(table::RowWrite& row, const table::Image& source,
                       const table::Image& target) {
  if (!row.type->is_schemaless || !row.id) return Unit{};
  BRAID_ASSIGN(const auto earlier, source.row(row.type->id, *row.id));
  if (!earlier) return Unit{};
  std::vector<std::pair<std::string, Value>> retyped;
  const auto compare = [&](const std::string& name, const Value& was) {
    const Value* const is = RowFields(row).find(name);
    if (is != nullptr && *is != was && are_equal_numbers(*is, was)) retyped.emplace_back(name, was);
  };
  RowFields(*row.type, earlier->row).for_each_value(compare);
  if (retyped.empty()) return Unit{};
  BRAID_ASSIGN(const auto present, target.row(row.type->id, *row.id));
  for (auto& [name, was] : retyped) {
    const Value* const own = present ? RowFields(*row.type, present->row).find(name) : nullptr;
    if (own == nullptr || *own != was) set_property(row, name, std::move(was));
  }
  return Unit{};
}

}  // namespace

Status RefreshLoad::keep_equal_numbers(PlannedRows& load, const table::Image& image) const {
  if (!image.schema().is_schemaless()) return Unit{};
  return load.rows.rewrite(SIZE_MAX, [&](std::span<table::RowWrite> group) -> Status {
    for (table::RowWrite& row : group) {
      // If bad rows are skipped, the unchanged rows count as rejected.
      if (!load.bad_rows.is_rejected(row.ordinal)) BRAID_TRY(keep_numbers_of(row, image, target_));
    }
    return load.limits.go_on();
  });
}

}  // namespace braid::write
