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

/// Adjacent values often share a box. This changes its reference count once for all of them.
template <void (Box::*Change)(std::uint64_t)>
class ReferenceRun {
 public:
  void add(Box* box) {
    if (box == nullptr) return;
    if (box != box_) flush();
    box_ = box;
    ++count_;
  }
  void flush() {
    if (count_ > 0) (box_->*Change)(std::exchange(count_, 0));
  }

 private:
  Box* box_ = nullptr;
  std::uint64_t count_ = 0;
};

template <class ValueAt>
void append_copies(std::vector<Datum>& out, std::size_t count, const ValueAt& value_at) {
  if (out.size() + count > out.capacity()) out.reserve(out.size() + std::max(out.size(), count));
  ReferenceRun<&Box::retain> references;
  for (std::size_t i = 0; i < count; ++i) {
    const Datum& value = value_at(i);
    references.add(value.box());
    out.emplace_back(value, value.box());
  }
  references.flush();
}

}  // namespace

Column::~Column() {
  if (datums_.empty() || (datums_.front().box() == nullptr && datums_.back().box() == nullptr))
    return;
  ReferenceRun<&Box::release> references;
  for (Datum& value : datums_) references.add(value.take_box());
  references.flush();
}

Column Column::of_datums(std::vector<Datum> values) {
  Column out;
  if (std::ranges::all_of(values, &Datum::is_packed)) {
    out.reserve(values.size());
    for (Datum& value : values) out.push_back(std::move(value));
  } else {
    out.datums_ = std::move(values);
  }
  return out;
}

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
  if (!is_packed() && !other.is_packed()) {
    return append_copies(datums_, rows, [&](std::size_t row) -> const Datum& {
      return other.datums_[row * other.stride_];
    });
  }
  for (std::size_t row = 0; row < rows; ++row) push_back(other[row]);
}

Column Column::gather(std::span<const std::uint32_t> rows) const {
  if (is_constant()) return *this;
  Column out(type_, gathered(bits_, rows), gathered(nulls_, rows));
  if (is_packed()) return out;
  append_copies(
      out.datums_, rows.size(),
      [rows, from = datums_.data()](std::size_t i) -> const Datum& { return from[rows[i]]; });
  return out;
}

ColumnPointer share(Column column) { return std::make_shared<const Column>(std::move(column)); }

}  // namespace braid::datum
