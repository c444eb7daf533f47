// SPDX-License-Identifier: Apache-2.0
// Builds the strings of a column. Short strings share pages, so they need no allocation of their
// own. A page is freed with its last string, and is small so that one string keeps little memory
// alive. Layer: datum. Threads: one.
#pragma once

#include <string>
#include <string_view>

#include "query/datum/budget.h"
#include "query/datum/datum.h"
#include "query/datum/text.h"

namespace braid::datum {

/// All its strings are charged to the budget. After an error it returns null for long strings and
/// starts no page, so a loop need check status() only at its end.
class TextBuilder {
 public:
  static constexpr std::size_t kPageBytes = 512;
  static constexpr std::size_t kShortBytesMax = kPageBytes / 2;

  /// `expected`: about how many strings follow. A few get no page.
  TextBuilder(Budget& budget, std::size_t expected) : budget_(budget), uses_pages_(expected >= 8) {}
  ~TextBuilder() { close_page(); }
  TextBuilder(const TextBuilder&) = delete;
  TextBuilder& operator=(const TextBuilder&) = delete;

  /// `write(char*)` fills in exactly `size` bytes.
  template <class Write>
  Datum make(std::size_t size, const Write& write) {
    if (size >= room_ && !open_page(size)) [[unlikely]] {
      if (!admit(size)) return {};
      std::string text(size, '\0');
      write(text.data());
      return charged(Datum::string(std::move(text)));
    }
    char* const out = std::exchange(next_, next_ + size);
    room_ -= size;
    --spare_references_;
    write(out);
    return {Datum::view({out, size}), page_};
  }
  Datum copy(std::string_view text) {
    return make(text.size(), [text](char* out) { copy_text(text, out); });
  }
  /// `part` lies in `whole`. It is copied only if it would keep a much larger string alive.
  Datum part_of(const Datum& whole, std::string_view part) {
    return whole.box() == nullptr ? Datum::view(part) : part_of_box(whole, part);
  }
  /// Charges any new value, such as a list of these strings. Null after an error.
  Datum charged(Datum value);

  const Status& status() const { return status_; }

 private:
  bool open_page(std::size_t size);
  void close_page();
  bool admit(std::size_t size);
  Datum part_of_box(const Datum& whole, std::string_view part);

  Budget& budget_;
  const bool uses_pages_;
  Status status_ = Unit{};
  Box* page_ = nullptr;
  /// References to the page, counted in advance so that a string needs no atomic operation.
  std::uint64_t spare_references_ = 0;
  char* next_ = nullptr;
  std::size_t room_ = 0;
};

}  // namespace braid::datum
