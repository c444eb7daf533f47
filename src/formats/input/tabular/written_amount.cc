// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/written_amount.h"

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <utility>

#include <utf8proc.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/written_number.h"

namespace braid::tabular {
namespace {

/// ISO 4217, with some codes that it has withdrawn.
constexpr std::string_view kCurrencyCodes =
    " AED AFN ALL AMD ANG AOA ARS AUD AWG AZN BAM BBD BDT BGN BHD BIF BMD BND BOB BRL BSD BTN BWP "
    "BYN BZD CAD CDF CHF CLP CNY COP CRC CUP CVE CZK DEM DJF DKK DOP DZD EGP ERN ETB EUR FJD FKP "
    "FRF GBP GEL GHS GIP GMD GNF GTQ GYD HKD HNL HRK HTG HUF IDR ILS INR IQD IRR ISK JMD JOD JPY "
    "KES KGS KHR KMF KPW KRW KWD KYD KZT LAK LBP LKR LRD LSL LYD MAD MDL MGA MKD MMK MNT MOP MRU "
    "MUR MVR MWK MXN MYR MZN NAD NGN NIO NOK NPR NZD OMR PAB PEN PGK PHP PKR PLN PYG QAR RON RSD "
    "RUB RWF SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SVC SYP SZL THB TJS TMT TND TOP TRY "
    "TTD TWD TZS UAH UGX USD UYU UZS VES VND VUV WST XAF XCD XCG XOF XPF YER ZAR ZMW ZWG ";
/// A point may follow each.
constexpr std::string_view kCurrencyWords =
    " kr Kr Fr fr SFr zł Kč Ft lei Lei лв руб грн Rs Rp RM RMB TL S/ R 円 元 원 ";
/// Unlike PHP, TOP or RM, these rarely stand for anything else beside a number.
constexpr std::string_view kCommonCurrencies =
    " AUD BRL CAD CHF CNY CZK DKK EUR GBP HKD HUF INR JPY KRW MXN NOK NZD PLN SEK SGD USD ZAR kr "
    "kr. Rs. ";
constexpr std::pair<std::string_view, std::string_view> kCodesOfSigns[] = {
    {"€", "EUR"}, {"£", "GBP"}, {"US$", "USD"}, {"$US", "USD"}, {"₹", "INR"}, {"R$", "BRL"}};

/// What ends a unit.
constexpr std::string_view kNumberBytes = "0123456789 +-()";

bool is_listed_currency(std::string_view list, std::string_view text) {
  if (text.empty() || text.front() == ' ') return false;
  for (std::size_t at = list.find(text); at != std::string_view::npos;
       at = list.find(text, at + 1)) {
    if (list[at - 1] == ' ' && list.substr(at + text.size()).starts_with(' ')) return true;
  }
  return false;
}

/// Whether the text is a currency's sign, perhaps with a country, as in HK$.
bool is_currency_sign(std::string_view text) {
  constexpr std::string_view kCapitals = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  const std::string_view sign = base::trim(text, kCapitals);
  const base::CodePoint point = base::decode_utf8(sign);
  if (sign.empty() || point.size != sign.size() || point.value == U'¢' ||
      utf8proc_category(static_cast<utf8proc_int32_t>(point.value)) != UTF8PROC_CATEGORY_SC)
    return false;
  for (const std::string_view scale : {"MM", "MN", "ML", "MD", "BN", "TN", "TH", "CR"}) {
    if (text.find(scale) != std::string_view::npos) return false;
  }
  // Another single letter may multiply, as in 5M$ and 5 T€.
  const std::size_t letters = text.size() - sign.size();
  return letters == 1 ? base::is_one_of(text, {"A$", "C$", "N$", "R$", "S$", "E£"}) : letters <= 2;
}

/// Empty if the text is no unit.
std::string_view unit_written_as(std::string_view text) {
  if (text.empty()) return {};
  for (const auto& [sign, code] : kCodesOfSigns) {
    if (text == sign) return code;
  }
  const std::string_view word = text.substr(0, text.size() - (text.ends_with('.') ? 1 : 0));
  if (is_listed_currency(kCurrencyWords, word)) return word;
  const bool is_unit =
      text == kPercentUnit || is_listed_currency(kCurrencyCodes, text) || is_currency_sign(text);
  return is_unit ? text : std::string_view();
}

std::string with_ascii_marks(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const base::CodePoint point = base::decode_utf8(text);
    const std::size_t size = std::max<std::size_t>(point.size, 1);
    const auto is_among = [&](std::u32string_view set) {
      return set.find(point.value) != std::u32string_view::npos;
    };
    if (is_among(U"\t\u00A0\u202F\u2009")) {
      out += ' ';
    } else if (is_among(U"\u2212\u2013\u2014")) {
      out += '-';
    } else if (is_among(U"\uFF05")) {
      out += '%';
    } else if (!is_among(U"\u200E\u200F")) {  // the marks of writing direction
      out += text.substr(0, size);
    }
    text.remove_prefix(size);
  }
  return out;
}

/// A unit has at most three ASCII letters, and no letter stands between the digits of a number.
bool has_other_letters(std::string_view text) {
  constexpr std::size_t kUnitLettersMax = 3;
  std::size_t run = 0;
  bool has_digit = false;
  bool has_letter_after_digit = false;
  for (const char c : text) {
    const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    run = is_letter ? run + 1 : 0;
    if (run > kUnitLettersMax || (has_letter_after_digit && base::is_digit(c))) return true;
    has_digit = has_digit || base::is_digit(c);
    has_letter_after_digit = has_letter_after_digit || (has_digit && is_letter);
  }
  return false;
}

/// Removes the units and signs around a number, from the outside in.
class AmountPeeler {
 public:
  explicit AmountPeeler(std::string_view text) : text_(text), rest_(text) {}

