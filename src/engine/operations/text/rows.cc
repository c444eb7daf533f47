// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/text/rows.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <type_traits>
#include <vector>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/value/value_text.h"
#include "engine/operations/text/error_text.h"
#include "engine/operations/text/text.h"
#include "formats/json/result_json.h"
#include "formats/output/field_text.h"

namespace braid::ops {
namespace {

bool is_number(const Value& value) {
  return std::visit(
      [](const auto& held) {
        using T = std::decay_t<decltype(held)>;
        return std::is_arithmetic_v<T> && !std::is_same_v<T, bool>;
      },
      value.variant());
}

Value::Object row_object(const QueryResult& result, std::size_t row) {
  return {result.columns, result.rows[row]};
}

class Table {
 public:
  explicit Table(const QueryResult& result) {
    for (const std::string& name : result.columns) {
      names_.push_back(printable(name));
      widths_.push_back(display_width(names_.back()));
    }
    right_.assign(names_.size(), !result.rows.empty());
    for (const std::vector<Value>& row : result.rows) {
      std::vector<std::string>& cells = cells_.emplace_back();
      for (std::size_t i = 0; i < row.size(); ++i) {
        cells.push_back(cell_text(row[i]));
        widths_[i] = std::max(widths_[i], display_width(cells.back()));
        if (!row[i].is_null() && !is_number(row[i])) right_[i] = false;
      }
    }
  }

  Status write(const ExportSink& sink) const {
    BRAID_TRY(sink(line(names_)));
    std::string rule;
    for (std::size_t i = 0; i < widths_.size(); ++i) {
      rule += i == 0 ? "-" : "-+-";
      rule.append(widths_[i], '-');
    }
    BRAID_TRY(sink(rule + "-\n"));
    for (const std::vector<std::string>& cells : cells_) BRAID_TRY(sink(line(cells)));
    return Unit{};
  }

 private:
  std::string line(const std::vector<std::string>& cells) const {
    std::string out;
    for (std::size_t i = 0; i < cells.size(); ++i) {
      out += i == 0 ? " " : " | ";
      const std::size_t blank = widths_[i] - display_width(cells[i]);
      if (right_[i]) out.append(blank, ' ');
      out += cells[i];
      if (!right_[i]) out.append(blank, ' ');
    }
    out.resize(out.find_last_not_of(' ') + 1);
    return out + '\n';
  }

  std::vector<std::string> names_;
  std::vector<std::vector<std::string>> cells_;
  std::vector<std::size_t> widths_;
  std::vector<bool> right_;
};

Status write_kv(const ExportSink& sink, const QueryResult& result) {
  for (std::size_t row = 0; row < result.rows.size(); ++row) {
    // A whole node shows its properties as columns of their own.
    Value::Object flat;
    for (std::size_t i = 0; i < result.columns.size(); ++i) {
      const Value& value = result.rows[row][i];
      const auto* object = value.as<Value::Object>();
      if (object != nullptr && !object->names.empty() && value.tag() != Value::Tag::kPath) {
        for (std::size_t k = 0; k < object->names.size(); ++k) {
          flat.names.push_back(fmt::format("{}.{}", result.columns[i], object->names[k]));
          flat.values.push_back(object->values[k]);
        }
      } else {
        flat.names.push_back(result.columns[i]);
        flat.values.push_back(value);
      }
    }
    BRAID_TRY(sink((row == 0 ? "" : "\n") + object_lines(flat)));
  }
  return Unit{};
}

Status write_csv(const ExportSink& sink, const QueryResult& result, const RowOptions& options) {
  const bool for_excel = options.format == Format::csv_excel;
  const bool is_terminal = options.is_terminal;
  std::string line;
  const auto append = [&](const Value& value) {
    std::string text = output::field_text(value);
    if (for_excel && !is_number(value) && output::looks_like_formula(text)) text.insert(0, 1, '\'');
    if (is_terminal) text = printable(text);
    // Spreadsheets may also split at semicolons and tabs.
    output::append_csv_field(line, text, for_excel ? ",\"\r\n;\t" : ",\"\r\n");
  };
  for (std::size_t i = 0; i < result.columns.size(); ++i) {
    if (i > 0) line += ',';
    append(result.columns[i]);
  }
  if (!options.continues) BRAID_TRY(sink(line + "\r\n"));
  for (const std::vector<Value>& row : result.rows) {
    line.clear();
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (i > 0) line += ',';
      if (!row[i].is_null()) append(row[i]);
    }
    BRAID_TRY(sink(line + "\r\n"));
  }
  return Unit{};
}

Status write_jsonl(const ExportSink& sink, const QueryResult& result, bool safe_integers) {
  for (std::size_t row = 0; row < result.rows.size(); ++row) {
    BRAID_TRY(sink(json_line(row_object(result, row), safe_integers)));
  }
  return Unit{};
}

Status write_json(const ExportSink& sink, const QueryResult& result, bool safe_integers) {
  std::string out = "{\"columns\":";
  Value::List columns;
  for (const std::string& name : result.columns) columns.emplace_back(name);
  columnar::append_json(out, Value(std::move(columns)));
  out += ",\"rows\":[";
  for (std::size_t row = 0; row < result.rows.size(); ++row) {
    if (row > 0) out += ',';
    json::append_result(out, Value(row_object(result, row)), safe_integers);
    BRAID_TRY(sink(out));
    out.clear();
  }
  return sink(out + "]}\n");
}

}  // namespace

std::optional<Format> format_named(std::string_view name) {
  const auto* const found = std::find(std::begin(kFormatNames), std::end(kFormatNames), name);
  if (found == std::end(kFormatNames)) return std::nullopt;
  return static_cast<Format>(found - std::begin(kFormatNames));
}

std::string cell_text(const Value& value) {
  if (!value.is<Value::List>() && !value.is<Value::Object>())
    return printable(output::field_text(value));
  std::string text;
  append_readable(text, value);
  return printable(text);
}

std::string object_lines(const Value::Object& object) {
  std::string out;
  for (std::size_t i = 0; i < object.names.size(); ++i) {
    out += fmt::format("{}: {}\n", printable(object.names[i]), cell_text(object.values[i]));
  }
  return out;
}

bool has_formula_text(const QueryResult& result) {
  const auto is_formula = [](const Value& value) {
    const auto* const text = value.as<std::string>();
    return text != nullptr && output::looks_like_formula(*text);
  };
  return std::ranges::any_of(result.rows,
                             [&](const auto& row) { return std::ranges::any_of(row, is_formula); });
}

Status write_rows(const ExportSink& sink, const QueryResult& result, const RowOptions& options) {
  for (const std::vector<Value>& row : result.rows) {
    BRAID_ASSERT(row.size() == result.columns.size());
  }
  switch (options.format) {
    case Format::table: return Table(result).write(sink);
    case Format::kv: return write_kv(sink, result);
    case Format::csv:
    case Format::csv_excel: return write_csv(sink, result, options);
    case Format::jsonl: return write_jsonl(sink, result, options.safe_integers);
    case Format::json: return write_json(sink, result, options.safe_integers);
  }
  return Unit{};
}

}  // namespace braid::ops
