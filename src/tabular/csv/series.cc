// SPDX-License-Identifier: Apache-2.0
#include "tabular/csv/series.h"

#include <cstddef>

#include "load/ascii.h"

namespace braid::tabular::csv {
namespace {

/// The words of a file's name that all files of its series have.
std::string series_stem(std::string_view file) {
  file.remove_prefix(file.rfind('/') + 1);
  std::string stem;
  std::string word;
  for (const char c : std::string(file) + '.') {
    if (load::ascii::is_letter(c) || static_cast<unsigned char>(c) >= 0x80) {
      word += load::ascii::lower(c);
      continue;
    }
    if (!load::ascii::is_one_of(word, {"header", "headers", "part", "data", "csv", "tsv", "txt",
                                       "gz", "zst", "bz", "xz"}))
      stem += word;
    word.clear();
  }
  return stem;
}

}  // namespace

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

}  // namespace braid::tabular::csv
