// SPDX-License-Identifier: Apache-2.0
// Rows of a result in the formats of --format; docs/user/interfaces/cli.md describes each.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/graph.h"
#include "braid/graph_types.h"
#include "braid/result.h"
#include "braid/value.h"

namespace braid::ops {

enum class Format : std::uint8_t {
  table,      ///< aligned columns, for people
  kv,         ///< `name: value` lines, a blank line between rows, for people
  csv,        ///< RFC 4180, with a header
  csv_excel,  ///< csv in which no text runs as a spreadsheet formula
  jsonl,      ///< one object a line
  json,       ///< one object: columns and rows
};
/// By their values.
inline constexpr std::string_view kFormatNames[] = {"table",     "kv",    "csv",
                                                    "csv-excel", "jsonl", "json"};
std::optional<Format> format_named(std::string_view name);
inline bool is_csv(Format format) { return format == Format::csv || format == Format::csv_excel; }
/// Whether rows can be printed before the whole result is known.
inline bool is_streamable(Format format) { return is_csv(format) || format == Format::jsonl; }

struct RowOptions {
  Format format = Format::table;
  /// Of json and jsonl: integers beyond ±(2^53 - 1) as strings.
  bool safe_integers = false;
  /// These rows follow others of the same result. Requires: is_streamable(format).
  bool continues = false;
  bool is_terminal = false;
};

/// A value on one line without quotes, safe for a terminal: objects, lists and vectors as JSON,
/// and the graph elements of Cypher as patterns.
std::string cell_text(const Value& value);

/// Whether a spreadsheet would run one of the strings in these rows as a formula.
bool has_formula_text(const QueryResult& result);

Status write_rows(const ExportSink& sink, const QueryResult& result, const RowOptions& options);

/// `name: value` lines, one a member.
std::string object_lines(const Value::Object& object);

/// Appends JSON, except that graph elements at any depth look like `(:Person {name: "Ann"})`.
void append_readable(std::string& out, const Value& value);

}  // namespace braid::ops
