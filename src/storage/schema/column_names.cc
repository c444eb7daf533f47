// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/column_names.h"

#include <algorithm>
#include <array>
#include <utility>

#include <utf8proc.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"

namespace braid::schema {
namespace {

/// Latin letters that Unicode does not decompose.
constexpr std::pair<char32_t, std::string_view> kSpellings[] = {
    {U'ß', "ss"}, {U'æ', "ae"}, {U'Æ', "Ae"}, {U'œ', "oe"}, {U'Œ', "Oe"},
    {U'ø', "o"},  {U'Ø', "O"},  {U'ł', "l"},  {U'Ł', "L"},  {U'đ', "d"},
    {U'Đ', "D"},  {U'ð', "d"},  {U'þ', "th"}, {U'Þ', "Th"}, {U'ı', "i"}};

/// Returns false if the code point separates words.
bool append_letter(std::string& word, char32_t point) {
  const auto code = static_cast<utf8proc_int32_t>(point);
  const utf8proc_category_t category = utf8proc_category(code);
  if (category < UTF8PROC_CATEGORY_LU || category > UTF8PROC_CATEGORY_NO) return false;
  for (const auto& [letter, spelling] : kSpellings) {
    if (letter != point) continue;
    word += spelling;
    return true;
  }
  std::array<utf8proc_int32_t, 32> parts{};
  const auto count =
      utf8proc_decompose_char(code, parts.data(), std::ssize(parts), UTF8PROC_DECOMPOSE, nullptr);
  for (std::size_t i = 0; std::cmp_less(i, count) && i < parts.size(); ++i) {
    const bool is_accent = parts[i] >= 0x300 && parts[i] < 0x370;
    if (!is_accent || (!word.empty() && !base::is_word_byte(word.back())))
      base::append_utf8(word, static_cast<char32_t>(parts[i]));
  }
  return true;
}

}  // namespace

std::vector<std::string> name_words(std::string_view name) {
  std::vector<std::string> words(1);
  while (!name.empty()) {
    const base::CodePoint point = base::decode_utf8(name);
    const bool is_letter = point.size > 0 && append_letter(words.back(), point.value);
    if (!is_letter && !words.back().empty()) words.emplace_back();
    name.remove_prefix(std::max<std::size_t>(point.size, 1));
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

std::string folded_case(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const base::CodePoint point = base::decode_utf8(text);
    const auto lower = utf8proc_tolower(static_cast<utf8proc_int32_t>(point.value));
    base::append_utf8(out, static_cast<char32_t>(lower));
    text.remove_prefix(std::max<std::size_t>(point.size, 1));
  }
  return out;
}

std::string match_key(std::string_view name) {
  std::string key;
  for (const std::string& word : name_words(name)) key += folded_case(word);
  return key.empty() ? std::string(name) : key;
}

PropertyFinder::PropertyFinder(const RecordType& type) : type_(type) {
  const auto add = [](Index& index, const std::string& text, std::size_t property) {
    if (!text.empty() && !index.emplace(text, property).second) index[text].reset();
  };
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    add(by_description_, type.properties[i].notes.description, i);
    add(by_key_, match_key(type.properties[i].name), i);
  }
}

std::optional<std::size_t> PropertyFinder::find(const std::string& column) const {
  if (const auto exact = type_.property_index(column)) return exact;
  const auto described = by_description_.find(column);
  if (described != by_description_.end() && described->second) return described->second;
  const auto loose = by_key_.find(match_key(column));
  return loose == by_key_.end() ? std::nullopt : loose->second;
}

std::optional<std::size_t> property_of_column(const RecordType& type, const std::string& column) {
  const auto exact = type.property_index(column);
  return exact ? exact : PropertyFinder(type).find(column);
}

std::vector<std::string_view> split_keys(std::string_view text, char separator) {
  const auto unwrap = [](std::string_view part, std::initializer_list<std::string_view> marks) {
    part = base::trim_blanks(part);
    const bool is_wrapped =
        part.size() > 1 && base::is_one_of(std::string{part.front(), part.back()}, marks);
    return is_wrapped ? part.substr(1, part.size() - 2) : part;
  };
  std::vector<std::string_view> keys;
  for (text = unwrap(text, {"[]", "{}"}); !text.empty();) {
    const std::string_view part = text.substr(0, text.find(separator));
    if (const std::string_view key = unwrap(part, {"''", "\"\""}); !key.empty())
      keys.push_back(key);
    text.remove_prefix(std::min(part.size() + 1, text.size()));
  }
  return keys;
}

}  // namespace braid::schema
