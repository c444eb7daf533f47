// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/open_input.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "base/env/real.h"
#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/decompress.h"
#include "formats/input/tabular/amount_columns.h"
#include "formats/input/tabular/arrow/arrow_source.h"
#include "formats/input/tabular/csv/csv_source.h"
#include "formats/input/tabular/csv/edge_list.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/graph/graph_file.h"
#include "formats/input/tabular/json/json_source.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/partitions.h"
#include "formats/input/tabular/planned_reading.h"
#include "formats/input/tabular/row_ids.h"
#include "formats/input/tabular/sqlite/journals.h"
#include "formats/input/tabular/table_choice.h"

namespace braid::tabular {
namespace {

constexpr std::size_t kMagicBytes = 10;

InputFormat format_by_suffix(std::string_view name) {
  using base::is_one_of;
  const auto suffix = [&name] { return name.substr(std::min(name.rfind('.'), name.size())); };
  if (is_one_of(suffix(), {".gz", ".zst", ".bz2", ".xz"})) name.remove_suffix(suffix().size());
  if (is_one_of(suffix(), {".json", ".jsonl", ".ndjson"})) return InputFormat::kJson;
  if (is_one_of(suffix(), {".csv", ".tsv", ".tab", ".psv"})) return InputFormat::kCsv;
  if (is_one_of(suffix(), {".parquet", ".pq"})) return InputFormat::kParquet;
  if (is_one_of(suffix(), {".arrow", ".arrows", ".feather", ".ipc"})) return InputFormat::kArrow;
  if (is_one_of(suffix(), {".graphml", ".graphmlz"})) return InputFormat::kGraphMl;
  if (is_one_of(suffix(), {".gexf"})) return InputFormat::kGexf;
  if (is_one_of(suffix(), {".gml"})) return InputFormat::kGml;
  if (is_one_of(suffix(), {".mtx"})) return InputFormat::kMatrixMarket;
  if (is_one_of(suffix(), {".db", ".sqlite", ".sqlite3"})) return InputFormat::kSqlite;
  if (is_one_of(suffix(), {".xlsx", ".xlsm"})) return InputFormat::kXlsx;
  return InputFormat::kDetect;
}

bool is_graph_format(InputFormat format) {
  return format == InputFormat::kGraphMl || format == InputFormat::kGexf ||
         format == InputFormat::kGml || format == InputFormat::kMatrixMarket;
}

bool is_binary_format(InputFormat format) {
  return format == InputFormat::kParquet || format == InputFormat::kArrow ||
         format == InputFormat::kSqlite || format == InputFormat::kXlsx;
}

Result<bool> is_sqlite_file(Lookahead& head) {
  if (head.text().starts_with("SQLite")) BRAID_TRY(head.fill(sqlite::kMagic.size()));
  return head.text().starts_with(sqlite::kMagic);
}

bool is_binary_byte(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte < '\t' || (byte > '\r' && byte < 0x1A);
}

bool has_binary_byte(std::string_view text) { return std::ranges::any_of(text, is_binary_byte); }

InputFormat format_by_magic(std::string_view head) {
  if (head.starts_with("\xFF\xFF\xFF\xFF")) return InputFormat::kArrow;
  if (head.starts_with("PK\x03\x04")) return InputFormat::kXlsx;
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
      {"\xD0\xCF\x11\xE0", "an Excel workbook in the xls format, or with a password",
       "save it as xlsx, without a password"},
      {"7z\xBC\xAF", "a 7z archive", "extract its files"},
      {"Rar!\x1A", "a RAR archive", "extract its files"},
      {"\x04\x22\x4D\x18", "compressed with LZ4", "decompress it with lz4 -d"},
      {"Obj\x01", "an Avro file", "convert it to Parquet"},
      {"%PDF-", "a PDF document", "export the data as CSV"},
      {"<?xml", "XML, but neither GraphML nor GEXF", "convert it to CSV or JSON"},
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
    for (const char c : base::without_mark(head.text())) {
      if (c != ' ' && c != '\t' && c != '\r' && c != '\n') marks += c;
      if (marks.size() == 2) return marks;
    }
    if (head.ended() || size > (std::size_t{1} << 20U)) return marks;
  }
}

TextFile text_file_of(const Input& input) {
  return {.name = input.name,
          .stated = input.options.csv.encoding,
          .planned = input.planned.csv.encoding,
          .has_option = input.has_options,
          .is_utf8 = input.found == nullptr ? nullptr : &input.found->is_utf8};
}

Result<InputFormat> format_of_text(Lookahead& head, const Input& input) {
  constexpr std::size_t kExaminedBytes = 4'096;
  constexpr std::size_t kGraphHeadBytes = 65'536;
  // JSON is recognised under any name.
  BRAID_ASSIGN(const std::string marks, first_marks(head));
  const InputFormat named = format_by_suffix(input.name);
  const bool is_named_database = named == InputFormat::kSqlite || named == InputFormat::kXlsx;
  if (marks.empty() && (is_named_database || is_graph_format(named))) return named;
  if (base::is_one_of(marks, {"", "{", "[", "{\"", "{}", "[{", "[]"})) return InputFormat::kJson;
  const CsvOptions& layout = input.options.csv;
  const bool has_layout = layout.delimiter != 0 || layout.skip_lines.has_value();
  if (!has_layout || marks[0] == '<') {
    BRAID_TRY(head.fill(kGraphHeadBytes));
    const InputFormat graph = graph_format_of(head.text().substr(0, kGraphHeadBytes));
    if (graph != InputFormat::kDetect) return graph;
    if (is_graph_format(named)) return named;
    BRAID_TRY(refuse_foreign_format(head.text(), input.name));
  }
  if (has_layout) return InputFormat::kCsv;
  if (named != InputFormat::kDetect && named != InputFormat::kCsv && !is_named_database)
    return named;
  const std::string_view text = head.text().substr(0, kExaminedBytes);
  if (has_binary_byte(text.substr(0, text.find_first_of("\r\n", 1))) ||
      text.starts_with("\x89PNG")) {
    if (is_named_database) return named;
    const auto* const byte = std::ranges::find_if(text, is_binary_byte);
    return Error(ErrorCode::parse_error,
                 "cannot load this file: it is binary, but not UTF-8 text, Parquet, Arrow, SQLite "
                 "or xlsx")
        .with("file", input.name)
        .with("line", std::uint64_t{1})
        .with("byte", static_cast<std::uint64_t>(byte == text.end() ? 0 : byte - text.begin()))
        .with("remedy", "extract an archive such as tar first; for text, " +
                            encoding_remedy(text_file_of(input)));
  }
  if (marks[0] != '{' && marks[0] != '[' && csv::find_edge_list(text, input))
    return InputFormat::kCsv;
  if (named == InputFormat::kCsv || layout.has_header.has_value() || !layout.columns.empty())
    return InputFormat::kCsv;
  if ((input.planned.is_csv || input.planned.csv.delimiter != 0) && marks[0] != '{')
    return InputFormat::kCsv;
  if (marks[0] == '{' || marks[0] == '[' || text.find("\n{\"") != std::string_view::npos)
    return InputFormat::kJson;
  const bool is_table = !input.options.type.empty() || !input.known_columns().empty() ||
                        text.find_first_of(",;\t|") != std::string_view::npos;
  if (!is_table && input.name.ends_with(".txt")) {
    return Error(ErrorCode::parse_error, "the file is not JSON, and no field delimiter was found")
        .with("file", input.name)
        .with("remedy",
              "give the delimiter, as in <delimiter ' '>, or pass <input_format csv> for a single "
              "column"_refs);
  }
  return is_table ? InputFormat::kCsv : InputFormat::kJson;
}

/// Returns the format. The bytes of a text format are then converted to UTF-8.
Result<InputFormat> detect_and_decode(Input& input) {
  Lookahead head(std::move(input.bytes));
  BRAID_TRY(head.fill(kMagicBytes));
  BRAID_ASSIGN(const bool is_sqlite, is_sqlite_file(head));
  InputFormat format = input.options.format;
  if (format == InputFormat::kDetect)
    format = is_sqlite ? InputFormat::kSqlite : format_by_magic(head.text());
  if (format == InputFormat::kDetect && !head.text().starts_with('<'))
    BRAID_TRY(refuse_foreign_format(head.text(), input.name));
  if (!is_binary_format(format)) {
    BRAID_ASSIGN(DecodedText text, decoded(std::move(head).into_source(), text_file_of(input)));
    head = Lookahead(std::move(text.bytes));
    if (text.is_converted) input.path.clear();
  }
  if (format == InputFormat::kDetect) {
    BRAID_ASSIGN(format, format_of_text(head, input));
  }
  input.bytes = std::move(head).into_source();
  if (!is_binary_format(format))
    input.bytes = checked_utf8(std::move(input.bytes), text_file_of(input));
  return format;
}

/// Whether the text is one object that names this member near its beginning.
Result<bool> begins_with_member(Input& input, std::string_view path) {
  Lookahead head(std::move(input.bytes));
  BRAID_ASSIGN(const std::string marks, first_marks(head));
  BRAID_TRY(head.fill(std::size_t{1} << 20U));
  const std::string name = '"' + std::string(path.substr(0, path.find('.')));
  bool is_found = false;
  const std::string_view text = head.text();
  for (std::size_t at = text.find(name); at != std::string_view::npos && !is_found;
       at = text.find(name, at + 1)) {
    const std::size_t end = std::min(text.find('"', at + 1), text.size() - 1);
    const std::size_t value = text.find_first_not_of(": \t\r\n", end + 1);
    is_found = value != std::string_view::npos && (text[value] == '[' || text[value] == '{');
  }
  input.bytes = std::move(head).into_source();
  return is_found && marks.starts_with('{');
}

Result<OpenedInput> open_planned_json(Input input, load::Warnings& warnings) {
  InputOptions& options = input.options;
  if (input.plans == nullptr || !options.json_rows.empty() || !options.table.empty())
    return open_json(std::move(input), &warnings);
  const std::vector<std::string> tables = input.plans->tables_of(input.name, options);
  const std::string member = tables.empty() ? input.planned.json_rows : tables.front();
  if (member.empty()) return open_json(std::move(input), &warnings);
  BRAID_ASSIGN(const bool has_member, begins_with_member(input, member));
  const Input settings{.name = input.name, .bytes = {}, .options = options, .plans = input.plans};
  if (has_member) (tables.empty() ? options.json_rows : options.table) = member;
  BRAID_ASSIGN(OpenedInput opened, open_json(std::move(input), &warnings));
  if (opened.tables != nullptr) {
    BRAID_ASSIGN(opened.tables, with_planned_tables(std::move(opened.tables), settings, warnings));
  }
  return opened;
}

/// A reader that does not compare a stored option with the file gets it as a given one.
void adopt_planned(InputFormat format, Input& input) {
  const Reading& planned = input.planned;
  CsvOptions& csv = input.options.csv;
  if (input.options.values.decimal_mark == 0 && format != InputFormat::kXlsx)
    input.options.values.decimal_mark = planned.decimal_mark;
  if (format == InputFormat::kSqlite && csv.encoding.empty()) csv.encoding = planned.csv.encoding;
  if (format != InputFormat::kXlsx) return;
  // With the names of its header, a sheet finds the lines above it.
  if (!csv.skip_lines && (planned.header.empty() || csv.has_header == false))
    csv.skip_lines = planned.csv.skip_lines;
  if (csv.has_header.has_value() || !csv.columns.empty()) return;
  csv.columns = planned.csv.columns;
  if (csv.columns.empty()) csv.has_header = planned.csv.has_header;
}

Result<std::unique_ptr<TableSet>> open_set(env::Env& env, InputFormat format, Input input,
                                           load::Warnings& warnings) {
  const auto open = [&env, format, &warnings](Input each) {
    adopt_planned(format, each);
    return format == InputFormat::kSqlite ? open_sqlite(env, std::move(each), warnings)
                                          : open_xlsx(env, std::move(each), warnings);
  };
  if (input.plans == nullptr) return open(std::move(input));
  return open_planned_set(env, std::move(input), warnings, open);
}

/// Names the file in an error about its content. Other errors, such as the caller's, pass.
Error in_input(const Error& error, const std::string& file) {
  const ErrorCode code = error.code();
  const bool is_about_content = code == ErrorCode::parse_error || code == ErrorCode::bad_request ||
                                code == ErrorCode::unsupported || code == ErrorCode::resource_limit;
  return is_about_content ? naming_file(error, file) : error;
}

}  // namespace

