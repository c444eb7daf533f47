// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/hints.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/util/references.h"

namespace braid::tabular {
namespace {

std::string json_name_of(std::string_view name) {
  return base::value_literal(fmt::format("'{}'", name), '"');
}

/// The option splits its value at the last '=', unless the value is a JSON array.
std::string pair_in_option(std::string_view column, std::string_view target) {
  const std::string left = base::hint_name(column, "COLUMN");
  if (target.find('=') == std::string_view::npos) return fmt::format("{}={}", left, target);
  return fmt::format("[{},{}]", json_name_of(left), json_name_of(target));
}

}  // namespace

std::string rename_hint(std::string_view column, std::string_view target) {
  return fmt::format("<rename '{}'>"_refs, pair_in_option(column, base::hint_name(target)));
}

std::string repeated_column_hint(std::size_t index, std::string_view name) {
  constexpr std::size_t kNameBytesMax = 40;
  const std::string number = std::to_string(index + 1);
  const std::string target =
      fmt::format("{}_{}", name.size() > kNameBytesMax ? "column" : name, number);
  return fmt::format("pass {} to load column {} too, or <skip_column {}>"_refs,
                     rename_hint(number, target), number, number);
}

std::string retype_hint(std::string_view column, std::string_view property, std::string_view type) {
  // In a header, a backslash directly before the colon makes the type a part of the name.
  const std::string name = base::hint_name(property);
  const std::string target = fmt::format("{}{}:{}", name, name.ends_with('\\') ? " " : "", type);
  return fmt::format("<rename '{}'>"_refs, pair_in_option(column, target));
}

std::string reference_hint(std::string_view column, std::string_view type) {
  return fmt::format("<reference '{}'>"_refs,
                     pair_in_option(column, base::hint_name(type, "TYPE")));
}

std::string columns_hint(std::span<const std::string> names) {
  const bool needs_array = std::ranges::any_of(names, [](const std::string& name) {
    return name.find_first_of(",[") != std::string::npos || base::trim_blanks(name) != name;
  });
  std::string list;
  for (const std::string& name : names) {
    if (&name != names.data()) list += ',';
    list += needs_array ? json_name_of(base::hint_name(name)) : base::hint_name(name);
  }
  return fmt::format("<columns '{}'>"_refs, needs_array ? '[' + list + ']' : list);
}

}  // namespace braid::tabular