  std::optional<WrittenAmount> run() {
    // An export writes '-3, so that a spreadsheet does not take it for a formula.
    is_escaped_ = has_own_form_ = rest_.starts_with("'-");
    if (is_escaped_) rest_.remove_prefix(1);
    do {
      rest_ = base::trim_blanks(rest_);
    } while (take_first_unit() || take_last_unit() || take_sign());
    const bool has_unit = !first_unit_.empty() || !last_unit_.empty();
    // A spreadsheet's accounting format shows zero as "$ -".
    if (has_unit && rest_.empty() && signs_ == "-" && !is_in({kPercentUnit})) return with_unit("0");
    // The dash of "-,50 €" and "Fr. -.50" may stand for a zero.
    if (signs_ == "-" &&
        (rest_.starts_with(',') || (rest_.starts_with('.') && is_in({"Fr", "SFr", "CHF"}))))
      return std::nullopt;
    if (signs_.size() > 1 || !(has_unit || has_own_form_) ||
        rest_.find_first_of("eE+-") != std::string_view::npos)
      return std::nullopt;
    std::string number(rest_);
    if (is_whole_) number += '0';
    if (!plain_number(number, '.') && !plain_number(number, ',')) return std::nullopt;
    return with_unit(signs_ == "-" || signs_ == "(" ? '-' + number : number);
  }

 private:
  bool is_in(std::initializer_list<std::string_view> units) const {
    return base::is_one_of(unit_written_as(first_unit_.empty() ? last_unit_ : first_unit_), units);
  }

  using Evidence = WrittenAmount::Evidence;

  Evidence evidence() const {
    constexpr std::ptrdiff_t kExactDigitsMax = 15;
    const std::string_view unit = first_unit_.empty() ? last_unit_ : first_unit_;
    const bool is_padded = rest_.size() > 1 && rest_[0] == '0' && base::is_digit(rest_[1]);
    const std::string_view whole = rest_.substr(0, rest_.find_last_of(".,"));
    if (is_padded || std::ranges::count_if(whole, base::is_digit) > kExactDigitsMax)
      return Evidence::kNone;
    if (unit.empty()) {
      const bool has_cents =
          rest_.size() > 3 && has_form_of_money(rest_) && !base::is_digit(rest_[rest_.size() - 3]);
      // (38,40) may be a pair, and 1.- the number of a paragraph.
      const bool is_plain =
          is_whole_ ? rest_.ends_with(',')
                    : has_cents && (signs_ != "(" || rest_.find('.') != std::string_view::npos);
      return is_escaped_ || is_plain ? Evidence::kText : Evidence::kColumn;
    }
    const bool is_word = std::ranges::all_of(unit, base::is_ascii_byte) &&
                         unit.find_first_of("$%") == std::string_view::npos &&
                         (first_unit_.empty() || last_unit_.empty());
    const bool is_common =
        is_listed_currency(kCommonCurrencies, unit) && text_.find(' ') != std::string_view::npos;
    return !is_word || is_common || is_whole_ || has_form_of_money(rest_) ? Evidence::kText
                                                                          : Evidence::kNone;
  }

