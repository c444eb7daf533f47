// SPDX-License-Identifier: Apache-2.0
#include "support/arrow/same_values.h"

#include <cstring>

namespace braid::columnar::arrow {
namespace {

bool same_bits(const Array& left, const Array& right, std::size_t width) {
  const std::uint8_t* const a = left.parts().values.data() + left.first_row() * width;
  const std::uint8_t* const b = right.parts().values.data() + right.first_row() * width;
  for (std::size_t row = 0; row < left.length(); ++row) {
    if (left.is_null(row)) continue;
    if (std::memcmp(a + row * width, b + row * width, width) != 0) return false;
  }
  return true;
}

bool same_bytes(const Array& left, const Array& right) {
  for (std::size_t row = 0; row < left.length(); ++row) {
    if (!left.is_null(row) && left.bytes(row) != right.bytes(row)) return false;
  }
  return true;
}

bool same_lists(const Array& left, const Array& right) {
  for (std::size_t row = 0; row < left.length(); ++row) {
    if (left.is_null(row)) continue;
    const ListRange a = left.list(row);
    const ListRange b = right.list(row);
    if (a.size != b.size) return false;
    if (a.size > 0 &&
        !same_values(*left.child().slice(a.begin, a.size), *right.child().slice(b.begin, b.size))) {
      return false;
    }
  }
  return true;
}

bool same_entries(const Array& left, const Array& right) {
  for (std::size_t row = 0; row < left.length(); ++row) {
    if (left.is_null(row)) continue;
    const std::size_t a = left.entry(row);
    const std::size_t b = right.entry(row);
    if (a >= left.child().length() || b >= right.child().length()) return false;
    if (!same_values(*left.child().slice(a, 1), *right.child().slice(b, 1))) return false;
  }
  return true;
}

DataType decoded(const DataType& type) {
  return type.id() == TypeId::dictionary ? type.value() : type;
}

}  // namespace

bool same_values(const Array& left, const Array& right) {
  if (!(decoded(left.type()) == decoded(right.type()))) return false;
  if (left.length() != right.length() || left.null_count() != right.null_count()) return false;
  for (std::size_t i = 0; i < left.validity().word_count(); ++i) {
    if (left.validity().word(i) != right.validity().word(i)) return false;
  }
  const TypeId id = decoded(left.type()).id();
  if (id >= TypeId::utf8 && id <= TypeId::fixed_size_binary) return same_bytes(left, right);
  if (left.type().id() == TypeId::dictionary || right.type().id() == TypeId::dictionary) {
    return left.type().id() == right.type().id() && same_entries(left, right);
  }
  if (id == TypeId::list || id == TypeId::fixed_size_list) return same_lists(left, right);
  if (id != TypeId::boolean) return same_bits(left, right, width_of(id));
  for (std::size_t row = 0; row < left.length(); ++row) {
    if (!left.is_null(row) && left.bits()[row] != right.bits()[row]) return false;
  }
  return true;
}

}  // namespace braid::columnar::arrow
