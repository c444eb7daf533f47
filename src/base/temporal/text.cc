// SPDX-License-Identifier: Apache-2.0
#include "base/temporal/text.h"

#include "base/temporal/iso.h"
#include "base/util/coding.h"

namespace braid::temporal {
namespace {

constexpr std::uint8_t kDurationKind = 6;

Error as_bad_request(const Error& error) { return {ErrorCode::bad_request, error.message()}; }

Result<Moment> stored_moment(std::uint8_t kind, std::string_view text) {
  if (kind < 1 || kind >= kDurationKind) return invalid("unknown kind of temporal value");
  return parse_moment(static_cast<Kind>(kind), text, StatedOffset::trust);
}

void put_signed(std::string& key, std::int64_t value) {
  base::put_big_endian(key, static_cast<std::uint64_t>(value) ^ (std::uint64_t{1} << 63U));
}

template <class Write>
Result<std::string> rewrite(std::uint8_t kind, std::string_view text, const Write& write) {
  if (kind == kDurationKind) {
    const auto value = parse_duration(text);
    if (!value) return as_bad_request(value.error());
    return write(*value);
  }
  const auto value = stored_moment(kind, text);
  if (!value) return as_bad_request(value.error());
  return write(*value);
}

}  // namespace

Result<std::string> canonical_text(std::uint8_t kind, std::string_view text) {
  return rewrite(kind, text, [](const auto& value) { return to_text(value); });
}

std::string sort_key(const Moment& value) {
  if (value.kind == Kind::date) return sort_key_of_epoch_day(value.days);
  std::string key;
  put_signed(key, value.epoch_seconds());
  base::put_big_endian(key, static_cast<std::uint32_t>(value.nanos % kSecondNs));
  if (!has_zone(value.kind)) return key;
  base::put_big_endian(key, static_cast<std::uint32_t>(value.zone.offset + kOffsetSecondsMax));
  return key + value.zone.name + '\0';
}

std::string sort_key(const Duration& value) {
  std::string key;
  const Wide length = value.average_ns();
  put_signed(key, static_cast<std::int64_t>(length >> 64U));
  base::put_big_endian(key, static_cast<std::uint64_t>(length));
  put_signed(key, value.months);
  put_signed(key, value.days);
  return key;
}

Result<std::string> sort_key(std::uint8_t kind, std::string_view text) {
  return rewrite(kind, text, [](const auto& value) { return sort_key(value); });
}

std::string sort_key_of_epoch_day(std::int64_t days) {
  std::string key;
  put_signed(key, days);
  return key;
}

std::string sort_key_of_epoch_ms(std::int64_t ms) { return sort_key(from_epoch_ms(ms)); }

}  // namespace braid::temporal
