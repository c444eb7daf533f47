// SPDX-License-Identifier: Apache-2.0
// A sequence whose copies share their elements. A copy costs nothing. A change after it copies the
// pointers of one block of elements, and those to the blocks. An element keeps its address until it
// is edited or erased.
// Threads: as the standard containers; copies may be read from different threads at once.
#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

namespace braid::base {

template <class T>
class PersistentList {
  using Block = std::vector<std::shared_ptr<T>>;
  /// Its block is not empty.
  struct Part {
    std::size_t first = 0;
    std::shared_ptr<Block> block;
  };
  using Parts = std::vector<Part>;

 public:
  class Iterator {
   public:
    // NOLINTBEGIN(readability-identifier-naming): the standard library's names
    using iterator_category = std::forward_iterator_tag;
    using value_type = T;
    using difference_type = std::ptrdiff_t;
    using pointer = const T*;
    using reference = const T&;
    // NOLINTEND(readability-identifier-naming)

    Iterator() = default;
    explicit Iterator(const Part* part) : part_(part) {}
    const T& operator*() const { return *(*part_->block)[at_]; }
    const T* operator->() const { return &**this; }
    Iterator& operator++() {
      if (++at_ == part_->block->size()) *this = Iterator(part_ + 1);
      return *this;
    }
    Iterator operator++(int) { return std::exchange(*this, ++Iterator(*this)); }
    std::size_t index() const { return part_->first + at_; }
    friend bool operator==(const Iterator&, const Iterator&) = default;

   private:
    const Part* part_ = nullptr;
    std::size_t at_ = 0;
  };
  using value_type = T;             // NOLINT(readability-identifier-naming): as above
  using const_iterator = Iterator;  // NOLINT(readability-identifier-naming): as above

  PersistentList() = default;
  PersistentList(std::initializer_list<T> values) {
    for (const T& value : values) push_back(value);
  }

  bool empty() const { return parts_ == nullptr; }
  std::size_t size() const {
    return empty() ? 0 : parts_->back().first + parts_->back().block->size();
  }
  Iterator begin() const { return Iterator(empty() ? nullptr : parts_->data()); }
  Iterator end() const { return Iterator(empty() ? nullptr : parts_->data() + parts_->size()); }
  const T& front() const { return *parts_->front().block->front(); }
  const T& back() const { return *parts_->back().block->back(); }
  const T& operator[](std::size_t index) const { return *share(index); }
  const std::shared_ptr<T>& share(std::size_t index) const {
    const Part& part = (*parts_)[part_of(index)];
    return (*part.block)[index - part.first];
  }
  /// The index of the first element for which `is_before` is false; it is so for all later ones.
  template <class Predicate>
  std::size_t partition_point(const Predicate& is_before) const {
    if (empty()) return 0;
    const auto test = [&](const std::shared_ptr<T>& each) { return is_before(*each); };
    const auto part = std::ranges::partition_point(
        *parts_, [&](const Part& each) { return test(each.block->back()); });
    if (part == parts_->end()) return size();
    const auto found = std::ranges::partition_point(*part->block, test);
    return part->first + static_cast<std::size_t>(found - part->block->begin());
  }

  void push_back(T value) { emplace_back(std::move(value)); }
  template <class... Arguments>
  T& emplace_back(Arguments&&... arguments) {
    constexpr std::size_t kBlockSize = 64;
    auto made = std::make_shared<T>(std::forward<Arguments>(arguments)...);
    if (empty() || parts_->back().block->size() == kBlockSize) {
      const Part part{size(), std::make_shared<Block>(1, made)};
      if (empty()) {
        parts_ = std::make_shared<Parts>(1, part);
      } else {
        own(parts_).push_back(part);
      }
    } else {
      own(own(parts_).back().block).push_back(made);
    }
    return *made;
  }
  /// The element, which no copy shares from now on.
  T& edit(std::size_t index) {
    Part& part = own(parts_)[part_of(index)];
    return own(own(part.block)[index - part.first]);
  }
  void erase(std::size_t index) {
    Parts& parts = own(parts_);
    const auto part = parts.begin() + static_cast<std::ptrdiff_t>(part_of(index));
    Block& block = own(part->block);
    block.erase(block.begin() + static_cast<std::ptrdiff_t>(index - part->first));
    for (auto later = part + 1; later != parts.end(); ++later) --later->first;
    if (block.empty()) parts.erase(part);
    if (parts.empty()) parts_.reset();
  }

  /// `later` is this list without `erased`, followed by its own elements from `kept` on.
  struct Difference {
    /// Ascending.
    std::vector<std::size_t> erased;
    std::size_t kept = 0;
  };
  Difference difference_to(const PersistentList& later) const {
    if (parts_ == later.parts_) return {{}, size()};
    Difference out;
    Iterator at = begin();
    Iterator other = later.begin();
    if (!empty() && !later.empty()) {
      const auto unshared =
          std::ranges::mismatch(*parts_, *later.parts_, {}, &Part::block, &Part::block);
      at = Iterator(std::to_address(unshared.in1));
      other = Iterator(std::to_address(unshared.in2));
      out.kept = at == end() ? size() : at.index();
    }
    for (const Iterator last = end(), other_end = later.end(); at != last; ++at) {
      if (other != other_end && (&*at == &*other || *at == *other)) {
        ++other;
        ++out.kept;
      } else {
        out.erased.push_back(at.index());
      }
    }
    return out;
  }
  friend bool operator==(const PersistentList& a, const PersistentList& b) {
    return a.size() == b.size() && a.difference_to(b).erased.empty();
  }

 private:
  std::size_t part_of(std::size_t index) const {
    if (parts_->size() == 1) return 0;
    const auto next = std::ranges::upper_bound(*parts_, index, {}, &Part::first);
    return static_cast<std::size_t>(next - parts_->begin()) - 1;
  }
  template <class Shared>
  static Shared& own(std::shared_ptr<Shared>& pointer) {
    if (pointer.use_count() > 1) pointer = std::make_shared<Shared>(*pointer);
    return *pointer;
  }

  /// Null if there is no element.
  std::shared_ptr<Parts> parts_;
};

}  // namespace braid::base
