// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/column_profile.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/float_list.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/type_candidates.h"
#include "formats/input/tabular/python_literal.h"
#include "formats/input/tabular/written_amount.h"
#include "formats/input/tabular/written_number.h"
#include "formats/input/written_time.h"

namespace braid::tabular {
namespace candidate {
namespace {

/// For a cell that looks like a float.
bool may_be_integer(const Cell& cell, const HeaderField& field, const Column& column, Set shown) {
  // pandas writes 1.0 for the integers of a column that has had a missing value.
  if ((shown & kFloat) != 0 && cell.text.ends_with(".0") &&
      (field.key == "id" || field.name.ends_with("_id") || field.role == ColumnRole::kId))
    return true;
  // With a decimal comma, 12.000 is an integer.
  return (cell.kind == Cell::Kind::kText || cell.kind == Cell::Kind::kQuoted) &&
         shown == (kFloat | kString) && field.declared.empty() && column.values.decimal_mark == ',';
}

bool is_blank_or_missing(std::string_view text) {
  text = base::trim_blanks(text);
  return text.empty() || marks_missing_value(text);
}

bool accepts(const columnar::PropertyType& type, const Cell& cell, const Column& column) {
  load::Warnings unused;
  Value value;
  return !read_cell(cell, column, type, 0, unused, value);
}

bool is_empty_list(const Cell& cell) {
  if (cell.kind != Cell::Kind::kValue) return cell.kind != Cell::Kind::kString && cell.text == "[]";
  if (columnar::floats_of(cell.value)) return false;
  const auto* const list = cell.value.as<Value::List>();
  return list != nullptr && list->empty();
}

/// Without converting it. A file may store numbers and dates as strings, so those do not count.
bool has_declared_type(const Cell& cell, const columnar::PropertyType& type) {
  using columnar::ScalarKind;
  if (cell.kind != Cell::Kind::kValue)
    return cell.kind == Cell::Kind::kJson && type.kind == ScalarKind::json;
  if (type.shape == columnar::Shape::scalar) return type.kind != ScalarKind::string;
  const bool is_list = type.shape == columnar::Shape::list;
  if (const auto* const vector = cell.value.as<Value::Vector>())
    return type.kind == ScalarKind::f32 && (is_list || vector->size() == type.vector_size);
  if (columnar::floats_of(cell.value)) return is_list && type.kind == ScalarKind::f64;
  const auto* const list = cell.value.as<Value::List>();
  return is_list && list != nullptr && has_only(type.kind, *list);
}

/// R's readr writes 1000 as 1e3. Without other numbers in its column, that is taken for a code.
bool is_short_exponent(std::string_view text) {
  return text.size() == 3 && text[1] == 'e' && text[0] != '0' && plain_number(text, '.');
}

bool is_date_number(std::string_view digits) {
  if (digits.size() != 8 && digits.size() != 14 && digits.size() != 17) return false;
  const auto is_within = [digits](std::size_t at, std::string_view low, std::string_view high) {
    return digits.substr(at, 2) >= low && digits.substr(at, 2) <= high;
  };
  return is_within(0, "19", "20") && is_within(4, "01", "12") && is_within(6, "01", "31");
}

std::string declaring_option(const HeaderField& field, std::string_view type) {
  return retype_hint(field.column, field.name, type);
}

/// Why a value rules out the types in `before`, and what to do about it.
std::string outlier_cause(const Cell& cell, const HeaderField& field, const Column& column,
                          Set before) {
  const Set expected = before & of_cell(cell) & kScalars;
  load::Warnings unused;
  Value value;
  if (expected != 0) {
    const auto problem =
        read_cell(cell, column, type_at(first_of((expected & kFloat) != 0 ? kFloat : expected)), 0,
                  unused, value);
    if (problem)
      return fmt::format("cannot be read ({}); {}", problem->message,
                         problem->remedy.empty() ? "correct the value" : problem->remedy);
    if (column.comma == Column::Comma::kUnlikely)
      return "has a comma, while other columns have decimal points; if it is a number, pass " +
             declaring_option(field, "double");
  }
  const bool may_be_null = cell.kind == Cell::Kind::kText &&
                           cell.text.find_first_of("123456789") == std::string_view::npos;
  if (may_be_null)
    return "is unlike its other values; if it means a missing value, name it with <null>"_refs;
  return fmt::format("does not fit the type {}; correct it in the file, or pass {}",
                     field.declared.empty() ? "of its other values" : field.declared,
                     declaring_option(field, "string"));
}

/// Whether the text is a number or an amount with a short word after it, such as "12 kg".
bool has_unit(std::string_view text) {
  const std::size_t space = text.rfind(' ');
  if (space == std::string_view::npos || text.size() - space > 4 ||
      std::ranges::any_of(text.substr(space), base::is_digit))
    return false;
  text = base::trim_blanks(text.substr(0, space));
  return plain_number(text, '.') || plain_number(text, ',') || split_amount(text);
}

/// A document is inferred only from strict JSON.
Cell as_document(const Cell& cell, const HeaderField& field) {
  const bool is_text = cell.kind == Cell::Kind::kText || cell.kind == Cell::Kind::kQuoted;
  if (!is_text || !field.declared.empty()) return cell;
  return {.kind = Cell::Kind::kJson, .text = base::trim_blanks(cell.text)};
}

/// Whether a declared number would accept a text that may also be a code, such as 12 000.
bool may_be_number(std::string_view text) {
  const bool is_code = text.starts_with('+') || text.starts_with('0');
  return !is_code && std::ranges::count(text, '.') != 3 &&
         (plain_number(text, '.') || plain_number(text, ','));
}

bool is_code_name(const HeaderField& field) {
  return field.key == "id" || field.key.ends_with("code") || field.key.ends_with("section");
}

std::string final_zero_cause(std::string_view text, const HeaderField& field) {
  return fmt::format(
      "\"{}\" may be a version or code whose last zero matters; if it is a number, pass {}",
      excerpt_of(text), declaring_option(field, "double"));
}

bool is_version_name(const HeaderField& field) {
  if (field.key.find("version") == std::string::npos) return false;
  std::vector<std::string> words = lower_words(field.name);
  if (words.size() > 1 && is_one_of(words.back(), {"no", "nr", "num", "number", "id", "name"}))
    words.pop_back();
  return words.back() == "version";
}

}  // namespace
}  // namespace candidate

bool looks_like_number(std::string_view text) {
  constexpr std::ptrdiff_t kFloatDigitsMax = 19;  // NumPy writes this many
  if (is_plain_integer(text)) return true;
  constexpr std::string_view kMinusSign = "\u2212";
  if (text.starts_with(kMinusSign)) {
    text.remove_prefix(kMinusSign.size());
    if (text.size() < 16 && base::is_digits(text)) return is_plain_integer(text);
  } else if (text.starts_with('-')) {
    text.remove_prefix(1);
  }
  if (is_one_of(text, {"0", "inf", "Inf", "Infinity"})) return true;
  if (text.empty() || base::is_letter(text.front())) return false;
  if (candidate::is_short_exponent(text)) return true;
  if (const std::size_t point = text.find('.');
      text.size() <= kFloatDigitsMax && point != std::string_view::npos &&
      is_plain_integer(text.substr(0, point)) && base::is_digits(text.substr(point + 1)) &&
      text.front() != '-')
    return true;
  // Without a decimal comma, groups that spaces separate are more likely a telephone number.
  const std::string_view allowed = text.find(',') == std::string_view::npos
                                       ? "0123456789.eE+-"
                                       : "0123456789.eE+-, \u00A0\u202F";
  if (text.size() < 2 || text.find_first_not_of(allowed) != std::string_view::npos ||
      text.find_first_of(".,+-", text[0] == '+' ? 1 : 0) == std::string_view::npos ||
      (text[0] == '0' && base::is_digit(text[1])))
    return false;
  const bool is_ip_address =
      std::count(text.begin(), text.end(), '.') == 3 && text.find(',') == std::string_view::npos;
  if (is_ip_address) return false;
  std::string_view digits = text.substr(0, text.find_first_of("eE"));
  digits = digits.substr(0, digits.find_last_not_of("0.,") + 1);
  digits.remove_prefix(std::min(digits.find_first_not_of("0.,"), digits.size()));
  return std::count_if(digits.begin(), digits.end(), base::is_digit) <= kFloatDigitsMax &&
         (plain_number(text, '.') || plain_number(text, ','));
}

bool is_surely_text(std::string_view text) {
  text = base::trim_blanks(text);
  return candidate::of_text(text) == 0 && !is_missing_word(text);
}

void ColumnProfile::declare(const HeaderField& field, const Column& column) {
  std::optional<columnar::PropertyType> stated = column.type;
  if (stated) stated->nullable = false;
  if (!field.declared.empty()) {
    stated.reset();
    candidates_ &= candidate::of_header(field);
  }
  if (field.is_requested && field.declared == "point") {
    requested_ = point_type(field.crs, field.is_list);
  } else if (field.is_requested && field.is_list) {
    requested_ =
        with_null_elements(candidate::type_at(candidate::first_of(candidate::of_header(field))));
  }
  if (field.is_requested && field.declared != "point") require_type(field);
  declared_ = !is_declared_ || declared_ == stated ? stated : std::nullopt;
  is_declared_ = true;
  has_untried_ = has_untried_ || column.is_unread;
  if (format_unit_.empty()) format_unit_ = column.format_unit;
  fraction_sizes_.clear();  // another program may have written this table
  has_stated_type_ =
      has_stated_type_ || !field.declared.empty() || (stated && stated != columnar::PropertyType());
  is_stated_ = is_stated_ || stated || !field.declared.empty();
}

void ColumnProfile::require_type(const HeaderField& field) {
  Candidates types = candidate::of_header(field) & ~(candidate::kString | candidate::kDocument);
  if (types != candidate::kStringList) types &= ~candidate::kStringList;
  if (types == 0) return;
  required_ = types;
  candidates_ &= types | candidate::kDocument;
  if (candidates_ == 0) candidates_ = types;
}

bool ColumnProfile::keep_required(const Cell& cell, const Column& column, Candidates before) {
  if (candidates_ == candidate::kDocument && requested_ &&
      !candidate::accepts(*requested_, cell, column))
    candidates_ = 0;
  if (candidates_ != 0) return false;
  candidates_ = (before & required_) != 0 ? before & required_ : required_;
  return true;
}

void ColumnProfile::add_blank(const Cell& cell) {
  if (cell.kind != Cell::Kind::kJson) ++blanks_;
  const std::string_view text = base::trim_blanks(cell.text);
  if (text.empty() || missing_words_.contains(cell.text)) return;
  const bool is_word = is_missing_word(text);
  has_missing_marks_ = has_missing_marks_ || !is_word;
  if (cell.kind == Cell::Kind::kText || !is_word) missing_words_.emplace(cell.text);
}

bool ColumnProfile::changes_nothing(const Cell& cell, const HeaderField& field) const {
  return cell.kind == Cell::Kind::kValue && field.declared.empty() && required_ == 0 &&
         (!declared_ || declared_->shape == columnar::Shape::scalar) && candidates_ != 0 &&
         (candidates_ & ~candidate::of_exact_number(cell.value)) == 0;
}

bool ColumnProfile::add_declared(const Cell& cell, const HeaderField& field, std::uint64_t line) {
  if (!declared_ || !candidate::has_declared_type(cell, *declared_)) return false;
  if (++values_ == 1 && declared_->shape == columnar::Shape::scalar &&
      columnar::is_numeric(declared_->kind))
    serial_ = date_serial_warning(cell, field, line);
  if (candidate::is_empty_list(cell)) ++empty_lists_;
  has_untried_ = true;
  return true;
}

ColumnProfile::Candidates ColumnProfile::types_shown(const Cell& cell, const HeaderField& field,
                                                     const Column& column, std::uint64_t line,
                                                     bool is_integer) {
  const bool is_text = cell.kind == Cell::Kind::kText || cell.kind == Cell::Kind::kQuoted;
  Candidates shown = field.declared.empty() ? candidate::of_cell(cell) : candidates_;
  if (field.declared.empty() && (is_text || cell.kind == Cell::Kind::kString)) {
    add_list(base::trim_blanks(cell.text), field, line);
  } else if (field.is_list && cell.kind != Cell::Kind::kValue && !cell.text.starts_with('[')) {
    shown &= ~candidate::kDocument;
  }
  if (candidate::may_be_integer(cell, field, column, shown)) shown |= candidate::kSigned;
  // A telephone number has the digits of a date, and gives no cause for a warning.
  const bool is_false_date = is_text && (shown & candidate::kDateTime) != 0 &&
                             field.declared.empty() &&
                             !load::split_time(base::trim_blanks(cell.text));
  if ((shown & candidate::kScalars) != 0 && !is_false_date) ++typed_values_;
  if (is_text && field.declared.empty() &&
      (shown == candidate::kString || candidate::is_short_exponent(cell.text)))
    add_text(base::trim_blanks(cell.text), field, line);
  if (!is_text || is_integer || !field.declared.empty() ||
      (shown & candidates_ & candidate::kFloat) == 0)
    return shown;
  has_doubtful_number_ = has_doubtful_number_ || column.may_group_with_point;
  return column.comma == Column::Comma::kUnlikely ||
                 is_doubtful(base::trim_blanks(cell.text), field, column, line)
             ? candidate::kString
             : shown;
}

void ColumnProfile::add(const Cell& cell, const HeaderField& field, const Column& column,
                        std::uint64_t line) {
  const bool is_text = cell.kind == Cell::Kind::kText || cell.kind == Cell::Kind::kQuoted;
  const bool is_integer = (is_text || cell.kind == Cell::Kind::kJson) && cell.text.size() < 19 &&
                          is_plain_integer(cell.text);
  if (!is_integer && ((is_text && candidate::is_blank_or_missing(cell.text)) ||
                      (cell.kind == Cell::Kind::kJson && cell.text == "NaN"))) {
    add_blank(cell);
    return;
  }
  if (trusts_declared_ && add_declared(cell, field, line)) return;
  if (!has_stated_type_) written_.add(cell, field, column, line, candidates_);
  if (!has_stated_type_ && !is_integer) versions_.add(cell, field, column, line);
  if (values_ == 0) names_ = {.column = field.column, .name = field.name};
  if (++values_ > 1 && changes_nothing(cell, field)) {
    ++typed_values_;
    return;
  }
  if (candidate::is_empty_list(cell)) ++empty_lists_;
  if (field.declared.empty() && holds_decimals(cell, column)) {
    add_decimal(cell, field, column, line);
    return;
  }
  if (values_ == 1 && field.declared.empty()) serial_ = date_serial_warning(cell, field, line);
  if (is_integer && candidate::is_date_number(cell.text)) add_date_number(cell, column);
  if (candidates_ == candidate::kString && !field.declared.empty()) return;
  const Candidates before = candidates_;
  const Candidates shown = types_shown(cell, field, column, line, is_integer);
  candidates_ &= shown;
  Candidates unproven = candidates_ & ~candidate::kString;
  if (is_integer) unproven &= ~(candidate::kSigned | candidate::kUnsigned | candidate::kFloat);
  if (cell.kind == Cell::Kind::kString || (shown & candidate::kSigned) != 0)
    unproven &= ~candidate::kJson;
  if (cell.kind == Cell::Kind::kValue) unproven &= ~candidate::of_exact_floats(cell.value);
  try_candidates(unproven & ~candidate::kDocument, cell, column, line);
  if ((unproven & candidate::kDocument) != 0)
    try_candidates(candidate::kDocument, candidate::as_document(cell, field), column, line);
  // 1,234 may be an integer, but 12,00 is not.
  if (is_text && !is_integer && column.values.decimal_mark == ',' &&
      cell.text.find(',') != std::string_view::npos)
    candidates_ &= ~candidate::kSigned;
  if (declared_ && declared_->shape != columnar::Shape::scalar &&
      !candidate::has_declared_type(cell, *declared_) &&
      !candidate::accepts(*declared_, cell, column))
    declared_.reset();
  if (required_ != 0 && keep_required(cell, column, before)) return;
  // A leading zero is no doubtful case: it marks a code.
  if ((before & candidate::kScalars) != 0 && (candidates_ & candidate::kScalars) == 0 &&
      outlier_.kind.empty() &&
      (!cell.text.starts_with('0') ||
       cell.text.find_first_not_of("0123456789") != std::string::npos)) {
    std::string buffer;
    outlier_ = {.kind = "mixed_values",
                .message = fmt::format("\"{}\" {}", excerpt_of(cell_text(cell, buffer)),
                                       candidate::outlier_cause(cell, field, column, before)),
                .line = line};
  }
}

void ColumnProfile::try_candidates(Candidates unproven, const Cell& cell, const Column& column,
                                   std::uint64_t line) {
  for (; unproven != 0; unproven &= unproven - 1) {
    const unsigned index = candidate::first_of(unproven);
    warnings_.resize(candidate::kCount);
    Value value;
    if (read_cell(cell, column, candidate::type_at(index), line, warnings_[index], value))
      candidates_ &= ~(1U << index);
  }
}

// An integer beyond 64 bits is usually an id, so it is not rounded.
void ColumnProfile::add_decimal(const Cell& cell, const HeaderField& field, const Column& column,
                                std::uint64_t line) {
  declared_.reset();
  ++typed_values_;
  const bool is_list = cell.text.starts_with('[');
  const Candidates numbers = candidate::kSigned | candidate::kUnsigned | candidate::kFloat;
  const Candidates wanted = is_list ? candidate::lists_of(numbers) : numbers;
  candidates_ &= (candidate::of_json(cell.text) & wanted) |
                 (is_list ? candidate::kStringList | candidate::kJson : candidate::kString);
  try_candidates(candidates_ & ~candidate::kString, cell, column, line);
  if ((candidates_ & wanted) != 0 || !outlier_.kind.empty()) return;
  outlier_ = {.kind = "mixed_values",
              .message = fmt::format(
                  "{} fits no type of numbers exactly; to round it, pass {}", excerpt_of(cell.text),
                  candidate::declaring_option(field, is_list ? "double[]" : "double")),
              .line = line};
}

void ColumnProfile::add_text(std::string_view text, const HeaderField& field, std::uint64_t line) {
  constexpr std::size_t kFormattedBytesMax = 48;
  if (text.size() > kFormattedBytesMax || std::ranges::none_of(text, base::is_digit)) return;
  const bool is_date = is_short_date(text);
  const bool is_number = !is_date && (split_amount(text) || candidate::may_be_number(text));
  if ((!is_date && !is_number && !candidate::has_unit(text)) || formatted_values_++ > 0) return;
  std::string cause = fmt::format(
      "is not a plain number, so it compares as text and toFloat() gives null; write it like "
      "-1234.5 in the file, or confirm with {}",
      candidate::declaring_option(field, "string"));
  if (is_date) {
    cause =
        "has no century; to read dates, give the first load of this column the earliest possible "
        "year, as in <years_from 1930>"_refs;
  } else if (is_number) {
    cause = fmt::format(
        "is not a plain number; to convert it, pass {}, and otherwise the same with :string",
        candidate::declaring_option(field, "double"));
  }
  formatted_ = {
      .kind = "mixed_values", .message = fmt::format("\"{}\" {}", text, cause), .line = line};
}

void ColumnProfile::add_list(std::string_view text, const HeaderField& field, std::uint64_t line) {
  // The first lists are enough to tell whether the column is worth a warning.
  constexpr std::uint64_t kSampledMax = 1'000;
  if (values_ > kSampledMax) return;
  ++list_samples_;
  if (split_amount(text) || !list_suffix_.add(text)) return;
  ++lists_;
  if (first_list_.line == 0 || (first_list_.text.size() <= 2 && text.size() > 2))
    first_list_ = {excerpt_of(text), {.column = field.column, .name = field.name}, line};
}

load::Warning ColumnProfile::list_warning() const {
  return {.kind = "mixed_values",
          .message = fmt::format(
              "lists such as \"{}\" were read as text; to convert them, pass {}, and otherwise the "
              "same with :string",
              first_list_.text,
              candidate::declaring_option(first_list_.field, list_suffix_.narrowest())),
          .line = first_list_.line};
}

bool ColumnProfile::has_padded_twin(std::string_view text) {
  // A column with more different values than this holds measurements.
  constexpr std::size_t kVersionsMax = 1'024;
  constexpr std::size_t kVersionBytesMax = 8;
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos || text.size() > kVersionBytesMax ||
      fraction_sizes_.size() >= kVersionsMax || !base::is_digits(text.substr(0, point)) ||
      !base::is_digits(text.substr(point + 1)) || text[point + 1] == '0')
    return false;
  const std::string_view number = text.substr(0, text.find_last_not_of('0') + 1);
  const auto known = fraction_sizes_.find(number);
  if (known != fraction_sizes_.end()) return known->second != text.size();
  fraction_sizes_.emplace(number, text.size());
  return false;
}

