// SPDX-License-Identifier: Apache-2.0
// A graph as a directory: FORMAT (the readable stamp), LOCK, log/, state/, names/
// (docs/formats/directory.md). What makes a directory a graph, and who may write to it.
//
// Invariants
//   D1  FORMAT says `ready` only after the graph's first record is durable; until then an
//       interrupted init may start over, afterwards nothing here ever deletes the log.
//   D2  One process at a time writes: it holds LOCK, also when it came through a link, and the
//       directory itself, should somebody remove LOCK.
//   D3  No writer opens a graph whose log, objects, names or state lie behind a link in it.
//   D4  FORMAT names the writer's format, durably, before that writer appends to the log.
// Threads: values; LOCK belongs to its holder.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "base/env/env.h"
#include "braid/ids.h"
#include "braid/result.h"

namespace braid::backend {

/// The format that this version writes. It reads this one and all earlier ones, which
/// docs/formats/directory.md lists.
inline constexpr std::uint32_t kFormat = 16;

struct FormatStamp {
  std::uint32_t format = kFormat;
  GraphId graph;
  /// False while init is at work.
  bool ready = false;
  friend bool operator==(const FormatStamp&, const FormatStamp&) = default;
};

std::string print(const FormatStamp& stamp);
/// `format_mismatch` {found, supported} for another format, `corrupt` for other text.
Result<FormatStamp> parse_format_stamp(std::string_view text);

/// Who holds a lock, for the error of those who wait.
struct LockRequest {
  std::uint32_t wait_ms = 10'000;
  std::string process_name;
};

class GraphDirectory {
 public:
  GraphDirectory(env::Env& env, std::string path) : env_(&env), path_(std::move(path)) {}

  const std::string& path() const { return path_; }
  std::string format_path() const { return env::join(path_, "FORMAT"); }
  std::string lock_path() const { return env::join(path_, "LOCK"); }
  std::string log_path() const { return env::join(path_, "log"); }
  std::string state_path() const { return env::join(path_, "state"); }
  std::string checkpoints_path() const { return env::join(path_, "checkpoints"); }
  std::string names_path() const { return env::join(path_, "names"); }
  std::string objects_path() const { return env::join(path_, "objects"); }

  /// `not_found` when there is no graph or its init was not finished; the message says which.
  Result<FormatStamp> read_format() const;
  Status write_format(const FormatStamp& stamp) const;
  /// Durably raises the format to at least `format` (D4). Requires: the lock is held.
  Status upgrade_format(std::uint32_t format) const;
  /// `bad_request` {path, target} if `log`, `objects`, `names` or `state` is a symbolic link (D3).
  /// One in place of `checkpoints` is never written through.
  Status refuse_linked_folders() const;
  /// Waits up to wait_ms, in line with others who do; then `locked` {holder}.
  Result<std::unique_ptr<env::FileLock>> lock(const LockRequest& request) const;
  /// Whether a call of lock() is waiting, in any process.
  bool has_waiting_writer() const;

  /// Creates the directory if it is absent. `already_exists` if it holds a finished graph or
  /// anything that is none of ours, `bad_request` if it would be inside another graph.
  Status prepare_for_init() const;
  /// `bad_request` {inside} if the path lies in the directory of a graph.
  Status refuse_inside_graph() const;
  /// Removes what an unfinished init left (D1). Requires: the lock is held.
  Status discard_unfinished_init() const;

 private:
  /// `corrupt` for what is too large for a stamp, or a directory.
  Result<std::string> read_stamp() const;
  Result<std::unique_ptr<env::FileLock>> try_lock(std::string_view holder) const;

  env::Env* env_;
  std::string path_;
};

}  // namespace braid::backend
