// SPDX-License-Identifier: Apache-2.0
#include "base/value/point.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include "base/util/ascii.h"
#include "base/value/document.h"

namespace braid::columnar {
namespace {

/// Reads the tokens of a point, which spaces may separate.
class PointScanner {
 public:
  explicit PointScanner(std::string_view text) : rest_(text) {}

  bool take(std::string_view word) {
    skip_spaces();
    return base::take_prefix(rest_, word);
  }
  template <class Number>
  bool take_number(Number& out) {
    skip_spaces();
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), out);
    rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
    return error == std::errc() && rest_.find_first_of(" ;)") == 0;
  }
  bool is_done() const { return rest_.empty(); }

 private:
  void skip_spaces() { rest_.remove_prefix(std::min(rest_.find_first_not_of(' '), rest_.size())); }

  std::string_view rest_;
};

void append_coordinate(std::string& out, double number) {
  std::array<char, 32> digits{};
  out.append(digits.data(),
             std::to_chars(digits.data(), digits.data() + digits.size(), number).ptr);
}

}  // namespace

Result<PointValue> normalized(PointValue point) {
  if (!point.is_geographic() && !point.has_z() && point.system != PointValue::System::kCartesian)
    return Error(ErrorCode::type_error, "the SRID of a point must be 4326, 4979, 7203 or 9157");
  if (!std::isfinite(point.x) || !std::isfinite(point.y) || !std::isfinite(point.z))
    return Error(ErrorCode::type_error, "the coordinates of a point must be finite");
  if (!point.has_z() && point.z != 0)
    return Error(ErrorCode::type_error, "a third coordinate needs the SRID 4979 or 9157");
  if (point.is_geographic() && std::abs(point.y) > 90) {
    return Error(ErrorCode::type_error,
                 "a latitude must be from -90 to 90; check the order of the coordinates");
  }
  if (point.is_geographic()) {
    point.x = std::fmod(point.x, 360);
    if (std::abs(point.x) > 180) point.x -= std::copysign(360.0, point.x);
  }
  return PointValue{point.system, point.x + 0.0, point.y + 0.0, point.z + 0.0};
}

std::string point_text(const PointValue& point) {
  std::string out(kPointPrefix);
  out += std::to_string(static_cast<unsigned>(point.system));
  append_coordinate(out.append(point.has_z() ? ";POINT Z (" : ";POINT ("), point.x);
  append_coordinate(out.append(" "), point.y);
  if (point.has_z()) append_coordinate(out.append(" "), point.z);
  return out + ')';
}

Result<PointValue> parse_point(std::string_view text) {
  PointScanner in(text);
  std::uint16_t srid = 0;
  const bool has_head =
      in.take(kPointPrefix) && in.take_number(srid) && in.take(";") && in.take("POINT");
  PointValue point{static_cast<PointValue::System>(srid)};
  if (point.has_z()) in.take("Z");
  if (has_head && in.take("(") && in.take_number(point.x) && in.take_number(point.y) &&
      (!point.has_z() || in.take_number(point.z)) && in.take(")") && in.is_done())
    return normalized(point);
  return Error(
      ErrorCode::type_error,
      "expected a point such as SRID=4326;POINT (2.35 48.86) or SRID=9157;POINT Z (1 2 3)");
}

}  // namespace braid::columnar

namespace braid {

std::optional<PointValue> as_point(const Value& value) {
  const auto* const text = value.as<std::string>();
  if (text == nullptr || value.tag() != Value::Tag::kPoint) return std::nullopt;
  const Result<PointValue> point = columnar::parse_point(*text);
  return point ? std::optional(*point) : std::nullopt;
}

Result<Value> make_point(const PointValue& point) {
  BRAID_ASSIGN(const PointValue checked, columnar::normalized(point));
  return Value::tagged(Value::Tag::kPoint, columnar::point_text(checked));
}

}  // namespace braid
