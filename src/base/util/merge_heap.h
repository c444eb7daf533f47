// SPDX-License-Identifier: Apache-2.0
// Merges sorted sources. Each is positioned on an item, and `a.is_after(b)` compares those items.
// Threads: one at a time.
#pragma once

#include <memory>
#include <utility>
#include <vector>

namespace braid::base {

template <class Source>
class MergeHeap {
 public:
  void push(std::unique_ptr<Source> source) {
    heap_.push_back(std::move(source));
    sift_up(heap_.size() - 1, 0);
  }
  bool empty() const { return heap_.empty(); }
  /// The source with the first item. Requires: !empty().
  Source* front() const { return heap_.front().get(); }

  /// Call it after advancing front(), which is destroyed unless it has an item.
  void update_front(bool has_item) {
    if (!has_item) {
      heap_.front().swap(heap_.back());
      heap_.pop_back();
    }
    if (heap_.size() < 2 || !heap_[0]->is_after(*heap_[1])) return;
    // Moving to a leaf and back takes fewer comparisons than testing the source at each level.
    std::size_t at = 0;
    for (std::size_t child = 1; child < heap_.size(); child *= 2) {
      if (at > 0 && child + 1 < heap_.size() && heap_[child]->is_after(*heap_[child + 1])) ++child;
      heap_[std::exchange(at, child)].swap(heap_[child]);
    }
    sift_up(at, 1);
  }

 private:
  void sift_up(std::size_t at, std::size_t top) {
    for (; at > top && heap_[at / 2]->is_after(*heap_[at]); at /= 2) heap_[at].swap(heap_[at / 2]);
  }

  /// The parent of i is i / 2. The root has one child, so keeping it takes one comparison.
  std::vector<std::unique_ptr<Source>> heap_;
};

}  // namespace braid::base
