// SPDX-License-Identifier: Apache-2.0
// Reads what the sheets of a workbook share: their list, strings and number formats.
// Layer: input.
// Threads: as the package.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "formats/input/tabular/xlsx/number_format.h"
#include "formats/input/tabular/xlsx/package.h"

namespace braid::tabular::xlsx {

struct Sheet {
  std::string name;
  std::string part;
  bool is_hidden = false;
};

struct Workbook {
  std::vector<Sheet> sheets;
  std::vector<std::string> strings;
  /// The id of the number format of each cell style.
  std::vector<std::uint32_t> styles;
  /// The formats that are not built in, by id.
  std::map<std::uint32_t, NumberFormat> formats;
  bool is_1904 = false;
  /// The program that wrote it asks for all formulas to be computed again.
  bool needs_calculation = false;
};

Result<Workbook> read_workbook(const Package& package, const Input& input);

/// Reads the open string element at `depth`, without its formatting and its phonetic guides.
Result<std::string> read_rich_text(XmlReader& xml, std::size_t depth);
/// Replaces escapes such as _x000D_.
std::string unescaped_text(std::string_view text);
bool is_set(const XmlEvent& element, std::string_view attribute);

}  // namespace braid::tabular::xlsx
