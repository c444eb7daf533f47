// SPDX-License-Identifier: Apache-2.0
// The options of a call, set by name (docs/user/interfaces/c-api.md).
// Layer: local. Threads: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "braid/graph_types.h"

namespace braid::local {

struct Options {
  Options() {
    statement.language = Language::kCypher;
    statement.actor.clear();
  }
  /// `bad_request` {option}.
  Status set(std::string_view name, std::string_view value);
  /// `bad_request` if the options name an earlier state.
  Status check_writable() const;

  /// An empty actor stands for that of the connection.
  MutateOptions statement;
  /// Absent if it is to be detected.
  std::optional<Language> language;
  /// A revision or a time.
  std::string at;
  bool read_only = false;
  bool if_not_exists = false;
  std::uint32_t wait_ms = 10'000;
  /// For the server that is the origin of a clone.
  std::string token;
  std::string ca_file;
};

}  // namespace braid::local
