// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/csv_source.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <string>
#include <utility>

#include <simdjson.h>

#include "base/util/ascii.h"
#include "base/util/line_ends.h"
#include "base/util/utf8.h"
#include "base/util/warnings.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/csv/edge_list.h"
#include "formats/input/tabular/csv/layout.h"
#include "formats/input/tabular/csv/planned_layout.h"
#include "formats/input/tabular/csv/quoting.h"
#include "formats/input/tabular/csv/spelling.h"
#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/csv/total_row.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::csv {
namespace {

constexpr const char* kQuotesRemedy =
    "pass <quotes no> if quotes are ordinary characters in this file, and otherwise <quotes "
    "yes>"_refs;

std::string hidden_rows_message(const SplitRow& row) {
  return "a pair of quotes joins " + std::to_string(base::count_line_ends(row.text) + 1) +
         " lines that look like rows into one row";
}

/// What the chunks of a file share.
struct CsvFile {
  std::string name;
  Layout layout;
  Columns columns;
  std::vector<std::string> null_values;
  bool skips_repeated_headers = false;
  bool keeps_spaces = false;
  std::optional<EdgeList> edge_list;
  /// TSV whose first rows have no quoted field. A misplaced quote is text.
  bool doubts_quotes = false;
  /// Nothing shows that quotes enclose several lines on purpose.
  bool refuses_hidden_rows = false;

  bool has_attributes() const { return edge_list && edge_list->has_attributes; }
  bool hides_rows(const SplitRow& row, const std::vector<Cell>& cells) const {
    return row.spans_lines && may_hide_rows(row, cells, layout.dialect.delimiter, columns.size());
  }
  bool is_repeated_header(const SplitRow& row) const {
    return skips_repeated_headers && base::without_mark(row.text) == layout.header;
  }
  /// A row that has the fields of the table is data, whatever it begins with, unless spaces
  /// separate them.
  bool is_comment(const SplitRow& row) const {
    if (edge_list && is_edge_list_comment(row.text) &&
        (layout.dialect.splits_at_blanks || !fits(row)))
      return true;
    return !fits(row) && row.text.starts_with(row.fields == 1 ? "#" : "# ");
  }
  bool fits(const SplitRow& row) const {
    return row.fields == columns.size() ||
           (layout.has_trailing_delimiters && row.fields > columns.size() &&
            row.filled <= columns.size());
  }
};

class CsvChunk final : public Chunk {
 public:
  CsvChunk(const CsvFile& file, std::string text, std::uint64_t line, std::uint64_t byte)
      : file_(file),
        text_(std::move(text)),
        splitter_(text_, file.layout.dialect, file.keeps_spaces),
        line_(line),
        byte_(byte) {}

  const Columns& columns() override { return file_.columns; }
  std::string text_of(const Row& /*row*/) override { return base::well_formed(split_.text); }
  bool rewind() override {
    splitter_ = Splitter(text_, file_.layout.dialect, file_.keeps_spaces);
    return true;
  }
  std::unique_ptr<Chunk> twin() const override {
    return std::make_unique<CsvChunk>(file_, text_, line_, byte_);
  }

  Result<bool> next(Row& row) override {
    if (splitter_.offset() == 0) is_utf8_ = simdjson::validate_utf8(text_.data(), text_.size());
    do {
      if (!splitter_.next(split_, row.cells)) return false;
    } while (file_.is_repeated_header(split_) || file_.is_comment(split_));
    row.line = line_ + split_.lines;
    row.byte = byte_ + split_.offset;
    row.fault.reset();
    if (!is_utf8_ || split_.misquoted != 0 || split_.spans_lines || !file_.fits(split_))
      row.fault = find_fault(row.cells);
    if (file_.has_attributes() && !row.fault) row.fault = spread_attributes(row.cells);
    row.cells.resize(row.fault ? 0 : file_.columns.size());
    for (const std::string& null : file_.null_values) {
      for (Cell& cell : row.cells) {
        if (cell.kind == Cell::Kind::kText && cell.text == null) cell = {.kind = Cell::Kind::kNull};
      }
    }
    return true;
  }

