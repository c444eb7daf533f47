// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/series.h"

#include <algorithm>

#include "base/util/ascii.h"

namespace braid::tabular::csv {
namespace {

/// The words of a file's name that all files of its series have.
std::string series_stem(std::string_view file) {
  file.remove_prefix(file.rfind('/') + 1);
  std::string stem;
  std::string word;
  for (const char c : std::string(file) + '.') {
    if (base::is_letter(c) || static_cast<unsigned char>(c) >= 0x80) {
      word += base::to_lower(c);
      continue;
    }
    if (!base::is_one_of(word, {"header", "headers", "part", "data", "csv", "tsv", "txt", "gz",
                                "zst", "bz", "xz"}))
      stem += word;
    word.clear();
  }
  return stem;
}

bool continues_series(std::string_view previous, std::string_view file) {
  std::string before = series_stem(previous);
  const std::string stem = series_stem(file);
  if (before == stem) return true;
  if (before.size() < 3) return false;
  if (before.back() == 'z') {
    before.back() = 'a';
    ++before[before.size() - 2];
  } else {
    ++before.back();
  }
  return before == stem;
}

}  // namespace

Series* find_series(std::vector<Series>& all, std::string_view file, std::string_view type) {
  const auto found = std::find_if(all.rbegin(), all.rend(), [&](const Series& series) {
    return series.type == type && continues_series(series.file, file);
  });
  return found == all.rend() ? nullptr : &*found;
}

bool may_have_header_of(std::string_view file, std::string_view part) {
  const auto is_header = [](std::string_view name) {
    return name.find("header", name.rfind('/') + 1) != std::string_view::npos;
  };
  const bool has_number =
      file.substr(0, file.rfind('.')).find_first_of("0123456789", file.rfind('/') + 1) !=
      std::string_view::npos;
  return !is_header(part) && (is_header(file) || (!has_number && file.size() < part.size())) &&
         series_stem(file) == series_stem(part);
}

}  // namespace braid::tabular::csv
