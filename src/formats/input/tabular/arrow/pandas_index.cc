// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/pandas_index.h"

#include <string_view>

#include <simdjson.h>

#include "base/temporal/duration.h"

namespace braid::tabular::arrow {

std::optional<RangeIndex> named_range_index(const std::string& metadata) {
  if (metadata.empty()) return std::nullopt;
  simdjson::dom::parser parser;
  const auto entry = parser.parse(metadata).at_pointer("/index_columns/0");
  const auto read = [&](const char* key, auto& out) {
    return entry[key].get(out) == simdjson::SUCCESS;
  };
  RangeIndex index;
  std::string_view name;
  std::int64_t stop = 0;
  if (!read("start", index.start) || !read("stop", stop) || !read("step", index.step) ||
      index.step == 0)
    return std::nullopt;
  if (!read("name", name)) {
    if (index.step == 1 && (index.start == 0 || index.start == 1)) return std::nullopt;
    name = "__index_level_0__";
  }
  index.name = name;
  const temporal::Wide count =
      (temporal::Wide{stop} - index.start + index.step - (index.step > 0 ? 1 : -1)) / index.step;
  index.count = count > 0 ? static_cast<std::uint64_t>(count) : 0;
  return index;
}

}  // namespace braid::tabular::arrow