 private:
  Error fault(std::string message, std::string remedy) const {
    return Error(ErrorCode::parse_error, std::move(message))
        .with("file", file_.name)
        .with("line", line_ + split_.lines)
        .with("value", row_excerpt(split_.text))
        .with("remedy", std::move(remedy));
  }

  /// Replaces the fields after the endpoints with the values of the dictionary.
  std::optional<Error> spread_attributes(std::vector<Cell>& cells) {
    attributes_.clear();
    if (split_.fields != 2 &&
        !read_edge_attributes(split_.text, file_.layout.dialect.delimiter, attributes_)) {
      return fault("the row is not two nodes and a dictionary of Python literals",
                   "write the graph as GraphML, or with a delimiter that no node's name contains");
    }
    const std::vector<std::string>& names = file_.layout.names;
    cells.resize(2);
    cells.resize(names.size(), {.kind = Cell::Kind::kNull});
    for (const PythonMember& attribute : attributes_) {
      std::size_t column = 2;
      while (column < names.size() && names[column] != attribute.name) ++column;
      if (column >= names.size()) {
        std::vector<std::string> all = names;
        all.emplace_back(attribute.name);
        return fault("the attribute '" + row_excerpt(attribute.name) + "' is not among the columns",
                     "name all attributes, as in " + columns_hint(all));
      }
      cells[column] = {.kind = attribute.kind, .text = attribute.text};
    }
    return std::nullopt;
  }

  std::optional<Error> find_fault(const std::vector<Cell>& cells) const {
    if (!simdjson::validate_utf8(split_.text.data(), split_.text.size()))
      return fault("the row is not UTF-8", "correct the row, or give another <encoding>"_refs);
    if ((file_.refuses_hidden_rows || split_.misquoted != 0 || !file_.fits(split_)) &&
        file_.hides_rows(split_, cells))
      return fault(hidden_rows_message(split_), kQuotesRemedy);
    if (split_.misquoted != 0 && !file_.doubts_quotes) {
      return fault("field " + std::to_string(split_.misquoted) +
                       " has a quote that is misplaced or not closed",
                   "enclose the field in quotes, and write each quote in it as \"\"; if the file "
                   "does not quote its fields, pass <quotes no>"_refs);
    }
    if (file_.fits(split_) || file_.has_attributes()) return std::nullopt;
    const std::string delimiter = delimiter_name(file_.layout.dialect.delimiter);
    const bool has_quotes = std::ranges::count(cells, Cell::Kind::kQuoted, &Cell::kind) > 0;
    return fault("the row has " + std::to_string(split_.fields) +
                     (split_.fields == 1 ? " field" : " fields") + " instead of " +
                     std::to_string(file_.columns.size()),
                 split_.fields > file_.columns.size()
                     ? "quote the values that contain " + delimiter + ", or check <delimiter>"_refs
                     : "write one field for each column, separated by " + delimiter +
                           ", or remove the row" +
                           (has_quotes ? "; if its quotes are text, pass <quotes no>"_refs : ""));
  }

  const CsvFile& file_;
  std::string text_;
  Splitter splitter_;
  std::uint64_t line_;
  std::uint64_t byte_;
  SplitRow split_;
  std::vector<PythonMember> attributes_;
  bool is_utf8_ = false;
};

bool has_line_with(std::string_view text, char mark) {
  for (std::size_t at = text.find(mark); at != std::string_view::npos;
       at = text.find(mark, at + 1)) {
    if (at == 0 || base::is_line_end(text[at - 1])) return true;
  }
  return false;
}

bool can_delimit(char c) {
  return c != '"' && !base::is_line_end(c) && static_cast<unsigned char>(c) < 0x80;
}

class CsvSource final : public TableSource {
 public:
  CsvSource(Input input, load::Warnings& warnings, std::size_t chunk_bytes)
      : input_(std::move(input)),
        in_(std::move(input_.bytes)),
        warnings_(warnings),
        chunk_bytes_(chunk_bytes) {}