Result<Input> input_of(LoadSource source) {
  Lookahead head(std::move(source.read));
  BRAID_TRY(head.fill(kMagicBytes));
  // Here, so that a retry is not answered from the digest of an incomplete file.
  BRAID_ASSIGN(const bool is_sqlite, is_sqlite_file(head));
  if (is_sqlite && !source.path.empty())
    BRAID_TRY(sqlite::check_journals(env::real_env().files, source.path));
  std::optional<load::Compression> compression = load::compression_by_magic(head.text());
  if (!compression) compression = load::compression_of(source.name);
  InputOrigin origin = origin_of(source);
  Input input{.name = std::move(source.name), .bytes = std::move(head).into_source()};
  if (source.options) input.options = *source.options;
  input.options.origin = std::move(origin);
  input.has_options = static_cast<bool>(source.options);
  if (compression) {
    input.bytes = load::decompressed(*compression, input.name, std::move(input.bytes));
  } else {
    input.path = std::move(source.path);
  }
  return input;
}

Result<bool> has_records(LoadSource source) {
  BRAID_ASSIGN(Input input, input_of(std::move(source)));
  BRAID_ASSIGN(const InputFormat format, detect_and_decode(input));
  return format == InputFormat::kJson ? begins_with_record(std::move(input)) : false;
}

