// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/value_rows.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/written_number.h"
#include "formats/input/written_time.h"

namespace braid::tabular {
namespace stored {
namespace {

using columnar::ScalarKind;

constexpr unsigned kBool = 1U << 0U;
constexpr unsigned kInteger = 1U << 1U;
/// An integer that a double may not hold.
constexpr unsigned kWideInteger = 1U << 2U;
constexpr unsigned kReal = 1U << 3U;
constexpr unsigned kDate = 1U << 4U;
constexpr unsigned kDateTime = 1U << 5U;
constexpr unsigned kBlob = 1U << 6U;
constexpr unsigned kText = 1U << 7U;
constexpr unsigned kMissingText = 1U << 8U;

constexpr std::size_t kChunkBytes = std::size_t{256} << 10U;

/// 0 for null.
unsigned kind_of(const Value& value, const ValueOptions& options) {
  constexpr std::int64_t kExactMax = std::int64_t{1} << 53U;
  if (const auto* const text = value.as<std::string>()) {
    if (std::ranges::count(options.null_values, *text) > 0) return 0;
    return base::trim_blanks(*text).empty() || marks_missing_value(base::trim_blanks(*text))
               ? kMissingText
               : kText;
  }
  if (const auto* const number = value.as<std::int64_t>()) {
    if (!options.null_values.empty() &&
        std::ranges::count(options.null_values, std::to_string(*number)) > 0)
      return 0;
    return *number < -kExactMax || *number > kExactMax ? kWideInteger : kInteger;
  }
  if (value.is<double>()) return kReal;
  if (value.is<bool>()) return kBool;
  if (value.is<Date>()) return kDate;
  if (value.is<DateTime>()) return kDateTime;
  return value.is<Blob>() ? kBlob : 0;
}

std::string kind_names(unsigned kinds) {
  constexpr std::pair<unsigned, const char*> kNames[] = {
      {kBool, "booleans"}, {kInteger | kWideInteger, "integers"},
      {kReal, "floats"},   {kDate | kDateTime, "dates"},
      {kBlob, "blobs"},    {kText | kMissingText, "text"}};
  std::string out;
  for (const auto& [mask, name] : kNames) {
    if ((kinds & mask) != 0) out.append(out.empty() ? "" : " and ").append(name);
  }
  return out;
}

bool spells_number(std::string_view text) {
  text = base::trim_blanks(text);
  return !text.empty() && looks_like_number(text);
}

bool spells_local_date(std::string_view text) {
  return text.size() > 4 && text[4] != '-' && !base::is_digits(text) && load::split_time(text);
}

void fit_to_column(const Column& column, Value& value) {
  const unsigned own = kind_of(value, column.values);
  const ScalarKind wanted = column.type ? column.type->kind : ScalarKind::string;
  if (wanted == ScalarKind::blob && own != 0 && own != kBlob) {
    std::string buffer;
    const Cell cell{.kind = Cell::Kind::kValue, .value = value};
    value = Blob{std::string(cell_text(cell, buffer))};
  } else if (own == 0 || (own == kMissingText && wanted != ScalarKind::string)) {
    value = Value();
  } else if (own == kInteger && wanted == ScalarKind::f64) {
    value = static_cast<double>(*value.as<std::int64_t>());
  } else if (own == kDate && wanted == ScalarKind::date_time) {
    value = DateTime{std::int64_t{value.as<Date>()->days} * 86'400'000};
  }
}

bool is_blank_value(const Value& value) {
  if (const auto* const text = value.as<std::string>()) return base::trim_blanks(*text).empty();
  return value.is_null();
}

class RowsChunk final : public Chunk {
 public:
  RowsChunk(const Columns& columns, std::vector<ValueRow> rows)
      : columns_(columns), rows_(std::move(rows)) {}

  const Columns& columns() override { return columns_; }

  Result<bool> next(Row& row) override {
    if (index_ == rows_.size()) return false;
    const ValueRow& source = rows_[index_++];
    row.line = source.line;
    row.byte = 0;
    row.fault = source.fault;
    row.cells.resize(columns_.size());
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      const Value& value = source.values[i];
      Cell& cell = row.cells[i];
      if (value.is<std::string>() && value.tag() == Value::Tag::kNone) {
        cell = {.kind = columns_[i].has_sheet_text ? Cell::Kind::kQuoted : Cell::Kind::kString,
                .text = *value.as<std::string>()};
        if (columns_[i].restore) cell.value = value;
      } else {
        cell = {.kind = value.is_null() ? Cell::Kind::kNull : Cell::Kind::kValue, .value = value};
      }
    }
    return true;
  }

  std::string text_of(const Row& /*row*/) override {
    std::string out = "{";
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      if (i > 0) out += ',';
      const std::string& name = columns_[i].name;
      columnar::append_json_string(out, name.empty() ? fmt::format("column_{}", i + 1) : name);
      out += ':';
      columnar::append_json(out, rows_[index_ - 1].values[i], {.blob_prefix = true});
    }
    return out + "}";
  }

  bool rewind() override {
    index_ = 0;
    return true;
  }

 private:
  const Columns& columns_;
  std::vector<ValueRow> rows_;
  std::size_t index_ = 0;
};

class RowsSource final : public TableSource {
 public:
  RowsSource(const Input& input, Columns columns, std::function<Result<bool>(ValueRow&)> next)
      : input_(input), columns_(std::move(columns)), next_(std::move(next)) {}

