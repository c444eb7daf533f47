// SPDX-License-Identifier: Apache-2.0
#include "storage/search/embedding/prefixes.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"

namespace braid::embedding {
namespace {

constexpr std::array<std::string_view, 2> kPrefixKeys{";document=", ";query="};

std::string unescaped_prefix(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view digits = text.substr(at + 1, text[at] == '%' ? 2 : 0);
    const unsigned byte = base::parse_number<unsigned>(digits, 16).value_or(0x80);
    const bool is_escape = digits.size() == 2 && byte < 0x80;
    out += is_escape ? static_cast<char>(byte) : text[at];
    if (is_escape) at += 2;
  }
  return out;
}

}  // namespace

PrefixedModel PrefixedModel::parse(std::string_view text) {
  const std::array starts{text.find(kPrefixKeys[0]), text.find(kPrefixKeys[1])};
  PrefixedModel model{std::string(text.substr(0, std::min(starts[0], starts[1])))};
  if (model.name.size() == text.size()) return model;
  Prefixes& prefixes = model.prefixes.emplace();
  for (std::size_t role = 0; role < starts.size(); ++role) {
    if (starts[role] == std::string_view::npos) continue;
    const std::size_t other = starts[1 - role];
    const std::string_view own = other > starts[role] ? text.substr(0, other) : text;
    prefixes[role] = unescaped_prefix(own.substr(starts[role] + kPrefixKeys[role].size()));
  }
  return model;
}

std::string PrefixedModel::text() const {
  std::string out = name;
  for (std::size_t role = 0; prefixes && role < kPrefixKeys.size(); ++role) {
    out += kPrefixKeys[role];
    for (const char each : (*prefixes)[role]) {
      const unsigned byte = static_cast<unsigned char>(each);
      out += byte < ' ' || each == ';' || each == '%' ? fmt::format("%{:02X}", byte)
                                                      : std::string(1, each);
    }
  }
  return out;
}

// A gateway puts the maker before the name, as in google/gemini-embedding-2.
std::optional<Prefixes> known_prefixes(std::string_view name) {
  if (!name.substr(name.rfind('/') + 1).starts_with("gemini-embedding-2")) return std::nullopt;
  return Prefixes{"title: none | text: ", "task: search result | query: "};
}

}  // namespace braid::embedding
