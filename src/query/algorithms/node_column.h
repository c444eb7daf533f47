// SPDX-License-Identifier: Apache-2.0
// A numeric property of all vertices: a number or a list of numbers for each, or none.
// Layer: algorithms. Threads: values.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "query/algorithms/digraph.h"
#include "query/datum/datum.h"

namespace braid::algorithms {

class NodeColumn {
 public:
  NodeColumn() = default;
  explicit NodeColumn(std::vector<double> numbers);
  explicit NodeColumn(std::vector<std::int64_t> numbers);
  /// Lists of `width` numbers each.
  NodeColumn(std::vector<std::int64_t> numbers, std::size_t width);

  /// Adds the value of the next vertex, which may be null. One float makes all numbers floats.
  /// Returns false, and adds nothing, for another type, or for a list among single numbers.
  bool push_back(const datum::Datum& value);
  /// The values of these vertices; none for kNoVertex.
  NodeColumn gather(std::span<const Vertex> vertices) const;
  void remove(Vertex vertex) { is_present_[vertex] = false; }

  std::size_t size() const { return is_present_.size(); }
  std::int64_t present_count() const {
    return std::count(is_present_.begin(), is_present_.end(), true);
  }
  bool is_list() const { return !offsets_.empty(); }
  bool is_real() const { return is_real_; }
  /// "Integer", "Float", "List of Integer" or "List of Float".
  std::string_view type_name() const;
  bool has(Vertex vertex) const { return is_present_[vertex]; }
  /// Null if the vertex has no value.
  datum::Datum at(Vertex vertex) const;
  /// 1 unless it is a list.
  std::size_t length(Vertex vertex) const { return begin(vertex + 1) - begin(vertex); }
  double real(Vertex vertex, std::size_t index = 0) const {
    const std::size_t at = begin(vertex) + index;
    return is_real_ ? reals_[at] : static_cast<double>(integers_[at]);
  }
  /// Requires: !is_real().
  std::span<const std::int64_t> integers(Vertex vertex) const {
    return std::span(integers_).subspan(begin(vertex), length(vertex));
  }
  std::uint64_t bytes() const;

 private:
  std::size_t begin(std::size_t vertex) const { return is_list() ? offsets_[vertex] : vertex; }
  std::size_t count() const { return is_real_ ? reals_.size() : integers_.size(); }
  void add_number(const datum::Datum& number);

  bool is_real_ = false;
  bool has_values_ = false;
  std::vector<bool> is_present_;
  /// Of the lists, and their end. Empty for single numbers.
  std::vector<std::size_t> offsets_;
  // One of these is empty.
  std::vector<std::int64_t> integers_;
  std::vector<double> reals_;
};

}  // namespace braid::algorithms
