// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/csv_source.h"

#include <algorithm>
#include <cstring>
#include <optional>
#include <string>
#include <utility>

#include <simdjson.h>

#include "base/util/line_ends.h"
#include "formats/input/ascii.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/csv/layout.h"
#include "formats/input/tabular/csv/spelling.h"
#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::csv {
namespace {

/// What the chunks of a file share.
struct CsvFile {
  std::string name;
  Layout layout;
  Columns columns;
  std::vector<std::string> null_values;
  bool skips_repeated_headers = false;
  bool keeps_spaces = false;

  bool is_repeated_header(const SplitRow& row) const {
    return skips_repeated_headers &&
           row.text.substr(row.text.starts_with(kUtf8Bom) ? kUtf8Bom.size() : 0) == layout.header;
  }
  /// A row that has the fields of the table is data, whatever it begins with.
  bool is_comment(const SplitRow& row) const {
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
        splitter_(text_, file.layout.delimiter, file.keeps_spaces),
        line_(line),
        byte_(byte) {}

  const Columns& columns() override { return file_.columns; }
  std::string text_of(const Row& /*row*/) override { return valid_text(split_.text); }
  bool rewind() override {
    splitter_ = Splitter(text_, file_.layout.delimiter, file_.keeps_spaces);
    return true;
  }

  Result<bool> next(Row& row) override {
    if (splitter_.offset() == 0) is_utf8_ = simdjson::validate_utf8(text_.data(), text_.size());
    do {
      if (!splitter_.next(split_, row.cells)) return false;
    } while (file_.is_repeated_header(split_) || file_.is_comment(split_));
    row.line = line_ + split_.lines;
    row.byte = byte_ + split_.offset;
    row.fault.reset();
    if (!is_utf8_ || split_.misquoted != 0 || !file_.fits(split_)) row.fault = find_fault();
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

  std::optional<Error> find_fault() const {
    if (!simdjson::validate_utf8(split_.text.data(), split_.text.size()))
      return fault("the row is not UTF-8",
                   "save the whole file as UTF-8, or give its encoding with --encoding");
    if (split_.misquoted != 0) {
      return fault("field " + std::to_string(split_.misquoted) +
                       " has a quote that is misplaced or not closed",
                   R"(enclose the field in quotes, and write each quote in it as "", not as \")");
    }
    if (file_.fits(split_)) return std::nullopt;
    const std::string delimiter = delimiter_name(file_.layout.delimiter);
    return fault(
        "the row has " + std::to_string(split_.fields) +
            (split_.fields == 1 ? " field" : " fields") + " instead of " +
            std::to_string(file_.columns.size()),
        split_.fields > file_.columns.size()
            ? "quote the values that contain " + delimiter + ", or check --delimiter"
            : "write one field for each column, separated by " + delimiter + ", or remove the row");
  }

  const CsvFile& file_;
  std::string text_;
  Splitter splitter_;
  std::uint64_t line_;
  std::uint64_t byte_;
  SplitRow split_;
  bool is_utf8_ = false;
};

/// base::count_line_ends() in a form that is vectorised, which is faster for short rows.
std::uint64_t count_chunk_lines(std::string_view text) {
  constexpr std::size_t kBlockBytes = 128;
  std::uint64_t lines = 0;
  for (; text.size() > kBlockBytes; text.remove_prefix(kBlockBytes)) {
    const char* const block = text.data();
    std::uint8_t count = 0;
    for (std::size_t i = 0; i < kBlockBytes; ++i) {
      const int is_lone_cr = int{block[i] == '\r'} & int{block[i + 1] != '\n'};
      count = static_cast<std::uint8_t>(count + (int{block[i] == '\n'} | is_lone_cr));
    }
    lines += count;
  }
  return lines + base::count_line_ends(text);
}

bool has_line_with_hash(std::string_view text) {
  for (std::size_t at = text.find('#'); at != std::string_view::npos; at = text.find('#', at + 1)) {
    if (at == 0 || base::is_line_end(text[at - 1])) return true;
  }
  return false;
}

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
    BRAID_ASSIGN(const Sample sample, read_sample());
    const InputOptions& options = input_.options;
    Series* const series = find_series(all_series, input_.name, options.type);
    BRAID_ASSIGN(file_.layout, detect_layout(sample, input_, series, warnings_));
    const Layout& layout = file_.layout;
    file_.name = input_.name;
    file_.null_values = options.values.null_values;
    file_.keeps_spaces = options.values.spaces == OuterSpaces::kKeep;
    file_.skips_repeated_headers =
        !layout.header.empty() && layout.names.size() > 1 && !options.csv.has_header.has_value();
    for (const std::string& name : layout.names)
      file_.columns.push_back({.name = name, .values = options.values});
    const std::string_view rows = sample.text.substr(layout.data_offset);
    if (!rows.empty() && !apply_spelling_line(spelling_line_, file_.columns)) {
      return Error(ErrorCode::parse_error,
                   "the first line does not describe the columns of this file")
          .with("file", input_.name)
          .with("value", row_excerpt(spelling_line_))
          .with("remedy", "remove the line, and pass --decimal-mark and --date-order");
    }
    detect_spelling(rows, layout.delimiter, file_.columns);
    if (layout.is_continuation) {
      series->file = input_.name;
    } else if (!layout.header.empty()) {
      all_series.push_back(
          {input_.name, options.type, layout.delimiter, layout.names, layout.header, rows.empty()});
    }
    skip(layout.data_offset);
    if (!layout.names.empty() || sample.is_whole) return Unit{};
    return Error(ErrorCode::parse_error, "the file begins with too many empty rows")
        .with("file", input_.name)
        .with("remedy", "skip them with --skip-lines");
  }

