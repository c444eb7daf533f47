// SPDX-License-Identifier: Apache-2.0
#include "formats/output/field_text.h"

#include <algorithm>

namespace braid::output {

std::string field_text(const Value& value, const columnar::JsonOptions& options) {
  if (const auto* text = value.as<std::string>()) return *text;
  std::string out;
  columnar::append_json(out, value, options);
  // Dates, blobs and floats that are not finite are strings in JSON.
  if (out.size() >= 2 && out.front() == '"') return out.substr(1, out.size() - 2);
  return out;
}

bool looks_like_formula(std::string_view text) {
  for (const char c : text) {
    if (c != ' ' && c != '\t' && c != '\r' && c != '\n')
      return c == '=' || c == '+' || c == '-' || c == '@';
  }
  return false;
}

CsvQuoting::CsvQuoting(std::string_view special) {
  for (const char c : special) is_special_[static_cast<unsigned char>(c)] = true;
}

void CsvQuoting::append(std::string& out, std::string_view text) const {
  const auto is_special = [this](char c) { return is_special_[static_cast<unsigned char>(c)]; };
  if (text.empty() || text.front() == ' ' || text.back() == ' ' ||
      std::ranges::any_of(text, is_special)) {
    append_quoted_field(out, text);
  } else {
    out += text;
  }
}

void append_quoted_field(std::string& out, std::string_view text) {
  const std::size_t begin = out.size();
  out.resize(begin + (2 * text.size()) + 2, '"');
  char* at = &out[begin + 1];
  for (const char c : text) {
    *at = c;
    at += c == '"' ? 2 : 1;
  }
  out.resize(static_cast<std::size_t>(at + 1 - out.data()));
}

void append_csv_field(std::string& out, std::string_view text, std::string_view special) {
  CsvQuoting(special).append(out, text);
}

}  // namespace braid::output