  std::optional<WrittenAmount> with_unit(std::string number) const {
    if (first_unit_.empty() || last_unit_.empty()) {
      return WrittenAmount{
          std::move(number),
          std::string(unit_written_as(first_unit_.empty() ? last_unit_ : first_unit_)), evidence()};
    }
    // In "$5 CAD", the code tells which dollar it is.
    for (const auto& [sign, code] :
         {std::pair(first_unit_, last_unit_), std::pair(last_unit_, first_unit_)}) {
      if (is_currency_sign(sign) && is_listed_currency(kCurrencyCodes, code))
        return WrittenAmount{std::move(number), std::string(code), evidence()};
    }
    return std::nullopt;
  }

  bool take_first_unit() {
    if (!first_unit_.empty()) return false;
    std::string_view text = rest_.substr(0, rest_.find_first_of(kNumberBytes));
    // The point of $.50 belongs to the number, and that of Rs.50 does not.
    if (text.size() > 1 && (text.ends_with('.') || text.ends_with(',')) &&
        is_currency_sign(text.substr(0, text.size() - 1)))
      text.remove_suffix(1);
    if (text == "R" && !rest_.starts_with("R ")) return false;  // R12 is a code
    if (unit_written_as(text).empty()) return false;
    first_unit_ = text;
    rest_.remove_prefix(text.size());
    return true;
  }

  bool take_last_unit() {
    if (!last_unit_.empty()) return false;
    const std::string_view text = rest_.substr(rest_.find_last_of(kNumberBytes) + 1);
    if (text == "R" || unit_written_as(text).empty()) return false;
    last_unit_ = text;
    rest_.remove_suffix(text.size());
    return true;
  }

  bool take_sign() {
    if (rest_.starts_with('-') || rest_.starts_with('+')) {
      signs_ += rest_.front();
      rest_.remove_prefix(1);
      return true;
    }
    if (rest_.ends_with(",--") || rest_.ends_with(".--")) rest_.remove_suffix(1);
    if (rest_.starts_with('(') && rest_.ends_with(')')) {
      signs_ += '(';
      rest_.remove_prefix(1);
    } else if (rest_.ends_with(",-") || rest_.ends_with(".-")) {
      is_whole_ = true;  // the dash of "5,-" stands for no cents
    } else if (rest_.ends_with('-')) {
      signs_ += '-';
    } else {
      return false;
    }
    rest_.remove_suffix(1);
    has_own_form_ = true;
    return true;
  }

  std::string_view text_;
  std::string_view rest_;
  std::string_view first_unit_;
  std::string_view last_unit_;
  std::string signs_;
  bool is_whole_ = false;
  bool is_escaped_ = false;
  /// Even without a unit, the text is not a plain number.
  bool has_own_form_ = false;
};

}  // namespace

std::optional<WrittenAmount> split_amount(std::string_view text) {
  constexpr std::size_t kAmountBytesMax = 64;
  if (!may_be_amount(text) || text.size() > kAmountBytesMax || has_other_letters(text) ||
      text.find_first_of("0123456789-") == std::string_view::npos)
    return std::nullopt;
  return AmountPeeler(with_ascii_marks(text)).run();
}

std::optional<WrittenAmount> evident_amount(std::string_view text, bool has_money) {
  using Evidence = WrittenAmount::Evidence;
  std::optional<WrittenAmount> amount = split_amount(text);
  if (amount && amount->evidence < (has_money ? Evidence::kColumn : Evidence::kText))
    amount.reset();
  return amount;
}

bool has_form_of_money(std::string_view number) {
  const std::size_t mark = number.find_last_not_of("0123456789");
  if (mark == std::string_view::npos || mark == 0) return false;
  const std::size_t digits = number.size() - mark - 1;
  return (digits == 2 && (number[mark] == '.' || number[mark] == ',')) ||
         (digits == 3 && (number[mark] == ',' || number[mark] == '\''));
}

}  // namespace braid::tabular
