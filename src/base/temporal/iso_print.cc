// SPDX-License-Identifier: Apache-2.0
#include <cstdlib>

#include <fmt/format.h>

#include "base/temporal/iso.h"

namespace braid::temporal {
namespace {

/// Without trailing zeros, which are removed `step` at a time.
std::string fraction_text(std::int64_t nanos, std::size_t step) {
  if (nanos == 0) return "";
  std::string text = fmt::format(".{:09}", nanos);
  text.resize(1 + (text.find_last_not_of('0') + step - 1) / step * step);
  return text;
}

std::string date_text(std::int64_t days) {
  const CivilDate date = civil_date(days);
  const char* sign = date.year < 0 ? "-" : date.year > 9999 ? "+" : "";
  return fmt::format("{}{:04}-{:02}-{:02}", sign, std::abs(date.year), date.month, date.day);
}

std::string time_text(std::int64_t nanos) {
  std::string text = fmt::format("{:02}:{:02}", nanos / kHourNs, nanos / kMinuteNs % 60);
  if (nanos % kMinuteNs == 0) return text;
  return fmt::format("{}:{:02}{}", text, nanos / kSecondNs % 60,
                     fraction_text(nanos % kSecondNs, 3));
}

}  // namespace

std::string offset_text(std::int32_t seconds) {
  if (seconds == 0) return "Z";
  return fmt::format("{}{}", seconds < 0 ? '-' : '+', time_text(std::abs(seconds * kSecondNs)));
}

std::string to_text(const Moment& value) {
  std::string text;
  if (has_date(value.kind)) text = date_text(value.days);
  if (has_date(value.kind) && has_time(value.kind)) text += 'T';
  if (has_time(value.kind)) text += time_text(value.nanos);
  if (has_zone(value.kind)) text += offset_text(value.zone.offset);
  if (!value.zone.name.empty()) text += fmt::format("[{}]", value.zone.name);
  return text;
}

std::string to_text(const Duration& value) {
  std::string text = "P";
  const auto put = [&](Wide count, char unit) {
    if (count != 0) text += std::to_string(static_cast<std::int64_t>(count)) + unit;
  };
  put(value.months / 12, 'Y');
  put(value.months % 12, 'M');
  put(value.days, 'D');
  const Wide ns = value.time_ns();
  if (ns == 0) return text.size() == 1 ? "PT0S" : text;
  text += 'T';
  put(ns / kHourNs, 'H');
  put(ns / kMinuteNs % 60, 'M');
  const std::int64_t rest = std::abs(static_cast<std::int64_t>(ns % kMinuteNs));
  if (rest == 0) return text;
  return fmt::format("{}{}{}{}S", text, ns < 0 ? "-" : "", rest / kSecondNs,
                     fraction_text(rest % kSecondNs, 1));
}

}  // namespace braid::temporal
