// SPDX-License-Identifier: Apache-2.0
// Remembers a number that depends on one node alone, in an array that is allocated page by page.
// It switches itself off if nodes turn out not to repeat.
// Layer: runtime. Threads: one.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "query/runtime/context.h"
#include "query/runtime/weights.h"

namespace braid::runtime {

class NodeMemo {
 public:
  explicit NodeMemo(Context& context) : context_(context), memory_(context.budget) {}

  /// Whether values() can and should be used for this column.
  bool accepts(const Batch& batch, Slot slot);
  /// `compute` returns the numbers, which are not negative, for the first row of each new node.
  Result<Counts> values(const Column& nodes,
                        const std::function<Result<Counts>(const Selection&)>& compute);
  void clear();

 private:
  static constexpr std::size_t kPageNodes = 256;
  /// The complement of each number; 0 if it is not known.
  using Page = std::array<std::int64_t, kPageNodes>;
  std::int64_t& cell(Element node);
  Page& add_page(std::size_t table, std::size_t page);

  Context& context_;
  std::optional<Slot> slot_;
  /// By the upper half of an Element.
  std::vector<std::vector<std::unique_ptr<Page>>> pages_;
  std::uint64_t bytes_ = 0;
  std::uint64_t probes_ = 0;
  std::uint64_t hits_ = 0;
  /// Changes::version, for which the values hold.
  std::uint64_t version_ = 0;
  bool is_off_ = false;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
