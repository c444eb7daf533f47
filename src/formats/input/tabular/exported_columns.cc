// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/exported_columns.h"

#include <algorithm>

#include "base/util/ascii.h"

namespace braid::tabular {
namespace {

std::size_t leading_at_signs(std::string_view name) {
  return std::min(name.find_first_not_of('@'), name.size());
}

}  // namespace

std::string exported_column_name(std::string_view word, std::span<const std::string> properties) {
  if (base::is_one_of(word, {"id", "src", "dst"})) {
    std::string name(word);
    const auto is_taken = [&](const std::string& other) { return base::same_name(other, name); };
    while (std::ranges::any_of(properties, is_taken)) name.insert(0, 1, '@');
    return name;
  }
  // The others have equal prefixes, so that `@types` tells which of them to look for.
  std::size_t count = 1;
  for (const std::string& property : properties) {
    const std::string_view name = without_apostrophe(property);
    if (base::is_one_of(name.substr(leading_at_signs(name)),
                        {"id", "src", "dst", "labels", "type", "types"}))
      count = std::max(count, leading_at_signs(name) + 1);
  }
  return std::string(count, '@').append(word);
}

std::optional<ExportedColumns> find_exported_columns(const Columns& columns) {
  const auto name_of = [&](std::size_t i) { return without_apostrophe(columns[i].name); };
  const auto find = [&](std::string_view word, bool takes_first = false) {
    std::optional<std::size_t> found;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const std::string_view name = name_of(i);
      if (name.substr(leading_at_signs(name)) == word &&
          (!found || (!takes_first && name.size() > name_of(*found).size())))
        found = i;
    }
    return found;
  };
  const auto notes = find("types");
  if (!notes || !name_of(*notes).starts_with('@')) return std::nullopt;
  const auto is_system = [&](std::optional<std::size_t> column) {
    return column && leading_at_signs(name_of(*column)) == leading_at_signs(name_of(*notes));
  };
  // `@id` may then be a property, and only the order tells it from the id.
  const bool is_ordered = name_of(*notes).starts_with("@@");
  const auto id = find("id", is_ordered);
  const auto labels = find("labels");
  const auto type = find("type");
  const bool has_apostrophes = columns[*notes].name.starts_with('\'');
  if (!id) return std::nullopt;
  if (labels && is_system(labels))
    return ExportedColumns{*id, {}, {}, *labels, *notes, has_apostrophes};
  const auto from = find("src", is_ordered);
  const auto to = find("dst", is_ordered);
  if (!type || !is_system(type) || !from || !to) return std::nullopt;
  return ExportedColumns{*id, from, to, *type, *notes, has_apostrophes};
}

std::string table_marker_name(std::string_view file) {
  return ".braid-" + std::string(file) + ".table";
}

bool needs_apostrophe(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of('\''), text.size()));
  return base::trim(text).find_first_of("=+-@") == 0;
}

std::string_view without_apostrophe(std::string_view text) {
  return text.substr(text.starts_with('\'') && needs_apostrophe(text) ? 1 : 0);
}

}  // namespace braid::tabular
