// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/header_index.h"

#include <algorithm>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular {

template <class AddTexts>
std::size_t HeaderIndex::find(std::optional<Positions>& positions, const std::string& text,
                              AddTexts add_texts) const {
  if (!positions) {
    Positions& all = positions.emplace();
    for (std::size_t i = 0; i < fields_.size(); ++i)
      add_texts(fields_[i], [&](const std::string& each) { all.try_emplace(each, i); });
  }
  const auto found = positions->find(text);
  return found == positions->end() ? kNoColumn : found->second;
}

std::size_t HeaderIndex::numbered(std::string_view digits) const {
  if (!base::is_digits(digits) || digits.starts_with('0')) return kNoColumn;
  const std::size_t number = base::parse_number<std::size_t>(digits).value_or(0);
  return number > 0 && number <= fields_.size() ? number - 1 : kNoColumn;
}

std::size_t HeaderIndex::named(const std::string& name) const {
  return find(by_name_, name, [](const HeaderField& field, const auto& add) {
    add(field.column);
    add(field.name);
  });
}

std::size_t HeaderIndex::property(const std::string& key) const {
  const std::size_t at =
      find(properties_by_name_, key, [](const HeaderField& field, const auto& add) {
        if (field.role == ColumnRole::kProperty) add(field.name);
      });
  if (at != kNoColumn) return at;
  return find(properties_by_key_, key, [](const HeaderField& field, const auto& add) {
    if (field.role == ColumnRole::kProperty) add(field.key);
  });
}

std::size_t HeaderIndex::counted(const std::string& name) const {
  const std::size_t mark = name.rfind('#');
  if (mark == std::string::npos) return kNoColumn;
  std::size_t left = numbered(std::string_view(name).substr(mark + 1));
  if (mark == 0 || left == kNoColumn) return left;
  const std::string key = column_key(std::string_view(name).substr(0, mark));
  for (std::size_t i = 0; i < fields_.size(); ++i) {
    if (column_key(fields_[i].column) == key && left-- == 0) return i;
  }
  return kNoColumn;
}

std::size_t HeaderIndex::alike(const std::string& name) const {
  if (name.empty()) return kNoColumn;
  std::size_t at = named(name);
  if (at == kNoColumn) at = counted(name);
  if (at != kNoColumn) return at;
  return find(by_column_key_, column_key(name), [](const HeaderField& field, const auto& add) {
    add(column_key(field.name));
    if (field.column != field.name) add(column_key(field.column));
  });
}

std::size_t HeaderIndex::of_option(const std::string& name) const {
  if (name.empty()) return kNoColumn;
  std::size_t at = named(name);
  if (at == kNoColumn) at = numbered(name);
  if (at == kNoColumn) at = alike(name);
  if (at != kNoColumn) return at;
  return find(by_key_, match_key(name), [](const HeaderField& field, const auto& add) {
    add(match_key(field.name));
    if (field.column != field.name) add(match_key(field.column));
  });
}

std::size_t HeaderIndex::of_clause(const std::string& name) const {
  std::size_t at = named(name);
  if (at == kNoColumn || name.starts_with('#')) at = std::min(at, counted(name));
  if (at != kNoColumn || name.empty()) return at;
  return find(properties_by_column_key_, column_key(name),
              [](const HeaderField& field, const auto& add) {
                if (field.role == ColumnRole::kProperty) add(column_key(field.name));
              });
}

std::string HeaderIndex::exact_name(std::size_t column) const {
  const HeaderField& own = fields_[column];
  if (own.is_unnamed) return '#' + std::to_string(column + 1);
  const std::size_t repeated = find(repeated_, own.column, [&](const auto& field, const auto& add) {
    if (&fields_[named(field.column)] != &field) add(field.column);
  });
  if (repeated == kNoColumn) return own.column;
  const auto number =
      std::ranges::count(fields_.first(column + 1), column_key(own.column),
                         [](const HeaderField& field) { return column_key(field.column); });
  return own.column + '#' + std::to_string(number);
}

}  // namespace braid::tabular
