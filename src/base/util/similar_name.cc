// SPDX-License-Identifier: Apache-2.0
#include "base/util/similar_name.h"

#include <algorithm>
#include <vector>

#include "base/util/ascii.h"

namespace braid::base {
namespace {

// No name is misspelt at such length, and the time is a product of both.
constexpr std::size_t kLengthMax = 256;

}  // namespace

std::size_t misspelling_distance(std::string_view left, std::string_view right) {
  const std::size_t longest = std::max(left.size(), right.size());
  if (longest > kLengthMax) return longest;
  // Row i: the distances of the first i letters of `left` from each beginning of `right`.
  std::vector<std::size_t> before_last(right.size() + 1);
  std::vector<std::size_t> last(right.size() + 1);
  std::vector<std::size_t> row(right.size() + 1);
  for (std::size_t j = 0; j < row.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= left.size(); ++i) {
    before_last.swap(last);
    last.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= right.size(); ++j) {
      const char a = base::to_lower(left[i - 1]);
      const char b = base::to_lower(right[j - 1]);
      row[j] = std::min({last[j] + 1, row[j - 1] + 1, last[j - 1] + (a == b ? 0U : 1U)});
      const bool is_swapped =
          i > 1 && j > 1 && a == base::to_lower(right[j - 2]) && b == base::to_lower(left[i - 2]);
      if (is_swapped) row[j] = std::min(row[j], before_last[j - 2] + 1);
    }
  }
  return row.back();
}

}  // namespace braid::base