bool ColumnProfile::is_doubtful(std::string_view text, const HeaderField& field,
                                const Column& column, std::uint64_t line) {
  const bool may_be_list =
      column.comma == Column::Comma::kDoubtful && text.find(',') != std::string_view::npos;
  const bool is_version = candidate::is_version_name(field);
  if (!may_be_list && !is_version &&
      (column.values.decimal_mark == ',' || !candidate::is_code_name(field) ||
       !has_padded_twin(text)))
    return false;
  has_doubtful_number_ = true;
  if (is_version) {
    outlier_.kind = "doubtful_number";  // a column of versions needs no note
    return true;
  }
  outlier_ = {
      .kind = "doubtful_number",
      .message =
          may_be_list
              ? fmt::format("\"{}\" may be a list; if it is a number, pass <decimal_mark ,>"_refs,
                            excerpt_of(text))
              : candidate::final_zero_cause(text, field),
      .line = line};
  return true;
}

void ColumnProfile::add_date_number(const Cell& cell, const Column& column) {
  ++date_numbers_;
  if (column.values.time_unit != TimeUnit::kDigits) return;
  if (candidate::accepts(candidate::type_at(candidate::first_of(candidate::kDateTime)), cell,
                         column))
    ++digit_dates_;
  has_digit_times_ = has_digit_times_ || cell.text.size() > 8;
}

