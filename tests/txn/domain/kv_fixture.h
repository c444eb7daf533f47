// SPDX-License-Identifier: Apache-2.0
// Shorthands for tests that use the key-value store of a GraphCore.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "braid/kv.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {

using Entries = std::map<std::string, std::string>;

inline Snapshot snapshot_of(engine::GraphCore& core) { return Snapshot(*core.snapshot("main")); }

inline Entries entries_of(const Snapshot& snapshot, std::string_view name_space = "default") {
  const auto found = kv::scan(snapshot, {}, name_space);
  if (!found) return {{"error", to_string(found.error())}};
  Entries entries;
  for (const kv::Entry& entry : *found) entries[entry.key] = entry.value;
  return entries;
}
inline Entries entries_of(engine::GraphCore& core, std::string_view name_space = "default") {
  return entries_of(snapshot_of(core), name_space);
}

inline MutateOptions with_key(std::string key) {
  MutateOptions options;
  options.key = std::move(key);
  return options;
}

/// A mutation that inserts the items `prefix`0, `prefix`1, ...
inline std::string insert_items(const std::string& prefix, int count) {
  std::string text = "query q() {";
  for (int i = 0; i < count; ++i) {
    text += fmt::format(R"( insert Item {{ slug: "{0}{1}", count: {1} }})", prefix, i);
  }
  return text + " }";
}

}  // namespace braid::graph_test