  Status read_layout(std::vector<Series>& all_series) {
    BRAID_TRY(skip_preamble());
    const InputOptions& options = input_.options;
    Series* const series = find_series(all_series, input_.name, options.type);
    BRAID_ASSIGN(const bool is_at_header, follow_plan());
    BRAID_ASSIGN(Sample sample, read_table_sample());
    if (is_at_header) sample.begins_with_header = true;
    BRAID_TRY(detect_layout_and_quotes(sample, series));
    const Layout& layout = file_.layout;
    file_.name = input_.name;
    file_.null_values = options.values.null_values;
    file_.keeps_spaces = options.values.spaces == OuterSpaces::kKeep;
    file_.skips_repeated_headers =
        !layout.header.empty() && layout.names.size() > 1 && !options.csv.has_header.has_value();
    ValueOptions values = options.values;
    if (input_.planned.date_order != DateOrder::kDetect && !file_.has_attributes())
      values.date_order = DateOrder::kDetect;  // it yields to the rows
    for (const std::string& name : layout.names)
      file_.columns.push_back({.name = name, .values = values});
    const std::string_view rows = sample.text.substr(layout.data_offset);
    if (!rows.empty() && !apply_spelling_line(spelling_line_, file_.columns)) {
      return Error(ErrorCode::parse_error,
                   "the first line does not describe the columns of this file")
          .with("file", input_.name)
          .with("value", row_excerpt(spelling_line_))
          .with("remedy", "remove the line, and pass <decimal_mark> and <date_order>"_refs);
    }
    if (!file_.has_attributes())
      BRAID_TRY(detect_spelling(rows, layout.dialect, input_, file_.columns, warnings_));
    if (input_.found != nullptr) note_layout(layout, file_.edge_list.has_value(), *input_.found);
    if (layout.is_continuation) {
      series->file = input_.name;
    } else if (!layout.header.empty()) {
      all_series.push_back({input_.name, options.type, layout.dialect.delimiter, layout.names,
                            layout.header, rows.empty()});
    }
    skip(layout.data_offset);
    if (file_.edge_list || !total_.emplace(input_, layout, warnings_).is_possible()) total_.reset();
    if (!layout.names.empty() || sample.is_whole) return Unit{};
    return Error(ErrorCode::parse_error, "the file begins with too many empty rows")
        .with("file", input_.name)
        .with("remedy", "skip them with <skip_lines>"_refs);
  }

  std::string header() const override {
    std::string text = spelling_line(file_.columns);
    const bool has_format_line = file_.edge_list && file_.layout.header.empty();
    const std::string& names = has_format_line ? file_.edge_list->format_line : file_.layout.header;
    if (!text.empty() && !names.empty()) text += '\n';
    return text + names;
  }
  char delimiter() const override { return file_.layout.dialect.delimiter; }

  Result<std::unique_ptr<Chunk>> next() override {
    BRAID_ASSIGN(std::size_t size, find_cut());
    if (total_) {
      BRAID_ASSIGN(size, total_->extend_last_chunk(in_, size));
    }
    if (file_.columns.empty() || (size == 0 && !is_first_)) return std::unique_ptr<Chunk>();
    is_first_ = false;
    BRAID_TRY(check_elements(in_.text().substr(0, size)));
    std::string text = in_.take(size);
    warn_of_skipped_rows(text);
    if (std::exchange(has_odd_quotes_, false)) warn_of_quotes(text);
    if (total_) total_->examine(text, line_, in_.ended() && in_.text().empty());
    const std::uint64_t line = std::exchange(line_, line_ + count_chunk_lines(text));
    return std::unique_ptr<Chunk>(std::make_unique<CsvChunk>(file_, std::move(text), line,
                                                             std::exchange(byte_, byte_ + size)));
  }

 private:
  void skip(std::size_t size) {
    line_ += base::count_line_ends(in_.text().substr(0, size));
    byte_ += size;
    in_.drop(size);
  }