Status decode_text(Input& input) {
  input.options.csv.skip_lines = 0;  // so that neither the name nor the delimiter is examined
  BRAID_ASSIGN(const InputFormat format, detect_and_decode(input));
  if (!is_binary_format(format) && !is_graph_format(format)) return Unit{};
  return Error(ErrorCode::parse_error,
               "the file is Parquet, Arrow, SQLite, XML or a zip archive, not plain text")
      .with("file", input.name)
      .with("remedy", "read it with <@load>, or unzip an archive"_refs);
}

void InputOpener::announce(std::span<const LoadSource> sources) {
  for (const LoadSource& source : sources) {
    if (!source.path.empty()) files_.push_back({source.name, {}, source.options, source.path});
  }
}

Result<Input> InputOpener::reopen(LoadSource file, const Input& current) const {
  BRAID_ASSIGN(auto opened, env_.files.open(file.path, env::OpenMode::kRead));
  file.read = [handle = std::shared_ptr(std::move(opened)), offset = std::uint64_t{0}](
                  char* out, std::size_t size) mutable {
    Result<std::size_t> got = handle->read_at(offset, out, size);
    if (got) offset += *got;
    return got;
  };
  BRAID_ASSIGN(Input input, input_of(std::move(file)));
  input.record_bytes_max = current.record_bytes_max;
  input.memory_bytes = current.memory_bytes;
  input.elements_max = current.elements_max;
  input.poll = current.poll;
  return input;
}

