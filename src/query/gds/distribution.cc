// SPDX-License-Identifier: Apache-2.0
#include "query/gds/distribution.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <numeric>
#include <string>
#include <utility>

#include "base/value/fields.h"

namespace braid::gds {

Value::Object distribution_of(std::vector<double> numbers, Summarized kind) {
  using enum Summarized;
  const bool are_integers = kind == degrees || kind == sizes;
  std::erase_if(numbers, [](double number) { return std::isnan(number); });
  if (numbers.empty()) numbers = {0};
  const auto count = static_cast<double>(numbers.size());
  const double mean = std::accumulate(numbers.begin(), numbers.end(), 0.0) / count;
  Value::Object out = columnar::make_fields({{"mean", mean}});
  if (kind == similarities) {
    double squares = 0;
    for (const double number : numbers) squares += (number - mean) * (number - mean);
    columnar::append_field(out, "stdDev", std::sqrt(squares / count));
  }
  auto unsorted = numbers.begin();
  const auto add = [&](const std::string& name, std::size_t thousandths) {
    const std::size_t rank =
        std::max<std::size_t>(1, ((numbers.size() * thousandths) + 999) / 1000);
    const auto place = numbers.begin() + static_cast<std::ptrdiff_t>(rank - 1);
    std::nth_element(std::exchange(unsorted, place), place, numbers.end());
    columnar::append_field(out, name,
                           are_integers ? Value(static_cast<std::int64_t>(*place)) : Value(*place));
  };
  add("min", 0);
  for (const std::size_t percent : {1U, 5U, 10U, 25U, 50U, 75U, 90U, 95U, 99U}) {
    if (percent >= 50 || kind == sizes || kind == similarities)
      add("p" + std::to_string(percent), 10 * percent);
  }
  add("p999", 999);
  if (kind == similarities) add("p100", 1000);
  add("max", 1000);
  return out;
}

}  // namespace braid::gds