  /// The types of the columns are not known here, so each separator counts as an element.
  Status check_elements(std::string_view chunk) const {
    const auto separates = [this](char byte) {
      return byte == ',' || byte == '[' || byte == input_.options.values.list_delimiter;
    };
    for (std::string_view rest = chunk; rest.size() > input_.elements_max;) {
      const std::string_view row =
          rest.substr(0, find_row_end(rest, 0, file_.layout.dialect, true).value_or(rest.size()));
      if (std::cmp_greater(std::ranges::count_if(row, separates), input_.elements_max)) {
        return load::too_many_elements(input_.elements_max)
            .with("file", input_.name)
            .with("line",
                  line_ + base::count_line_ends(chunk.substr(0, chunk.size() - rest.size())));
      }
      rest.remove_prefix(std::max<std::size_t>(row.size(), 1));
    }
    return Unit{};
  }

  Error row_too_large() const {
    return Error(ErrorCode::resource_limit,
                 "the row is too large, or has a quote that is not closed")
        .with("file", input_.name)
        .with("line", line_)
        .with("limit", input_.record_bytes_max)
        .with("remedy", input_.record_bytes_max < load::kRecordBytesMax
                            ? "check the quotes, or raise <memory>"_refs
                            : "check the quotes");
  }

  /// Doubles the buffer, up to the size of the largest row.
  Status read_more() {
    const std::size_t size = in_.text().size();
    if (size > input_.record_bytes_max) return row_too_large();
    return in_.fill(std::min(std::max(size * 2, chunk_bytes_), input_.record_bytes_max + 2));
  }

  /// The size of the next line with its line end.
  Result<std::size_t> buffer_line() {
    for (;;) {
      const std::string_view text = in_.text();
      const std::size_t end = std::min(base::find_line_end(text), text.size());
      if (end + 1 < text.size()) return end + (base::ends_line(text, end) ? 1 : 2);
      if (in_.ended()) return text.size();
      BRAID_TRY(read_more());
    }
  }

  /// Skips the byte order mark, the spelling line, Excel's `sep=` line and CsvOptions::skip_lines.
  Status skip_preamble() {
    CsvOptions& options = input_.options.csv;
    BRAID_TRY(buffer_line());
    while (in_.text().starts_with(base::kByteOrderMark)) skip(base::kByteOrderMark.size());
    const std::size_t quote = in_.text().starts_with('"') ? 1 : 0;
    if (in_.text().substr(quote).starts_with(kSpellingLinePrefix)) {
      BRAID_ASSIGN(const std::size_t size, buffer_line());
      spelling_line_ = in_.text().substr(quote, size - quote);
      if (options.skip_lines.value_or(0) == 0) skip(size);
    }
    std::string_view first = in_.text().substr(0, base::find_line_end(in_.text()));
    if (first.size() == 7 && first.front() == '"' && first.back() == '"')
      first = first.substr(1, 5);
    const bool has_sep =
        first.size() == 5 && base::same_name(first.substr(0, 4), "sep=") && can_delimit(first[4]);
    if (has_sep && options.delimiter == 0) options.delimiter = first[4];
    for (std::uint32_t left = std::max(options.skip_lines.value_or(0), has_sep ? 1U : 0U); left > 0;
         --left) {
      BRAID_ASSIGN(const std::size_t size, buffer_line());
      if (size == 0) {
        return Error(ErrorCode::bad_request,
                     "the file has fewer lines than <skip_lines> skips"_refs)
            .with("file", input_.name);
      }
      skip(size);
    }
    return Unit{};
  }

  Result<Sample> read_sample() {
    BRAID_ASSIGN(const std::size_t first_line, buffer_line());
    const std::size_t size = first_line + kChunkBytes;
    BRAID_TRY(in_.fill(size + 1));
    const std::string_view text = in_.text();
    if (text.size() <= size) return Sample{text, line_, true};
    const std::size_t end = text.find_last_of("\r\n", size - 1);
    return Sample{text.substr(0, end + (base::ends_line(text, end) ? 1 : 2)), line_, false};
  }

