// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/version_numbers.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular {
namespace {

bool names_a_quantity(const HeaderField& field) {
  return std::ranges::any_of(lower_words(field.name), [](const std::string& word) {
    return is_one_of(singular_of(word),
                     {"price", "cost", "amount", "total", "fee", "fare", "tip", "tax", "balance",
                      "rate", "rating", "score", "weight", "height", "length", "width"});
  });
}

}  // namespace

void VersionNumbers::add_text(const Cell& cell, const HeaderField& field, std::uint64_t line) {
  constexpr std::size_t kMajorsMax = 64;
  std::string buffer;
  const std::string_view text = base::trim_blanks(cell_text(cell, buffer));
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos || !base::is_digit(text.back())) return;
  const std::string_view fraction = text.substr(point + 1);
  const auto major = base::parse_number<std::uint32_t>(text.substr(0, point));
  // No counter is written as 05.
  is_ruled_out_ = !major || fraction.size() > 3 || !is_plain_integer(fraction) ||
                  fraction.starts_with('-') || majors_.size() > kMajorsMax;
  if (is_ruled_out_ || !major) return;
  const std::size_t minor = base::parse_number<std::size_t>(fraction).value_or(kMinorsMax);
  if (minor >= kMinorsMax) return;
  Major& own = majors_[*major];
  if ((minor == 10 || minor == 20) && !own.minors[minor]) {
    own.lines.at((minor / 10) - 1) = line;
    is_ruled_out_ = names_a_quantity(field);
  }
  own.minors.set(minor);
  minors_.set(minor);
}

std::optional<VersionNumbers::Example> VersionNumbers::find() const {
  const auto has_any = [](const std::bitset<kMinorsMax>& set, std::size_t first, std::size_t end) {
    return ((set >> first) << (kMinorsMax - (end - first))).any();
  };
  // A writer of numbers that keeps the zero of 3.10 also writes 3.90.
  if (is_ruled_out_ || !has_any(minors_, 0, 10)) return std::nullopt;
  // A counter reaches 50 only after the forties.
  for (std::size_t round = 30; round < kMinorsMax; round += 10) {
    if (minors_[round] && !has_any(minors_, round - 9, round)) return std::nullopt;
  }
  for (const auto& [major, own] : majors_) {
    if (own.minors[10] && (has_any(own.minors, 1, 10) || own.minors[11]))
      return Example{fmt::format("{}.10", major), own.lines[0]};
    if (own.minors[20] && (own.minors[19] || own.minors[21]))
      return Example{fmt::format("{}.20", major), own.lines[1]};
  }
  return std::nullopt;
}

Status refuse_versions(const VersionNumbers& values, const HeaderField& field, bool is_typed) {
  const std::optional<VersionNumbers::Example> found = values.find();
  if (!found) return Unit{};
  const std::string remedy =
      is_typed ? "<infer>"_refs : retype_hint(field.column, field.name, "string");
  return column_error(ErrorCode::type_error,
                      fmt::format("the column holds numbers, but \"{}\" may be a version or code "
                                  "whose last zero matters",
                                  found->text),
                      field.column,
                      fmt::format("to store text, pass {}; if it is a number, pass {}", remedy,
                                  retype_hint(field.column, field.name, "double")))
      .with("line", found->line)
      .with("value", found->text);
}

}  // namespace braid::tabular
