// SPDX-License-Identifier: Apache-2.0
// Options that several commands share, the checks for common kinds of value, and the conversion of
// both to the library's types. An option that only one group uses is declared in that group's file.
// Layer: cli.
// Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/graph.h"
#include "clients/cli/command.h"
#include "clients/cli/rows.h"

namespace braid::cli {

// Values for Option::check. words.h converts the values that they accept.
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

inline constexpr Option kGraphArgument{
    .name = "GRAPH", .help = "The graph directory or URL; omit it with --graph or BRAID_GRAPH"};
inline constexpr Option kGraphOption{
    .name = "--graph", .value = "GRAPH", .help = "The graph directory or URL"};
/// The graph, from the first positional argument, --graph or $BRAID_GRAPH. List it first.
inline constexpr Option kGraph[] = {kGraphArgument, kGraphOption};

/// A command that declares it also accepts --graph without a value for it.
inline constexpr Option kDrawGraph{
    .name = "--draw-graph",
    .help = "Draw the commit graph, with merged branches; --graph without a value does the same"};

/// Added to every command with Command::has_json.
inline constexpr Option kJson{.name = "--json", .help = "Print results and errors as JSON"};
inline constexpr Option kFormat{.name = "--format",
                                .value = "FORMAT",
                                .help = "Output format: table, kv, csv, csv-excel, jsonl or json",
                                .default_value = "table",
                                .choices = kFormatNames,
                                .excludes = "--json",
                                .is_row_format = true};
inline constexpr Option kJsonSafeIntegers{
    .name = "--json-safe-integers", .help = "In JSON, print integers beyond 2^53 - 1 as strings"};
/// For a command that prints rows.
inline constexpr Option kRowOptions[] = {kFormat, kJsonSafeIntegers};

inline constexpr Option kBranch{
    .name = "--branch", .value = "BRANCH", .help = "The branch to use", .default_value = "main"};
inline constexpr Option kAt{
    .name = "--at",
    .value = "REVISION|TIME",
    .help = "Read the graph as of this commit, tag or time, such as main~2 or 2026-12-17T06:00:00Z",
    .check = check_revision_or_time};
/// For a command that reads one version of the graph; see read_at_of().
inline constexpr Option kReadOptions[] = {kBranch, kAt};
inline constexpr Option kUpTo{.name = "--up-to",
                              .value = "POSITION",
                              .help = "Use the log only up to this position (default: all)",
                              .check = check_positive_number};

inline constexpr Option kWait{.name = "--wait",
                              .value = "SECONDS",
                              .help = "Maximum time to wait for another writer",
                              .default_value = "10",
                              .check = check_seconds};
inline constexpr Option kAcceptClock{
    .name = "--accept-clock",
    .help = "Trust the system clock even if it is far from the time of the last write"};
/// For every command that opens the graph for writing.
inline constexpr Option kLockOptions[] = {kWait, kAcceptClock};

inline constexpr Option kActor{.name = "--as",
                               .value = "ACTOR",
                               .help = "The actor to record (default: the operating system user)"};
inline constexpr Option kKey{
    .name = "--key",
    .value = "TEXT",
    .help = "Idempotency key: a retry by the same actor (--as) returns the first receipt"};
inline constexpr Option kPurpose{.name = "--purpose",
                                 .value = "TEXT",
                                 .help = "The reason for the write, recorded in the history",
                                 .check = nullptr};
/// For a command that commits; see write_options_of().
inline constexpr Option kWriteOptions[] = {kKey, kActor, kPurpose, kWait, kAcceptClock};

inline constexpr Option kFence{
    .name = "--fence",
    .value = "EPOCH:TOKEN",
    .help = "Fencing token: the branch rejects writers with a lower token or none",
    .check = check_fence};
inline constexpr Option kIfCommit{.name = "--if-commit",
                                  .value = "COMMIT",
                                  .help = "Write only if the branch head is this commit",
                                  .check = check_commit};
inline constexpr Option kIfVersion{.name = "--if-version",
                                   .value = "N",
                                   .help = "Write only if the branch head has this version",
                                   .check = check_number};
/// In addition to kWriteOptions, for a command that commits to a branch.
inline constexpr Option kBranchWriteOptions[] = {kBranch, kIfCommit, kIfVersion, kFence};

/// Skips Context::confirm(). Say what it allows with with_help().
inline constexpr Option kYes{.name = "--yes", .help = "Do not ask for confirmation"};

/// The path of the graph. Empty if the command does not declare kGraph.
std::string graph_of(const Arguments& arguments);
/// Without the password of a URL.
std::string printable_graph_of(const Arguments& arguments);
/// From --json and --format.
Format format_of(const Arguments& arguments);
/// Whether results, notes and errors are printed as JSON.
bool prints_json(const Arguments& arguments);
/// From kReadOptions.
ReadAt read_at_of(const Arguments& arguments);
/// Reads at read_at_of(), except that a tag takes precedence over a time that is spelled the same.
Result<Snapshot> read_snapshot(const Graph& graph, const Arguments& arguments);
/// From --up-to; 0 if it is absent.
Position up_to_of(const Arguments& arguments);
/// From kWriteOptions and kBranchWriteOptions.
WriteOptions write_options_of(const Arguments& arguments);
/// The value of an option that has check_seconds, in milliseconds.
std::optional<std::uint32_t> milliseconds_of(const Arguments& arguments, const Option& option);

}  // namespace braid::cli