  /// Returns true if the next line is the header of the earlier files.
  Result<bool> follow_plan() {
    if (input_.plans == nullptr) return false;
    CsvOptions& options = input_.options.csv;
    const CsvOptions& planned = input_.planned.csv;
    BRAID_ASSIGN(const Sample sample, read_sample());
    if (input_.planned.assumes_no_header && begins_with_names(sample, input_)) {
      options.has_header = true;
      options.columns.clear();
      adopt_dialect(sample.text, input_.planned, options);
      return true;
    }
    const std::optional<PlannedHeader> header = find_planned_header(sample, input_);
    std::size_t offset = header ? header->offset : 0;
    if (input_.planned.header.empty() && planned.skip_lines && !options.skip_lines) {
      offset = offset_of_line(sample, std::uint64_t{*planned.skip_lines} + 1).value_or(0);
      options.skip_lines = 0;
    }
    const std::uint64_t lines = line_ + base::count_line_ends(sample.text.substr(0, offset)) - 1;
    if (offset > 0 && (!header || planned.skip_lines != lines))
      warnings_.add(skipped_lines_warning(sample, lines, input_.name));
    if (header) options.skip_lines = 0;
    if (header) options.delimiter = header->delimiter;
    adopt_dialect(sample.text.substr(offset), input_.planned, options);
    skip(offset);
    return header.has_value();
  }

  /// Skips the comments above an edge list.
  Result<Sample> read_table_sample() {
    CsvOptions& options = input_.options.csv;
    BRAID_ASSIGN(Sample sample, read_sample());
    sample.dialect.delimiter = options.delimiter;
    file_.edge_list = find_edge_list(sample.text, input_);
    if (const std::optional<EdgeList>& list = file_.edge_list) {
      if (list->comment_bytes > 0 && list->format_line.empty()) {
        const std::uint64_t lines =
            base::count_line_ends(sample.text.substr(0, list->comment_bytes));
        warnings_.add({"title_rows",
                       "skipped the comments above the table, beginning with '" +
                           row_excerpt(sample.text.substr(0, base::find_line_end(sample.text))) +
                           "'; pass <skip_lines "_refs + std::to_string(line_ + lines - 1) +
                           "> to accept this"_refs,
                       input_.name, line_});
      }
      skip(list->header_offset.value_or(list->comment_bytes));
      BRAID_ASSIGN(sample, read_sample());
      sample.dialect = list->dialect;
      sample.begins_with_header = list->header_offset.has_value();
      if (!list->names.empty()) options.has_header = false;
      if (options.columns.empty()) options.columns = list->names;
    }
    if (options.has_quotes == false) sample.dialect.quoting = Quoting::kNone;
    return sample;
  }

  /// Each depends on the other, so the layout is detected again if the quoting is unusual.
  Status detect_layout_and_quotes(Sample sample, const Series* series) {
    load::Warnings found = warnings_;
    Layout& layout = file_.layout;
    BRAID_ASSIGN(layout, detect_layout(sample, input_, series, found));
    const QuoteUse use = detect_quote_use(sample.text.substr(layout.data_offset), sample.is_whole,
                                          layout.dialect, layout.names.size());
    const bool may_lack_quotes =
        !input_.options.csv.has_quotes.has_value() && layout.header.find('"') == std::string::npos;
    file_.doubts_quotes = may_lack_quotes && layout.dialect.delimiter == '\t' &&
                          use.quoting == Quoting::kDoubled && !use.has_quoted_fields;
    file_.refuses_hidden_rows = !input_.options.csv.has_quotes.has_value() && !use.has_long_texts;
    if (use.quoting == layout.dialect.quoting ||
        (use.quoting == Quoting::kNone && !may_lack_quotes)) {
      warnings_ = std::move(found);
      return Unit{};
    }
    if (use.quoting == Quoting::kNone) {
      warnings_.add(
          {"quotes",
           std::string(
               "a quote in this row does not enclose a field, so all quotes were read as text; ") +
               kQuotesRemedy,
           input_.name,
           line_ + base::count_line_ends(sample.text.substr(0, layout.data_offset)) + use.lines});
    }
    sample.dialect = layout.dialect;
    sample.dialect.quoting = use.quoting;
    BRAID_ASSIGN(layout, detect_layout(sample, input_, series, warnings_));
    return Unit{};
  }

