// SPDX-License-Identifier: Apache-2.0
// Messages refer to fields and operations by name, and each interface spells them in its own way.
// A literal with the suffix _refs writes a reference in angle brackets:
//
//   <memory>   <mode merge>       a field, or one with its value
//   <= merge>   <=|route>         another value of the field before; words that may be replaced
//   <serve.policy>                a field of a program, which no call has
//   <@load <rejects FILE>>        an operation, with any fields and the quotes around it
//   <@branch abort|abort it>      with the words that stand for it by default
//
// The result is *marked text*: each bracket has a marker, which is not UTF-8 and so cannot be
// mistaken for a user's text. An Error takes marked text. Other outputs need plain() or spell().
// Keep marked text in a MarkedText or a MarkedView, which no output accepts. A string holds it only
// while a message is composed.
// Layer: util. Threads: pure functions.
#pragma once

#include <concepts>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/error.h"

namespace braid {
namespace base {

inline constexpr std::string_view kMarker = "\xFF\xC0\xFE";

struct Reference {
  bool is_operation = false;
  std::string name = {};
  std::string value = {};
  std::vector<Reference> fields = {};
  /// The default spelling, which is that of the command line unless the text has words for it.
  std::string text = {};
  bool has_words = false;
};

/// Appends a reference to the text so far.
using Speller = std::function<void(const Reference&, std::string& out)>;

/// Marked text that something else owns, such as a literal. Any text converts to it, but only
/// spell(), plain() and with_marker() convert it back.
class MarkedView {
 public:
  constexpr MarkedView() = default;
  template <class Text>
    requires std::convertible_to<const Text&, std::string_view>
  constexpr explicit(false) MarkedView(const Text& text) : text_(text) {}

  constexpr bool empty() const { return text_.empty(); }

 private:
  friend class MarkedText;
  friend std::string spell(MarkedView marked, const Speller& speller, std::string_view marker);
  friend std::string with_marker(MarkedView marked, std::string_view marker);

  std::string_view text_;
};

/// As MarkedView, but it owns the text.
class MarkedText {
 public:
  MarkedText() = default;
  explicit(false) MarkedText(std::string text) : text_(std::move(text)) {}
  explicit(false) MarkedText(const char* text) : text_(text) {}
  explicit(false) MarkedText(MarkedView text) : text_(text.text_) {}
  // NOLINTNEXTLINE(google-explicit-constructor): it converts as a string does to a view
  operator MarkedView() const { return text_; }

  bool empty() const { return text_.empty(); }
  MarkedText& operator+=(MarkedView more) {
    text_ += more.text_;
    return *this;
  }
  friend MarkedText operator+(MarkedText text, MarkedView more) {
    text += more;
    return text;
  }
  friend bool operator==(const MarkedText&, const MarkedText&) = default;

 private:
  std::string text_;
};

std::string spell(MarkedView marked, const Speller& speller, std::string_view marker = kMarker);
/// With the default spelling.
std::string plain(MarkedView marked, std::string_view marker = kMarker);
/// For a client that spells references itself, and has chosen this marker. Empty: plain().
/// With kMarker, the result is the marked text itself, for an Error.
std::string with_marker(MarkedView marked, std::string_view marker);

/// The marked text of the error's message, or of one of its details.
std::string marked_text(const Error& error, const std::string& text);
// These apply to the message and all details.
Error spell(const Error& error, const Speller& speller);
Error with_marker(const Error& error, std::string_view marker);

/// Returns the size of the marked text, and writes it unless `out` is null.
constexpr std::size_t mark_brackets(const char* text, char* out) {
  std::size_t size = 0;
  for (; *text != 0; ++text) {
    const std::size_t added = *text == '<' || *text == '|' || *text == '>' ? kMarker.size() : 0;
    for (std::size_t i = 0; i <= added && out != nullptr; ++i)
      out[size + i] = i < added ? kMarker[i] : *text;
    size += added + 1;
  }
  return size;
}

template <std::size_t kSize>
struct LiteralText {
  constexpr explicit(false) LiteralText(const char (&given)[kSize]) {
    for (std::size_t i = 0; i < kSize; ++i) text[i] = given[i];
  }
  constexpr LiteralText(const char* given, bool /*marks*/) { mark_brackets(given, text); }
  char text[kSize] = {};
};

template <LiteralText kGiven>
inline constexpr LiteralText<mark_brackets(kGiven.text, nullptr) + 1> kMarked{kGiven.text, true};

}  // namespace base

template <base::LiteralText kGiven>
constexpr const char* operator""_refs() {
  return base::kMarked<kGiven>.text;
}

}  // namespace braid
