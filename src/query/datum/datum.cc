// SPDX-License-Identifier: Apache-2.0
#include "query/datum/datum.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "query/datum/budget.h"
#include "query/datum/text.h"

namespace braid::datum {
namespace {

Datum::List float_datums(const columnar::FloatSpan& numbers) {
  Datum::List out;
  out.reserve(numbers.size());
  numbers.for_each([&out](std::size_t /*at*/, double each) { out.push_back(Datum::real(each)); });
  return out;
}

struct FloatsBox final : Box {
  FloatsBox(const columnar::FloatSpan& all, Value keeper) : numbers(all), owner(std::move(keeper)) {
    own_bytes = total_bytes = BoxOf<Datum::List>::kBytes + (numbers.size() * sizeof(Datum));
    depth = 1;
  }
  ~FloatsBox() override { std::default_delete<const Datum::List>()(elements.load()); }

  const columnar::FloatSpan numbers;
  const Value owner;
  /// It is owned, and null until a thread has asked for it.
  std::atomic<const Datum::List*> elements{nullptr};
};

}  // namespace

std::string_view name_of(Type type) {
  static constexpr std::array<std::string_view, 19> kNames = {
      "Null", "Boolean",       "Integer",  "Integer",      "Float", "String", "Bytes",
      "List", "Map",           "Node",     "Relationship", "Path",  "Date",   "LocalTime",
      "Time", "LocalDateTime", "DateTime", "Duration",     "Point"};
  return kNames[static_cast<std::size_t>(type)];
}

Box::~Box() {
  if (budget != nullptr) budget->release(own_bytes);
}

void Box::release(std::uint64_t count) {
  if (references.load(std::memory_order_acquire) == count ||
      references.fetch_sub(count, std::memory_order_acq_rel) == count) {
    std::default_delete<Box>()(this);
  }
}

Datum Datum::string(std::string text, Type type) {
  auto box = std::make_unique<BoxOf<std::string>>(std::move(text));
  box->total_bytes = box->own_bytes += box->value.size();
  Datum out = view(box->value, type);
  out.box_ = box.release();
  return out;
}

void Datum::count_element(const Datum& element) {
  box_->own_bytes += sizeof(Datum);
  box_->total_bytes += element.total_bytes();
  box_->depth = std::max(box_->depth, element.box_ ? element.box_->depth + 1 : 1);
}

Datum Datum::list(std::span<const Datum> elements, std::unique_ptr<Box> box) {
  Datum out(packed(Type::list, std::bit_cast<std::int64_t>(elements.data())), box.release());
  out.size_ = static_cast<std::uint32_t>(elements.size());
  return out;
}

Datum Datum::list(List elements) {
  auto box = std::make_unique<BoxOf<List>>(std::move(elements));
  const std::span<const Datum> stored = box->value;
  Datum out = list(stored, std::move(box));
  for (const Datum& element : out.elements()) out.count_element(element);
  return out;
}

Datum Datum::float_list(const columnar::FloatSpan& numbers, Value owner) {
  if (numbers.size() < columnar::kPackedFloatsMin) return list(float_datums(numbers));
  Datum out(packed(Type::list, 0),
            std::make_unique<FloatsBox>(numbers, std::move(owner)).release());
  out.size_ = static_cast<std::uint32_t>(numbers.size());
  return out;
}

Datum Datum::floats(const columnar::FloatSpan& numbers) { return float_list(numbers, {}); }

Datum Datum::floats(Value packed) {
  const columnar::FloatSpan numbers(packed.packed()->bytes, packed.packed()->layout);
  return float_list(numbers, std::move(packed));
}

const columnar::FloatSpan& Datum::float_span() const {
  return static_cast<const FloatsBox&>(*box_).numbers;
}

const Datum* Datum::float_elements() const {
  auto& box = static_cast<FloatsBox&>(*box_);
  const List* known = box.elements.load(std::memory_order_acquire);
  if (known != nullptr) return known->data();
  auto made = std::make_unique<const List>(float_datums(box.numbers));
  if (box.elements.compare_exchange_strong(known, made.get())) known = made.release();
  return known->data();
}

Datum Datum::path(List elements) {
  Datum out = list(std::move(elements));
  out.type_ = Type::path;
  return out;
}

Datum Datum::map(Map entries) {
  const auto same_key = [](const auto& a, const auto& b) { return a.first == b.first; };
  const auto by_key = [](const auto& a, const auto& b) {
    return std::is_lt(order_texts(a.first, b.first));
  };
  constexpr std::size_t kInsertionSortMax = 16;  // stable_sort() allocates
  if (entries.size() <= kInsertionSortMax) {
    for (auto next = entries.begin(); next != entries.end(); ++next) {
      if (next == entries.begin() || !by_key(*next, next[-1])) continue;
      auto entry = std::move(*next);
      const auto place = std::upper_bound(entries.begin(), next, entry, by_key);
      std::move_backward(place, next, next + 1);
      *place = std::move(entry);
    }
  } else if (!std::is_sorted(entries.begin(), entries.end(), by_key)) {
    std::stable_sort(entries.begin(), entries.end(), by_key);
  }
  entries.erase(entries.begin(), std::unique(entries.rbegin(), entries.rend(), same_key).base());
  Datum out = boxed(Type::map, std::move(entries));
  for (const auto& [key, value] : out.entries()) {
    out.count_element(value);
    out.box_->own_bytes += sizeof(std::string) + key.size();
    out.box_->total_bytes += sizeof(std::string) + key.size();
  }
  return out;
}

const Datum* Datum::find(std::string_view key) const {
  const Map& map = entries();
  const auto at = std::partition_point(map.begin(), map.end(), [&](const auto& entry) {
    return std::is_lt(order_texts(entry.first, key));
  });
  return at != map.end() && same_text(at->first, key) ? &at->second : nullptr;
}

std::uint64_t Datum::adopt(Budget& budget) const {
  if (box_ == nullptr || box_->references.load(std::memory_order_acquire) != 1 ||
      box_->budget != nullptr)
    return 0;
  box_->budget = &budget;
  std::uint64_t bytes = box_->own_bytes;
  if (type_ == Type::list && !has_floats()) {
    for (const Datum& element : elements()) bytes += element.adopt(budget);
  } else if (type_ == Type::map) {
    for (const auto& entry : entries()) bytes += entry.second.adopt(budget);
  }
  return bytes;
}

Status Datum::charge_box(Budget& budget) const {
  if (box_->depth > kDatumDepthMax) {
    return Error(ErrorCode::resource_limit, "lists and maps are nested too deeply; flatten them")
        .with("resource", "query_value_depth")
        .with("limit", kDatumDepthMax);
  }
  if (box_->total_bytes > kDatumBytesMax) return budget.admit(box_->total_bytes);
  const std::uint64_t bytes = adopt(budget);
  if (bytes > 0) BRAID_TRY(budget.hold(bytes));
  return budget.step(1 + bytes / sizeof(Datum));
}

Error fault(std::string_view error_class, std::string_view reason, std::string message) {
  return Error(ErrorCode::type_error, std::move(message),
               {{"class", std::string(error_class)}, {"reason", std::string(reason)}});
}

Error invalid_argument(std::string message) {
  return fault("ArgumentError", "InvalidArgumentValue", std::move(message));
}

Error wrong_type(std::string_view what, std::string_view expected, const Datum& actual) {
  const std::string_view name = name_of(actual.type());
  return fault("TypeError", "InvalidArgumentType",
               fmt::format("{} expects {}, but got {} {}", what, expected,
                           name.front() == 'I' ? "an" : "a", name));
}

}  // namespace braid::datum
