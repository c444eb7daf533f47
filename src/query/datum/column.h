// SPDX-License-Identifier: Apache-2.0
// The values of one expression for the rows of a batch. While all of them are null or packed datums
// of one type, they are stored as an array of 64-bit words that kernels can loop over.
// Layer: datum. Threads: values; a column is immutable once it is shared.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "query/datum/datum.h"

namespace braid::datum {

/// Positions of rows in a batch.
using Selection = std::vector<std::uint32_t>;

class Column {
 public:
  Column() = default;
  Column(const Column&) = default;
  Column(Column&&) = default;
  Column& operator=(const Column&) = default;
  Column& operator=(Column&&) = default;
  ~Column();

  /// `nulls`: empty, or 1 for each null row. The bits of a null row are 0.
  Column(Type type, std::vector<std::int64_t> bits, std::vector<std::uint8_t> nulls = {})
      : type_(type), bits_(std::move(bits)), nulls_(std::move(nulls)) {}
  /// One value that stands for any number of rows.
  static Column constant(Datum value);

  /// Packed if the values allow it.
  static Column of_datums(std::vector<Datum> values);

  /// `first`, `first + 1`, and so on. Nothing may be appended to it.
  static Column sequence(Type type, std::int64_t first, std::size_t size);

  bool is_sequence() const { return is_sequence_; }
  bool is_constant() const { return stride_ == 0; }
  /// 0 for a constant, otherwise 1: row `i` is at `i * stride()`.
  std::size_t stride() const { return stride_; }
  /// 1 for a constant.
  std::size_t size() const { return is_packed() ? bits_.size() : datums_.size(); }
  bool is_packed() const { return datums_.empty(); }
  /// Type::null unless it is packed.
  Type packed_type() const { return type_; }
  // Require: is_packed().
  std::span<const std::int64_t> bits() const { return bits_; }
  /// Empty if no row is null.
  std::span<const std::uint8_t> nulls() const { return nulls_; }
  /// Requires: !is_packed().
  std::span<const Datum> datums() const { return datums_; }

  bool is_null(std::size_t row) const {
    if (!is_packed()) return datums_[row * stride_].is_null();
    return !nulls_.empty() && nulls_[row * stride_] != 0;
  }
  Datum operator[](std::size_t row) const {
    if (!is_packed()) return datums_[row * stride_];
    return is_null(row) ? Datum() : Datum::packed(type_, bits_[row * stride_]);
  }

  // Require: !is_constant().
  void reserve(std::size_t rows) { is_packed() ? bits_.reserve(rows) : datums_.reserve(rows); }
  void push_back(Datum value) {
    if (!is_packed()) {
      datums_.push_back(std::move(value));
    } else if (value.is(type_) && !value.is_null() && value.is_packed() && nulls_.empty()) {
      bits_.push_back(value.bits());
    } else {
      push_other(std::move(value));
    }
  }
  /// Appends the first `rows` rows of another column.
  void append(const Column& other, std::size_t rows);

  Column gather(std::span<const std::uint32_t> rows) const;
  /// Without the boxes of its datums, which are counted by Datum::charge().
  std::uint64_t bytes() const {
    return bits_.capacity() * sizeof(std::int64_t) + nulls_.capacity() +
           datums_.capacity() * sizeof(Datum);
  }

 private:
  void push_other(Datum value);

  Type type_ = Type::null;
  std::uint8_t stride_ = 1;
  bool is_sequence_ = false;
  std::vector<std::int64_t> bits_;
  std::vector<std::uint8_t> nulls_;
  std::vector<Datum> datums_;
};

using ColumnPointer = std::shared_ptr<const Column>;
ColumnPointer share(Column column);

}  // namespace braid::datum