bool ColumnProfile::is_written() const { return !has_stated_type_ && written_.type(); }

std::string ColumnProfile::unit() const {
  if (is_written() && !written_.unit().empty()) return written_.unit();
  return format_unit_.empty() || !columnar::is_numeric(type().kind) ? "" : format_unit_;
}

bool ColumnProfile::would_change_versions() const {
  return (candidates_ & candidate::kScalars) == candidate::kFloat && has_versions();
}

columnar::PropertyType ColumnProfile::type() const {
  if (is_written()) return *written_.type();
  if (declared_) return *declared_;
  if (requested_ && values_ == 0) return *requested_;
  if (values_ > 0 && formatted_values_ == values_) return {};
  if (values_ > 0 && digit_dates_ == values_ && (candidates_ & candidate::kSigned) != 0)
    return candidate::type_at(
        candidate::first_of(has_digit_times_ ? candidate::kDateTime : candidate::kDate));
  if (candidates_ == 0 || candidates_ == ~Candidates{0} || would_change_versions()) return {};
  const Candidates any_list = candidate::lists_of(candidate::kBool | candidate::kString);
  const bool lacks_elements = !is_stated_ && (candidates_ & any_list) == any_list;
  return candidate::type_at(
      candidate::first_of(lacks_elements ? candidate::kStringList : candidates_));
}

