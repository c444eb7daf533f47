// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/open_input.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "formats/input/ascii.h"
#include "formats/input/decompress.h"
#include "formats/input/tabular/arrow/arrow_source.h"
#include "formats/input/tabular/csv/csv_source.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/json/json_source.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/parquet/parquet_source.h"
#include "formats/input/tabular/partitions.h"

namespace braid::tabular {
namespace {

constexpr std::size_t kMagicBytes = 10;

InputFormat format_by_suffix(std::string_view name) {
  using load::ascii::is_one_of;
  const auto suffix = [&name] { return name.substr(std::min(name.rfind('.'), name.size())); };
  if (is_one_of(suffix(), {".gz", ".zst", ".bz2", ".xz"})) name.remove_suffix(suffix().size());
  if (is_one_of(suffix(), {".json", ".jsonl", ".ndjson"})) return InputFormat::kJson;
  if (is_one_of(suffix(), {".csv", ".tsv", ".tab", ".psv"})) return InputFormat::kCsv;
  if (is_one_of(suffix(), {".parquet", ".pq"})) return InputFormat::kParquet;
  if (is_one_of(suffix(), {".arrow", ".arrows", ".feather", ".ipc"})) return InputFormat::kArrow;
  return InputFormat::kDetect;
}

bool has_binary_byte(std::string_view text) {
  return std::any_of(text.begin(), text.end(), [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte < '\t' || (byte > '\r' && byte < 0x1A);
  });
}

InputFormat format_by_magic(std::string_view head) {
  if (head.starts_with("\xFF\xFF\xFF\xFF")) return InputFormat::kArrow;
  if (!has_binary_byte(head.substr(0, kMagicBytes))) return InputFormat::kDetect;
  if (head.starts_with("PAR1")) return InputFormat::kParquet;
  return head.starts_with("ARROW1") ? InputFormat::kArrow : InputFormat::kDetect;
}

Status refuse_foreign_format(std::string_view head, const std::string& file) {
  struct Foreign {
    std::string_view magic;
    const char* what;
    const char* remedy;
  };
  constexpr Foreign kForeign[] = {
      {"PK\x03\x04", "a zip archive or a spreadsheet (xlsx, ods)",
       "unzip the archive, or save each sheet as CSV"},
      {"\xD0\xCF\x11\xE0", "an Excel workbook", "save each sheet as CSV"},
      {"7z\xBC\xAF", "a 7z archive", "extract its files"},
      {"Rar!\x1A", "a RAR archive", "extract its files"},
      {"\x04\x22\x4D\x18", "compressed with LZ4", "decompress it with lz4 -d"},
      {"SQLite for", "an SQLite database", "export each table with sqlite3 -csv -header"},
      {"Obj\x01", "an Avro file", "convert it to Parquet"},
      {"%PDF-", "a PDF document", "export the data as CSV"},
      {"<?xml", "XML", "convert it to CSV or JSON"},
      {"<!DOCTYPE", "a web page", "download the raw data file"},
      {"<!doctype", "a web page", "download the raw data file"},
  };
  for (const Foreign& foreign : kForeign) {
    if (!head.starts_with(foreign.magic)) continue;
    return Error(ErrorCode::parse_error,
                 std::string("cannot load this file: it is ") + foreign.what)
        .with("file", file)
        .with("remedy", foreign.remedy);
  }
  return Unit{};
}

/// The first two bytes that are not white space, if they are in the first MiB.
Result<std::string> first_marks(Lookahead& head) {
  for (std::size_t size = kMagicBytes;; size *= 8) {
    BRAID_TRY(head.fill(size));
    std::string marks;
    for (const char c :
         head.text().substr(head.text().starts_with(kUtf8Bom) ? kUtf8Bom.size() : 0)) {
      if (c != ' ' && c != '\t' && c != '\r' && c != '\n') marks += c;
      if (marks.size() == 2) return marks;
    }
    if (head.ended() || size > (std::size_t{1} << 20U)) return marks;
  }
}

/// Whether the first row is an edge with a space between its endpoints, as NetworkX writes it.
bool is_spaced_edge_list(std::string_view text, const Input& input) {
  while (text.starts_with('#') && text.find('\n') != std::string_view::npos)
    text.remove_prefix(text.find('\n') + 1);
  const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
  const std::size_t space = line.find(' ');
  if (space == std::string_view::npos || text.find_first_of(",;\t|") != std::string_view::npos)
    return false;
  if (input.name.find(".edgelist") != std::string::npos || input.options.create_nodes ||
      std::ranges::count(input.known_columns(), "dst") > 0)
    return true;
  const std::string_view rest = line.substr(space + 1);
  return input.known_columns().empty() && load::ascii::is_digits(line.substr(0, space)) &&
         load::ascii::is_digits(rest.substr(0, rest.find(' ')));
}

/// Also sets the delimiter if it is a space.
Result<InputFormat> format_of_text(Lookahead& head, Input& input) {
  constexpr std::size_t kExaminedBytes = 4'096;
  // JSON is recognised under any name.
  BRAID_ASSIGN(const std::string marks, first_marks(head));
  if (load::ascii::is_one_of(marks, {"", "{", "[", "{\"", "{}", "[{", "[]"}))
    return InputFormat::kJson;
  const CsvOptions& layout = input.options.csv;
  if (layout.delimiter != 0 || layout.skip_lines.has_value()) return InputFormat::kCsv;
  const InputFormat named = format_by_suffix(input.name);
  if (named != InputFormat::kDetect && named != InputFormat::kCsv) return named;
  BRAID_TRY(head.fill(kExaminedBytes));
  const std::string_view text = head.text().substr(0, kExaminedBytes);
  if (has_binary_byte(text.substr(0, text.find_first_of("\r\n", 1))) ||
      text.starts_with("\x89PNG")) {
    return Error(ErrorCode::parse_error,
                 "cannot load this file: it is binary, but neither Parquet nor Arrow")
        .with("file", input.name)
        .with("remedy",
              "extract an archive such as tar first; for text, pass --encoding or --delimiter");
  }
  if (marks[0] != '{' && marks[0] != '[' && is_spaced_edge_list(text, input)) {
    input.options.csv.delimiter = ' ';
    return InputFormat::kCsv;
  }
  if (named == InputFormat::kCsv || layout.has_header.has_value() || !layout.columns.empty())
    return InputFormat::kCsv;
  if (marks[0] == '{' || marks[0] == '[' || text.find("\n{\"") != std::string_view::npos)
    return InputFormat::kJson;
  const bool is_table = !input.options.type.empty() || !input.known_columns().empty() ||
                        text.find_first_of(",;\t|") != std::string_view::npos;
  if (!is_table && input.name.ends_with(".txt")) {
    return Error(ErrorCode::parse_error, "the file is not JSON, and no field delimiter was found")
        .with("file", input.name)
        .with("remedy",
              "give the delimiter, as in --delimiter ' ', or pass --input-format csv for a single "
              "column");
  }
  return is_table ? InputFormat::kCsv : InputFormat::kJson;
}

/// Returns the format. The bytes of a text format are then converted to UTF-8.
Result<InputFormat> detect_and_decode(Input& input, load::Warnings& warnings) {
  Lookahead head(std::move(input.bytes));
  BRAID_TRY(head.fill(kMagicBytes));
  InputFormat format = input.options.format;
  if (format == InputFormat::kDetect) format = format_by_magic(head.text());
  if (format == InputFormat::kDetect) BRAID_TRY(refuse_foreign_format(head.text(), input.name));
  std::string encoding(wide_encoding_of(head.text()));
  if (encoding.empty())
    encoding = head.text().starts_with(kUtf8Bom) ? "UTF-8" : input.options.csv.encoding;
  const bool is_text = format != InputFormat::kParquet && format != InputFormat::kArrow;
  if (is_text && !load::ascii::is_one_of(encoding, {"", "utf-8", "utf8"})) {
    BRAID_ASSIGN(load::ByteSource text,
                 transcoded(std::move(head).into_source(), encoding, input.name));
    head = Lookahead(std::move(text));
    input.path.clear();
  }
  if (format == InputFormat::kDetect) {
    BRAID_ASSIGN(format, format_of_text(head, input));
  }
  input.bytes = std::move(head).into_source();
  if (format == InputFormat::kCsv && encoding.empty())
    input.bytes = utf8_or_windows_1252(std::move(input.bytes), input.name, warnings);
  return format;
}

}  // namespace

Result<Input> input_of(LoadSource source) {
  Lookahead head(std::move(source.read));
  BRAID_TRY(head.fill(kMagicBytes));
  std::optional<load::Compression> compression = load::compression_by_magic(head.text());
  if (!compression) compression = load::compression_of(source.name);
  Input input{.name = std::move(source.name), .bytes = std::move(head).into_source()};
  if (source.options) input.options = *source.options;
  if (compression) {
    input.bytes = load::decompressed(*compression, input.name, std::move(input.bytes));
  } else {
    input.path = std::move(source.path);
  }
  return input;
}

Status decode_text(Input& input, load::Warnings& warnings) {
  input.options.csv.skip_lines = 0;  // so that neither the name nor the delimiter is examined
  BRAID_ASSIGN(const InputFormat format, detect_and_decode(input, warnings));
  if (format != InputFormat::kParquet && format != InputFormat::kArrow) return Unit{};
  return Error(ErrorCode::parse_error, "the file is Parquet or Arrow, not text")
      .with("file", input.name)
      .with("remedy", "read it with braid load");
}

void InputOpener::announce(std::span<const LoadSource> sources) {
  for (const LoadSource& source : sources) {
    if (!source.path.empty()) files_.push_back({source.name, {}, source.options, source.path});
  }
}

Status InputOpener::read_later_header(const Input& input) {
  if (csv::find_series(series_, input.name, input.options.type) != nullptr) return Unit{};
  const auto self = std::find_if(files_.begin(), files_.end(),
                                 [&](const LoadSource& file) { return file.name == input.name; });
  const auto later = std::find_if(self, files_.end(), [&](const LoadSource& file) {
    return csv::may_have_header_of(file.name, input.name);
  });
  if (later == files_.end()) return Unit{};
  BRAID_ASSIGN(const auto handle, env_.files.open(later->path, env::OpenMode::kRead));
  LoadSource source = *later;
  std::uint64_t offset = 0;
  source.read = [&](char* out, std::size_t size) {
    Result<std::size_t> got = handle->read_at(offset, out, size);
    if (got) offset += *got;
    return got;
  };
  BRAID_ASSIGN(Input header, input_of(std::move(source)));
  header.known_columns = input.known_columns;
  header.record_bytes_max = input.record_bytes_max;
  load::Warnings ignored;  // they recur when the file is loaded
  BRAID_ASSIGN(const InputFormat format, detect_and_decode(header, ignored));
  if (format == InputFormat::kCsv) BRAID_TRY(csv::open_csv(std::move(header), series_, ignored));
  return Unit{};
}

Result<OpenedInput> InputOpener::open(Input input, load::Warnings& warnings) {
  BRAID_ASSIGN(const InputFormat format, detect_and_decode(input, warnings));
  const std::vector<Partition> partitions = partitions_of(input.name);
  const ValueOptions values = input.options.values;
  OpenedInput opened;
  if (format == InputFormat::kJson) {
    BRAID_ASSIGN(opened, open_json(std::move(input), &warnings));
  } else if (format == InputFormat::kCsv) {
    BRAID_TRY(read_later_header(input));
    BRAID_ASSIGN(opened.table, csv::open_csv(std::move(input), series_, warnings));
  } else if (format == InputFormat::kParquet) {
    BRAID_ASSIGN(opened.table, open_parquet(env_, input));
  } else {
    BRAID_ASSIGN(opened.table, open_arrow(env_, input));
  }
  if (opened.table != nullptr && !partitions.empty())
    opened.table = with_partitions(std::move(opened.table), partitions, values);
  return opened;
}

}  // namespace braid::tabular
