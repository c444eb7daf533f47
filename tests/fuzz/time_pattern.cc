// SPDX-License-Identifier: Apache-2.0
// The first line is a pattern, and the rest a text. A parsed time lies within its day.
#include "query/datum/functions/time_pattern.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  using braid::functions::TimePattern;
  using enum TimePattern::Dialect;
  const std::string_view value = text.substr(text.find('\n') + 1);
  for (const auto dialect : {formatter, named, simple}) {
    const auto pattern = TimePattern::compile(text.substr(0, text.find('\n')), dialect);
    if (!pattern) continue;
    const auto moment = pattern->parse_moment(value);
    if (moment && (moment->nanos < 0 || moment->nanos >= braid::temporal::kDayNs)) std::abort();
    static_cast<void>(pattern->format(moment ? *moment : braid::temporal::Moment()).ok());
    if (const auto amount = pattern->parse_duration(value))
      static_cast<void>(pattern->format(*amount).ok());
  }
  return 0;
}