  Result<std::unique_ptr<Chunk>> next() override {
    if (is_at_end_) return std::unique_ptr<Chunk>();
    std::vector<ValueRow> rows;
    std::size_t bytes = 0;
    while (bytes < kChunkBytes) {
      ValueRow row;
      BRAID_ASSIGN(const bool has_row, next_(row));
      is_at_end_ = !has_row;
      if (is_at_end_) break;
      bytes += sizeof row + (columns_.size() * sizeof(Value));
      if (!row.fault && std::ranges::all_of(row.values, is_blank_value)) continue;
      for (std::size_t i = 0; i < columns_.size(); ++i) {
        fit_to_column(columns_[i], row.values[i]);
        if (const auto* const text = row.values[i].as<std::string>()) bytes += text->size();
        if (const auto* const blob = row.values[i].as<Blob>()) bytes += blob->bytes.size();
      }
      rows.push_back(std::move(row));
    }
    input_.count_chunk_bytes(bytes);
    return std::make_unique<RowsChunk>(columns_, std::move(rows));
  }

 private:
  const Input& input_;
  Columns columns_;
  std::function<Result<bool>(ValueRow&)> next_;
  bool is_at_end_ = false;
};

}  // namespace
}  // namespace stored

void ValueTally::add(const Value& value, std::uint64_t line, const ValueOptions& options) {
  const unsigned own = stored::kind_of(value, options);
  kinds_ |= own;
  if (own != stored::kText && own != stored::kMissingText) return;
  if (own == stored::kText) {
    spells_numbers_ = spells_numbers_ && stored::spells_number(*value.as<std::string>());
    spells_dates_ = spells_dates_ && stored::spells_local_date(*value.as<std::string>());
  }
  Example& first = own == stored::kText ? text_ : missing_;
  if (first.line == 0 || line < first.line) first = {excerpt_of(*value.as<std::string>()), line};
}

std::optional<columnar::ScalarKind> ValueTally::kind() const {
  using Kind = columnar::ScalarKind;
  const auto has_only = [this](unsigned mask) {
    return (kinds_ & ~(mask | stored::kMissingText)) == 0;
  };
  if (has_only(stored::kText)) return std::nullopt;
  if (has_only(stored::kBool)) return Kind::boolean;
  if (has_only(stored::kInteger | stored::kWideInteger)) return Kind::i64;
  if (has_only(stored::kInteger | stored::kReal)) return Kind::f64;
  if (has_only(stored::kDate)) return Kind::date;
  if (has_only(stored::kDate | stored::kDateTime)) return Kind::date_time;
  return (kinds_ & stored::kBlob) != 0 ? Kind::blob : Kind::string;
}

void ValueTally::warn_of_text(const std::string& column, load::Warnings& warnings) const {
  if (text_.line == 0 || (!spells_numbers_ && !spells_dates_)) return;
  warnings.add({.kind = "stored_as_text",
                .message = fmt::format(
                    "the file stores {0} such as \"{1}\" as text; they stay text unless the schema "
                    "or an option such as {2} gives another type",
                    spells_dates_ ? "dates" : "numbers", text_.text,
                    retype_hint(column, column, spells_dates_ ? "date" : "double")),
                .line = text_.line,
                .column = column});
}

Column ValueTally::column(std::string name, const ValueOptions& options,
                          load::Warnings& warnings) const {
  Column out{.name = std::move(name), .values = options};
  const auto found = kind();
  if (!found) {
    warn_of_text(out.name, warnings);
    return out;
  }
  out.type = optional_type(*found);
  const bool is_blob = found == columnar::ScalarKind::blob;
  if (found == columnar::ScalarKind::string || (is_blob && kinds_ != stored::kBlob)) {
    warnings.add(
        {.kind = "mixed_values",
         .message = fmt::format("the column has {}{}, so only a {} holds all its values; correct "
                                "them, or name those that mean null with <null>"_refs,
                                stored::kind_names(kinds_),
                                text_.line == 0 ? "" : " such as \"" + text_.text + '"',
                                is_blob ? "Blob" : "String"),
         .line = text_.line,
         .column = out.name});
  } else if (missing_.line != 0) {
    warnings.add(
        {.kind = "missing_values",
         .message = fmt::format(
             "the text \"{0}\" among {1} was read as null; pass <null '{0}'> to accept this"_refs,
             missing_.text, stored::kind_names(kinds_ & ~stored::kMissingText)),
         .line = missing_.line,
         .column = out.name});
  }
  return out;
}

columnar::PropertyType optional_type(columnar::ScalarKind kind) {
  return {.kind = kind, .enum_values = {}, .nullable = true};
}

bool UnusedColumns::contains(const std::string& name) const {
  if (!skipped_.contains(name)) return false;
  const auto may_name_it = [&](const std::string& other) {
    return base::is_digits(other) || match_key(other) == match_key(name);
  };
  return !may_name_it(options_.id_column) && !may_name_it(options_.from_column) &&
         !may_name_it(options_.to_column);
}

std::string table_source_name(const std::string& file, std::string table) {
  std::ranges::replace(table, '/', '_');
  return file + '/' + table;
}

std::string quoted_names(const std::vector<std::string>& names) {
  constexpr std::size_t kShownMax = 40;
  std::string out;
  for (std::size_t i = 0; i < std::min(names.size(), kShownMax); ++i)
    out += fmt::format("{}`{}`", i == 0 ? "" : ", ", excerpt_of(names[i]));
  if (names.size() > kShownMax) out += fmt::format(" and {} more", names.size() - kShownMax);
  return out;
}

std::unique_ptr<TableSource> source_of_rows(const Input& input, Columns columns,
                                            std::function<Result<bool>(ValueRow&)> next) {
  return std::make_unique<stored::RowsSource>(input, std::move(columns), std::move(next));
}

}  // namespace braid::tabular
