// SPDX-License-Identifier: Apache-2.0
#include "storage/index/value_shape.h"

#include <algorithm>
#include <bit>

#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "storage/table/fragment.h"
#include "storage/table/large_values.h"

namespace braid::index {
namespace {

bool is_fine_date_time(temporal::Kind kind, std::string_view text) {
  constexpr std::size_t kMillisecondDigits = 3;
  if (const std::size_t point = text.find('.'); point != std::string_view::npos) {
    std::string_view digits = text.substr(point + 1);
    digits = digits.substr(0, digits.find_first_not_of("0123456789"));
    if (digits.find_first_not_of('0', kMillisecondDigits) != std::string_view::npos) return true;
  }
  if (!text.empty() && base::is_digit(text.front())) return false;  // the year has four digits
  const auto time = temporal::parse_moment(kind, text, temporal::StatedOffset::trust);
  return !time || !temporal::fits_64_bits(time->epoch_ns() / temporal::kMillisecondNs);
}

ValueKind kind_of_text(Value::Tag tag, std::string_view text) {
  using enum ValueKind;
  switch (tag) {
    case Value::Tag::kDate: return kFarDate;
    case Value::Tag::kLocalTime: return kLocalTime;
    case Value::Tag::kTime: return kTime;
    case Value::Tag::kLocalDateTime:
      return is_fine_date_time(temporal::Kind::local_date_time, text) ? kFineLocalDateTime
                                                                      : kLocalDateTime;
    case Value::Tag::kZonedDateTime:
      return is_fine_date_time(temporal::Kind::date_time, text) ? kFineZonedDateTime
                                                                : kZonedDateTime;
    case Value::Tag::kDuration: return kDuration;
    case Value::Tag::kPoint: return kPoint;
    default: return kString;
  }
}

ValueKind kind_of_view(const columnar::DocumentView& value) {
  using Held = columnar::DocumentView::Kind;
  switch (value.kind) {
    case Held::kBool: return ValueKind::kBool;
    case Held::kInteger: return kind_of_integer(value.integer);
    case Held::kUnsigned: return ValueKind::kUnsigned;
    case Held::kFloat: return ValueKind::kFloat;
    case Held::kString: return ValueKind::kString;
    case Held::kBlob: return ValueKind::kBlob;
    case Held::kDate: return ValueKind::kDate;
    case Held::kDateTime: return ValueKind::kDateTime;
    case Held::kTemporal: return kind_of_text(value.tag, value.bytes);
    case Held::kList: return ValueKind::kList;
    case Held::kObject: return ValueKind::kObject;
    default: return ValueKind::kNull;
  }
}

constexpr std::uint32_t element_bit(ValueKind kind) { return 1U << static_cast<unsigned>(kind); }

/// No other part of a shape looks into a list.
Result<std::uint32_t> element_bits(const columnar::DocumentView& list) {
  if (columnar::floats_in(list)) return element_bit(ValueKind::kFloat);
  std::uint32_t bits = 0;
  BRAID_TRY(columnar::for_each_element(columnar::container_bytes(list), [&](std::string_view each) {
    bits |= element_bit(kind_of_view(columnar::view_document(each)));
  }));
  return bits;
}

/// Returns nothing for a list whose elements must be read.
std::optional<ValueShape> shape_of_reference(const columnar::Reference& reference) {
  if (reference.is_floats()) return ValueShape{ValueKind::kList, element_bit(ValueKind::kFloat)};
  const ValueKind kind = kind_of_view({reference.kind()});
  return kind == ValueKind::kList ? std::nullopt : std::optional(ValueShape{kind});
}

}  // namespace

Result<ValueShape> shape_of(const columnar::DocumentView& value, const table::Fragment& fragment) {
  if (value.kind != columnar::DocumentView::Kind::kReference) return shape_of(value);
  const auto reference = columnar::parse_reference(value.bytes);
  if (const auto shape = reference ? shape_of_reference(*reference) : std::nullopt) return *shape;
  BRAID_ASSIGN(const columnar::DocumentView list, fragment.resolve(value));
  return shape_of(list);
}

std::vector<ValueKind> ValueShape::element_kinds() const {
  std::vector<ValueKind> kinds;
  for (std::uint32_t bits = elements; bits != 0; bits &= bits - 1)
    kinds.push_back(static_cast<ValueKind>(std::countr_zero(bits)));
  return kinds;
}

ValueKind kind_of_integer(std::int64_t number) {
  constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
  if (number >= 0) return number <= kExactMax ? ValueKind::kInteger : ValueKind::kWideInteger;
  return number >= -kExactMax ? ValueKind::kNegativeInteger : ValueKind::kWideNegativeInteger;
}

Result<ValueShape> shape_of(const columnar::DocumentView& value) {
  if (value.kind == columnar::DocumentView::Kind::kCorrupt)
    return Error(ErrorCode::corrupt, "a stored property is malformed");
  ValueShape shape{kind_of_view(value)};
  if (shape.kind == ValueKind::kList) {
    BRAID_ASSIGN(shape.elements, element_bits(value));
  }
  return shape;
}

Result<ValueShape> shape_of(const Value& value) {
  if (columnar::is_reference(value)) {
    if (const auto shape = shape_of_reference(columnar::reference_in(value))) return *shape;
    BRAID_ASSIGN(const Value list, table::load_value(value));
    return shape_of(list);
  }
  if (const auto* const text = value.as<std::string>())
    return ValueShape{kind_of_text(value.tag(), *text)};
  if (const auto* const number = value.as<std::int64_t>())
    return ValueShape{kind_of_integer(*number)};
  if (value.packed() != nullptr)
    return ValueShape{ValueKind::kList, element_bit(ValueKind::kFloat)};
  if (value.is<Blob>()) return ValueShape{ValueKind::kBlob};
  if (value.is<Value::Object>()) return ValueShape{ValueKind::kObject};
  BRAID_ASSIGN(const Value document, columnar::canonical_document(value));
  return shape_of(columnar::view_document(columnar::encode_stored_document(document)));
}

}  // namespace braid::index
