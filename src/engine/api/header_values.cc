// SPDX-License-Identifier: Apache-2.0
#include "engine/api/header_values.h"

#include <algorithm>

#include "base/util/ascii.h"
#include "base/util/percent.h"
#include "base/util/utf8.h"

namespace braid::api {

std::vector<std::string_view> split_trimmed(std::string_view text, char separator) {
  std::vector<std::string_view> parts = base::split_at(text, separator);
  std::ranges::transform(parts, parts.begin(), base::trim_blanks);
  return parts;
}

std::string bare_media_type(std::string_view value) {
  return base::lower_case(split_trimmed(value, ';').front());
}

std::string_view preferred_media(const std::string* accept,
                                 std::span<const std::string_view> offers) {
  std::string_view best = offers.front();
  if (accept == nullptr || *accept == "*/*" || *accept == best) return best;
  double best_weight = 0;
  for (const std::string_view entry : split_trimmed(*accept, ',')) {
    const auto offer = std::find(offers.begin(), offers.end(), bare_media_type(entry));
    double weight = 1;
    for (const std::string_view part : split_trimmed(entry, ';')) {
      if (part.starts_with("q=")) weight = base::leading_number(part.substr(2), weight);
    }
    if (offer != offers.end() && weight > best_weight) {
      best = *offer;
      best_weight = weight;
    }
  }
  return best;
}

std::optional<ByteRange> parse_byte_range(std::string_view value, std::uint64_t size) {
  constexpr std::string_view kUnit = "bytes=";
  if (!value.starts_with(kUnit)) return std::nullopt;
  const auto bounds = split_trimmed(value.substr(kUnit.size()), '-');
  if (bounds.size() != 2) return std::nullopt;
  const auto first = base::parse_number<std::uint64_t>(bounds[0]);
  const auto last = base::parse_number<std::uint64_t>(bounds[1]);
  if (bounds[0].empty() && last)
    return ByteRange{size - std::min(size, *last), std::min(size, *last)};
  if (!first || (last ? *last < *first : !bounds[1].empty())) return std::nullopt;
  if (*first >= size) return ByteRange{};
  return ByteRange{*first, std::min(last.value_or(size), size - 1) - *first + 1};
}

std::vector<std::string> parse_entity_tags(std::string_view value, bool includes_weak) {
  if (value == "*") return {"*"};
  std::vector<std::string> tags;
  for (std::string_view tag : split_trimmed(value, ',')) {
    if (includes_weak && tag.starts_with("W/")) tag.remove_prefix(2);
    if (tag.size() > 2 && tag.starts_with('"') && tag.ends_with('"') && tag != "\"*\"")
      tags.emplace_back(tag.substr(1, tag.size() - 2));
  }
  return tags;
}

Result<std::string> percent_decode(std::string_view text, bool is_query) {
  std::string spaced;
  if (is_query) text = spaced = base::replace_all(std::string(text), "+", " ");
  std::optional<std::string> decoded = base::percent_decode_strictly(text);
  if (!decoded)
    return Error(ErrorCode::bad_request, "the URL has an invalid escape; write % itself as %25");
  if (base::utf8_end(*decoded) != decoded->size()) {
    return Error(ErrorCode::bad_request, "the decoded URL is not valid UTF-8");
  }
  return *std::move(decoded);
}

Result<UrlParameters> parse_query_string(std::string_view text) {
  UrlParameters parameters;
  while (!text.empty()) {
    const std::string_view part = text.substr(0, text.find('&'));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    if (part.empty()) continue;
    const std::size_t end = std::min(part.find('='), part.size());
    BRAID_ASSIGN(std::string name, percent_decode(part.substr(0, end), true));
    BRAID_ASSIGN(std::string value,
                 percent_decode(part.substr(std::min(end + 1, part.size())), true));
    parameters.emplace_back(std::move(name), std::move(value));
  }
  return parameters;
}

}  // namespace braid::api
