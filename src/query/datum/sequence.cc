// SPDX-License-Identifier: Apache-2.0
#include "query/datum/sequence.h"

#include <algorithm>

namespace braid::datum {
namespace {

/// Shorter lists are copied.
constexpr std::size_t kSharedElementsMin = 32;
/// A shared slice has the depth of the whole list, which must not bring it near the limit.
constexpr std::uint32_t kSharedDepthMax = 16;
constexpr std::uint64_t kEmptyListBytes = BoxOf<Datum::List>::kBytes;

template <class T>
struct GrowingBuffer final : Box {
  /// Never resized.
  std::vector<T> items;
  std::span<T> used;
  /// The items that the chain of concatenations has added to its longest operand.
  std::size_t added = 0;
};

/// The box of a list whose elements another box stores.
struct ListWindow final : Box {
  explicit ListWindow(Box& elements) : storage(elements) {}
  ~ListWindow() override { storage.release(1); }
  Box& storage;
};

Box* storage_of(const Datum& list) {
  const auto* const window = dynamic_cast<const ListWindow*>(list.box());
  return window == nullptr ? list.box() : &window->storage;
}

Status count_box(Box& box, std::uint64_t bytes, Budget& budget) {
  box.own_bytes = bytes;
  box.budget = &budget;
  return budget.hold(bytes);
}

/// Takes over one reference to `storage`.
Result<Datum> window_on(Box& storage, std::span<const Datum> elements, std::uint64_t bytes,
                        Budget& budget) {
  auto window = std::make_unique<ListWindow>(storage);
  window->total_bytes = kEmptyListBytes + bytes;
  window->depth = storage.depth;
  BRAID_TRY(count_box(*window, kEmptyListBytes, budget));
  return Datum::list(elements, std::move(window));
}

std::uint64_t bytes_of_elements(std::span<const Datum> elements) {
  std::uint64_t bytes = 0;
  for (const Datum& element : elements) bytes += element.total_bytes();
  return bytes;
}

template <class T>
struct JoinOperand {
  std::span<const T> items;
  Box* storage = nullptr;
  std::uint64_t bytes = 0;
  std::uint32_t depth = 0;
};

JoinOperand<Datum> list_operand(const Datum& value) {
  const std::uint32_t depth = value.box() == nullptr ? 0 : value.box()->depth;
  if (!value.is(Type::list)) return {{&value, 1}, nullptr, value.total_bytes(), depth + 1};
  return {value.elements(),
          value.elements().size() < kSharedElementsMin ? nullptr : storage_of(value),
          value.box()->total_bytes - kEmptyListBytes, depth};
}

/// Copies `more` beside `known`, which lies in the buffer. Returns the start of both, or nullptr if
/// that room is missing or taken.
template <class T>
const T* extend_in_place(GrowingBuffer<T>& buffer, std::span<const T> known,
                         std::span<const T> more, bool appends) {
  T* const begin = buffer.used.data();
  T* const end = begin + buffer.used.size();
  const auto room =
      appends ? buffer.items.data() + buffer.items.size() - end : begin - buffer.items.data();
  const bool is_at_edge = appends ? known.data() + known.size() == end : known.data() == begin;
  if (!is_at_edge || room < std::ssize(more)) return nullptr;
  T* const target = appends ? end : begin - more.size();
  std::ranges::copy(more, target);
  buffer.used = {appends ? begin : target, buffer.used.size() + more.size()};
  buffer.added += more.size();
  return appends ? known.data() : target;
}

/// The caller gets one reference to the storage of the result.
template <class T>
Result<JoinOperand<T>> join_operands(const JoinOperand<T>& left, const JoinOperand<T>& right,
                                     Budget& budget) {
  const std::size_t size = left.items.size() + right.items.size();
  const std::uint64_t bytes = left.bytes + right.bytes;
  if (bytes > kDatumBytesMax) BRAID_TRY(budget.admit(bytes));
  const bool appends = left.items.size() >= right.items.size();
  const JoinOperand<T>& longer = appends ? left : right;
  const JoinOperand<T>& shorter = appends ? right : left;
  BRAID_TRY(budget.step(shorter.items.size_bytes() / sizeof(Datum)));
  std::size_t added = 0;
  auto* const old = dynamic_cast<GrowingBuffer<T>*>(longer.storage);
  // Elements that are less deep than a buffer cannot refer to it, so no cycle arises.
  if (old != nullptr && old->budget == &budget && shorter.depth <= old->depth) {
    if (const T* const start = extend_in_place(*old, longer.items, shorter.items, appends)) {
      old->retain(1);
      return JoinOperand<T>{{start, size}, old, bytes};
    }
    added = old->added;
  }
  BRAID_TRY(budget.admit(size, sizeof(T)));
  BRAID_TRY(budget.step(size * sizeof(T) / sizeof(Datum)));
  const std::size_t spare = budget.check_room(4 * size * sizeof(T)) ? std::min(added, size / 4) : 0;
  auto buffer = std::make_unique<GrowingBuffer<T>>();
  BRAID_TRY(count_box(*buffer, sizeof(*buffer) + (size + 2 * spare) * sizeof(T), budget));
  buffer->items.resize(size + 2 * spare);
  buffer->used = std::span(buffer->items).subspan(spare, size);
  std::ranges::copy(right.items, std::ranges::copy(left.items, buffer->used.data()).out);
  buffer->added = added + shorter.items.size();
  buffer->total_bytes = bytes;
  buffer->depth = std::max(left.depth, right.depth);
  const std::span<const T> items = buffer->used;
  return JoinOperand<T>{items, buffer.release(), bytes};
}

}  // namespace

Result<Datum> slice_of(const Datum& list, std::size_t from, std::size_t to, Budget& budget,
                       std::size_t slices) {
  const JoinOperand<Datum> all = list_operand(list);
  const std::span<const Datum> part = all.items.subspan(from, to - from);
  const std::size_t removed = all.items.size() - part.size();
  if (removed == 0) return list;
  if (part.size() >= kSharedElementsMin && all.depth <= kSharedDepthMax) {
    std::uint64_t bytes = part.size_bytes();
    if (all.bytes != all.items.size_bytes()) {
      BRAID_TRY(budget.step(std::min(removed, part.size())));
      bytes = removed > part.size() ? bytes_of_elements(part)
                                    : all.bytes - bytes_of_elements(all.items.first(from)) -
                                          bytes_of_elements(all.items.subspan(to));
    }
    // Slices must not keep a much larger list alive.
    if (bytes * slices >= all.storage->total_bytes / 2) {
      all.storage->retain(1);
      return window_on(*all.storage, part, bytes, budget);
    }
  }
  BRAID_TRY(budget.admit(part.size(), sizeof(Datum)));
  return Datum::list(Datum::List(part.begin(), part.end()));
}

Result<Datum> join_lists(const Datum& left, const Datum& right, Budget& budget) {
  const JoinOperand<Datum> first = list_operand(left);
  const JoinOperand<Datum> second = list_operand(right);
  if (second.items.empty() && left.is(Type::list)) return left;
  if (first.items.empty() && right.is(Type::list)) return right;
  if (const std::size_t size = first.items.size() + second.items.size();
      size < kSharedElementsMin) {
    Datum::List out;
    out.reserve(size);
    out.insert(out.end(), first.items.begin(), first.items.end());
    out.insert(out.end(), second.items.begin(), second.items.end());
    return Datum::list(std::move(out));
  }
  BRAID_ASSIGN(const JoinOperand<Datum> both, join_operands(first, second, budget));
  return window_on(*both.storage, both.items, both.bytes, budget);
}

Result<Datum> join_strings(const Datum& left, const Datum& right, Budget& budget) {
  const auto operand = [](const Datum& value) {
    return JoinOperand<char>{value.text(), value.box(), value.text().size()};
  };
  BRAID_ASSIGN(const JoinOperand<char> both, join_operands(operand(left), operand(right), budget));
  return Datum(Datum::view({both.items.data(), both.items.size()}), both.storage);
}

}  // namespace braid::datum
