// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/column_totals.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/written_amount.h"
#include "formats/input/tabular/written_number.h"

namespace braid::tabular {
namespace {

bool is_total_label(std::string_view text) {
  return text.size() < 32 &&
         is_one_of(match_key(text),
                   {"total",      "totals",       "grandtotal",  "subtotal",       "sum",
                    "summe",      "gesamt",       "gesamtsumme", "gesamtergebnis", "insgesamt",
                    "somme",      "totalgeneral", "totaux",      "totale",         "totales",
                    "totalgeral", "totaal",       "eindtotaal",  "totalt",         "suma",
                    "soma",       "somma",        "summa",       "razem",          "celkem",
                    "toplam",     "yhteensa",     "итого",       "всего",          "合計",
                    "合计",       "总计",         "総計"});
}

/// Also accepts "Total sales", "US total" and "All regions".
bool has_total_word(std::string_view text) {
  constexpr std::size_t kLabelBytesMax = 80;
  constexpr std::string_view kSeparators = " :(-";
  if (text.size() > kLabelBytesMax) return false;
  const std::string_view first = text.substr(0, text.find_first_of(kSeparators));
  return is_total_label(text) || is_total_label(first) ||
         base::is_one_of(first, {"all", "overall"}) ||
         is_total_label(text.substr(text.find_last_of(kSeparators) + 1));
}

struct Addend {
  double value = 0;
  /// Half a unit of the last digit.
  double rounding = 0.5;
};
/// With a decimal point, and with a decimal comma.
using AddendReadings = std::array<std::optional<Addend>, 2>;

std::optional<Addend> addend_of(const std::optional<std::string>& plain) {
  Addend out;
  if (!plain ||
      std::from_chars(plain->data(), plain->data() + plain->size(), out.value).ec != std::errc())
    return std::nullopt;
  if (plain->find('e') != std::string::npos) out.rounding = 0;
  for (std::size_t at = plain->find('.'); at < plain->size() - 1; ++at) out.rounding /= 10;
  return out;
}

AddendReadings addend_readings(std::string_view text) {
  constexpr std::size_t kNumberBytesMax = 48;
  if (text.size() > kNumberBytesMax || std::ranges::none_of(text, base::is_digit)) return {};
  if (const auto integer = base::parse_number<std::int64_t>(text))
    return {Addend{static_cast<double>(*integer)}, Addend{static_cast<double>(*integer)}};
  const auto with_both_marks = [](std::string_view number) -> AddendReadings {
    return {addend_of(plain_number(number, '.')), addend_of(plain_number(number, ','))};
  };
  const AddendReadings plain = with_both_marks(text);
  if (plain[0] || plain[1]) return plain;
  const std::optional<WrittenAmount> amount = split_amount(text);
  return amount ? with_both_marks(amount->number) : plain;
}

}  // namespace

bool may_be_total_row(CellTexts row) {
  return row.size() > 1 && (row.front().empty() || std::ranges::any_of(row, has_total_word));
}

void ColumnTotals::add(CellTexts row) {
  ++rows_;
  if (row.empty() || row.front().empty()) has_gap_in_first_column_ = true;
  if (sums_.size() < row.size()) sums_.resize(row.size());
  for (std::size_t column = 0; column < row.size(); ++column) {
    const AddendReadings readings = addend_readings(row[column]);
    if (!readings[0] && !readings[1]) continue;
    for (std::size_t mark = 0; mark < readings.size(); ++mark) {
      Sum& sum = sums_[column][mark];
      const Addend addend = readings[mark].value_or(Addend());
      sum.is_refuted = sum.is_refuted || !readings[mark];
      sum.value += static_cast<long double>(addend.value);
      sum.rounding += addend.rounding;
      ++sum.count;
    }
  }
}

ColumnTotals::Fit ColumnTotals::fit_of(std::size_t column, std::string_view text) const {
  // Otherwise 31 would pass for the sum of 10 and 20.
  constexpr double kRoundingShareMax = 0.01;
  constexpr double kFloatError = 1e-12;
  const AddendReadings readings = addend_readings(text);
  if (!readings[0] && !readings[1]) return Fit::kNoNumber;
  Fit fit = Fit::kOther;
  for (std::size_t mark = 0; mark < readings.size(); ++mark) {
    const std::optional<Addend>& total = readings[mark];
    const Sum sum = column < sums_.size() ? sums_[column][mark] : Sum();
    if (!total || sum.is_refuted) continue;
    const double size = std::abs(total->value);
    const double own_error = total->rounding + size * kFloatError;
    const auto exact = static_cast<double>(sum.value);
    if (std::abs(exact - total->value) <=
        own_error + std::min(sum.rounding, size * kRoundingShareMax))
      return size > 0 ? Fit::kSum : Fit::kNeutral;
    // A row of totals has the mean of a price, and repeats a year.
    if (sum.count > 0 &&
        std::abs(exact / static_cast<double>(sum.count) - total->value) < own_error)
      fit = Fit::kNeutral;
  }
  return fit;
}

bool ColumnTotals::holds_sums(CellTexts row, bool open_sums) const {
  const bool has_label = std::ranges::any_of(row, has_total_word);
  if (!has_label && (has_gap_in_first_column_ || rows_ < 2)) return false;
  bool has_sum = open_sums;
  for (std::size_t column = 0; column < row.size(); ++column) {
    const Fit fit = fit_of(column, row[column]);
    if (fit == Fit::kOther || (fit == Fit::kNoNumber && !has_label && !row[column].empty()))
      return false;
    has_sum = has_sum || fit == Fit::kSum;
  }
  return has_sum;
}

bool ColumnTotals::skips(CellTexts row, RowChoice choice, load::Warning& note,
                         bool open_sums) const {
  if (choice == RowChoice::kKeep || !may_be_total_row(row)) return false;
  const auto label = std::ranges::find_if(row, [](std::string_view text) { return !text.empty(); });
  if (label == row.end()) return false;
  if (choice == RowChoice::kSkip && std::ranges::any_of(row, has_total_word)) return true;
  const bool is_total = holds_sums(row, open_sums);
  if (rows_ == 0 || (!is_total && !is_total_label(*label))) return false;
  note.kind = "total_row";
  note.message =
      "the last row, which begins with '" + base::excerpt(*label) +
      (is_total ? "', holds the totals and was skipped; pass <total_row keep> to load it"_refs
                : "', does not hold the sums of its columns and was read as data; pass "
                  "<total_row skip> to leave it out"_refs);
  return is_total;
}

}  // namespace braid::tabular