bool ColumnProfile::has_only_empty_lists() const {
  return values_ > 0 && empty_lists_ == values_ && !requested_ &&
         type() == candidate::type_at(candidate::first_of(candidate::kStringList));
}

std::uint64_t ColumnProfile::value_count() const {
  if (is_written()) return values_ - written_.missing_count();
  return values_ + (type() == columnar::PropertyType() ? blanks_ : 0);
}

bool ColumnProfile::means_null(std::string_view word) const {
  if (word == "\\N" || (is_blank() && word == "NULL")) return true;
  const columnar::ScalarKind kind = type().kind;
  if (kind == columnar::ScalarKind::f64) return !base::same_name(word, "nan");
  return type() != columnar::PropertyType();
}

std::vector<std::string> ColumnProfile::null_words() const {
  std::vector<std::string> words(missing_words_.begin(), missing_words_.end());
  std::erase_if(words, [this](const std::string& word) { return !means_null(word); });
  return words;
}

std::string ColumnProfile::declaration() const {
  using columnar::ScalarKind;
  if (!is_written() && (is_blank() || is_stated_ || candidates_ == 0)) return {};
  const columnar::PropertyType found = type();
  const std::string brackets = found.shape == columnar::Shape::list ? "[]" : "";
  switch (found.kind) {
    case ScalarKind::boolean: return "boolean" + brackets;
    case ScalarKind::i64: return "long" + brackets;
    case ScalarKind::f64: return "double" + brackets;
    case ScalarKind::date: return "date" + brackets;
    case ScalarKind::string: return "string" + brackets;
    // The elements of a list would lose their zones.
    case ScalarKind::date_time: return brackets.empty() ? "datetime" : "";
    default: return {};
  }
}

