// SPDX-License-Identifier: Apache-2.0
#include "server/packstream/structures.h"

#include <algorithm>
#include <bit>
#include <utility>

#include <fmt/format.h>

#include "base/temporal/iso.h"
#include "base/value/float_list.h"
#include "braid/point.h"
#include "braid/temporal.h"
#include "query/datum/convert.h"
#include "query/datum/temporal.h"

namespace braid::packstream {
namespace {

/// One letter for each field: integer, float, string or bytes. Empty if the dialect lacks the tag.
std::string_view field_types(Structure tag, Dialect dialect) {
  switch (tag) {
    case Structure::kDate:
    case Structure::kLocalTime: return "i";
    case Structure::kTime:
    case Structure::kLocalDateTime: return "ii";
    case Structure::kOffsetDateTime: return counts_in_utc(dialect) ? "iii" : "";
    case Structure::kNamedDateTime: return counts_in_utc(dialect) ? "iis" : "";
    case Structure::kLegacyOffsetDateTime: return counts_in_utc(dialect) ? "" : "iii";
    case Structure::kLegacyNamedDateTime: return counts_in_utc(dialect) ? "" : "iis";
    case Structure::kDuration: return "iiii";
    case Structure::kPoint2d: return "iff";
    case Structure::kPoint3d: return "ifff";
    case Structure::kVector: return dialect.version.major >= 6 ? "bb" : "";
    default: return "";
  }
}

bool has_type(const Value& field, char type) {
  switch (type) {
    case 'i': return field.is<std::int64_t>();
    case 'f': return field.is<double>();
    case 'b': return field.is<Blob>();
    default: return field.is<std::string>() && field.tag() == Value::Tag::kNone;
  }
}

std::int64_t integer_of(const Value& field) { return std::get<std::int64_t>(field.variant()); }
double float_of(const Value& field) { return std::get<double>(field.variant()); }

Result<temporal::Zone> zone_of(const Value& field) {
  if (const auto* name = field.as<std::string>()) return temporal::parse_zone(*name);
  BRAID_TRY(temporal::check_range("the offset in seconds", integer_of(field),
                                  -temporal::kOffsetSecondsMax, temporal::kOffsetSecondsMax));
  return temporal::Zone{static_cast<std::int32_t>(integer_of(field))};
}

Result<temporal::Moment> read_moment(Structure tag, const Value::List& fields, Dialect dialect) {
  using temporal::Kind;
  using temporal::Moment;
  const std::int64_t first = integer_of(fields[0]);
  if (tag == Structure::kDate) {
    BRAID_TRY(temporal::checked_day(first));
    return Moment{Kind::date, first};
  }
  if (tag == Structure::kLocalTime || tag == Structure::kTime) {
    BRAID_TRY(temporal::check_range("the nanosecond of the day", first, 0, temporal::kDayNs - 1));
    if (tag == Structure::kLocalTime) return Moment{Kind::local_time, 0, first};
    BRAID_ASSIGN(temporal::Zone zone, zone_of(fields[1]));
    return Moment{Kind::time, 0, first, std::move(zone)};
  }
  BRAID_TRY(temporal::check_range("nanosecond", integer_of(fields[1]), 0, temporal::kSecondNs - 1));
  const temporal::Wide ns = temporal::Wide{first} * temporal::kSecondNs + integer_of(fields[1]);
  temporal::Zone zone;
  if (tag != Structure::kLocalDateTime) {
    BRAID_ASSIGN(zone, zone_of(fields[2]));
    if (counts_in_utc(dialect)) return temporal::at_instant(ns, zone);
  }
  BRAID_ASSIGN(const Moment local, temporal::at_instant(ns, {}));
  if (tag == Structure::kLocalDateTime) return temporal::project(local, Kind::local_date_time);
  return temporal::at_local_time(local.days, local.nanos, zone);
}

Result<Value> read_point(const Value::List& fields) {
  const std::int64_t srid = integer_of(fields[0]);
  const bool has_z = fields.size() == 4;
  const PointValue point{static_cast<PointValue::System>(std::clamp<std::int64_t>(srid, 0, 0xFFFF)),
                         float_of(fields[1]), float_of(fields[2]), has_z ? float_of(fields[3]) : 0};
  if (point.has_z() == has_z) return make_point(point);
  return Error(ErrorCode::type_error,
               has_z ? "a point with three coordinates needs the SRID 4979 or 9157"
                     : "a point with two coordinates needs the SRID 4326 or 7203");
}

Result<Value> read_vector(const Value::List& fields, const Hold& hold_values) {
  const std::string_view type = std::get<Blob>(fields[0].variant()).bytes;
  const std::string_view data = std::get<Blob>(fields[1].variant()).bytes;
  const std::uint64_t marker = type.size() == 1 ? unsigned_of(type) : 0;
  std::size_t width = 0;
  if (marker == kFloat32) width = 4;
  if (marker == kFloat64) width = 8;
  if ((marker & 0xFCU) == kInteger) width = std::size_t{1} << (marker & 3U);
  if (width == 0 || data.size() % width != 0) {
    return Error(ErrorCode::parse_error,
                 "a vector needs a known element type and a whole number of elements");
  }
  BRAID_TRY(hold_values(data.size() / width));
  Value::List numbers;
  numbers.reserve(data.size() / width);
  for (std::size_t at = 0; at < data.size(); at += width) {
    const std::int64_t bits = signed_of(data.substr(at, width));
    if (marker == kFloat32) {
      const auto single = std::bit_cast<float>(static_cast<std::int32_t>(bits));
      numbers.emplace_back(double{single});
    } else if (marker == kFloat64) {
      numbers.emplace_back(std::bit_cast<double>(bits));
    } else {
      numbers.emplace_back(bits);
    }
  }
  return columnar::list_value(std::move(numbers));
}

}  // namespace

Result<Value> structure_value(Structure tag, const Value::List& fields, Dialect dialect,
                              const std::function<Status(std::uint64_t count)>& hold_values) {
  if (tag == Structure::kNode || tag == Structure::kEdge || tag == Structure::kEdgeOfPath ||
      tag == Structure::kPath) {
    return Error(ErrorCode::type_error,
                 "a node, relationship or path cannot be a parameter; send its element id");
  }
  if (tag == Structure::kUnsupported && dialect.version.major >= 6)
    return Error(ErrorCode::type_error, "a placeholder for an unsupported type is not a value");
  const std::string_view types = field_types(tag, dialect);
  if (types.empty() || !std::ranges::equal(fields, types, has_type)) {
    return Error(ErrorCode::parse_error,
                 fmt::format("the structure 0x{:02X} {} in Bolt {}.{}", static_cast<unsigned>(tag),
                             types.empty() ? "does not exist" : "has other fields",
                             dialect.version.major, dialect.version.minor));
  }
  if (tag == Structure::kVector) return read_vector(fields, hold_values);
  if (tag == Structure::kPoint2d || tag == Structure::kPoint3d) return read_point(fields);
  if (tag == Structure::kDuration) {
    return make_value(Duration{integer_of(fields[0]), integer_of(fields[1]), integer_of(fields[2]),
                               integer_of(fields[3])});
  }
  BRAID_ASSIGN(const datum::Datum moment, datum::from_temporal(read_moment(tag, fields, dialect)));
  return datum::to_value(moment, {});
}

}  // namespace braid::packstream
