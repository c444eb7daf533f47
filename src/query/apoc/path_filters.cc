// SPDX-License-Identifier: Apache-2.0
#include "query/apoc/path_filters.h"

#include <algorithm>

#include "base/temporal/calendar.h"
#include "base/util/ascii.h"

namespace braid::apoc {
namespace {

/// Without surrounding spaces, and without empty parts.
std::vector<std::string_view> filter_parts(std::string_view text, char separator) {
  std::vector<std::string_view> out;
  while (!text.empty()) {
    std::string_view part = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(part.size() + 1, text.size()));
    part = base::trim(part);
    if (!part.empty()) out.push_back(part);
  }
  return out;
}

Status check_filter(std::string_view text) {
  constexpr std::int64_t kBytesMax = 65'536;
  BRAID_TRY(temporal::check_range("the length of a filter", std::ssize(text), 0, kBytesMax));
  if (text.find_first_of("\\`") == std::string_view::npos) return Unit{};
  return Error(ErrorCode::unsupported, "escapes in a filter are not supported")
      .with("remedy", "write the names without quotes, or use a quantified path pattern");
}

}  // namespace

Result<std::vector<EdgeFilter>> parse_edge_filters(std::string_view text) {
  BRAID_TRY(check_filter(text));
  std::vector<EdgeFilter> out;
  for (const std::string_view part : filter_parts(text, '|')) {
    EdgeFilter filter{std::string(part)};
    if (std::erase(filter.type, '>') > 0) filter.direction = algebra::Direction::outgoing;
    if (std::erase(filter.type, '<') > 0) filter.direction = algebra::Direction::incoming;
    if (filter.type.starts_with(':')) filter.type.erase(0, 1);
    out.push_back(std::move(filter));
  }
  if (out.empty()) out.emplace_back();
  return out;
}

Result<std::vector<LabelFilter>> parse_label_filters(std::string_view text) {
  BRAID_TRY(check_filter(text));
  std::vector<LabelFilter> out;
  for (std::string_view part : filter_parts(text, '|')) {
    LabelFilter filter;
    if (part.find_first_of("+->/") == 0) {
      filter.role = part[0];
      part.remove_prefix(1);
    }
    for (const std::string_view label : filter_parts(part, ':')) {
      if (label != "*") filter.labels.emplace_back(label);
    }
    if (filter.labels.empty() && part != "*")
      return temporal::invalid("a label or `*` must follow each sign in a label filter");
    out.push_back(std::move(filter));
  }
  return out;
}

Result<std::vector<std::string_view>> split_sequence(std::string_view text) {
  BRAID_TRY(check_filter(text));
  text = text.substr(0, text.find_last_not_of(", ") + 1);
  std::vector<std::string_view> out;
  while (true) {
    out.push_back(text.substr(0, text.find(',')));
    if (out.back().size() == text.size()) return out;
    text.remove_prefix(out.back().size() + 1);
  }
}

}  // namespace braid::apoc
