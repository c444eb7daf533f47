// SPDX-License-Identifier: Apache-2.0
// Fields that several operations share, the checks for common kinds of value, and the conversion of
// both to the library's types. A field that only one group uses is declared in that group's file.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/graph.h"
#include "engine/operations/arguments.h"
#include "engine/operations/text/rows.h"

namespace braid::ops {

// Values for Field::check. words.h converts the values that they accept.
std::string check_number(std::string_view value);
std::string check_positive_number(std::string_view value);
std::string check_seconds(std::string_view value);
std::string check_duration(std::string_view value);
std::string check_memory_size(std::string_view value);
std::string check_commit(std::string_view value);
std::string check_revision_or_time(std::string_view value);
std::string check_fence(std::string_view value);
/// check_memory_size() with a minimum other than 1M.
std::string check_memory_size_from(std::uint64_t bytes_min, std::string_view value);

// The common kinds of field.
constexpr Field flag_field(std::string_view name, base::MarkedView help) {
  return {.name = name, .type = FieldType::kFlag, .help = help};
}
/// A required positional text.
constexpr Field argument_field(std::string_view name, base::MarkedView help) {
  return {.name = name, .help = help, .is_required = true, .is_positional = true};
}
constexpr Field number_field(std::string_view name, std::string_view placeholder,
                             base::MarkedView help) {
  return {name, FieldType::kInteger, placeholder, help, {}, check_number};
}
constexpr Field positive_field(std::string_view name, std::string_view placeholder,
                               base::MarkedView help) {
  return {name, FieldType::kInteger, placeholder, help, {}, check_positive_number};
}
/// The length of a list, where 0 stands for all.
constexpr Field limit_field(base::MarkedView help) {
  return number_field("limit", "N", help).with_default("0");
}
constexpr Field duration_field(std::string_view name, base::MarkedView help) {
  return {.name = name, .placeholder = "DURATION", .help = help, .check = check_duration};
}
constexpr Field seconds_field(std::string_view name, base::MarkedView help) {
  return {name, FieldType::kNumber, "SECONDS", help, {}, check_seconds};
}
constexpr Field size_field(std::string_view name, base::MarkedView help) {
  return {.name = name, .placeholder = "SIZE", .help = help, .check = check_memory_size};
}

inline constexpr Field kGraphArgument{
    .name = "graph",
    .help = "The graph directory or URL; omit it with <graph> or BRAID_GRAPH"_refs,
    .is_positional = true,
    .is_local = true};
inline constexpr Field kGraphOption{.name = "graph_option",
                                    .placeholder = "GRAPH",
                                    .help = "The graph directory or URL",
                                    .is_local = true,
                                    .spelling = "--graph"};
/// The graph, from the first positional argument, --graph or $BRAID_GRAPH. List it first.
inline constexpr Field kGraph[] = {kGraphArgument, kGraphOption};

/// An operation that declares it also accepts --graph without a value for it.
inline constexpr Field kDrawGraph{
    .name = "draw_graph",
    .type = FieldType::kFlag,
    .help =
        "Draw the commit graph, with merged branches; <graph> without a value does the same"_refs,
    .is_local = true};

/// Added to every operation with Operation::has_json.
inline constexpr Field kJson{.name = "json",
                             .type = FieldType::kFlag,
                             .help = "Print results and errors as JSON",
                             .is_local = true};
inline constexpr Field kFormat{.name = "format",
                               .placeholder = "FORMAT",
                               .help = "Output format: table, kv, csv, csv-excel, jsonl or json",
                               .default_value = "table",
                               .choices = kFormatNames,
                               .excludes = "json",
                               .is_row_format = true};
inline constexpr Field kJsonSafeIntegers =
    flag_field("json_safe_integers", "In JSON, print integers beyond 2^53 - 1 as strings");
/// For an operation that replies with rows.
inline constexpr Field kRowFields[] = {kFormat, kJsonSafeIntegers};

inline constexpr Field kBranch{.name = "branch",
                               .placeholder = "BRANCH",
                               .help = "The branch to use",
                               .default_value = "main"};
inline constexpr Field kAt{
    .name = "at",
    .placeholder = "REVISION|TIME",
    .help = "Read the graph as of this commit, tag or time, such as main~2 or 2026-12-17T06:00:00Z",
    .check = check_revision_or_time};
/// For an operation that reads one version of the graph; see read_at_of().
inline constexpr Field kReadFields[] = {kBranch, kAt};
inline constexpr Field kExact =
    flag_field("exact", "Compare all vectors instead of using an approximate index");
inline constexpr Field kUpTo =
    positive_field("up_to", "POSITION", "Use the log only up to this position (default: all)");

/// One row; see named_row().
inline constexpr Field kOneNode{
    .name = "node", .placeholder = "TYPE ID", .excludes = "edge", .value_count = 2};
inline constexpr Field kOneEdge{.name = "edge", .placeholder = "TYPE ID", .value_count = 2};
/// Several rows; see append_named_rows().
constexpr Field rows_field(std::string_view name, base::MarkedView help) {
  return {.name = name, .placeholder = "TYPE ID", .help = help, .repeats = true, .value_count = 2};
}

inline constexpr Field kWait{.name = "wait",
                             .type = FieldType::kNumber,
                             .placeholder = "SECONDS",
                             .help = "Maximum time to wait for another writer",
                             .default_value = "10",
                             .check = check_seconds,
                             .is_local = true};
inline constexpr Field kAcceptClock{
    .name = "accept_clock",
    .type = FieldType::kFlag,
    .help = "Trust the system clock even if it is far from the time of the last write",
    .is_local = true};
/// For every operation that opens the graph for writing.
inline constexpr Field kLockFields[] = {kWait, kAcceptClock};

inline constexpr Field kActor{.name = "as",
                              .placeholder = "ACTOR",
                              .help = "The actor to record (default: the operating system user)"};
inline constexpr Field kKey{
    .name = "idempotency_key",
    .placeholder = "TEXT",
    .help = "Idempotency key: a retry by the same actor (<as>) returns the first receipt"_refs};
inline constexpr Field kPurpose{.name = "purpose",
                                .placeholder = "TEXT",
                                .help = "The reason for the write, recorded in the history",
                                .check = nullptr};
/// For an operation that commits; see write_options_of().
inline constexpr Field kWriteFields[] = {kKey, kActor, kPurpose, kWait, kAcceptClock};

inline constexpr Field kFence{
    .name = "fence",
    .placeholder = "EPOCH:TOKEN",
    .help = "Fencing token: the branch rejects writers with a lower token or none",
    .check = check_fence};
inline constexpr Field kIfCommit{.name = "if_commit",
                                 .placeholder = "COMMIT",
                                 .help = "Write only if the branch head is this commit",
                                 .check = check_commit};
inline constexpr Field kIfVersion =
    number_field("if_version", "N", "Write only if the branch head has this version");
/// In addition to kWriteFields, for an operation that commits to a branch.
inline constexpr Field kBranchWriteFields[] = {kBranch, kIfCommit, kIfVersion, kFence};

/// Skips Call::confirm(). Say what it allows with with_help().
inline constexpr Field kYes = flag_field("yes", "Do not ask for confirmation");

/// The path of the graph. Empty if the operation does not declare kGraph.
std::string graph_of(const Arguments& arguments);
/// Without the password of a URL.
std::string printable_graph_of(const Arguments& arguments);
/// Whether a location is that of a server.
bool is_server_url(std::string_view location);
/// False for a directory.
bool has_url_scheme(std::string_view location);
/// From --json and --format.
Format format_of(const Arguments& arguments);
/// Whether results, notes and errors are reported as JSON.
bool wants_json(const Arguments& arguments);
/// From kReadFields.
ReadAt read_at_of(const Arguments& arguments);
/// Reads at read_at_of(), except that a tag takes precedence over a time that is spelled the same.
Result<Snapshot> read_snapshot(const Graph& graph, const Arguments& arguments);
/// From --up-to; 0 if it is absent.
Position up_to_of(const Arguments& arguments);
/// From kWriteFields and kBranchWriteFields.
WriteOptions write_options_of(const Arguments& arguments);
/// The key, purpose and conditions that are set, as the values of their fields.
std::map<std::string_view, std::string> fields_of(const WriteOptions& options);
/// The value of a field that has check_seconds, in milliseconds.
std::optional<std::uint32_t> milliseconds_of(const Arguments& arguments, const Field& field);
/// The value of a field that holds a duration, in milliseconds; 0 if it has none.
std::uint64_t duration_ms(const Arguments& arguments, const Field& field);

/// Requires: kOneNode or kOneEdge is given.
RowName named_row(const Arguments& arguments);
/// An Operation::check that requires one of the two.
base::MarkedText check_row_is_named(const Arguments& arguments);
/// For two repeatable fields that each take a type and an id.
Status append_named_rows(const Arguments& arguments, const Field& node, const Field& edge,
                         std::vector<RowName>& rows);

}  // namespace braid::ops