Status InputOpener::read_node_hashes(const LoadSource& file, const Input& current) {
  const auto [entry, is_new] = node_hashes_.try_emplace(file.name);
  if (!is_new) return Unit{};
  load::Warnings ignored;  // they recur when the file is loaded
  BRAID_ASSIGN(Input input, reopen(file, current));
  input.node_hashes = &entry->second;
  input.is_inferred_with_others = current.is_inferred_with_others;
  BRAID_ASSIGN(const InputFormat format, detect_and_decode(input));
  if (format == InputFormat::kJson) {
    BRAID_TRY(open_json(std::move(input), &ignored));
  } else if (is_graph_format(format)) {
    BRAID_TRY(open_graph_file(std::move(input), format, ignored));
  }
  return Unit{};
}

Result<InputOpener::NodeSets> InputOpener::other_nodes(const Input& input, bool is_unlabelled) {
  for (const LoadSource& file : files_) {
    const Status read = read_node_hashes(file, input);
    if (!read) return in_input(read.error(), file.name);
  }
  // Files whose nodes get different types, but have ids in common, are unrelated graphs.
  const bool has_own_type =
      is_unlabelled && (input.is_inferred_with_others || !input.options.type.empty());
  const auto is_own = [&](std::size_t hash) {
    return std::ranges::binary_search(*input.node_hashes, hash);
  };
  NodeSets sets;
  for (const auto& [name, hashes] : node_hashes_) {
    if (!has_own_type || std::ranges::none_of(hashes, is_own)) sets.push_back(&hashes);
  }
  return sets;
}

