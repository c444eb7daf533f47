// SPDX-License-Identifier: Apache-2.0
// What BEGIN, or the RUN of an auto-commit transaction, says about its transaction.
// Layer: bolt. Threads: pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph_types.h"
#include "braid/warning.h"

namespace braid::bolt {

inline constexpr std::string_view kBookmarkPrefix = "braid:";

/// GRAPH, GRAPH/BRANCH, GRAPH@REVISION, GRAPH@TIME or `system`.
struct Database {
  static Result<Database> parse(const std::string& name);

  /// As the client wrote it; empty for its home database.
  std::string name = {};
  /// Empty for the default graph.
  std::string graph = {};
  ReadAt at = {};
  bool is_past = false;
  bool is_system = false;
  bool names_branch = false;
};

/// The warnings that a client wants.
struct WarningFilter {
  /// Returns this filter with the changes that a HELLO, BEGIN or RUN asks for.
  WarningFilter with(const Value::Object& extra) const;
  bool allows(const Warning& warning) const;

  bool is_on = true;
  /// The client has turned these categories off.
  Value::List disabled = {};
};

struct Settings {
  /// `filter` and `purpose` are the settings of the connection.
  static Result<Settings> parse(const Value::Object& extra, const WarningFilter& filter,
                                const std::string& purpose = {});
  /// Fails unless a statement may write.
  Status check_writable() const;

  Database database = {};
  bool is_read_only = false;
  /// Without the actor.
  MutateOptions write = {};
  /// For SHOW TRANSACTIONS. Null if there is none.
  std::shared_ptr<const Value::Object> metadata = {};
  /// 0: none.
  std::int64_t timeout_ms = 0;
  std::int64_t began_ms = 0;
  WarningFilter filter = {};
  /// A statement that writes fails with this status.
  Status metadata_names = Unit{};
};

}  // namespace braid::bolt
