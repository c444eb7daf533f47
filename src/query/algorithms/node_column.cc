// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/node_column.h"

#include <algorithm>
#include <utility>

namespace braid::algorithms {

using datum::Datum;
using datum::Type;

NodeColumn::NodeColumn(std::vector<double> numbers)
    : is_real_(true),
      has_values_(true),
      is_present_(numbers.size(), true),
      reals_(std::move(numbers)) {}

NodeColumn::NodeColumn(std::vector<std::int64_t> numbers)
    : has_values_(true), is_present_(numbers.size(), true), integers_(std::move(numbers)) {}

NodeColumn::NodeColumn(std::vector<std::int64_t> numbers, std::size_t width)
    : has_values_(true), is_present_(numbers.size() / width, true), integers_(std::move(numbers)) {
  for (std::size_t vertex = 0; vertex <= size(); ++vertex) offsets_.push_back(vertex * width);
}

void NodeColumn::add_number(const Datum& number) {
  if (!is_real_ && !number.is(Type::integer)) {
    for (const std::int64_t each : std::exchange(integers_, {}))
      reals_.push_back(static_cast<double>(each));
    is_real_ = true;
  }
  if (is_real_) {
    reals_.push_back(number.as_real());
  } else {
    integers_.push_back(number.bits());
  }
}

bool NodeColumn::push_back(const Datum& value) {
  if (value.is(Type::list)) {
    if ((has_values_ && !is_list()) || !std::ranges::all_of(value.elements(), &Datum::is_number))
      return false;
    if (!is_list()) {
      integers_.clear();
      offsets_.assign(size() + 1, 0);
    }
    for (const Datum& number : value.elements()) add_number(number);
  } else if (!value.is_null() && (!value.is_number() || is_list())) {
    return false;
  } else if (!is_list()) {
    add_number(value.is_null() ? Datum::integer(0) : value);
  }
  if (is_list()) offsets_.push_back(count());
  is_present_.push_back(!value.is_null());
  has_values_ = has_values_ || !value.is_null();
  return true;
}

NodeColumn NodeColumn::gather(std::span<const Vertex> vertices) const {
  NodeColumn out;
  out.is_real_ = is_real_;
  out.has_values_ = has_values_;
  if (is_list()) out.offsets_ = {0};
  const auto copy = [&](const auto& from, auto& to) {
    for (const Vertex vertex : vertices) {
      out.is_present_.push_back(vertex != kNoVertex && has(vertex));
      if (out.is_present_.back()) {
        const auto numbers = std::span(from).subspan(begin(vertex), length(vertex));
        to.insert(to.end(), numbers.begin(), numbers.end());
      } else if (!is_list()) {
        to.push_back(0);
      }
      if (is_list()) out.offsets_.push_back(to.size());
    }
    to.shrink_to_fit();
  };
  if (is_real_) {
    copy(reals_, out.reals_);
  } else {
    copy(integers_, out.integers_);
  }
  return out;
}

std::string_view NodeColumn::type_name() const {
  if (is_list()) return is_real_ ? "List of Float" : "List of Integer";
  return is_real_ ? "Float" : "Integer";
}

Datum NodeColumn::at(Vertex vertex) const {
  if (!has(vertex)) return {};
  const auto number = [this](std::size_t at) {
    return is_real_ ? Datum::real(reals_[at]) : Datum::integer(integers_[at]);
  };
  if (!is_list()) return number(vertex);
  Datum::List list;
  list.reserve(length(vertex));
  for (std::size_t at = begin(vertex); at < begin(vertex + 1); ++at) list.push_back(number(at));
  return Datum::list(std::move(list));
}

std::uint64_t NodeColumn::bytes() const {
  return (is_present_.capacity() / 8) +
         (8 * (offsets_.capacity() + integers_.capacity() + reals_.capacity()));
}

}  // namespace braid::algorithms