  Result<std::size_t> find_cut() {
    BRAID_TRY(in_.fill(chunk_bytes_ + chunk_bytes_ / 32));
    const Dialect dialect = file_.layout.dialect;
    for (;;) {
      const std::string_view text = in_.text();
      if (const auto end = find_row_end(text, chunk_bytes_, dialect, in_.ended(), &has_odd_quotes_))
        return *end;
      // A long row follows. It begins the next chunk, so that an error has its line.
      std::size_t size = 0;
      while (const auto end = find_row_end(text.substr(size), 0, dialect, false, &has_odd_quotes_))
        size += *end;
      if (size > 0) return size;
      BRAID_TRY(read_more());
    }
  }

  /// Chunks run in parallel and cannot warn, so the source splits those that may skip a row.
  void warn_of_skipped_rows(std::string_view text) {
    const std::string& names = file_.layout.header;
    const bool may_repeat = file_.skips_repeated_headers && !warnings_.has("repeated_header", "") &&
                            memmem(text.data(), text.size(), names.data(), names.size()) != nullptr;
    if (!may_repeat &&
        (warnings_.has("comment_rows", "") ||
         !(has_line_with(text, '#') || (file_.edge_list && has_line_with(text, '%')))))
      return;
    Splitter splitter(text, file_.layout.dialect);
    std::vector<Cell> cells;
    for (SplitRow row; splitter.next(row, cells);) {
      if (file_.is_repeated_header(row)) {
        warnings_.add(
            {"repeated_header",
             "skipped the rows that repeat the header; pass <header> to load them as data"_refs,
             file_.name, line_ + row.lines});
      } else if (file_.is_comment(row)) {
        warnings_.add({"comment_rows",
                       "skipped comment rows, beginning with '" + row_excerpt(row.text) + "'",
                       file_.name, line_ + row.lines});
      }
    }
  }

  void warn_of_quotes(std::string_view text) {
    const bool seeks_backslashes =
        !warnings_.has("backslash_quotes", "") && text.find("\\\"") != std::string_view::npos;
    if (input_.options.csv.has_quotes.has_value() || !(seeks_backslashes || file_.doubts_quotes))
      return;
    Splitter splitter(text, file_.layout.dialect);
    std::vector<Cell> cells;
    for (SplitRow row; splitter.next(row, cells);) {
      const auto warn = [&](base::WarningCode kind, const std::string& message) {
        warnings_.add({kind, message + "; " + kQuotesRemedy, file_.name, line_ + row.lines});
      };
      if (row.has_backslash_escapes)
        warn("backslash_quotes", R"(inside quotes, \" was read as a quote and \\ as a backslash)");
      if (file_.doubts_quotes && row.misquoted != 0)
        warn("quotes", "a quote that encloses no field was read as text");
    }
  }

  Input input_;
  Lookahead in_;
  load::Warnings& warnings_;
  std::size_t chunk_bytes_;
  CsvFile file_;
  std::string spelling_line_;
  std::uint64_t line_ = 1;
  std::uint64_t byte_ = 0;
  bool is_first_ = true;
  /// Of the next chunk.
  bool has_odd_quotes_ = false;
  /// Set while the file may end with a row of totals.
  std::optional<TotalRow> total_;
};

}  // namespace

Result<std::unique_ptr<TableSource>> open_csv(Input input, std::vector<Series>& series,
                                              load::Warnings& warnings, std::size_t chunk_bytes) {
  if (!can_delimit(input.options.csv.delimiter))
    return Error(ErrorCode::bad_request,
                 "the delimiter must be an ASCII character other than a quote or a line end");
  if (input.options.csv.columns.size() > kColumnsMax)
    return Error(ErrorCode::resource_limit, "too many columns are named")
        .with("limit", kColumnsMax);
  auto source = std::make_unique<CsvSource>(std::move(input), warnings, chunk_bytes);
  BRAID_TRY(source->read_layout(series));
  return std::unique_ptr<TableSource>(std::move(source));
}

}  // namespace braid::tabular::csv
