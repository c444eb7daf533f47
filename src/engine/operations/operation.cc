// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/operation.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"

namespace braid::ops {

std::string not_empty(std::string_view value) { return value.empty() ? "must not be empty" : ""; }

base::MarkedText Field::description() const {
  if (default_value.empty()) return help;
  return base::MarkedText(help) + fmt::format(" (default: {})", default_value);
}

std::string Field::spelled() const {
  if (!spelling.empty()) return std::string(spelling);
  if (!is_positional) return base::plain(fmt::format("<{}>"_refs, name));
  return base::upper_case(name);
}

std::string Field::reference() const { return fmt::format("<{}|{}>"_refs, name, spelled()); }

const Field* Operation::find(std::string_view field_name) const {
  const auto found = std::ranges::find(fields, field_name, &Field::name);
  return found == fields.end() ? nullptr : &*found;
}

const Field* Operation::find_spelled(std::string_view word) const {
  const auto found = std::ranges::find(fields, word, &Field::spelled);
  return found == fields.end() ? nullptr : &*found;
}

Field Operation::named(std::string_view field_name) const {
  const Field* const field = find(field_name);
  return field == nullptr ? Field{.name = field_name} : *field;
}

std::string_view Operation::last_word() const {
  const std::size_t space = name.rfind(' ');
  return space == std::string_view::npos ? name : name.substr(space + 1);
}

std::string_view Operation::parent_name() const {
  const std::size_t space = name.rfind(' ');
  return space == std::string_view::npos ? std::string_view() : name.substr(0, space);
}

const Operation* find_operation(const Operations& table, const std::vector<std::string>& words) {
  const Operation* found = nullptr;
  for (const std::string& word : words) {
    const std::string_view parent = found == nullptr ? std::string_view() : found->name;
    const auto next = std::ranges::find_if(table, [&](const Operation& row) {
      return row.parent_name() == parent && row.last_word() == word;
    });
    if (next == table.end()) break;
    found = &*next;
  }
  return found;
}

}  // namespace braid::ops
