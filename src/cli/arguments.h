// SPDX-License-Identifier: Apache-2.0
// What a command line asks for.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "braid/graph.h"
#include "cli/console.h"
#include "cli/error_text.h"
#include "cli/rows.h"

namespace braid::cli {

enum class Action : std::uint8_t {
  init,
  load,
  query,
  mutate,
  log,
  show,
  audit,
  verify,
  optimize,
  cleanup,
  export_rows,
  schema_show,
  lint,
  branch_create,
  branch_list,
  branch_delete,
  recovery_list,
  shell,
  doctor,
  version,
};

/// One command. Only the members that its action names are used.
struct Invocation {
  Action action = Action::version;
  /// A directory. All but lint and version.
  std::string graph;
  /// --json, or --format json.
  bool json = false;
  bool json_safe_integers = false;
  /// query, log.
  Format format = Format::table;
  /// init, load, optimize, cleanup.
  std::uint32_t wait_ms = 10'000;
  bool accept_clock = false;
  std::string actor;
  /// init, lint. "-" is the standard input, here and in every path of a file to read.
  std::string schema_path;
  bool if_not_exists = false;
  /// load.
  std::vector<std::string> data_paths;
  LoadMode mode = LoadMode::kAppend;
  std::string key;
  std::optional<CommitId> if_commit;
  std::optional<Version> if_version;
  std::optional<Fence> fence;
  std::string purpose;
  /// load, query, log, export, schema show. All but load and log: also the past.
  ReadAt at;
  std::uint64_t memory_bytes = LoadOptions{}.memory_bytes;
  /// lint: the path. query, mutate: one of text and path, at most one of parameters and their path.
  std::optional<std::string> query_text;
  /// Of a text that the shell made: what somebody wrote of it.
  std::optional<Source> query_source;
  std::string query_path;
  std::string query_name;
  /// query: its limits and mode; the name is query_name.
  QueryOptions query;
  std::optional<std::string> parameters;
  std::string parameters_path;
  /// log; 0: all.
  std::uint64_t limit = 0;
  /// show.
  std::string commit;
  bool proof = false;
  /// show, audit: of which head; 0: the last.
  Position up_to;
  /// audit: from which head on; 0: not asked for.
  Position since;
  /// branch create, branch delete.
  std::string branch;
  /// branch create, load: what a new branch begins at, a branch or a commit; empty: not given.
  std::string from;
  /// optimize.
  bool compact_all = false;
  bool checkpoint = false;
  /// cleanup: what stays.
  CleanupOptions retention;
  /// load, mutate, shell, cleanup, branch delete: what would be asked for is meant.
  bool yes = false;
  /// export; empty: all.
  std::vector<std::string> types;
  /// export, of one type; query: as an Arrow file.
  bool arrow = false;
};

/// Why nothing is to be run: help was asked for, or the command line is wrong.
struct Usage {
  /// 0 for help, else kUsageExitStatus.
  int exit_status = 0;
  /// Help, or what is wrong and where to look.
  std::string text;
  /// What is wrong, alone.
  std::string message;
};

inline constexpr int kUsageExitStatus = 2;

/// `arguments` without the program's name.
std::variant<Invocation, Usage> parse_arguments(const std::vector<std::string>& arguments,
                                                const Surroundings& surroundings);

}  // namespace braid::cli
