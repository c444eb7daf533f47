// SPDX-License-Identifier: Apache-2.0
#include "query/datum/column.h"

#include <algorithm>
#include <numeric>

namespace braid::datum {
namespace {

template <class T>
std::vector<T> gathered(const std::vector<T>& from, std::span<const std::uint32_t> rows) {
  if (from.empty()) return {};
  std::vector<T> out(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) out[i] = from[rows[i]];
  return out;
}

}  // namespace

Column Column::constant(Datum value) {
  Column out;
  out.push_back(std::move(value));
  out.stride_ = 0;
  return out;
}

Column Column::sequence(Type type, std::int64_t first, std::size_t size) {
  Column out(type, std::vector<std::int64_t>(size));
  std::iota(out.bits_.begin(), out.bits_.end(), first);
  out.is_sequence_ = true;
  return out;
}

void Column::push_other(Datum value) {
  if (value.is_null()) {
    nulls_.resize(bits_.size());
    nulls_.push_back(1);
    bits_.push_back(0);
  } else if (value.is_packed() && (type_ == Type::null || value.is(type_))) {
    type_ = value.type();
    if (!nulls_.empty()) nulls_.push_back(0);
    bits_.push_back(value.bits());
  } else {
    std::vector<Datum> datums;
    datums.reserve(std::max(bits_.capacity(), bits_.size() + 1));
    for (std::size_t row = 0; row < bits_.size(); ++row) datums.push_back((*this)[row]);
    datums.push_back(std::move(value));
    *this = Column();
    datums_ = std::move(datums);
  }
}

void Column::append(const Column& other, std::size_t rows) {
  const bool is_alike = other.type_ != Type::null && (type_ == other.type_ || size() == 0);
  if (is_alike && !other.is_constant() && nulls_.empty() && other.nulls_.empty()) {
    type_ = other.type_;
    bits_.insert(bits_.end(), other.bits_.data(), other.bits_.data() + rows);
    return;
  }
  for (std::size_t row = 0; row < rows; ++row) push_back(other[row]);
}

Column Column::gather(std::span<const std::uint32_t> rows) const {
  if (is_constant()) return *this;
  Column out(type_, gathered(bits_, rows), gathered(nulls_, rows));
  out.datums_ = gathered(datums_, rows);
  return out;
}

ColumnPointer share(Column column) { return std::make_shared<const Column>(std::move(column)); }

}  // namespace braid::datum