void InputOpener::share_nodes(Input& input) {
  input.node_hashes = &node_hashes_[input.name];
  input.is_inferred_with_others = !input.is_schemaless.has_value() && files_.size() > 1;
  load::ByteSource bytes = std::exchange(input.bytes, {});  // the copy below needs none
  input.has_node = [this, own = input, others = std::optional<NodeSets>()](
                       const std::string& id, bool is_unlabelled) mutable -> Result<bool> {
    if (!others) {  // the later files are read ahead only once an endpoint is missing
      BRAID_ASSIGN(others, other_nodes(own, is_unlabelled));
    }
    const std::size_t hash = std::hash<std::string>()(id);
    for (const auto* hashes : *others) {
      if (std::ranges::binary_search(*hashes, hash)) return true;
    }
    return own.has_node(id, is_unlabelled);
  };
  input.bytes = std::move(bytes);
}

Status InputOpener::read_later_header(const Input& input) {
  if (csv::find_series(series_, input.name, input.options.type) != nullptr) return Unit{};
  const auto self = std::find_if(files_.begin(), files_.end(),
                                 [&](const LoadSource& file) { return file.name == input.name; });
  const auto later = std::find_if(self, files_.end(), [&](const LoadSource& file) {
    return csv::may_have_header_of(file.name, input.name);
  });
  if (later == files_.end()) return Unit{};
  BRAID_ASSIGN(Input header, reopen(*later, input));
  header.known_columns = input.known_columns;
  header.planned = input.planned;
  load::Warnings ignored;  // they recur when the file is loaded
  BRAID_ASSIGN(const InputFormat format, detect_and_decode(header));
  if (format == InputFormat::kCsv) BRAID_TRY(csv::open_csv(std::move(header), series_, ignored));
  return Unit{};
}

