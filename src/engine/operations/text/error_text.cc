// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/text/error_text.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "base/util/line_ends.h"
#include "base/util/references.h"
#include "base/util/utf8.h"
#include "base/value/value_text.h"
#include "engine/operations/text/text.h"
#include "formats/json/result_json.h"

namespace braid::ops {
namespace {

constexpr std::size_t kTabColumns = 4;
/// A longer line is shown around the place only.
constexpr std::size_t kExcerptColumnsMax = 120;
constexpr std::size_t kColumnsBeforePlace = 60;

constexpr std::string_view kBoldRed = "\x1b[1;31m";
constexpr std::string_view kBlue = "\x1b[34m";
constexpr std::string_view kPlain = "\x1b[0m";

/// One character of a line as it is shown.
struct Cell {
  std::string text;
  std::size_t width = 0;
  bool marked = false;
};

/// The line of `text` around `byte`, without its end, and where it starts.
std::pair<std::string_view, std::size_t> line_around(std::string_view text, std::size_t byte) {
  byte = std::min(byte, text.size());
  std::size_t start = byte;
  while (start > 0 && !base::ends_line(text, start - 1)) --start;
  const std::size_t end = std::min(base::find_line_end(text, start), text.size());
  const std::string_view line = text.substr(start, end - start);
  return {line, start};
}

std::vector<Cell> cells_of(std::string_view line, std::size_t start, const SourceSpan& span) {
  std::vector<Cell> cells;
  std::size_t column = 0;
  std::size_t at = 0;
  while (at < line.size()) {
    const std::size_t size = std::max<std::size_t>(base::decode_utf8(line.substr(at)).size, 1);
    const std::string_view character = line.substr(at, size);
    Cell cell;
    cell.text = character == "\t" ? std::string(kTabColumns - column % kTabColumns, ' ')
                                  : printable(character);
    cell.width = display_width(cell.text);
    cell.marked = start + at >= span.byte && start + at < span.byte + span.length;
    column += cell.width;
    at += size;
    cells.push_back(std::move(cell));
  }
  return cells;
}

std::string_view hint_for(const Error& error) {
  if (const std::string* const remedy = error.detail("remedy")) return *remedy;
  switch (error.code()) {
    case ErrorCode::already_exists:
      if (error.detail("branch") != nullptr)
        return "\"<@branch list>\" shows the names in use"_refs;
      if (error.detail("tag") != nullptr) return "\"<@tag list>\" shows the names in use"_refs;
      return "choose another location; \"<@init <if_not_exists>>\" keeps an existing graph, and "
             "\"<@load>\" adds to it"_refs;
    case ErrorCode::key_conflict:
      return "\"<mode merge>\" updates existing rows, but duplicates edges that have no key and "
             "were not inferred; to retry a load that had a <idempotency_key>, use the same key "
             "and actor"_refs;
    case ErrorCode::idempotency_conflict:
      return "to retry, send the identical request, which returns the original receipt; a new key "
             "makes this a second write";
    case ErrorCode::precondition_failed: return "\"<@log>\" shows the current head"_refs;
    case ErrorCode::locked:
      return "wait longer with <wait SECONDS>, or let the other process finish"_refs;
    case ErrorCode::not_found:
      if (error.details().size() != 1 || error.detail("branch") == nullptr) return {};
      return R"("<@branch list>" shows the branches, and "<@branch create>" makes one)"_refs;
    case ErrorCode::busy: return "try again in a moment";
    case ErrorCode::outcome_unknown:
      return "retry the same request with the same <idempotency_key>; the receipt shows the "
             "outcome"_refs;
    case ErrorCode::permission:
      if (error.detail("file") == nullptr && error.detail("path") == nullptr) return {};
      return "run as the user who owns the directory; if the graph's files have different owners, "
             "change them to one owner";
    case ErrorCode::no_space: return "free some disk space, then try again";
    case ErrorCode::corrupt:
      return "do not modify the files; run \"<@verify>\" to list the damage, then restore from a "
             "backup"_refs;
    case ErrorCode::format_mismatch: return "use the version of braid that wrote this graph";
    case ErrorCode::internal: return "this is a bug in braid; please report it";
    default: return {};
  }
}

}  // namespace

Error placed_in(const Source& source, const Error& error) {
  const bool is_whole = source.bytes_before == 0 && source.first_line == 1;
  if (is_whole || !error.span()) return error;
  SourceSpan span = *error.span();
  span.byte -= std::min(span.byte, source.bytes_before);
  span.line = span.line - std::min(span.line, source.lines_before) + source.first_line - 1;
  // A text of blanks alone has its end at its beginning.
  const std::size_t end = source.text.find_last_not_of(" \t\r\n") + 1;
  if (span.byte < end) return error.at(span);
  const auto [line, start] = line_around(source.text, end);
  const std::size_t lines = base::count_line_ends(std::string_view(source.text).substr(0, start));
  span = {.line = source.first_line + static_cast<std::uint32_t>(lines), .byte = end};
  for (std::size_t at = start; at < end; ++span.column) {
    at += std::max<std::size_t>(base::decode_utf8(line.substr(at - start)).size, 1);
  }
  return error.at(span);
}

std::string excerpt(const Source& source, const SourceSpan& span) {
  const auto [line, start] = line_around(source.text, static_cast<std::size_t>(span.byte));
  const std::vector<Cell> cells = cells_of(line, start, span);

  const auto first_marked = static_cast<std::size_t>(
      std::find_if(cells.begin(), cells.end(), [](const Cell& cell) { return cell.marked; }) -
      cells.begin());
  std::size_t first = first_marked;
  for (std::size_t columns = 0; first > 0 && columns < kColumnsBeforePlace;) {
    columns += cells[--first].width;
  }
  std::string shown = first > 0 ? "…" : "";
  std::string marks = first > 0 ? " " : "";
  std::size_t columns = shown.empty() ? 0 : 1;
  std::size_t mark_columns = 0;
  for (std::size_t i = first; i < cells.size(); ++i) {
    if (columns > kExcerptColumnsMax) {
      shown += "…";
      break;
    }
    shown += cells[i].text;
    columns += cells[i].width;
    if (i < first_marked) marks.append(cells[i].width, ' ');
    if (cells[i].marked) mark_columns += cells[i].width;
  }
  marks += '^';
  if (mark_columns > 1) marks.append(mark_columns - 1, '~');

  const std::string number = std::to_string(span.line);
  const std::string margin(number.size(), ' ');
  return fmt::format("{}--> {}:{}:{}\n{} |\n{} | {}\n{} | {}\n", margin, printable(source.name),
                     span.line, span.column, margin, number, shown, margin, marks);
}

std::string error_text(const Error& error, const Source* source, const TextOptions& options) {
  const auto coloured = [&options](std::string_view colour, std::string text) {
    return options.colours ? fmt::format("{}{}{}", colour, text, kPlain) : text;
  };
  std::string out = coloured(kBoldRed, fmt::format("error[{}]", name_of(error.code())));
  out += fmt::format(": {}\n", printable(error.message()));
  if (source != nullptr && error.span()) out += excerpt(*source, *error.span());
  const bool has_line = error.detail("line") != nullptr;
  for (const auto& [name, value] : error.details()) {
    if (name == "row" && has_line) continue;  // says the same of a file, counted from 0
    if (name != "remedy") out += fmt::format("  {}: {}\n", printable(name), printable(value));
  }
  const std::string_view hint = hint_for(error);
  if (!hint.empty())
    out += fmt::format("{}: {}\n", coloured(kBlue, "hint"), printable(base::plain(hint)));
  return out;
}

Error with_hint(const Error& error) {
  const std::string_view hint = hint_for(error);
  const bool is_there = hint.empty() || error.detail("remedy") != nullptr;
  return is_there ? error : error.with("remedy", std::string(hint));
}

Value span_value(const std::optional<SourceSpan>& span) {
  if (!span) return {};
  return Value::Object{{"line", "column", "byte", "length"},
                       {span->line, span->column, span->byte, span->length}};
}

Value error_value(const Error& error) {
  Value::Object details;
  for (const auto& [name, raw_value] : error.details()) {
    const std::string value = well_formed(raw_value);
    const auto found = std::find(details.names.begin(), details.names.end(), name);
    if (found == details.names.end()) {
      details.names.push_back(name);
      details.values.emplace_back(value);
      continue;
    }
    Value& earlier = details.values[static_cast<std::size_t>(found - details.names.begin())];
    const auto* list = earlier.as<Value::List>();
    Value::List all = list == nullptr ? Value::List{earlier} : *list;
    all.emplace_back(value);
    earlier = Value(std::move(all));
  }
  return Value::Object{
      {"code", "kind", "message", "details", "span"},
      {std::string(name_of(error.code())), std::string(name_of(error.kind())),
       well_formed(error.message()), std::move(details), span_value(error.span())}};
}

std::string json_line(const Value& value, bool safe_integers) {
  std::string out;
  json::append_result(out, value, safe_integers);
  out += '\n';
  return out;
}

}  // namespace braid::ops