std::vector<load::Warning> ColumnProfile::warnings() const {
  std::vector<load::Warning> out;
  if (is_written()) return out;
  if (!serial_.kind.empty() && columnar::is_numeric(type().kind)) out.push_back(serial_);
  if (lists_ > 0 && lists_ * 2 >= list_samples_ && type() == columnar::PropertyType())
    out.push_back(list_warning());
  if (declared_) return out;
  if (const auto version = would_change_versions() ? versions_.find() : std::nullopt) {
    out.push_back({.kind = "doubtful_number",
                   .message = "the column is String because " +
                              candidate::final_zero_cause(version->text, names_),
                   .line = version->line});
    return out;
  }
  if (!warnings_.empty() && candidates_ != 0)
    std::ranges::copy(warnings_[candidate::first_of(candidates_)].all(), std::back_inserter(out));
  const load::Warning& plain = formatted_values_ > typed_values_ ? formatted_ : outlier_;
  const load::Warning& cause = written_.misfit().kind.empty() ? plain : written_.misfit();
  const std::uint64_t convertible = typed_values_ + formatted_values_;
  if (!cause.message.empty() && convertible > 0 && (is_stated_ || convertible * 2 >= values_)) {
    out.push_back(cause);
    out.back().message =
        "the column is " + columnar::to_string(type()) + " because " + cause.message;
  }
  for (const std::string_view word : {"NULL", "NA"}) {
    if (is_stated_ || !missing_words_.contains(word) || means_null(word)) continue;
    out.push_back(
        {.kind = "mixed_values",
         .message = fmt::format(
             "{0} was read as text; if it means a missing value, pass <null {0}>"_refs, word)});
    break;
  }
  return out;
}

}  // namespace braid::tabular
