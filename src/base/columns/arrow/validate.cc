// SPDX-License-Identifier: Apache-2.0
#include <string>

#include <simdjson.h>

#include "base/columns/arrow/array.h"
#include "base/util/utf8.h"

namespace braid::columnar::arrow {
namespace {

Error damaged(std::string_view what, const Array& array) {
  return Error(ErrorCode::corrupt, "Arrow array: " + std::string(what))
      .with("type", to_string(array.type()));
}

Status check_offsets(const Array& array, std::size_t target_size) {
  const std::span<const std::int32_t> offsets = array.offsets();
  if (offsets.empty()) return Unit{};
  bool rises = offsets.front() >= 0;
  for (std::size_t i = 1; i < offsets.size(); ++i) rises &= offsets[i - 1] <= offsets[i];
  if (rises && static_cast<std::size_t>(offsets.back()) <= target_size) return Unit{};
  for (std::size_t i = 0; i + 1 < offsets.size(); ++i) {
    if (offsets[i] < 0 || offsets[i] > offsets[i + 1]) {
      return damaged("offsets do not rise", array).with("row", std::uint64_t{i});
    }
  }
  return damaged("offsets lead outside", array).with("row", std::uint64_t{offsets.size() - 1});
}

/// All text at once: it is valid, and no string begins in the middle of a character.
Status check_utf8(const Array& array) {
  const std::span<const std::int32_t> offsets = array.offsets();
  if (offsets.empty()) return Unit{};
  const std::string_view all = array.parts().values.bytes();
  const auto begin = static_cast<std::size_t>(offsets.front());
  const auto end = static_cast<std::size_t>(offsets.back());
  bool splits = false;
  for (const std::int32_t offset : offsets) {
    const auto at = static_cast<std::size_t>(offset);
    splits |= at < end && !base::starts_character(all[at]);
  }
  if (!splits && (begin == end || simdjson::validate_utf8(all.data() + begin, end - begin))) {
    return Unit{};
  }
  // Bytes under a null are nobody's text, so look again, row by row.
  for (std::size_t row = 0; row < array.length(); ++row) {
    const std::string_view text = array.bytes(row);
    if (array.is_null(row) || text.empty()) continue;
    if (!simdjson::validate_utf8(text.data(), text.size())) {
      return damaged("text is not UTF-8", array).with("row", std::uint64_t{row});
    }
  }
  return Unit{};
}

Status check_entries(const Array& array) {
  const std::size_t entries = array.child().length();
  for (std::size_t row = 0; row < array.length(); ++row) {
    if (array.entry(row) >= entries && !array.is_null(row)) {
      return damaged("a number leads to no entry of the dictionary", array)
          .with("row", std::uint64_t{row});
    }
  }
  return validate(array.child());
}

Status check_elements(const Array& array) {
  const Array& child = array.child();
  if (!array.type().element().nullable && child.null_count() > 0 && array.null_count() == 0) {
    return damaged("a null among elements that cannot be null", array);
  }
  return validate(child);
}

}  // namespace

Status validate(const Array& array) {
  if (array.null_count() != array.length() - array.validity().count_ones()) {
    return damaged("nulls are miscounted", array);
  }
  switch (array.type().id()) {
    case TypeId::utf8:
      BRAID_TRY(check_offsets(array, array.parts().values.size()));
      return check_utf8(array);
    case TypeId::binary: return check_offsets(array, array.parts().values.size());
    case TypeId::list:
      BRAID_TRY(check_offsets(array, array.child().length()));
      return check_elements(array);
    case TypeId::fixed_size_list: return check_elements(array);
    case TypeId::dictionary: return check_entries(array);
    default: return Unit{};
  }
}

}  // namespace braid::columnar::arrow
