// SPDX-License-Identifier: Apache-2.0
#include "formats/output/field_text.h"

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
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos &&
         std::string_view("=+-@").find(text[first]) != std::string_view::npos;
}

void append_csv_field(std::string& out, std::string_view text, std::string_view special) {
  const bool is_plain = !text.empty() && text.front() != ' ' && text.back() != ' ' &&
                        text.find_first_of(special) == std::string_view::npos;
  if (is_plain) {
    out += text;
    return;
  }
  out += '"';
  for (const char c : text) {
    if (c == '"') out += '"';
    out += c;
  }
  out += '"';
}

}  // namespace braid::output