  std::string header() const override {
    std::string text = spelling_line(file_.columns);
    if (!text.empty() && !file_.layout.header.empty()) text += '\n';
    return text + file_.layout.header;
  }
  char delimiter() const override { return file_.layout.delimiter; }

  Result<std::unique_ptr<Chunk>> next() override {
    BRAID_ASSIGN(const std::size_t size, find_cut());
    if (file_.columns.empty() || (size == 0 && !is_first_)) return std::unique_ptr<Chunk>();
    is_first_ = false;
    BRAID_TRY(check_elements(in_.text().substr(0, size)));
    std::string text = in_.take(size);
    warn_of_skipped_rows(text);
    if (in_.ended() && in_.text().empty()) warn_of_totals(text);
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
          rest.substr(0, find_row_end(rest, 0, file_.layout.delimiter, true).value_or(rest.size()));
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
                            ? "check the quotes, or raise --memory"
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
    while (in_.text().starts_with(kUtf8Bom)) skip(kUtf8Bom.size());
    const std::size_t quote = in_.text().starts_with('"') ? 1 : 0;
    if (in_.text().substr(quote).starts_with(kSpellingLinePrefix)) {
      BRAID_ASSIGN(const std::size_t size, buffer_line());
      spelling_line_ = in_.text().substr(quote, size - quote);
      if (options.skip_lines.value_or(0) == 0) skip(size);
    }
    std::string_view first = in_.text().substr(0, base::find_line_end(in_.text()));
    if (first.size() == 7 && first.front() == '"' && first.back() == '"')
      first = first.substr(1, 5);
    const bool has_sep = first.size() == 5 &&
                         load::ascii::is_same_word(first.substr(0, 4), "sep=") &&
                         can_delimit(first[4]);
    if (has_sep && options.delimiter == 0) options.delimiter = first[4];
    for (std::uint32_t left = std::max(options.skip_lines.value_or(0), has_sep ? 1U : 0U); left > 0;
         --left) {
      BRAID_ASSIGN(const std::size_t size, buffer_line());
      if (size == 0) {
        return Error(ErrorCode::bad_request, "the file has fewer lines than --skip-lines skips")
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

  Result<std::size_t> find_cut() {
    BRAID_TRY(in_.fill(chunk_bytes_ + chunk_bytes_ / 32));
    const char delimiter = file_.layout.delimiter;
    for (;;) {
      const std::string_view text = in_.text();
      if (const auto end = find_row_end(text, chunk_bytes_, delimiter, in_.ended())) return *end;
      // A long row follows. It begins the next chunk, so that an error has its line.
      std::size_t size = 0;
      while (const auto end = find_row_end(text.substr(size), 0, delimiter, false)) size += *end;
      if (size > 0) return size;
      BRAID_TRY(read_more());
    }
  }

  /// The last row of a spreadsheet is often a sum. It is loaded, because it may be data.
  void warn_of_totals(std::string_view text) {
    const std::size_t begin = text.find_last_of("\r\n", text.find_last_not_of("\r\n \t,;|")) + 1;
    Splitter splitter(text.substr(begin), file_.layout.delimiter);
    SplitRow row;
    std::vector<Cell> cells;
    if (!splitter.next(row, cells) || row.filled < 2) return;
    const auto label = std::find_if(cells.begin(), cells.end(),
                                    [](const Cell& cell) { return !cell.text.empty(); });
    if (label == cells.end() || !is_total_label(label->text)) return;
    warnings_.add({"total_row",
                   "the last row, '" + row_excerpt(row.text) +
                       "', was read as data; remove it if it is a total",
                   file_.name, line_ + count_chunk_lines(text.substr(0, begin))});
  }

  /// Chunks run in parallel and cannot warn, so the source splits those that may skip a row.
  void warn_of_skipped_rows(std::string_view text) {
    const std::string& names = file_.layout.header;
    const bool may_repeat = file_.skips_repeated_headers && !warnings_.has("repeated_header", "") &&
                            memmem(text.data(), text.size(), names.data(), names.size()) != nullptr;
    if (!may_repeat && (warnings_.has("comment_rows", "") || !has_line_with_hash(text))) return;
    Splitter splitter(text, file_.layout.delimiter);
    std::vector<Cell> cells;
    for (SplitRow row; splitter.next(row, cells);) {
      if (file_.is_repeated_header(row)) {
        warnings_.add(
            {"repeated_header",
             "skipped the rows that repeat the header; pass --header to load them as data",
             file_.name, line_ + row.lines});
      } else if (file_.is_comment(row)) {
        warnings_.add({"comment_rows",
                       "skipped comment rows, beginning with '" + row_excerpt(row.text) + "'",
                       file_.name, line_ + row.lines});
      }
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