Result<OpenedInput> InputOpener::open_reader(Input input, load::Warnings& warnings) {
  BRAID_ASSIGN(const InputFormat format, detect_and_decode(input));
  const std::vector<Partition> partitions = partitions_of(input.name);
  const bool is_set = format == InputFormat::kSqlite || format == InputFormat::kXlsx;
  if (format != InputFormat::kCsv && !is_set) adopt_planned(format, input);
  const ValueOptions values = input.options.values;
  const bool names_table = !input.options.table.empty();
  if (format == InputFormat::kJson || is_graph_format(format)) share_nodes(input);
  OpenedInput opened;
  if (format == InputFormat::kJson) {
    BRAID_ASSIGN(opened, open_planned_json(std::move(input), warnings));
  } else if (format == InputFormat::kCsv) {
    BRAID_TRY(read_later_header(input));
    BRAID_ASSIGN(opened.table, csv::open_csv(std::move(input), series_, warnings));
  } else if (format == InputFormat::kParquet) {
    BRAID_ASSIGN(opened.table, open_parquet(env_, input));
  } else if (format == InputFormat::kArrow) {
    BRAID_ASSIGN(opened.table, open_arrow(env_, input));
  } else if (is_set) {
    BRAID_ASSIGN(opened.tables, open_set(env_, format, std::move(input), warnings));
  } else {
    BRAID_ASSIGN(opened.tables, open_graph_file(std::move(input), format, warnings));
  }
  if (names_table && opened.tables == nullptr) {
    return Error(ErrorCode::bad_request,
                 "<table> applies to a database, a workbook or a graph file"_refs)
        .with("remedy", "remove <table>; <type> names the type of the rows"_refs);
  }
  if (opened.table != nullptr && !partitions.empty())
    opened.table = with_partitions(std::move(opened.table), partitions, values);
  return opened;
}

Result<OpenedInput> InputOpener::open(Input input, load::Warnings& warnings) {
  const std::string file = input.name;
  const InputOptions options = input.options;
  auto opened = open_reader(std::move(input), warnings);
  if (!opened) return in_input(opened.error(), file);
  if (opened->tables == nullptr) return opened;
  auto table = open_only_table(std::move(opened->tables), options);
  if (!table) return in_input(table.error(), file);
  return OpenedInput{.table = *std::move(table)};
}

Status InputOpener::for_each_table(Input input, load::Warnings& warnings,
                                   const std::function<Status(InputTable&)>& visit) {
  const std::string file = input.name;
  const InputOptions options = input.options;
  const ExportedTables::Settings settings{input.is_schemaless, input.memory_bytes,
                                          options.foreign_key, input.has_apostrophes};
  const InputPlan* const plans = input.plans;
  const auto spellings = input.planned.spellings;
  const auto deliver = [&](InputTable each) {
    Input own{.name = each.name, .bytes = {}, .options = options};
    const bool has_own = each.info != nullptr && plans != nullptr && plans->add_reading(own);
    each.table =
        with_amount_spelling(exported_.read(std::move(each.table), each.name, settings),
                             own.options.values, has_own ? own.planned.spellings : spellings);
    if (each.table != nullptr) each.table = with_row_ids(std::move(each.table), each.name, options);
    if (each.table != nullptr) {
      each.table = option_use_.watch(std::move(each.table), each.name, options, plans);
    } else {
      each.records = option_use_.watch(std::move(each.records), each.name, options);
    }
    return visit(each);
  };
  auto opened = open_reader(std::move(input), warnings);
  if (!opened) return in_input(opened.error(), file);
  if (opened->tables == nullptr)
    return deliver({file, nullptr, {}, std::move(opened->table), std::move(opened->records)});
  TableSet& set = *opened->tables;
  const auto chosen = choose_tables(set, options);
  if (!chosen) return in_input(chosen.error(), file);
  const std::vector<Partition> partitions = partitions_of(file);
  for (const std::size_t index : *chosen) {
    if (index != chosen->front()) warnings = {};
    const TableInfo& info = set.tables()[index];
    auto table = set.open(index);
    if (!table) return in_input(table.error(), info.source_name);
    InputTable each{info.source_name, &info, set.tables(), *std::move(table)};
    if (!partitions.empty())
      each.table = with_partitions(std::move(each.table), partitions, options.values);
    BRAID_TRY(deliver(std::move(each)));
  }
  return Unit{};
}

}  // namespace braid::tabular
