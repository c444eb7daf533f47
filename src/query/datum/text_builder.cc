// SPDX-License-Identifier: Apache-2.0
#include "query/datum/text_builder.h"

#include <array>

namespace braid::datum {
namespace {

struct TextPage final : Box {
  std::array<char, TextBuilder::kPageBytes> bytes;
};

}  // namespace

bool TextBuilder::open_page(std::size_t size) {
  if (!uses_pages_ || size > kShortBytesMax || !status_) return false;
  close_page();
  auto page = std::make_unique_for_overwrite<TextPage>();
  spare_references_ = UINT64_MAX / 2;
  page->references.store(spare_references_, std::memory_order_relaxed);
  page->own_bytes = page->total_bytes = BoxOf<decltype(page->bytes)>::kBytes;
  page->budget = &budget_;
  status_ = budget_.hold(page->own_bytes);
  next_ = page->bytes.data();
  room_ = kPageBytes;
  page_ = page.release();
  return true;
}

void TextBuilder::close_page() {
  if (page_ != nullptr) std::exchange(page_, nullptr)->release(spare_references_);
}

bool TextBuilder::admit(std::size_t size) {
  if (status_) status_ = budget_.admit(size);
  return status_.ok();
}

Datum TextBuilder::charged(Datum value) {
  if (status_) status_ = value.charge(budget_);
  return status_ ? std::move(value) : Datum();
}

Datum TextBuilder::part_of_box(const Datum& whole, std::string_view part) {
  if (part.size() == whole.text().size()) return whole;
  if (part.size() <= kShortBytesMax || part.size() < whole.box()->own_bytes / 2) return copy(part);
  whole.box()->retain(1);
  return {Datum::view(part), whole.box()};
}

}  // namespace braid::datum
